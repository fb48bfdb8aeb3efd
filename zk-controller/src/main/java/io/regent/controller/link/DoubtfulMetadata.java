package io.regent.controller.link;

import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The partitions of UpdateMetadata requests that were sent twice, each with the last state that was sent for it. Used
 * by one thread.
 *
 * <p>The copy on the old connection may reach the broker after later requests, and overwrite their states, because
 * UpdateMetadata has no sequence number. So the last states are sent once more, when that copy must have arrived.
 */
final class DoubtfulMetadata {
    private final Map<PartitionId, ClusterImage> lastSent = new TreeMap<>();

    /** Notes the states of a request that is sent for the second time. */
    void repeated(List<TopicStates> topics) {
        forEach(topics, lastSent::put);
    }

    /** Notes the states of any other request. */
    void sent(List<TopicStates> topics) {
        if (!lastSent.isEmpty()) {
            forEach(topics, lastSent::replace);
        }
    }

    private static void forEach(List<TopicStates> topics, BiConsumer<PartitionId, ClusterImage> action) {
        for (TopicStates topic : topics) {
            for (int number = topic.next(0); number >= 0; number = topic.next(number + 1)) {
                action.accept(new PartitionId(topic.name(), number), topic.image(number));
            }
        }
    }

    /** Queues the last states again, unless a newer one is queued or the topic was deleted since. */
    void moveTo(PendingStates queue, ClusterImage newest) {
        lastSent.forEach((partition, image) -> {
            String topic = partition.topic();
            boolean exists = newest.assignment(partition).exists()
                    && !newest.isBeingDeleted(topic)
                    && !image.isBeingDeleted(topic)
                    && newest.topic(topic)
                            .map(TopicImage::id)
                            .equals(image.topic(topic).map(TopicImage::id));
            if (exists && !queue.contains(partition)) {
                queue.add(image, PartitionSet.of(partition), PartitionSet.EMPTY, PartitionSet.EMPTY);
            }
        });
        lastSent.clear();
    }
}
