package io.regent.broker.health;

import com.google.common.base.Joiner;
import io.regent.common.HealthFinding;
import io.regent.metadata.Abandonment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/**
 * The partitions that have no leader until all their replicas have reported their logs, because the broker that would
 * lead has lost its storage. Only the active controller knows them. Immutable.
 *
 * @param problems one for each awaited broker
 */
public record StorageWaits(Set<TopicPartition> partitions, List<HealthFinding> problems) {
    private static final HealthFinding.Kind AWAITED = new HealthFinding.Kind(
            "broker-awaited",
            "broker {} is awaited by {} without a leader, because {} restarted after a power cut or with a new disk,"
                    + " and may lack acknowledged records; bring broker {} back, or end the wait with"
                    + " \"regent replicas elect --lost-storage\", which may lose records; {}");

    public static StorageWaits in(ClusterImage image) {
        Set<TopicPartition> partitions = new HashSet<>();
        Map<Integer, List<PartitionId>> byAwaited = new TreeMap<>();
        for (PartitionId partition : image.comparisons().partitions()) {
            for (int id :
                    image.comparisons().of(partition).orElseThrow().awaited().toList()) {
                partitions.add(new TopicPartition(partition.topic(), partition.partition()));
                byAwaited.computeIfAbsent(id, _ -> new ArrayList<>()).add(partition);
            }
        }
        return new StorageWaits(
                Set.copyOf(partitions),
                byAwaited.entrySet().stream()
                        .map(each -> problem(image, each.getKey(), each.getValue()))
                        .toList());
    }

    private static HealthFinding problem(ClusterImage image, int awaited, List<PartitionId> partitions) {
        List<Integer> lost = partitions.stream()
                .flatMapToInt(partition -> image.state(partition).isr().stream())
                .distinct()
                .filter(image::hasLostStorage)
                .sorted()
                .boxed()
                .toList();
        return AWAITED.of(
                        awaited,
                        partitions.size() == 1
                                ? "1 partition"
                                : String.format(Locale.ROOT, "%,d partitions", partitions.size()),
                        (lost.size() == 1 ? "broker " : "brokers ")
                                + Joiner.on(", ").join(lost),
                        awaited,
                        Abandonment.advice(Replicas.of(awaited)))
                .withTopics(partitions.stream().map(PartitionId::topic).toList());
    }

    /** Returns the ids of the brokers that these findings name as awaited. */
    public static List<String> awaitedBrokers(List<HealthFinding> findings) {
        return findings.stream()
                .filter(finding -> finding.kind().equals(AWAITED))
                .map(finding -> finding.values().getFirst())
                .toList();
    }
}
