package io.regent.it.storage.mishap;

import com.google.common.base.Stopwatch;
import java.time.Duration;
import java.util.BitSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Judges the records that one consumer receives. Any thread may call it. */
final class Reception {
    /** A consumer gives up after this time. */
    static final Duration TIMEOUT = Duration.ofSeconds(50);

    /** The value of the record that is written after the mishap. A consumer that receives it has reached the end. */
    static final String LAST = "last";

    private static final Pattern NUMBER = Pattern.compile("<(\\d{3})");

    private final Content content;
    private final Stopwatch watch = Stopwatch.createStarted();
    private final BitSet received = new BitSet();
    private final BitSet rewoundPartitions = new BitSet();
    private int wrong;
    private int errors;
    private long nextOffset;
    private boolean isAtEnd;
    private Duration waited = Duration.ZERO;

    Reception(Content content) {
        this.content = content;
    }

    synchronized void accept(int partition, long offset, String value) {
        nextOffset = offset + 1;
        waited = watch.elapsed();
        Matcher number = NUMBER.matcher(value);
        int record = number.lookingAt() ? Integer.parseInt(number.group(1)) : -1;
        if (value.equals(LAST)) {
            isAtEnd = true;
        } else if (value.equals(Filling.CONSUMED)) {
            rewoundPartitions.set(partition);
        } else if (record < 0 || !value.equals(content.valueOf(record)) || content.forbids(record)) {
            wrong++;
        } else if (content.requires(record)) {
            received.set(record);
            isAtEnd |= content == Content.OFFSETS && received.cardinality() == Content.COMMITS;
        }
    }

    /** Counts an error that the client has passed to its application. */
    synchronized void noteError() {
        errors++;
    }

    /** Returns the offset after the latest record, or 0 before the first. */
    synchronized long nextOffset() {
        return nextOffset;
    }

    synchronized boolean isOver() {
        return isAtEnd || watch.elapsed().compareTo(TIMEOUT) > 0;
    }

    synchronized Outcome.Reading result() {
        BitSet records = (BitSet) received.clone();
        // A partition in which the group begins again has lost its commit.
        records.andNot(rewoundPartitions);
        return new Outcome.Reading(records, wrong, errors, isAtEnd, (int) waited.toSeconds());
    }
}
