package io.regent.controller.zk.cache;

import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.TopicImage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The znodes of topics that have changed, or may have, since they were last read. Session's thread only.
 *
 * <p>A znode is taken from here when its read is sent, not when the reply comes: a change in between marks it again.
 * Znodes are taken in the order in which they were marked. Partitions' states are kept as bits, since there may be a
 * million of them.
 */
final class DirtyZnodes {

    private final Set<String> topics = new LinkedHashSet<>();
    private final Set<String> configs = new LinkedHashSet<>();
    private final Map<String, BitSet> states = new LinkedHashMap<>();
    private boolean names;
    private int stateCount;

    /** Marks the list of topic names. */
    void markNames() {
        names = true;
    }

    /** Marks this topic's znode and its configuration, but not the states of its partitions. */
    void markTopic(String topic) {
        topics.add(topic);
    }

    /** Marks this topic's configuration. */
    void markConfig(String topic) {
        configs.add(topic);
    }

    /** Marks a partition's state. The caller checks that the partition exists, which limits the memory. */
    void markState(String topic, int partition) {
        BitSet bits = states.computeIfAbsent(topic, name -> new BitSet());
        if (!bits.get(partition)) {
            bits.set(partition);
            stateCount++;
        }
    }

    /** Marks the list of names, and all znodes of each known topic. */
    void markAll(ClusterImage known) {
        markNames();
        for (TopicImage topic : known.topics()) {
            markTopic(topic.name());
            for (int partition = 0; partition < topic.partitionCount(); partition++) {
                if (topic.hasPartition(partition)) {
                    markState(topic.name(), partition);
                }
            }
        }
    }

    /** Removes all marks of a topic that does not exist any more. */
    void forget(String topic) {
        topics.remove(topic);
        configs.remove(topic);
        BitSet bits = states.remove(topic);
        stateCount -= bits == null ? 0 : bits.cardinality();
    }

    /** Whether nothing is marked, except perhaps partitions' states. */
    boolean isEmptyExceptStates() {
        return !names && topics.isEmpty() && configs.isEmpty();
    }

    boolean isEmpty() {
        return isEmptyExceptStates() && stateCount == 0;
    }

    /** The number of dirty znodes; a topic and its configuration count as one. */
    int count() {
        return (names ? 1 : 0) + topics.size() + configs.size() + stateCount;
    }

    /** Takes the mark of the list of names; false if it is not marked. */
    boolean takeNames() {
        boolean taken = names;
        names = false;
        return taken;
    }

    /** Takes at most this many topics. Their configurations are read with them, so these marks are taken too. */
    List<String> takeTopics(int most) {
        List<String> taken = take(topics, most);
        taken.forEach(configs::remove);
        return taken;
    }

    /** Takes at most this many topics of which only the configuration is marked. */
    List<String> takeConfigs(int most) {
        return take(configs, most);
    }

    private static List<String> take(Set<String> from, int most) {
        List<String> taken = new ArrayList<>(Math.min(most, from.size()));
        Iterator<String> each = from.iterator();
        while (taken.size() < most && each.hasNext()) {
            taken.add(each.next());
            each.remove();
        }
        return taken;
    }

    /** Takes at most this many partitions' states. */
    List<PartitionId> takeStates(int most) {
        List<PartitionId> taken = new ArrayList<>(Math.min(most, stateCount));
        Iterator<Map.Entry<String, BitSet>> each = states.entrySet().iterator();
        while (taken.size() < most && each.hasNext()) {
            Map.Entry<String, BitSet> entry = each.next();
            BitSet bits = entry.getValue();
            int bit = bits.nextSetBit(0);
            for (; bit >= 0 && taken.size() < most; bit = bits.nextSetBit(bit + 1)) {
                taken.add(new PartitionId(entry.getKey(), bit));
                bits.clear(bit);
            }
            if (bit < 0) {
                each.remove();
            }
        }
        stateCount -= taken.size();
        return taken;
    }
}
