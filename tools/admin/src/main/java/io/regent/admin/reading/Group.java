package io.regent.admin.reading;

import io.regent.broker.group.outline.GroupOutline;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * A group at one reading. Immutable.
 *
 * @param details empty if the coordinator lists the group, but does not report it
 */
public record Group(String id, int coordinator, Optional<Details> details) {

    /**
     * @param state in Kafka's words, such as Stable or Empty
     * @param positions the partitions that have a committed offset or a member, by topic and number
     * @param lag see {@link Group#lagOf}
     * @param uncommittedPartitions how many partitions of its topics have no committed offset, and so are missing in
     *     the lag
     */
    public record Details(
            GroupOutline.Type type,
            String state,
            List<GroupOutline.Member> members,
            List<Position> positions,
            OptionalLong lag,
            long uncommittedPartitions) {}

    /**
     * How far a group has read in one partition.
     *
     * @param end the high watermark; empty if the leader did not report it
     * @param member the id of the member that reads it
     */
    public record Position(
            String topic, int partition, OptionalLong committed, OptionalLong end, Optional<String> member) {
        public TopicPartition id() {
            return new TopicPartition(topic, partition);
        }

        /**
         * As in {@code kafka-consumer-groups.sh}: none without a committed offset, and negative for one beyond the end.
         */
        public OptionalLong lag() {
            return committed.isPresent() && end.isPresent()
                    ? OptionalLong.of(end.getAsLong() - committed.getAsLong())
                    : OptionalLong.empty();
        }
    }

    public OptionalLong lag() {
        return details.map(Details::lag).orElse(OptionalLong.empty());
    }

    /**
     * The sum over the partitions with a committed offset; empty if there is none, or if the end of one is not known. A
     * negative lag counts as 0, so that it does not hide the lag of other partitions.
     */
    public static OptionalLong lagOf(List<Position> positions) {
        List<OptionalLong> lags = positions.stream()
                .filter(position -> position.committed().isPresent())
                .map(Position::lag)
                .toList();
        return lags.isEmpty()
                ? OptionalLong.empty()
                : OptionalLongs.sum(lags, lag -> lag.orElse(0) < 0 ? OptionalLong.of(0) : lag);
    }
}
