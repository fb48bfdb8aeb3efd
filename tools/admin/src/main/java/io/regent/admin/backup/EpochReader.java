package io.regent.admin.backup;

import io.regent.admin.backup.Listing.Epoch;
import io.regent.admin.disk.LogFiles;
import io.regent.metadata.znode.ClusterIdZnode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.log.EpochEntry;

/**
 * Finds the leader epochs of a log's records. It trusts the checkpoint for flushed segments, and reads the headers of
 * the other batches. It also reads where the epochs since a restore begin, because two restores can give one number to
 * different records. Used once, by one thread.
 */
final class EpochReader {
    private final NavigableMap<Long, Epoch> byOffset = new TreeMap<>();

    /** The offset after the last batch that was read. */
    private long nextOffset;

    private EpochReader() {}

    /** Returns the epochs of the records from {@code start} to before {@code end}. */
    static List<Epoch> read(Path log, long recoveryPoint, long start, long end) throws IOException {
        if (start == end) {
            return List.of();
        }
        EpochReader reader = new EpochReader();
        // Records in the formats before Kafka 0.11 have no epoch.
        reader.add(new Epoch(RecordBatch.NO_PARTITION_LEADER_EPOCH, 0, Epoch.UNKNOWN));
        List<EpochEntry> checkpoint = LogFiles.epochs(log);
        checkpoint.forEach(entry -> reader.add(new Epoch(entry.epoch, entry.startOffset, Epoch.UNKNOWN)));
        List<Path> segments = LogFiles.segments(log);
        for (int i = 0; i < segments.size(); i++) {
            long from = RecoveredEnd.baseOffset(segments.get(i));
            long to = i + 1 < segments.size() ? Math.min(end, RecoveredEnd.baseOffset(segments.get(i + 1))) : end;
            boolean beginsRestoredEpoch = checkpoint.stream()
                    .anyMatch(entry -> entry.epoch >= ClusterIdZnode.Restore.EPOCH_GAP
                            && entry.startOffset >= from
                            && entry.startOffset <= to);
            if (from < to && (to > recoveryPoint || to == end || beginsRestoredEpoch)) {
                reader.scan(segments.get(i), to);
            }
        }
        return List.copyOf(
                reader.byOffset.subMap(reader.byOffset.floorKey(start), end).values());
    }

    private void add(Epoch epoch) {
        byOffset.put(epoch.startOffset(), epoch);
    }

    private void scan(Path segment, long end) throws IOException {
        FileRecords records = FileRecords.open(segment.toFile(), false);
        try {
            for (RecordBatch batch : records.batches()) {
                note(batch);
                // Whatever follows the end of the log is damaged.
                if (nextOffset >= end) {
                    break;
                }
            }
        } finally {
            // close() would trim the file.
            records.closeHandlers();
        }
    }

    private void note(RecordBatch batch) {
        long offset = batch.baseOffset();
        byOffset.subMap(offset, batch.nextOffset()).clear();
        if (offset == 0 || byOffset.lowerEntry(offset).getValue().number() != batch.partitionLeaderEpoch()) {
            // Each replica compacts by itself, so only an untouched batch with no gap before it can be compared.
            boolean isOriginal = offset == nextOffset
                    && Objects.equals(batch.countOrNull(), (int) (batch.nextOffset() - offset))
                    && batch.deleteHorizonMs().isEmpty();
            add(new Epoch(batch.partitionLeaderEpoch(), offset, isOriginal ? batch.checksum() : Epoch.UNKNOWN));
        }
        nextOffset = batch.nextOffset();
    }
}
