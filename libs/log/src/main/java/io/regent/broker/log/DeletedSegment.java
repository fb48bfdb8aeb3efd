package io.regent.broker.log;

import com.google.common.io.Closer;
import io.regent.broker.log.segment.DamagedRange;
import java.io.IOException;
import java.nio.channels.Channels;
import java.util.List;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores a segment's file that was deleted beneath the running broker, from the channel that is still open. The copy
 * is not throttled, since the records would be lost with this process. Stateless.
 */
final class DeletedSegment {
    private static final Logger LOG = LoggerFactory.getLogger(DeletedSegment.class);

    private DeletedSegment() {}

    /** Restores the file if it is missing. The log then has another object for the segment. */
    static void restore(PartitionLog log, InspectedSegment old, Closer files) throws IOException {
        SegmentStore store = log.store();
        FileRecords deleted = old.segment.log();
        synchronized (store.lock()) {
            // The broker itself renames and deletes files only under the lock.
            old.requireUnchanged();
            // The indexes of an active segment are trimmed below, which must not fail.
            if (deleted.file().exists() || (old.isActive && !old.fileFaults.isEmpty())) {
                return;
            }
        }
        if (!store.space().measure().fitsCleaned(0, deleted.sizeInBytes())) {
            throw new IOException(deleted.file() + " was deleted, and the disk has no room to restore it");
        }
        ReplacementFile copy = files.register(new ReplacementFile(deleted.file()));
        extend(copy, deleted, old.extent.size());
        extend(copy, deleted, store.extentOf(old.segment).size());
        synchronized (store.lock()) {
            old.requireUnchanged();
            extend(copy, deleted, deleted.sizeInBytes());
            store.onDisk("restoring a segment", () -> install(log, old.segment, copy));
        }
        store.flushDirectory();
        LOG.warn("Restored {}, which was deleted while the broker had it open", deleted.file());
    }

    private static void extend(ReplacementFile copy, FileRecords deleted, int size) throws IOException {
        while (copy.out.size() < size) {
            if (deleted.channel().transferTo(copy.out.size(), size - copy.out.size(), Channels.newChannel(copy.out))
                    <= 0) {
                throw new InspectedSegment.Changed();
            }
        }
        copy.flush();
    }

    private static void install(PartitionLog log, LogSegment old, ReplacementFile copy) throws IOException {
        SegmentStore store = log.store();
        if (old.equals(store.active())) {
            log.maintenance().withdrawResumePoint(old);
            // An index that is mapped again takes its whole file for entries.
            store.trimActive();
        }
        FileRecords restored = FileRecords.open(copy.path.toFile(), true, 0, false);
        List<DamagedRange> known = log.damage().lostIn(old);
        restored.renameTo(old.log().file());
        LogSegment fresh = store.reopen(old, restored, old.txnIndex());
        known.forEach(range -> log.damage().note(fresh, store.changes(), range));
        log.timeIndexes().doubt(fresh);
        store.fileTimes().correct(fresh);
        store.closeLater(old.log()::closeHandlers);
    }
}
