package io.regent.broker.api.records;

import io.regent.broker.RegentConfigs;
import io.regent.broker.budget.Creator;
import io.regent.broker.budget.RecentCreators;
import io.regent.broker.log.ProducerBudget;
import io.regent.common.AttemptLimit;
import io.regent.common.HealthFinding;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how long a new producer waits while the {@link ProducerBudget} is exceeded, and warns of that. Thread-safe.
 *
 * <p>Nobody knows in advance how many partitions a producer will write to. So each state that the logs have added
 * postpones the turn of the producers that arrive afterwards. A client with few producers need not wait for its turn.
 */
public final class NewProducers {
    private static final HealthFinding.Kind NEAR_LIMIT = new HealthFinding.Kind(
            "producer-memory-high",
            "{} uses {} % of its memory for the state of producers{}"
                    + "Let applications reuse their producers, or raise the heap or {}.");

    private static final Logger LOG = LoggerFactory.getLogger(NewProducers.class);
    private static final long WINDOW_MS = ProducerBudget.RETRY_WINDOW.toMillis();

    /** The part of the budget that may be added within a retry window. It is below 1, so that the excess ends. */
    private static final double PACE = 0.75;

    /** An admitted producer is remembered here until the budget's next count has found it in a log. */
    private static final int MAX_ADMITTED = 4_096;

    private final ProducerBudget budget;
    private final Time time;
    private final RecentCreators creators;
    private final AttemptLimit logLines = new AttemptLimit(1, WINDOW_MS);
    private final SequencedSet<Long> admitted = new LinkedHashSet<>();
    private boolean pacing;
    private long chargedStates;
    private double turnMs;

    public NewProducers(ProducerBudget budget, Time time) {
        this.budget = budget;
        this.time = time;
        this.creators = new RecentCreators(time);
    }

    /** Whether new producers have to be counted at all. This is one volatile read. */
    boolean areWatched() {
        return budget.isHalfUsed();
    }

    synchronized boolean isNew(long producerId) {
        return !admitted.contains(producerId) && !budget.knows(producerId);
    }

    /** Counts a new producer, and returns how many milliseconds it has to wait. */
    synchronized long arrive(Creator client) {
        boolean exempt = creators.add(client) && budget.estimate() < 2 * budget.limit();
        long waitMs = msUntilTurn(time.hiResClockMs());
        return exempt ? 0 : waitMs;
    }

    private long msUntilTurn(long nowMs) {
        long states = budget.appended();
        boolean exceeded = budget.isExceeded();
        double costMs = (states - chargedStates) * (WINDOW_MS / (PACE * budget.limit()));
        turnMs = pacing && exceeded
                ? Math.clamp(turnMs + costMs, (double) nowMs, (double) (nowMs + WINDOW_MS))
                : (double) nowMs;
        pacing = exceeded;
        chargedStates = states;
        return (long) turnMs - nowMs;
    }

    /** Lets the producer write to any partition from now on. */
    synchronized void admit(long producerId) {
        admitted.add(producerId);
        if (admitted.size() > MAX_ADMITTED) {
            admitted.removeFirst();
        }
    }

    /** Logs the warning, at most once in a retry window. The log is written without this object's lock. */
    void logIfDue() {
        if (budget.estimate() >= budget.limit() && logLines.tryAcquire(time.hiResClockMs())) {
            warnings("This broker").forEach(warning -> LOG.warn("{}", warning.sentence()));
        }
    }

    /** Returns a warning if three quarters of the budget belong to producers that cannot be forgotten. */
    public List<HealthFinding> warnings(String broker) {
        long percent = areWatched() ? budget.count() * 100 / budget.limit() : 0;
        // Idle states are forgotten without harm, and a few new producers a second fill the budget with them.
        if (percent < 75 || budget.countInUse() * 100 / budget.limit() < 75) {
            return List.of();
        }
        return List.of(creators.withNames(NEAR_LIMIT.of(
                broker,
                percent,
                budget.isExceeded() ? ", and slows new producers. " : ", and forgets idle producers at 100 %. ",
                RegentConfigs.PRODUCER_STATE_HEAP_PERCENT_CONFIG)));
    }
}
