package io.regent.admin.topics;

import io.regent.admin.common.Units;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.output.Document;
import io.regent.admin.reading.Logs;
import io.regent.broker.metadata.TopicMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/**
 * What a topic's deletion would lose. Immutable.
 *
 * @param counted the offsets in the partitions whose leaders have responded
 * @param uncountedPartitions how many others there are
 */
public record TopicContent(String topic, int partitions, long counted, int uncountedPartitions) {

    public static List<TopicContent> read(ClusterClient cluster, List<TopicMetadata> topics) {
        var logs = OffsetReader.logs(cluster, topics);
        return topics.stream().map(topic -> of(topic, logs)).toList();
    }

    private static TopicContent of(TopicMetadata topic, Function<TopicPartition, Logs.OfPartition> logs) {
        var known = topic.partitionIds()
                .map(logs)
                .flatMapToLong(log -> log.records().stream())
                .summaryStatistics();
        int partitions = topic.partitionCount();
        return new TopicContent(topic.name(), partitions, known.getSum(), partitions - (int) known.getCount());
    }

    /** As in "topic orders with 5 records in 2 partitions". */
    public String text() {
        List<String> parts = new ArrayList<>();
        if (uncountedPartitions < partitions) {
            parts.add(Units.count(counted, "record") + " in "
                    + Units.count(partitions - uncountedPartitions, "partition"));
        }
        if (uncountedPartitions > 0) {
            parts.add("an unknown number of records in " + Units.count(uncountedPartitions, "unavailable partition"));
        }
        return "topic " + topic + " with " + String.join(" and ", parts);
    }

    public Document document() {
        return Document.of("partitions", partitions)
                .with("records", uncountedPartitions == 0 ? OptionalLong.of(counted) : OptionalLong.empty());
    }
}
