package io.regent.broker.log;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.util.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the heap that the producers of all logs take. It counts states, of which a producer has one in each log that
 * it has written to. Thread-safe.
 *
 * <ol>
 *   <li>Beyond the limit, the states that have been idle longest are forgotten, unless they have an open transaction or
 *       were used within the {@link #RETRY_WINDOW}.
 *   <li>If that is not enough, the budget {@linkplain #isExceeded is exceeded}, and the broker slows new producers.
 *   <li>A log that is loading or following cannot slow anybody. Beyond a ceiling, the largest of these logs keep only
 *       their newest producers and their open transactions, since the broker would otherwise run out of memory.
 * </ol>
 *
 * <p>The logs are counted whenever a part of the limit has been added, so a broker without new producers has no work.
 *
 * <p>A limit below the default does not lower the ceiling.
 */
public final class ProducerBudget {
    public static final int DEFAULT_HEAP_PERCENT = 10;

    /** By default, librdkafka retries a batch for 300 s and the Java client for 120 s. A request takes up to 30 s. */
    public static final Duration RETRY_WINDOW = Duration.ofSeconds(330);

    private static final Logger LOG = LoggerFactory.getLogger(ProducerBudget.class);

    /** The size of a state with one batch, as short-lived producers leave it. */
    private static final int BYTES_PER_STATE = 256;

    /** The ceiling as a multiple of the limit. Slowing new producers keeps a leader below it. */
    private static final double CEILING = 2.5;

    /** Up to this multiple of the ceiling, a log that is beyond its share keeps the producers with recent records. */
    private static final double ROOM_FOR_RECENT = 1.4;

    private static final long RECHECK_MS = 10_000;

    private final Time time;
    private final Scheduler scheduler;

    /** The references are weak, so that neither a deleted log nor a failed load has to sign off. */
    private final Set<ProducerStates> logs =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private final AtomicLong appended = new AtomicLong();
    private final AtomicLong uncounted = new AtomicLong();
    private final AtomicBoolean checkScheduled = new AtomicBoolean();
    private final AtomicBoolean recheckScheduled = new AtomicBoolean();
    private final AtomicBoolean ceilingReported = new AtomicBoolean();
    private volatile long limit;
    private volatile long ceiling;
    private volatile long mostPerLog;
    private volatile long counted;
    private volatile long countedIdle;
    private volatile boolean halfUsed;

    /** The sorted producer ids of the last count. The array is never changed. */
    private volatile long[] knownIds = {};

    ProducerBudget(Time time, Scheduler scheduler) {
        this.time = time;
        this.scheduler = scheduler;
        setHeapPercent(DEFAULT_HEAP_PERCENT);
    }

    /** Sets the limit as a share of the largest heap. With 0 there is no limit. */
    public void setHeapPercent(int percent) {
        long statesPerPercent = Runtime.getRuntime().maxMemory() / 100 / BYTES_PER_STATE;
        setLimit(percent == 0 ? Integer.MAX_VALUE : Math.clamp(statesPerPercent * percent, 1, Integer.MAX_VALUE));
        // The ceiling only protects the heap, so a smaller budget is no reason to risk duplicates sooner.
        ceiling = Math.max(ceiling, (long) (statesPerPercent * DEFAULT_HEAP_PERCENT * CEILING));
        mostPerLog = ceiling;
    }

    void setLimit(int states) {
        limit = states;
        ceiling = (long) (states * CEILING);
        mostPerLog = ceiling;
    }

    public long limit() {
        return limit;
    }

    /** Returns the present number of states, without taking the lock of any log. */
    public long count() {
        return liveLogs().stream().mapToLong(ProducerStates::producerIdCount).sum();
    }

    /** Estimates the number of states that the broker may not forget, because they are in use. */
    public long countInUse() {
        return count() - countedIdle;
    }

    /** Returns the number of states that appends have added since the start, as leader or as follower. */
    public long appended() {
        return appended.get();
    }

    /** Whether half of the limit is used. This is one volatile read. */
    public boolean isHalfUsed() {
        return halfUsed;
    }

    /** Whether forgetting was not enough, or does not keep up. */
    public boolean isExceeded() {
        return counted > limit || estimate() > limit + limit / 4;
    }

    /** Returns the last count plus the states that were added since. */
    public long estimate() {
        return counted + uncounted.get();
    }

    /** Whether any log knew the producer at the last count. This is recorded only while {@link #isHalfUsed}. */
    public boolean knows(long producerId) {
        return Arrays.binarySearch(knownIds, producerId) >= 0;
    }

    void register(ProducerStates log) {
        logs.add(log);
    }

    void unregister(ProducerStates log) {
        logs.remove(log);
    }

    private List<ProducerStates> liveLogs() {
        synchronized (logs) {
            return logs.stream().filter(ProducerStates::isLive).toList();
        }
    }

    /** Returns how many states a log may have if it cannot slow its producers. */
    long mostPerLog() {
        return mostPerLog;
    }

    /** Whether a log of this size may exceed its share, for the sake of producers that could still retry. */
    boolean hasRoomForRecent(int statesOfLog) {
        return statesOfLog <= ceiling && counted <= ceiling * ROOM_FOR_RECENT;
    }

    /** Counts a state that an append has added. The caller holds its log's lock, so another thread does the check. */
    void stateAppended() {
        appended.incrementAndGet();
        if (uncounted.incrementAndGet() > limit / 16) {
            halfUsed = estimate() >= limit / 2;
            enforceLater(checkScheduled, 0);
        }
    }

    /** Counts a state of a log that is being opened. The loading thread makes room itself, so it cannot run ahead. */
    void stateLoaded() {
        if (uncounted.incrementAndGet() > limit / 4 && estimate() > ceiling) {
            makeRoom();
        }
    }

    private void enforceLater(AtomicBoolean scheduled, long delayMs) {
        if (scheduled.compareAndSet(false, true)) {
            var _ = scheduler.scheduleOnce(
                    "producer-budget",
                    () -> {
                        scheduled.set(false);
                        enforce();
                    },
                    delayMs);
        }
    }

    /** Counts the states, and forgets what the budget requires. The caller must hold no log's lock. */
    public synchronized void enforce() {
        openLogs().forEach(ProducerStates.Shared::noteWrites);
        makeRoom();
        knownIds = counted < limit / 2
                ? new long[0]
                : openLogs().stream()
                        .flatMapToLong(log -> Arrays.stream(log.ids()))
                        .sorted()
                        .toArray();
        countedIdle = counted < limit / 2
                ? 0
                : idleTimesNs(openLogs(), time.nanoseconds()).count();
        halfUsed = counted >= limit / 2;
        if (counted > limit) {
            enforceLater(recheckScheduled, RECHECK_MS);
        } else {
            ceilingReported.set(false);
        }
    }

    private synchronized void makeRoom() {
        long added = uncounted.get();
        long states = count();
        if (states > limit) {
            // A tenth of the limit is freed, so that the next few producers do not cause another search.
            states -= forgetLongestIdle(states - limit + limit / 10);
        }
        mostPerLog = largestShare(
                liveLogs().stream()
                        .mapToInt(ProducerStates::producerIdCount)
                        .sorted()
                        .toArray(),
                ceiling);
        if (states > ceiling) {
            openLogs().forEach(ProducerStates.Shared::keepWithinCeiling);
            states = count();
        }
        counted = states;
        uncounted.addAndGet(-added);
    }

    private List<ProducerStates.Shared> openLogs() {
        return liveLogs().stream()
                .map(ProducerStates::shared)
                .flatMap(Optional::stream)
                .toList();
    }

    private static LongStream idleTimesNs(List<ProducerStates.Shared> open, long nowNs) {
        return open.stream().flatMapToLong(log -> Arrays.stream(log.idleTimesNs(nowNs, RETRY_WINDOW.toNanos())));
    }

    private long forgetLongestIdle(long wanted) {
        List<ProducerStates.Shared> open = openLogs();
        long nowNs = time.nanoseconds();
        long[] idleNs = idleTimesNs(open, nowNs).sorted().toArray();
        long forgotten = 0;
        if (idleNs.length > 0) {
            long minIdleNs = idleNs[(int) Math.max(0, idleNs.length - wanted)];
            for (ProducerStates.Shared log : open) {
                forgotten += log.forgetIdle(nowNs, minIdleNs);
            }
        }
        return forgotten;
    }

    /** Returns the size to which the largest logs may grow, or must shrink, so that all together have the total. */
    private static long largestShare(int[] ascendingSizes, long total) {
        long left = total;
        for (int i = 0; i < ascendingSizes.length - 1; i++) {
            long share = left / (ascendingSizes.length - i);
            if (ascendingSizes[i] > share) {
                return share;
            }
            left -= ascendingSizes[i];
        }
        return left;
    }

    void ceilingReached() {
        if (ceilingReported.compareAndSet(false, true)) {
            LOG.warn(
                    "The logs that this broker loads or follows have more than {} producer states. It keeps only the"
                            + " newest and the open transactions, and would not recognize a retry of the others. Give it a"
                            + " larger heap, or find the application that creates so many producers.",
                    ceiling);
        }
    }
}
