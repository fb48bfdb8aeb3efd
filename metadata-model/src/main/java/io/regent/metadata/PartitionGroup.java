package io.regent.metadata;

/**
 * Consecutive partitions of a topic that share a list in a {@link PartitionMap}.
 *
 * @param index 0 for the first {@link #SIZE} partitions
 */
record PartitionGroup(String topic, int index) implements Comparable<PartitionGroup> {

    /** Most topics fit into one group, and an edit of a larger topic copies only a part of it. */
    static final int SIZE = 256;

    /** The group of this partition. */
    static PartitionGroup of(PartitionId partition) {
        return new PartitionGroup(partition.topic(), partition.partition() / SIZE);
    }

    // Written out for the reason given in PartitionState.
    @Override
    public boolean equals(Object other) {
        return other instanceof PartitionGroup that && index == that.index && topic.equals(that.topic);
    }

    @Override
    public int hashCode() {
        return 31 * topic.hashCode() + index;
    }

    @Override
    public int compareTo(PartitionGroup other) {
        int byTopic = topic.compareTo(other.topic);
        return byTopic != 0 ? byTopic : Integer.compare(index, other.index);
    }
}
