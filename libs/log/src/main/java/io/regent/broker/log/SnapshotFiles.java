package io.regent.broker.log;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.regent.broker.log.disk.DiskSpace;
import io.regent.broker.log.disk.SpaceLevel;
import io.regent.broker.log.files.LogListing;
import io.regent.broker.log.files.SnapshotFormat;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.Collection;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.SnapshotFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The producer snapshots in a log's directory. The snapshot at an offset has the state after all records below that
 * offset. Called while the log loads, or under its lock.
 */
final class SnapshotFiles {
    /** Operators know this logger from Kafka, and their logging configurations name it. */
    private static final Logger LOG =
            LoggerFactory.getLogger("org.apache.kafka.storage.internals.log.ProducerStateManager");

    private final NavigableSet<Long> offsets;
    private final DiskSpace space;
    private File dir;
    private long ignoredBelow;

    SnapshotFiles(LogListing listing, DiskSpace space) {
        this.offsets = new TreeSet<>(listing.snapshots().keySet());
        this.space = space;
        this.dir = listing.dir();
    }

    void movedTo(File renamedDir) {
        dir = renamedDir;
    }

    File fileAt(long offset) {
        return LogFileUtils.producerSnapshotFile(dir, offset);
    }

    /** Hides older snapshots from {@link #latestOffset}, and keeps their files. */
    void ignoreBelow(long offset) {
        ignoredBelow = offset;
    }

    OptionalLong latestOffset() {
        return offsets.isEmpty() || offsets.last() < ignoredBelow
                ? OptionalLong.empty()
                : OptionalLong.of(offsets.last());
    }

    /** Writes a snapshot without flushing it. A full disk only returns false, since a replay can rebuild the state. */
    boolean write(long offset, Collection<ProducerStateEntry> producers) throws IOException {
        if (space.is(SpaceLevel.FULL)) {
            return false;
        }
        try (FileChannel file = FileChannel.open(fileAt(offset).toPath(), CREATE, WRITE, TRUNCATE_EXISTING)) {
            Utils.writeFully(file, SnapshotFormat.encode(producers));
        } catch (IOException e) {
            if (!space.explainsFailure()) {
                throw e;
            }
            delete(offset);
            return false;
        }
        offsets.add(offset);
        LOG.info("Wrote producer snapshot at offset {} with {} producer ids in {}", offset, producers.size(), dir);
        return true;
    }

    void delete(long offset) throws IOException {
        offsets.remove(offset);
        new SnapshotFile(fileAt(offset)).deleteIfExists();
    }

    void deleteIf(Predicate<Long> isUnwantedOffset) throws IOException {
        for (long offset : offsets.stream().filter(isUnwantedOffset).toList()) {
            delete(offset);
        }
    }

    /** Keeps only the snapshots at the starts of segments, and the latest snapshot within the last segment. */
    void deleteStrays(Collection<Long> baseOffsets) throws IOException {
        NavigableSet<Long> kept = new TreeSet<>(baseOffsets);
        kept.add(Math.max(kept.last(), latestOffset().orElse(-1)));
        deleteIf(offset -> !kept.contains(offset));
    }

    /** Renames the snapshot at an offset, if there is one, and returns it for the caller to delete later. */
    Optional<SnapshotFile> retire(long offset) throws IOException {
        if (!offsets.remove(offset) || Files.notExists(fileAt(offset).toPath())) {
            return Optional.empty();
        }
        SnapshotFile snapshot = new SnapshotFile(fileAt(offset));
        snapshot.renameToDelete();
        return Optional.of(snapshot);
    }
}
