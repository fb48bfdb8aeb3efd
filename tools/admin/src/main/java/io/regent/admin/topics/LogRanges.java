package io.regent.admin.topics;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClusterClient;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * The offsets that some partitions have. The ends are read before any search by time, so a record that arrives in
 * between never counts as older than that time.
 */
public record LogRanges(Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {

    public static LogRanges read(Consumer<?, ?> consumer, Collection<TopicPartition> partitions, Duration timeout) {
        return new LogRanges(consumer.beginningOffsets(partitions, timeout), consumer.endOffsets(partitions, timeout));
    }

    /** @throws CommandFailure unless the leaders of all these partitions respond */
    public static LogRanges read(ClusterClient cluster, List<TopicPartition> partitions) {
        return new LogRanges(
                OffsetReader.require(cluster, partitions, ListOffsetsRequest.EARLIEST_TIMESTAMP),
                OffsetReader.require(cluster, partitions, ListOffsetsRequest.LATEST_TIMESTAMP));
    }

    public long nearest(TopicPartition partition, long offset) {
        return Math.max(starts.get(partition), Math.min(ends.get(partition), offset));
    }
}
