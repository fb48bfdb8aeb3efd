package io.regent.metadata;

/**
 * A topic's name and a partition number. Written {@code topic-3}, like Kafka's log directories.
 *
 * <p>{@code equals} and {@code hashCode} are written out for speed only. The methods that the compiler generates for a
 * record use method handles, which the JVM would link and specialize at their first use, during a takeover that looks
 * up every partition.
 */
public record PartitionId(String topic, int partition) implements Comparable<PartitionId> {

    @Override
    @SuppressWarnings("ReferenceEquality") // The partitions of a topic mostly share one string.
    public int compareTo(PartitionId other) {
        int byTopic = topic == other.topic ? 0 : topic.compareTo(other.topic);
        return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
    }

    @Override
    public String toString() {
        return topic + "-" + partition;
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof PartitionId that && partition == that.partition && topic.equals(that.topic));
    }

    @Override
    public int hashCode() {
        return 31 * topic.hashCode() + partition;
    }
}
