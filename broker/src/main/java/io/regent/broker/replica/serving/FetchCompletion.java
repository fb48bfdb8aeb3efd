package io.regent.broker.replica.serving;

import java.util.OptionalInt;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;

/** Measures what a waiting Fetch could read, without a read. Pure. */
final class FetchCompletion {
    private FetchCompletion() {}

    /**
     * The bytes that a waiting fetch could read from a partition by now.
     *
     * @param position where its first read of the partition ended
     * @param end the log's end for this reader
     * @param maxBytes that it takes from the partition
     * @return empty when the positions cannot be compared, since the log was truncated or has a new segment: only
     *     another read shows what there is
     */
    static OptionalInt availableBytes(LogOffsetMetadata position, LogOffsetMetadata end, int maxBytes) {
        if (position.messageOffset < 0 || position.messageOffset == end.messageOffset) {
            return OptionalInt.of(0);
        }
        boolean comparable = position.messageOffset < end.messageOffset
                && !position.messageOffsetOnly()
                && !end.messageOffsetOnly()
                && !position.onOlderSegment(end);
        if (!comparable) {
            return OptionalInt.empty();
        }
        return OptionalInt.of(position.onSameSegment(end) ? Math.min(end.positionDiff(position), maxBytes) : 0);
    }
}
