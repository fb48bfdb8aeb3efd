package io.regent.admin.reading;

import io.regent.broker.metadata.TopicMetadata;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;

/**
 * The logs and disks of the cluster at one reading. Immutable.
 *
 * @param topics by name
 * @param disks the log directories of the brokers that reported them, by broker id
 * @param problems a sentence for each reason why values are missing
 */
public record Logs(Map<String, OfTopic> topics, Map<Integer, List<LogDir.Summary>> disks, List<String> problems) {

    /**
     * The sums over a topic's partitions; each is known only if all its parts are.
     *
     * @param bytes of one copy: the leaders' logs
     * @param bytesOnDisk of all replicas
     * @param records the offsets from start to end, which include those of compacted records and of transaction markers
     * @param recordsPerSecond NaN if it is not known, as is {@code bytesPerSecond}
     * @param partitions by number
     */
    public record OfTopic(
            Uuid id,
            OptionalLong bytes,
            OptionalLong bytesOnDisk,
            OptionalLong records,
            double recordsPerSecond,
            double bytesPerSecond,
            Map<Integer, OfPartition> partitions) {
        static final OfTopic NOT_KNOWN = new OfTopic(
                Uuid.ZERO_UUID,
                OptionalLong.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                Double.NaN,
                Double.NaN,
                Map.of());

        public OfPartition partition(int number) {
            return partitions.getOrDefault(number, OfPartition.NOT_KNOWN);
        }
    }

    /** The leader's log; {@code end} is its high watermark. */
    public record OfPartition(OptionalLong bytes, OptionalLong start, OptionalLong end) {
        public static final OfPartition NOT_KNOWN =
                new OfPartition(OptionalLong.empty(), OptionalLong.empty(), OptionalLong.empty());

        public OptionalLong records() {
            return start.isPresent() && end.isPresent()
                    ? OptionalLong.of(Math.max(0, end.getAsLong() - start.getAsLong()))
                    : OptionalLong.empty();
        }
    }

    /** Before the first reading. */
    public static final Logs NOT_KNOWN = new Logs(Map.of(), Map.of(), List.of("The brokers have not reported yet"));

    /** Nothing is known of a topic that was created, created again or extended after the reading. */
    public OfTopic of(TopicMetadata topic) {
        OfTopic found = topics.getOrDefault(topic.name(), OfTopic.NOT_KNOWN);
        return found.id().equals(topic.id()) && found.partitions().size() == topic.partitionCount()
                ? found
                : OfTopic.NOT_KNOWN;
    }
}
