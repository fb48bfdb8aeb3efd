package io.regent.broker.log;

import io.regent.common.Blocking;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.apache.kafka.storage.internals.log.LogSegments;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.apache.kafka.storage.internals.log.SnapshotFile;

/**
 * Takes a snapshot of producer state each time a log has grown by {@link #EVERY_BYTES}, or by more if it has many
 * producers. A follower that truncates reads all records after the newest snapshot below the offset, and producers with
 * acks=all wait for that follower. Without these snapshots the follower might read a whole segment. Called under the
 * partition log's lock.
 */
final class ProducerSnapshots {
    private static final int EVERY_BYTES = 16 * 1024 * 1024;

    /**
     * The log growth per producer between snapshots. A snapshot blocks appends and takes 46 bytes per producer, under
     * 0.3 % of this amount.
     */
    private static final long BYTES_PER_PRODUCER = 16 * 1024;

    /** The number of snapshots to keep. One is not enough, because a truncation may go below the newest snapshot. */
    private static final int KEPT = 2;

    private final ProducerStateManager producers;
    private final LogSegments segments;
    private final Deque<Long> taken = new ArrayDeque<>();
    private long bytesSince;

    ProducerSnapshots(ProducerStateManager producers, LogSegments segments) {
        this.producers = producers;
        this.segments = segments;
    }

    /** Takes a snapshot if due, without flushing it. The producer state must be at the log end. */
    void appended(int bytes) throws IOException {
        bytesSince += bytes;
        if (bytesSince < Math.max(EVERY_BYTES, producers.producerIdCount() * BYTES_PER_PRODUCER)) {
            return;
        }
        bytesSince = 0;
        if (producers.isEmpty()) {
            return;
        }
        Blocking.begins();
        if (producers.takeSnapshot(false).isEmpty()) {
            return;
        }
        taken.add(producers.mapEndOffset());
        if (taken.size() > KEPT) {
            delete(taken.remove());
        }
    }

    private void delete(long offset) throws IOException {
        if (segments.contains(offset)) {
            // A segment was rolled there, and the snapshot is deleted with that segment.
            return;
        }
        Optional<SnapshotFile> snapshot = producers.removeAndMarkSnapshotForDeletion(offset);
        if (snapshot.isPresent()) {
            snapshot.get().deleteIfExists();
        }
    }
}
