package io.regent.metadata;

import java.util.BitSet;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What one step of the controller changed: two images, and the brokers and partitions in which they may differ.
 * Immutable.
 *
 * <p>Writes to ZooKeeper and requests to brokers are derived from it, so their cost depends on the size of the change
 * and not of the cluster.
 */
public final class ClusterDelta {

    private final ClusterImage before;
    private final ClusterImage after;
    private final SortedSet<Integer> brokers;
    private final SortedSet<String> topics;
    private final PartitionSet partitions;

    /**
     * @param partitions the touched partitions by topic. A topic has an empty set if it was touched but none of its
     *     partitions was
     */
    ClusterDelta(
            ClusterImage before, ClusterImage after, SortedSet<Integer> brokers, SortedMap<String, BitSet> partitions) {
        this.before = before;
        this.after = after;
        this.brokers = Collections.unmodifiableSortedSet(new TreeSet<>(brokers));
        this.topics = Collections.unmodifiableSortedSet(new TreeSet<>(partitions.keySet()));
        this.partitions = PartitionSet.copyOf(partitions);
    }

    /** The image before the step. */
    public ClusterImage before() {
        return before;
    }

    /** The image after the step. */
    public ClusterImage after() {
        return after;
    }

    /** The ids of the brokers that were touched, ascending. */
    public SortedSet<Integer> brokers() {
        return brokers;
    }

    /** The names of the touched topics, sorted. */
    public SortedSet<String> topics() {
        return topics;
    }

    /** The touched partitions. A topic without a touched partition is not included. */
    public PartitionSet partitions() {
        return partitions;
    }

    /** Whether no broker and no topic was touched. */
    public boolean isEmpty() {
        return brokers.isEmpty() && topics.isEmpty();
    }

    @Override
    public String toString() {
        return "ClusterDelta(brokers " + brokers + ", " + partitions.size() + " partitions of " + topics.size()
                + " topics)";
    }
}
