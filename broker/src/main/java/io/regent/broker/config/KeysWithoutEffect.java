package io.regent.broker.config;

import java.util.List;
import java.util.Optional;

/** The keys of Apache Kafka's brokers that cannot matter on a Regent broker, each with the reason. Pure. */
public final class KeysWithoutEffect {
    /** @param keys the key names; a trailing {@code *} matches all keys with that prefix */
    record Group(String reason, List<String> keys) {
        Group(String reason, String... keys) {
            this(reason, List.of(keys));
        }

        boolean contains(String key) {
            return keys.stream()
                    .anyMatch(each -> each.endsWith("*")
                            ? key.startsWith(each.substring(0, each.length() - 1))
                            : key.equals(each));
        }
    }

    static final List<Group> GROUPS = List.of(
            new Group("no listener serves before the ACLs are loaded", "early.start.listeners"),
            new Group("there is no tiered storage", "remote.*", "log.local.retention.*"),
            new Group(
                    "only KRaft uses it",
                    "controller.quorum.*",
                    "controller.listener.names",
                    "sasl.mechanism.controller.protocol",
                    "metadata.*",
                    "broker.heartbeat.interval.ms",
                    "broker.session.timeout.ms",
                    "initial.broker.registration.timeout.ms",
                    "server.max.startup.time.ms",
                    "eligible.leader.replicas.enable",
                    "unclean.leader.election.interval.ms",
                    "log.dir.failure.timeout.ms",
                    "max.request.partition.size.limit",
                    "telemetry.max.bytes",
                    "zookeeper.metadata.migration.min.batch.size"),
            new Group("there are no share groups", "group.share.*"),
            new Group(
                    "the features group.version and streams.version switch the group protocols on",
                    "group.coordinator.rebalance.protocols",
                    "group.coordinator.new.enable"),
            new Group(
                    "each write of a group is made at once, from a buffer of its own",
                    "group.coordinator.append.linger.ms",
                    "group.coordinator.cached.buffer.max.bytes"),
            new Group(
                    "assignors run as part of a heartbeat, as in Kafka 4.4",
                    "group.consumer.assignor.offload.enable",
                    "group.streams.assignor.offload.enable"),
            new Group("descriptions of topologies are not stored", "group.streams.topology.description.plugin.class"),
            new Group(
                    "a request that has stopped waiting is removed at once",
                    "fetch.purgatory.purge.interval.requests",
                    "producer.purgatory.purge.interval.requests",
                    "delete.records.purgatory.purge.interval.requests"),
            new Group("records are stored in the newest format", "log.message.format.version"),
            new Group("it is for the tests of Apache Kafka's developers", "unstable.*"));

    private KeysWithoutEffect() {}

    /** Returns why the key has no effect, or empty if the key takes effect. */
    public static Optional<String> reason(String key) {
        String base = ListenerKey.baseOf(key);
        return GROUPS.stream()
                .filter(group -> group.contains(base))
                .map(Group::reason)
                .findFirst()
                .or(() -> ListenerKey.parse(key)
                        .filter(own -> !own.isLimit() && !own.isSecurity())
                        .map(own -> "it cannot be set for a single listener"));
    }

    public static boolean hasEffect(String key) {
        return reason(key).isEmpty();
    }
}
