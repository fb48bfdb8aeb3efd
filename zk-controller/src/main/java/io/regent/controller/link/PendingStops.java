package io.regent.controller.link;

import io.regent.controller.core.decision.StopReplica;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The StopReplica entries that are still to be sent to a broker. Used by one thread.
 *
 * <p>If a topic was deleted and created again, the old replicas must be deleted before the broker is sent the new
 * topic; afterwards the request would delete the new replicas.
 */
final class PendingStops {

    /** The most partitions in one StopReplica, so that it does not keep a broker from other work for long. */
    static final int MAX_STOPS = 10_000;

    private final SortedMap<PartitionId, Entry> entries = new TreeMap<>();
    private final SortedMap<PartitionId, Entry> ofFormerTopics = new TreeMap<>();

    /** An entry, and the id of the topic that it is for. */
    private record Entry(StopReplica stop, TopicId topic) {

        Entry strongerOf(Entry newer) {
            return stop.delete() && !newer.stop.delete() ? this : newer;
        }

        /** Whether this deletes a replica of a former topic, and not the one that exists in this image. */
        boolean isOfFormerTopic(ClusterImage image) {
            boolean isSame = topic.isPresent() && topic.equals(idIn(image, stop.partition()));
            return stop.delete() && (!isSame || stop.leaderEpoch() == StopReplica.DURING_DELETE);
        }
    }

    private static TopicId idIn(ClusterImage image, PartitionId partition) {
        return image.topic(partition.topic()).map(TopicImage::identity).orElse(TopicId.NONE);
    }

    boolean isEmpty() {
        return entries.isEmpty() && ofFormerTopics.isEmpty();
    }

    int size() {
        return entries.size() + ofFormerTopics.size();
    }

    void add(ClusterImage image, List<StopReplica> stops) {
        for (StopReplica stop : stops) {
            entries.merge(stop.partition(), new Entry(stop, idIn(image, stop.partition())), Entry::strongerOf);
        }
    }

    /**
     * A LeaderAndIsr for these partitions is queued: waiting entries are outdated, unless they are for a former topic.
     */
    void serves(ClusterImage image, PartitionSet partitions) {
        if (entries.isEmpty()) {
            return;
        }
        Iterator<Map.Entry<PartitionId, Entry>> each = entries.entrySet().iterator();
        while (each.hasNext()) {
            Map.Entry<PartitionId, Entry> waiting = each.next();
            if (partitions.contains(waiting.getKey())) {
                if (waiting.getValue().isOfFormerTopic(image)) {
                    ofFormerTopics.put(waiting.getKey(), waiting.getValue());
                }
                each.remove();
            }
        }
    }

    /** Removes and returns the next entries that must precede any LeaderAndIsr; perhaps none. */
    List<StopReplica> takeOfFormerTopics() {
        return take(ofFormerTopics);
    }

    /** Removes and returns the next entries; perhaps none. */
    List<StopReplica> take() {
        return take(ofFormerTopics.isEmpty() ? entries : ofFormerTopics);
    }

    private static List<StopReplica> take(SortedMap<PartitionId, Entry> from) {
        List<StopReplica> taken = new ArrayList<>();
        Iterator<Entry> each = from.values().iterator();
        while (taken.size() < MAX_STOPS && each.hasNext()) {
            taken.add(each.next().stop());
            each.remove();
        }
        return taken;
    }
}
