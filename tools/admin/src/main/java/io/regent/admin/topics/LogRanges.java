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
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;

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
    public static LogRanges read(ClusterClient cluster, List<PartitionMetadata> partitions) {
        for (PartitionMetadata partition : partitions) {
            if (partition.leaderId.isEmpty()) {
                throw new CommandFailure("partition " + partition.topicPartition
                        + " has no leader, so nothing was changed; select the others as TOPIC:N,N, or see: "
                        + cluster.destination().suggest("health"));
            }
        }
        Function<OffsetSpec, Map<TopicPartition, Long>> list = which -> {
            var request = partitions.stream()
                    .collect(Collectors.toMap(partition -> partition.topicPartition, partition -> which));
            var found = cluster.await(cluster.admin().listOffsets(request).all(), "read the offsets of the partitions");
            return Maps.filterValues(Maps.transformValues(found, each -> each.offset()), offset -> offset >= 0);
        };
        return new LogRanges(
                list.apply(OffsetSpec.earliest()),
                list.apply(OffsetSpec.latest()),
                time -> list.apply(OffsetSpec.forTimestamp(time.toEpochMilli())));
    }

    public long nearest(TopicPartition partition, long offset) {
        return Math.max(starts.get(partition), Math.min(ends.get(partition), offset));
    }
}
