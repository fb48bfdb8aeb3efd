package io.regent.controller.link;

import io.regent.metadata.PartitionSet;
import java.util.List;

/**
 * Tracks when a broker starts to serve the new partitions that it leads: after it has acknowledged both their
 * LeaderAndIsr and their UpdateMetadata. Only then does it accept produce requests. Used by one thread.
 */
final class NewlyLedPartitions {

    private final int brokerId;
    private PartitionSet led = PartitionSet.EMPTY;

    NewlyLedPartitions(int brokerId) {
        this.brokerId = brokerId;
    }

    /** The broker has responded to this request; returns the new partitions that it leads from now on. */
    PartitionSet onLeaderAndIsrResponse(Outbox.Batch.LeaderAndIsr sent) {
        PartitionSet.Builder begun = PartitionSet.builder();
        for (TopicStates topic : sent.topics()) {
            if (topic.hasNew()) {
                addLed(topic, begun);
            }
        }
        PartitionSet now = begun.build();
        led = led.plus(now);
        return now;
    }

    private void addLed(TopicStates topic, PartitionSet.Builder begun) {
        for (int number = topic.next(0); number >= 0; number = topic.next(number + 1)) {
            int partition = number;
            boolean isLed = topic.isNew(number)
                    && topic.topic(number)
                            .filter(image -> image.state(partition).leader() == brokerId)
                            .isPresent();
            if (isLed) {
                begun.add(topic.name(), number);
            }
        }
    }

    /** The broker has responded to this request; returns the new partitions that it serves from now on. */
    PartitionSet onUpdateMetadataResponse(Outbox.Batch.UpdateMetadata sent) {
        if (led.isEmpty()) {
            return PartitionSet.EMPTY;
        }
        PartitionSet rest = led.minus(partitions(sent.topics()));
        PartitionSet served = led.minus(rest);
        led = rest;
        return served;
    }

    private static PartitionSet partitions(List<TopicStates> topics) {
        PartitionSet.Builder partitions = PartitionSet.builder();
        topics.forEach(topic -> topic.addTo(partitions));
        return partitions.build();
    }
}
