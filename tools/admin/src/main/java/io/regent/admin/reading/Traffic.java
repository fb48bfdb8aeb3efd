package io.regent.admin.reading;

import java.util.stream.DoubleStream;

/**
 * The rate of writes to one partition, derived from what its leader reports at successive readings. Immutable.
 *
 * <p>Records are counted by the end offset, which neither retention, compaction nor a new leader moves. Bytes are the
 * growth of the log; where something else has changed its size, they are estimated from the records.
 *
 * @param recordBytes the size of a record when the log last grew undisturbed; NaN if it has not
 * @param earlier with {@code recent}, the time over which the rate is averaged
 */
record Traffic(Observation last, double recordBytes, Span earlier, Span recent) {
    /** The rate is the mean over one to two times this, which evens out producers that write in bursts. */
    static final long SPAN_MS = 5_000;

    /**
     * @param atMs by a monotonic clock
     * @param bytes the size of the leader's log; NaN if it is not known
     */
    record Observation(long atMs, int leader, long start, long end, double bytes) {
        /** NaN for an empty log. */
        double meanRecordBytes() {
            return end > start ? bytes / (end - start) : Double.NaN;
        }
    }

    /** What was written in a time. */
    record Span(long ms, long records, double bytes) {
        static final Span NONE = new Span(0, 0, 0);

        Span plus(Span other) {
            return new Span(ms + other.ms, records + other.records, bytes + other.bytes);
        }
    }

    static Traffic first(Observation now) {
        return new Traffic(now, Double.NaN, Span.NONE, Span.NONE);
    }

    Traffic next(Observation now) {
        // An unclean election moves the end back.
        long records = Math.max(0, now.end() - last.end());
        double growth = now.bytes() - last.bytes();
        boolean undisturbed = now.leader() == last.leader() && now.start() == last.start() && growth > 0;
        double bytes = undisturbed ? growth : estimate(records, now);
        double size = undisturbed && records > 0 ? growth / records : recordBytes;
        Span longer = recent.plus(new Span(now.atMs() - last.atMs(), records, bytes));
        return longer.ms() < SPAN_MS
                ? new Traffic(now, size, earlier, longer)
                : new Traffic(now, size, longer, Span.NONE);
    }

    private double estimate(long records, Observation now) {
        return records == 0
                ? 0
                : records
                        * DoubleStream.of(recordBytes, last.meanRecordBytes(), now.meanRecordBytes())
                                .filter(size -> size > 0)
                                .findFirst()
                                .orElse(Double.NaN);
    }

    /** NaN before the second observation. */
    double recordsPerSecond() {
        return (earlier.records() + recent.records()) / seconds();
    }

    /** NaN before the second observation, and if no size of a record is known. */
    double bytesPerSecond() {
        return (earlier.bytes() + recent.bytes()) / seconds();
    }

    private double seconds() {
        long ms = earlier.ms() + recent.ms();
        return ms > 0 ? ms / 1e3 : Double.NaN;
    }
}
