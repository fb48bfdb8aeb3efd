package io.regent.metadata;

/**
 * One entry of a {@link Plan}: a partition with its replicas before and after. Immutable.
 *
 * @param topicId {@link TopicId#NONE} if the topic has none, or the plan does not say
 * @param bytes the size of one replica when the plan was made; 0 if it is not known
 */
public record Move(PartitionId partition, TopicId topicId, Replicas from, Replicas to, long bytes) {

    /** The brokers that must copy the partition. */
    public Replicas added() {
        return to.without(from);
    }

    public Replicas removed() {
        return from.without(to);
    }

    public long bytesToCopy() {
        return bytes * added().size();
    }
}
