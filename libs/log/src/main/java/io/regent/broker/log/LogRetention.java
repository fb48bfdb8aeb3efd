package io.regent.broker.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogSegment;

/**
 * Decides which of a log's oldest segments are to be deleted. Called under the partition log's lock. It deletes nothing
 * itself, and never selects a segment that ends above the high watermark, so that the log start cannot pass the high
 * watermark.
 */
enum LogRetention {
    /** Segments wholly below the log start offset. */
    LOG_START {
        @Override
        List<LogSegment> retired(SegmentStore store, Watermarks watermarks, TimeIndexChecks times) throws IOException {
            return prefix(store, watermarks, (segment, end, active) -> !active && end <= watermarks.logStartOffset());
        }
    },

    /** The oldest segments that retention.bytes has no room for. */
    SIZE {
        @Override
        List<LogSegment> retired(SegmentStore store, Watermarks watermarks, TimeIndexChecks times) throws IOException {
            long limitBytes = store.config().retentionSize;
            if (limitBytes < 0) {
                return List.of();
            }
            long[] excessBytes = {store.segments().sizeInBytes() - limitBytes};
            return prefix(store, watermarks, (segment, end, active) -> {
                excessBytes[0] -= segment.size();
                return excessBytes[0] >= 0;
            });
        }
    },

    /** Segments whose newest record is older than retention.ms. */
    TIME {
        @Override
        List<LogSegment> retired(SegmentStore store, Watermarks watermarks, TimeIndexChecks times) throws IOException {
            return store.config().retentionMs < 0
                    ? List.of()
                    : prefix(
                            store,
                            watermarks,
                            (segment, end, active) -> times.isKnownOlder(segment, times.keptFromMs(segment, end)));
        }

        @Override
        void prepare(SegmentStore store, Watermarks watermarks, TimeIndexChecks times) throws IOException {
            for (LogSegment segment : store.segments().values()) {
                var next = store.segments().higherSegment(segment.baseOffset());
                long end = next.map(LogSegment::baseOffset).orElseGet(store::endOffset);
                long keptFromMs = store.config().retentionMs < 0 ? 0 : times.keptFromMs(segment, end);
                if (keptFromMs <= 0
                        || segment.baseOffset() >= watermarks.highWatermark()
                        || !times.isOlder(segment, keptFromMs)) {
                    return;
                }
            }
        }
    };

    /** Whether a segment, which ends before {@code endOffset}, is retired. */
    @FunctionalInterface
    interface Rule {
        boolean retires(LogSegment segment, long endOffset, boolean active) throws IOException;
    }

    abstract List<LogSegment> retired(SegmentStore store, Watermarks watermarks, TimeIndexChecks times)
            throws IOException;

    /** Reads the records that {@link #retired} relies on. Called before it, without the lock. */
    void prepare(SegmentStore store, Watermarks watermarks, TimeIndexChecks times) throws IOException {}

    /** The rules that cleanup.policy enables; {@link #LOG_START} always applies. */
    static List<LogRetention> rulesOf(LogConfig config) {
        return config.delete ? List.of(LOG_START, SIZE, TIME) : List.of(LOG_START);
    }

    private static List<LogSegment> prefix(SegmentStore store, Watermarks watermarks, Rule rule) throws IOException {
        List<LogSegment> retired = new ArrayList<>();
        Iterator<LogSegment> rest = List.copyOf(store.segments().values()).iterator();
        LogSegment segment = rest.next();
        while (segment != null) {
            LogSegment next = rest.hasNext() ? rest.next() : null;
            boolean active = next == null;
            long endOffset = active ? store.endOffset() : next.baseOffset();
            boolean emptyActive = active && segment.size() == 0;
            if (emptyActive || watermarks.highWatermark() < endOffset || !rule.retires(segment, endOffset, active)) {
                break;
            }
            retired.add(segment);
            segment = next;
        }
        return retired;
    }
}
