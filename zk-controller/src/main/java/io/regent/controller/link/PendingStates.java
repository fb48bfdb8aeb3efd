package io.regent.controller.link;

import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The partitions whose newest state is still to be sent to a broker.
 *
 * <p>Keeps partitions as bits for each topic, so that even a change of the whole cluster needs little memory for a slow
 * broker. Used by one thread.
 */
final class PendingStates {

    private final TreeMap<String, PendingTopic> topics = new TreeMap<>();
    private int size;
    /** How many of them are new to the broker. */
    private int newCount;
    /**
     * The topic at which the next {@link #take} starts, so that frequent changes of the first topics do not starve the
     * last ones.
     */
    private String next = "";

    boolean isEmpty() {
        return topics.isEmpty();
    }

    int size() {
        return size;
    }

    /**
     * Adds partitions. Older states of them are replaced, but a partition that was new stays new.
     *
     * @param newPartitions the partitions that are new to the broker; those that are not added are ignored
     * @param held the partitions to hold back until they are {@link #release released}; those that are not added are
     *     ignored
     */
    void add(ClusterImage image, PartitionSet partitions, PartitionSet newPartitions, PartitionSet held) {
        partitions.forEachTopic((name, numbers) -> {
            PendingTopic topic = topics.computeIfAbsent(name, any -> new PendingTopic());
            uncount(topic);
            topic.add(image, numbers, newPartitions.numbersOf(name), held.numbersOf(name));
            count(topic);
        });
    }

    boolean contains(PartitionId partition) {
        PendingTopic topic = topics.get(partition.topic());
        return topic != null && topic.contains(partition.partition());
    }

    /** Whether this partition waits and is new to the broker. */
    boolean isNew(PartitionId partition) {
        PendingTopic topic = topics.get(partition.topic());
        return topic != null && topic.isNew(partition.partition());
    }

    /** Whether any waiting partition is new to the broker. */
    boolean hasNew() {
        return newCount > 0;
    }

    boolean hasTopic(String name) {
        return topics.containsKey(name);
    }

    /** All waiting partitions are new to the broker. */
    void allAreNew() {
        for (PendingTopic topic : topics.values()) {
            uncount(topic);
            topic.allAreNew();
            count(topic);
        }
    }

    private void count(PendingTopic topic) {
        size += topic.size();
        newCount += topic.newCount();
    }

    private void uncount(PendingTopic topic) {
        size -= topic.size();
        newCount -= topic.newCount();
    }

    /** Removes partitions that no longer need to be sent. */
    void remove(PartitionSet partitions) {
        partitions.forEachTopic((name, numbers) -> {
            PendingTopic topic = topics.get(name);
            if (topic != null) {
                uncount(topic);
                topic.remove(numbers);
                count(topic);
                if (topic.isEmpty()) {
                    topics.remove(name);
                }
            }
        });
    }

    /** These partitions are not held back any longer, once all others of their topic are released too. */
    void release(PartitionSet partitions) {
        partitions.forEachTopic((name, numbers) -> {
            PendingTopic topic = topics.get(name);
            if (topic != null) {
                topic.release(numbers);
            }
        });
    }

    /** Removes and returns the next partitions, up to about this size; none if all are held back. */
    List<TopicStates> take(int maxBytes) {
        return take(maxBytes, false);
    }

    /** The same for partitions that are new to the broker. */
    List<TopicStates> takeNew(int maxBytes) {
        return newCount == 0 ? List.of() : take(maxBytes, true);
    }

    private List<TopicStates> take(int maxBytes, boolean onlyNew) {
        List<TopicStates> taken = new ArrayList<>();
        int bytes = 0;
        Map.Entry<String, PendingTopic> entry = topics.ceilingEntry(next);
        for (int left = topics.size(); left > 0 && bytes < maxBytes; left--) {
            if (entry == null) {
                entry = topics.firstEntry();
            }
            String name = entry.getKey();
            PendingTopic topic = entry.getValue();
            BitSet ready = topic.ready(onlyNew);
            if (!ready.isEmpty()) {
                uncount(topic);
                TopicStates states = topic.take(name, ready, maxBytes - bytes);
                count(topic);
                bytes += states.bytes();
                taken.add(states);
                next = name;
                if (topic.isEmpty()) {
                    topics.remove(name);
                }
            }
            entry = topics.higherEntry(name);
        }
        return taken;
    }
}
