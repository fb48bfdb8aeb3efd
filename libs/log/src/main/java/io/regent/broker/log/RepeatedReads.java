package io.regent.broker.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.util.Scheduler;

/**
 * Verifies the places that a broker serves again and again, since a reader that gets a damaged batch can only fetch it
 * once more. Any thread may call it.
 *
 * <p>A table remembers the places that were served last, and gives each a score. Repeats in quick succession count as
 * one, so consumers that read side by side score nothing. Healthy readers move on, whereas the score of a damaged place
 * grows without end. The highest score is verified first, at a limited rate, and then starts again.
 *
 * <p>The table has no lock, and a new place simply takes its cell. A race or a collision only delays a verification, or
 * causes a needless one.
 */
public final class RepeatedReads {
    /** At a few thousand reads in a second, a place stays in the table for several seconds. */
    private static final int CELLS = 1 << 14;

    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private static final long REPEAT_MS = 250;
    private static final int SUSPECT_SCORE = 2;
    private static final int MAX_SUSPECTS = 32;

    /** For this long after its verification, a place scores nothing. */
    private static final long TRUSTED_MS = 5_000;

    /** The rate is about 8 MB/s, of bytes that were just sent and so are in the page cache. */
    private static final int BYTES_PER_MS = 8 * 1024;

    private static final long MIN_PAUSE_MS = 100;

    /** How a slice was read, and how much a repeat of that adds to the score of its place. */
    public enum Reading {
        /** A fetch within a session. */
        CONTINUED(1),
        /** A fetch that may be the first of a recreated consumer, whose next attempt may take seconds. */
        FRESH(SUSPECT_SCORE),
        /** The broker could not send or convert the records. */
        FAILED(10 * SUSPECT_SCORE);

        private final int score;

        Reading(int score) {
            this.score = score;
        }
    }

    private record Suspect(int cell, Runnable verification, int bytes, int score) {}

    private final Time time;
    private final Scheduler scheduler;
    private final long[] places = new long[CELLS];
    private final long[] countsFromMs = new long[CELLS];
    private final int[] scores = new int[CELLS];

    /** Sorted by score and then by time, since a reader's last fetch is the one at which it has failed. */
    @GuardedBy("this")
    private final List<Suspect> suspects = new ArrayList<>();

    @GuardedBy("this")
    private boolean isScheduled;

    RepeatedReads(Time time, Scheduler scheduler) {
        this.time = time;
        this.scheduler = scheduler;
    }

    /**
     * Counts a read of a slice.
     *
     * @param place identifies the segment and the position at which the slice begins
     * @param verification verifies the slice
     */
    void add(long place, int bytes, Reading reading, Runnable verification) {
        int cell = (int) ((place * GOLDEN_RATIO) >>> Integer.SIZE) & (CELLS - 1);
        long nowMs = time.hiResClockMs();
        if (places[cell] != place) {
            places[cell] = place;
            scores[cell] = 0;
            countsFromMs[cell] = nowMs + REPEAT_MS;
        }
        // A failure directly follows its fetch, and counts unless the place has just been verified.
        if (nowMs + (reading == Reading.FAILED ? REPEAT_MS : 0) >= countsFromMs[cell]) {
            countsFromMs[cell] = nowMs + REPEAT_MS;
            scores[cell] += reading.score;
            if (scores[cell] >= SUSPECT_SCORE) {
                enqueue(new Suspect(cell, verification, bytes, scores[cell]));
            }
        }
    }

    private synchronized void enqueue(Suspect suspect) {
        suspects.removeIf(other -> other.cell() == suspect.cell());
        suspects.add(suspect);
        suspects.sort(Comparator.comparingInt(Suspect::score));
        if (suspects.size() > MAX_SUSPECTS) {
            suspects.removeFirst();
        }
        if (!isScheduled) {
            isScheduled = true;
            continueAfter(0);
        }
    }

    private synchronized Optional<Suspect> takeNext() {
        isScheduled = !suspects.isEmpty();
        return isScheduled ? Optional.of(suspects.removeLast()) : Optional.empty();
    }

    private void continueAfter(long delayMs) {
        var _ = scheduler.scheduleOnce("verify-served-records", () -> takeNext().ifPresent(this::verify), delayMs);
    }

    private void verify(Suspect suspect) {
        scores[suspect.cell()] = 0;
        countsFromMs[suspect.cell()] = time.hiResClockMs() + TRUSTED_MS;
        try {
            suspect.verification().run();
        } catch (KafkaStorageException e) {
            // The log has changed or is gone, or its directory has reported a failure.
        } finally {
            continueAfter(Math.max(MIN_PAUSE_MS, suspect.bytes() / BYTES_PER_MS));
        }
    }
}
