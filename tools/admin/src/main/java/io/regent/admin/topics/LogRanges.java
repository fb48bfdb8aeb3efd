package io.regent.admin.topics;

import com.google.common.collect.Maps;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClusterClient;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * The offsets that some partitions have. The ends are read before any search by time, so a record that arrives in
 * between never counts as older than that time.
 *
 * @param search finds the first offset at or after a time, for the partitions that have one
 */
public record LogRanges(
        Map<TopicPartition, Long> starts,
        Map<TopicPartition, Long> ends,
        Function<Instant, Map<TopicPartition, Long>> search) {

    public static LogRanges read(Consumer<?, ?> consumer, Collection<TopicPartition> partitions, Duration timeout) {
        return new LogRanges(
                consumer.beginningOffsets(partitions, timeout), consumer.endOffsets(partitions, timeout), time -> {
                    var found =
                            consumer.offsetsForTimes(Maps.toMap(partitions, partition -> time.toEpochMilli()), timeout);
                    return Maps.transformValues(Maps.filterValues(found, Objects::nonNull), OffsetAndTimestamp::offset);
                });
    }

    /** @throws CommandFailure unless the leaders of all these partitions respond */
    public static LogRanges read(ClusterClient cluster, List<TopicPartition> partitions) {
        return new LogRanges(
                OffsetReader.require(cluster, partitions, ListOffsetsRequest.EARLIEST_TIMESTAMP),
                OffsetReader.require(cluster, partitions, ListOffsetsRequest.LATEST_TIMESTAMP),
                time -> OffsetReader.require(cluster, partitions, time.toEpochMilli()));
    }

    public long nearest(TopicPartition partition, long offset) {
        return Math.max(starts.get(partition), Math.min(ends.get(partition), offset));
    }
}
