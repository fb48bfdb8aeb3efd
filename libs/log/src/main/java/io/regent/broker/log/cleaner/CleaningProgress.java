package io.regent.broker.log.cleaner;

import io.regent.broker.log.PartitionLog;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Decides where the next pass over each log begins. Thread-safe.
 *
 * <p>The checkpoint promises that no key has two values below it, so it does not advance behind a spared segment. The
 * progress beyond it is kept in memory, and only while the same segments are spared. After a repair or a restart, the
 * next pass thus begins at the checkpoint, and removes the old values before any of their tombstones can go.
 */
final class CleaningProgress {
    private record Partial(SparedSegments spared, long cleanedTo) {}

    private final CleanerOffsets checkpoints;
    /** The keys are weak, so that an entry goes with a log that is deleted or moved. */
    private final Map<PartitionLog, Partial> partial = Collections.synchronizedMap(new WeakHashMap<>());

    CleaningProgress(CleanerOffsets checkpoints) {
        this.checkpoints = checkpoints;
    }

    /** Returns where the next pass begins, given a valid checkpoint. */
    long firstDirty(PartitionLog log, long checkpoint, SparedSegments spared) {
        Partial known = partial.get(log);
        return known != null && known.spared().equals(spared) ? Math.max(checkpoint, known.cleanedTo()) : checkpoint;
    }

    void cleaned(CleaningCandidate candidate, long cleanedTo) {
        PartitionLog log = candidate.log();
        long sparedFrom = candidate.spared().firstOffset();
        if (cleanedTo <= sparedFrom) {
            partial.remove(log);
            checkpoints.set(log, cleanedTo);
        } else {
            partial.put(log, new Partial(candidate.spared(), cleanedTo));
            checkpoints.set(log, Math.max(sparedFrom, checkpoints.of(log).orElse(sparedFrom)));
        }
    }

    void truncated(PartitionLog log, long offset) {
        partial.computeIfPresent(log, (key, known) -> new Partial(known.spared(), Math.min(offset, known.cleanedTo())));
        checkpoints.lowerTo(log, offset);
    }
}
