package io.regent.broker.log.segment;

import com.yammer.metrics.core.Timer;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.OffsetIndex;

/**
 * Flushes a segment while appends to it continue. {@link LogSegment#flush} holds the lock of each index until the disk
 * responds, and an append needs that lock for its entry. This class flushes the files of the indexes instead of their
 * mappings, which writes the same pages. Any thread may call it.
 */
public final class ActiveSegmentFlush {
    /** This is the timer that {@link LogSegment#flush} updates. */
    private static final Timer FLUSHES = new KafkaMetricsGroup("kafka.log", "LogFlushStats")
            .newTimer("LogFlushRateAndTimeMs", TimeUnit.MILLISECONDS, TimeUnit.SECONDS);

    private ActiveSegmentFlush() {}

    /**
     * Flushes the records, and each index that may have changed.
     *
     * @param flushedEnd the offset below which the entries of the offset index are known to be on the disk
     */
    public static void run(LogSegment segment, long flushedEnd) throws IOException {
        long startNs = System.nanoTime();
        segment.log().flush();
        // An append adds to the time index only when it adds to the offset index, which few small appends do.
        boolean hasNewEntries =
                !(MappingSegment.mapped(segment, segment.offsetIndexFile()).orElse(null) instanceof OffsetIndex index)
                        || index.lastOffset() >= flushedEnd;
        if (hasNewEntries) {
            Utils.flushFileIfExists(segment.offsetIndexFile().toPath());
            Utils.flushFileIfExists(segment.timeIndexFile().toPath());
        }
        segment.txnIndex().flush();
        FLUSHES.update(System.nanoTime() - startNs, TimeUnit.NANOSECONDS);
    }
}
