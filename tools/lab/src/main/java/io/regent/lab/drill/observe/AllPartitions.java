package io.regent.lab.drill.observe;

import io.regent.admin.connect.BrokerProbe;
import io.regent.lab.drill.system.BrokerAddress;
import io.regent.lab.node.KafkaClients;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;

/**
 * Checks the partitions of all topics, the internal ones too. Their metadata can be large, so a check that has failed
 * is not repeated at once. One thread.
 */
public final class AllPartitions {
    private static final int TIMEOUT_MS = 10_000;
    private static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final KafkaClients clients;
    private long nextNanos = System.nanoTime();

    public AllPartitions(KafkaClients clients) {
        this.clients = clients;
    }

    /** Whether the broker is in the ISR of all its partitions, according to the source. */
    public boolean inSync(BrokerAddress source, int broker) {
        return allMatch(
                source,
                partition -> !partition.replicaIds.contains(broker) || partition.inSyncReplicaIds.contains(broker),
                () -> {});
    }

    /** Whether all preferred replicas lead, according to the source. If not, it asks for their election. */
    public boolean balance(BrokerAddress source) {
        return allMatch(
                source,
                partition ->
                        partition.leaderId.equals(partition.replicaIds.stream().findFirst()),
                this::elect);
    }

    private void elect() {
        // Closing waits for the response, and the next check shows the outcome.
        try (Admin admin = clients.admin(Map.of())) {
            var _ = admin.electLeaders(ElectionType.PREFERRED, null);
        }
    }

    private boolean allMatch(BrokerAddress source, Predicate<PartitionMetadata> wanted, Runnable otherwise) {
        if (System.nanoTime() - nextNanos < 0) {
            return false;
        }
        try (BrokerProbe probe = clients.probe(source.host(), source.port(), TIMEOUT_MS)) {
            if (probe.allMetadata().topicMetadata().stream()
                    .flatMap(topic -> topic.partitionMetadata().stream())
                    .allMatch(wanted)) {
                return true;
            }
            otherwise.run();
        } catch (IOException e) {
            // The caller asks again, until its own timeout.
        }
        nextNanos = System.nanoTime() + REST_NANOS;
        return false;
    }
}
