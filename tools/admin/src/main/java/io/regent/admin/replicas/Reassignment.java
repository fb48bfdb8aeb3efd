package io.regent.admin.replicas;

import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The content of a file in Kafka's reassignment JSON. Immutable.
 *
 * @param entries sorted, one for each partition
 * @param drain the brokers to mark as drained, with their places
 * @param logDirectory the first place that names a log directory
 */
public record Reassignment(List<Entry> entries, SortedMap<Integer, Place> drain, Optional<Place> logDirectory) {
    /**
     * @param topicId {@link TopicId#NONE} if the file does not say
     * @param from empty if the file does not say
     * @param bytes 0 if the file does not say
     */
    public record Entry(
            PartitionId partition, TopicId topicId, Replicas from, Replicas replicas, long bytes, Place place) {}
}
