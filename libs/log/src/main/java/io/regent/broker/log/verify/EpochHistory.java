package io.regent.broker.log.verify;

import io.regent.broker.log.segment.BatchHeader;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.checkpoint.LeaderEpochCheckpointFile;
import org.apache.kafka.storage.internals.log.EpochEntry;

/**
 * Compares the leader epochs of a whole log with its checkpoint, where {@code EpochCheck} cannot blame a single batch.
 * After a restore of ZooKeeper the epochs fall, and the checkpoint drops the higher ones, so a fall excuses any
 * disagreement. Used once, by one thread.
 */
final class EpochHistory {
    private record Place(Path file, BatchHeader batch) {}

    private final NavigableMap<Long, Integer> byStartOffset = new TreeMap<>();
    private final long completeBelow;
    private Optional<Place> fall = Optional.empty();
    private Optional<Place> disagreement = Optional.empty();
    private long disagreements;
    private int lastEpoch = RecordBatch.NO_PARTITION_LEADER_EPOCH;

    /** @param completeBelow the offset from which the checkpoint may lack epochs */
    EpochHistory(List<EpochEntry> checkpoint, long completeBelow) {
        this.completeBelow = completeBelow;
        checkpoint.forEach(entry -> byStartOffset.put(entry.startOffset, entry.epoch));
    }

    OptionalInt epochAt(long offset) {
        var entry = byStartOffset.floorEntry(offset);
        return entry == null ? OptionalInt.empty() : OptionalInt.of(entry.getValue());
    }

    void add(Path file, BatchHeader batch) {
        int epoch = batch.leaderEpoch();
        if (epoch == RecordBatch.NO_PARTITION_LEADER_EPOCH) {
            return;
        }
        if (epoch < lastEpoch && fall.isEmpty()) {
            fall = Optional.of(new Place(file, batch));
        }
        lastEpoch = epoch;
        if (batch.firstOffset() < completeBelow && epochAt(batch.firstOffset()).orElse(epoch) != epoch) {
            // The epoch may have fallen without getting a record.
            var next = byStartOffset.higherEntry(batch.firstOffset());
            if ((next == null || next.getValue() >= epoch) && disagreements++ == 0) {
                disagreement = Optional.of(new Place(file, batch));
            }
        }
    }

    void report(FileFindings findings) {
        if (fall.isPresent()) {
            BatchHeader batch = fall.get().batch();
            findings.note(
                    fall.get().file(),
                    "The leader epoch falls to " + batch.leaderEpoch() + " at offset " + batch.firstOffset()
                            + ". That is normal only if ZooKeeper was restored from a backup.");
        } else if (disagreement.isPresent()) {
            BatchHeader batch = disagreement.get().batch();
            Path segment = disagreement.get().file();
            findings.problem(
                    disagreements == 1
                            ? segment
                            : LeaderEpochCheckpointFile.newFile(segment.toFile().getParentFile())
                                    .toPath(),
                    "The batch at offset " + batch.firstOffset() + " has the leader epoch " + batch.leaderEpoch()
                            + ", but the checkpoint of the epochs has "
                            + epochAt(batch.firstOffset()).orElseThrow()
                            + (disagreements == 1
                                    ? ". Either may be wrong."
                                    : ". Later batches disagree with it too."));
        }
    }
}
