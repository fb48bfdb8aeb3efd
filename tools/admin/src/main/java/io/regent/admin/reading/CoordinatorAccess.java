package io.regent.admin.reading;

import io.regent.broker.group.outline.CoordinatorClient.Connection;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.metadata.TopicMetadata;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * How a {@link CoordinatorReading} reaches the cluster. A command opens connections and waits for seconds, whereas the
 * admin endpoint keeps its connections and responds within a second. One thread.
 */
public interface CoordinatorAccess {
    /** A question to one broker that is answered with yes or no. */
    @FunctionalInterface
    interface Check {
        boolean on(int id, Connection broker) throws IOException;
    }

    /** Returns the newest metadata of the brokers and at least this topic. */
    MetadataSnapshot metadata(String topic);

    /** Whether the reading includes the partitions of this leader, which is -1 for those without one. */
    boolean includes(int leader);

    /** Asks these live brokers at once, and returns the answers of those that respond in time, by id. */
    Map<Integer, Boolean> check(MetadataSnapshot now, Set<Integer> ids, Check check);

    /** How long to repeat a reading while coordinators move. */
    Duration moveWait();

    /** The partitions of the coordinators' topic that the reading includes. */
    default Stream<PartitionMetadata> partitions(MetadataSnapshot now, String topic) {
        return now.topic(topic).stream().flatMap(TopicMetadata::partitions).filter(each -> includes(each.leader()));
    }
}
