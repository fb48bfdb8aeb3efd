package io.regent.broker.log;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogSegments;

/**
 * Kafka's segment map with the last segment cached, because appends and reads need it constantly. Only one thread at a
 * time changes the map.
 */
final class Segments extends LogSegments {
    /** The last segment, or null while the log has no segments. */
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
