package io.regent.broker.log;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogSegments;

/** Kafka's segments of a log, with the last one at hand: appends and reads ask for it all the time. One thread at a time changes them. */
final class Segments extends LogSegments {
    /** Null while there is none. */
    private volatile LogSegment last;

    Segments(TopicPartition topicPartition) {
        super(topicPartition);
    }

    @Override
    public LogSegment add(LogSegment segment) {
        LogSegment replaced = super.add(segment);
        changed();
        return replaced;
    }

    @Override
    public void remove(long offset) {
        super.remove(offset);
        changed();
    }

    @Override
    public void clear() {
        super.clear();
        changed();
    }

    private void changed() {
        last = lastSegment().orElse(null);
    }

    @Override
    public LogSegment activeSegment() {
        LogSegment known = last;
        return known == null ? super.activeSegment() : known;
    }
}
