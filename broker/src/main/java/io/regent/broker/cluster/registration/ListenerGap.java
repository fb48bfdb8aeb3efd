package io.regent.broker.cluster.registration;

import io.regent.broker.metadata.BrokerMetadata;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.common.HealthFinding;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A listener that some broker advertises and this one does not, so its clients cannot reach this broker's leaders. As
 * in Kafka, that stops no start, because listeners are added to one broker at a time.
 */
public record ListenerGap(int broker, String listener) {
    private static final HealthFinding.Kind DIFFER = new HealthFinding.Kind(
            "listeners-differ",
            "broker {} does not advertise listener {}, so clients of that listener cannot reach the partitions it leads");

    /** @param listeners the names of the advertised listeners, by broker id */
    public static List<ListenerGap> among(Map<Integer, Set<String>> listeners) {
        return listeners.values().stream()
                .flatMap(Set::stream)
                .distinct()
                .sorted()
                .flatMap(name -> listeners.keySet().stream()
                        .sorted()
                        .filter(id -> !listeners.get(id).contains(name))
                        .map(id -> new ListenerGap(id, name)))
                .toList();
    }

    /** Only leaders count, since clients need no other node. */
    public static List<HealthFinding> warnings(MetadataSnapshot now) {
        Map<Integer, Set<String>> listeners = now.aliveBrokers().stream()
                .collect(Collectors.toMap(
                        BrokerMetadata::id, each -> each.nodes().keySet()));
        return among(listeners).stream()
                .filter(gap -> now.topics().stream()
                        .flatMap(TopicMetadata::partitions)
                        .anyMatch(partition -> partition.leader() == gap.broker()))
                .map(gap -> DIFFER.of(gap.broker(), gap.listener()))
                .toList();
    }
}
