package io.regent.broker.log.segment;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.FileRecords.LogOffsetPosition;
import org.apache.kafka.storage.internals.log.LogSegment;

/** Removes the end of a segment with its index entries, also if the segment is damaged. Stateless. */
public final class SegmentTruncation {
    private SegmentTruncation() {}

    /** Lets Kafka's class truncate the segment, unless a damaged header or index entry would mislead it. */
    public static boolean byHeaders(LogSegment segment, long offset, int position) throws IOException {
        try {
            LogOffsetPosition found = segment.translateOffset(offset);
            if ((found == null ? segment.size() : found.position) != position) {
                return false;
            }
            segment.truncateTo(offset);
            // A damaged timestamp before the index's last entry would make the next append fail.
            return segment.readMaxTimestampAndOffsetSoFar().offset
                    >= segment.timeIndex().lastEntry().offset;
        } catch (KafkaException | IllegalArgumentException | IndexOutOfBoundsException damaged) {
            return false;
        }
    }

    /** Truncates a segment without reading it. Its largest timestamp stays, since too high a one deletes nothing. */
    public static void withoutReading(LogSegment segment, long offset, int position) throws IOException {
        long largest = segment.maxTimestampSoFar();
        segment.offsetIndex().truncateTo(offset);
        if (segment.offsetIndex().lastOffset() > offset) {
            segment.offsetIndex().reset();
        }
        segment.timeIndex().reset();
        if (position > 0) {
            segment.timeIndex().maybeAppend(largest, segment.baseOffset(), true);
        }
        segment.timeIndex().trimToValidSize();
        segment.txnIndex().truncateTo(offset);
        segment.log().truncateTo(position);
    }

    public static void truncateFile(File file, int bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file.toPath(), StandardOpenOption.WRITE)) {
            channel.truncate(bytes);
        }
    }
}
