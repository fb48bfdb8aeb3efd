package io.regent.controller.sim.check;

import io.regent.controller.sim.SimBroker;
import io.regent.controller.sim.SimLog;
import io.regent.controller.sim.SimNode;
import io.regent.controller.sim.SimWorld;
import io.regent.controller.sim.Situation;
import io.regent.metadata.Assignment;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * Checks the second part of promise (a): a committed record is lost only if every disk that had to keep it was
 * destroyed. A replica has to keep each record that it still has. A leader also has to keep, through a power cut, what
 * it has committed without a follower for which Kafka would have waited. The world's znodes and sessions say when that
 * was so, and not the leader.
 *
 * <p>The promise has these conditions:
 *
 * <ul>
 *   <li>Unclean elections are not allowed, and Kafka's brokers do not run for controller.
 *   <li>A leader that runs Kafka need not flush.
 *   <li>Each replica that has lost records reports a new storage id. Kafka's brokers report none, and a volume that was
 *       detached by force keeps its id.
 *   <li>The controller may query the logs, and can read the partition's znodes.
 *   <li>A copy does not count if it has diverged from the new leader's log, or if a reassignment is adding its replica.
 * </ul>
 */
public final class DiskChecks {

    /** The default of {@code replica.lag.time.max.ms}. */
    private static final long LAG_TIME_MS = 30_000;

    private final SimWorld world;
    private final SafetyChecks znodes;
    private final Map<Key, Promise> promises = new HashMap<>();

    private record Key(Uuid topicId, int partition) {}

    /** A follower that has left the ISR early in the first of these leader epochs, while it had this session. */
    private record Leaver(int leaderEpoch, int lastLeaderEpoch, long session, long leftMs) {}

    private static final class Promise {
        List<Integer> records = List.of();

        /** How many records each log had to flush. A new disk has a new log. */
        final Map<SimLog, Integer> flushedEnds = new HashMap<>();

        final Map<Integer, Leaver> leavers = new HashMap<>();

        /** The brokers whose logs the controller cannot judge, until they are in sync again. */
        Replicas hidden = Replicas.NONE;
    }

    public DiskChecks(SimWorld world) {
        this.world = world;
        this.znodes = world.safetyChecks();
    }

    /** A verdict has taken a follower out of the ISR. */
    void leftEarly(PartitionId partition, int follower, int leaderEpoch) {
        left(partition, follower, leaderEpoch, Integer.MAX_VALUE);
    }

    /** A leader removes a follower for the sake of writes with acks=1. No later leader learns the reason. */
    public void removedForAcksOne(PartitionId partition, int follower, int leaderEpoch) {
        left(partition, follower, leaderEpoch, leaderEpoch);
    }

    private void left(PartitionId partition, int follower, int leaderEpoch, int lastLeaderEpoch) {
        long session = world.nodes().get(follower).registeredSession();
        promise(partition)
                .leavers
                .put(
                        follower,
                        new Leaver(
                                leaderEpoch,
                                lastLeaderEpoch,
                                session,
                                world.clock().nowMs()));
    }

    /** The controller cannot judge this broker's log. */
    public void hide(PartitionId partition, int broker) {
        Promise promise = promise(partition);
        promise.hidden = promise.hidden.union(Replicas.of(broker));
    }

    /** This broker may have lost records, and reports no new storage id. */
    void damagedUnnoticed(SimNode broker) {
        znodes.states().keySet().stream()
                .filter(partition -> znodes.assignment(partition).replicas().contains(broker.id()))
                .filter(partition -> broker.usableLog(partition)
                        .map(log -> log.firstMissing(promise(partition).records).isPresent())
                        .orElse(true))
                .forEach(partition -> hide(partition, broker.id()));
    }

    /** A leader has committed these records, which are all of its log. */
    void committed(PartitionId partition, int broker, SimBroker.Replica leader, List<Integer> records) {
        if (!znodes.isOf(partition, leader.topicId)) {
            return;
        }
        Promise promise = promise(partition);
        promise.records = records;
        promise.hidden = promise.hidden.without(leader.isr);
        promise.leavers.entrySet().removeIf(each -> !kafkaWaitsFor(partition, each.getKey(), each.getValue(), leader));
        if (!world.nodes().get(broker).role().isKafka()
                && promise.leavers.values().stream().anyMatch(each -> each.leaderEpoch() <= leader.leaderEpoch)) {
            world.counters().reach(Situation.COMMITTED_WHILE_KAFKA_WAITS);
            promise.flushedEnds.put(leader.log, records.size());
        }
    }

    private boolean kafkaWaitsFor(PartitionId partition, int follower, Leaver leaver, SimBroker.Replica leader) {
        boolean isBack = leader.leaderEpoch >= leaver.leaderEpoch()
                && leader.maximalIsr().contains(follower);
        return !isBack
                && leader.leaderEpoch <= leaver.lastLeaderEpoch()
                && znodes.assignment(partition).replicas().contains(follower)
                && world.zooKeeper().isAlive(leaver.session())
                && world.nodes().get(follower).registeredSession() == leaver.session()
                && world.clock().nowMs() - leaver.leftMs() <= LAG_TIME_MS;
    }

    /** The current leader begins to lead. The records that it lacks are lost, since its followers truncate them. */
    void leads(PartitionId partition, int broker, SimBroker.Replica leader) {
        Promise promise = promise(partition);
        leader.log.firstMissing(promise.records).ifPresent(offset -> {
            Assignment assignment = znodes.assignment(partition);
            Replicas keepers = assignment
                    .replicas()
                    .without(assignment.adding())
                    .filter(id -> hadToKeep(id, partition, offset, leader.log));
            if (!keepers.isEmpty() && meetsConditions(partition, leader.topicId)) {
                world.violate("leader " + broker + " of " + partition + " lacks the committed offset " + offset
                        + ", although the disks of " + keepers + " had to keep it");
            }
            int kept = leader.log.sameAs(promise.records);
            promise.records = promise.records.subList(0, kept);
            promise.flushedEnds.replaceAll((log, end) -> Math.min(end, kept));
        });
    }

    private boolean hadToKeep(int broker, PartitionId partition, int offset, SimLog ofLeader) {
        Promise promise = promise(partition);
        return Optional.ofNullable(world.nodes().get(broker))
                .flatMap(node -> node.usableLog(partition))
                .filter(log -> log.agreesWith(ofLeader))
                .filter(log ->
                        log.sameAs(promise.records) > offset || promise.flushedEnds.getOrDefault(log, 0) > offset)
                .isPresent();
    }

    private boolean meetsConditions(PartitionId partition, Uuid topicId) {
        return !world.isUncleanAllowed()
                && !world.hasKafkaController()
                && promise(partition).hidden.isEmpty()
                && !znodes.wasUnreadable(partition)
                && !znodes.wasRemovedByHand(partition.topic(), topicId);
    }

    private Promise promise(PartitionId partition) {
        Key key = new Key(znodes.uuidOf(partition.topic()), partition.partition());
        return promises.computeIfAbsent(key, any -> new Promise());
    }
}
