package io.regent.lab.traffic.workload;

import io.regent.broker.RegentConfigs;
import io.regent.lab.drill.system.OwnCluster;
import io.regent.lab.node.KafkaClients;
import io.regent.lab.node.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/** The dynamic key that decides whether a write with {@code acks=1} waits for the in-sync replicas. Any thread. */
final class AcksOneWait {
    static final String KEY = RegentConfigs.ACKS_ONE_WAIT_ENABLE_CONFIG;

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private AcksOneWait() {}

    /** Whether the brokers have the key. Kafka and older releases of Regent do not. */
    static boolean existsIn(OwnCluster cluster) {
        try (Admin admin = cluster.clients().admin(Map.of())) {
            return !values(admin, cluster).isEmpty();
        }
    }

    /** Sets the key for the whole cluster, and waits until each broker reports the new value. */
    static void set(OwnCluster cluster, boolean waits) {
        String value = Boolean.toString(waits);
        var everyBroker = new ConfigResource(ConfigResource.Type.BROKER, "");
        var change = new AlterConfigOp(new ConfigEntry(KEY, value), AlterConfigOp.OpType.SET);
        try (Admin admin = cluster.clients().admin(Map.of())) {
            KafkaClients.await(
                    admin.incrementalAlterConfigs(Map.of(everyBroker, List.of(change)))
                            .all(),
                    "set " + KEY,
                    TIMEOUT);
            Waiting.untilNo(
                    TIMEOUT,
                    () -> values(admin, cluster).stream().allMatch(value::equals)
                            ? Optional.empty()
                            : Optional.of("a broker has not applied " + KEY + "=" + value));
        }
    }

    /** Returns the value of each broker that has the key. */
    private static List<String> values(Admin admin, OwnCluster cluster) {
        List<ConfigResource> brokers = IntStream.rangeClosed(
                        1, cluster.brokerPids().size())
                .mapToObj(id -> new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id)))
                .toList();
        return KafkaClients.await(admin.describeConfigs(brokers).all(), "read " + KEY, TIMEOUT).values().stream()
                .flatMap(config -> Optional.ofNullable(config.get(KEY)).stream())
                .map(ConfigEntry::value)
                .toList();
    }
}
