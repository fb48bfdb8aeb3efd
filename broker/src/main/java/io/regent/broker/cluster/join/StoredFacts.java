package io.regent.broker.cluster.join;

import io.regent.broker.BrokerConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.metadata.properties.MetaPropertiesVersion;

/**
 * What ZooKeeper and a node's log directories hold, as far as {@link JoinRules} needs it.
 *
 * @param config the node's own file
 * @param topics the stored settings of each topic; empty at the start of a controller-only node
 * @param assignedTiered this node's partitions of the tiered topics that are not being deleted
 */
public record StoredFacts(
        BrokerConfig config,
        int nodeId,
        Map<String, Map<String, String>> topics,
        Set<TopicPartition> assignedTiered,
        List<LogDir> logDirs,
        StoredReplicas replicas,
        Set<Trace> traces) {

    /**
     * @param version that of its meta.properties; empty if the directory is new or cannot be read
     * @param logs the partitions whose logs a broker would open there
     * @param isUnclaimed whether it certainly has no meta.properties
     */
    public record LogDir(
            Path path,
            Optional<MetaPropertiesVersion> version,
            Set<TopicPartition> logs,
            boolean isUnclaimed,
            boolean hasMissingLogsMarker) {}

    /** Something that the cluster has left behind. */
    public enum Trace {
        ACLS,
        TOKENS,
        METADATA_COPIED_TO_KRAFT,
        TOPICS_WITHOUT_IDS,
        /** See {@link io.regent.broker.cluster.TieringTraces}. */
        TIERED_STORAGE
    }

    List<String> topicsWith(Predicate<Map<String, String>> condition) {
        return topics.keySet().stream()
                .filter(topic -> condition.test(topics.get(topic)))
                .sorted()
                .toList();
    }

    boolean has(Trace trace) {
        return traces.contains(trace);
    }
}
