package io.regent.broker.cluster;

import io.regent.common.ExpiryClock;
import io.regent.zk.client.SessionThread;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's time of day, compared with one other clock at each reading. Nothing expires before the first sample.
 *
 * <p>Any thread may read it. The session's thread takes the samples, until the session is closed.
 */
final class ComparedClock implements ExpiryClock {
    private static final Logger LOG = LoggerFactory.getLogger(ComparedClock.class);

    static final long TICK_MS = RemoteTime.MAX_STEP_MS / 2;

    /** A jump of this node's clock shows without a new sample, so samples only have to keep up with drift. */
    static final int TICKS_PER_SAMPLE = 600;

    static final int TICKS_PER_SAMPLE_IN_DOUBT = 5;

    /**
     * A sample of ZooKeeper's clock is a write. On slow disks each write can cost ZooKeeper its leader, so a sample at
     * each new connection would keep the ensemble from ever serving a failover.
     */
    static final int CALM_TICKS = 15;

    /** A reading of the other clock, with the name that warnings use for its owner. */
    record Sample(String owner, long timeMs) {}

    private final SessionThread thread;
    private final int quietTicks;

    private volatile Optional<RemoteTime> known = Optional.empty();
    private volatile String owner;
    private volatile boolean hasNoOtherClock;
    private volatile boolean isOverdue;

    /** Whether the known time is that of a clock that disagreed, and can no longer be read. */
    private volatile boolean isRemembered;

    private Supplier<CompletableFuture<Optional<Sample>>> samples;
    private long ticks;
    private long calmTick;
    private long expectedSinceTick;
    private int ticksSinceSample;
    private boolean isSampling;
    private boolean isSampleOutdated;
    private boolean hasFailed;
    private boolean hasWarned;

    /** @param quietTicks for how long the lack of a first sample causes no warning */
    ComparedClock(SessionThread thread, String owner, int quietTicks) {
        this.thread = thread;
        this.owner = owner;
        this.quietTicks = quietTicks;
        this.isOverdue = quietTicks == 0;
    }

    /**
     * The future completes when the first sample has been taken or has failed.
     *
     * @param source reads the other clock; an empty result means that there is none, so the node's own is trusted
     */
    CompletableFuture<Void> start(Supplier<CompletableFuture<Optional<Sample>>> source) {
        samples = source;
        CompletableFuture<Void> started = new CompletableFuture<>();
        thread.execute(() -> sample(() -> started.complete(null)));
        thread.schedule(TICK_MS, this::tick);
        return started;
    }

    /** Takes no sample for {@link #CALM_TICKS}, and then takes one. Only the session's thread may call it. */
    void sampleWhenCalm() {
        calmTick = ticks + CALM_TICKS;
        sampleSoon();
    }

    private void sampleSoon() {
        ticksSinceSample = TICKS_PER_SAMPLE;
    }

    /** The session's thread calls this when another clock may have become available. */
    void sampleUnlessConfirmed() {
        if (isSampling) {
            sampleSoon();
        } else if (!isConfirmed()) {
            sample(() -> {});
        }
    }

    /** Stops trusting the node's own clock alone, until the next sample. Only the session's thread may call it. */
    void expectOtherClock() {
        // A sample that is under way may have found no other clock.
        isSampleOutdated = isSampling;
        sampleSoon();
        if (hasNoOtherClock) {
            expectedSinceTick = ticks;
            isOverdue = quietTicks == 0;
            hasNoOtherClock = false;
        }
    }

    boolean hasSample() {
        return known.isPresent();
    }

    @Override
    public long earlierMs() {
        long ownMs = thread.timeOfDayMs();
        return hasNoOtherClock
                ? ownMs
                : now().map(time -> time.earlierMs(ownMs)).orElse(0L);
    }

    @Override
    public long laterMs() {
        // Appends to topics with LogAppendTime call this method, so it avoids boxing.
        Optional<RemoteTime> last = known;
        return last.isEmpty()
                ? thread.timeOfDayMs()
                : last.get().at(thread.nowMs()).laterMs(thread.timeOfDayMs());
    }

    private Optional<RemoteTime> now() {
        return known.map(time -> time.at(thread.nowMs()));
    }

    Optional<String> warning(String node) {
        long ownMs = thread.timeOfDayMs();
        Optional<RemoteTime> time = now();
        if (time.isEmpty()) {
            return hasNoOtherClock || !isOverdue
                    ? Optional.empty()
                    : Optional.of(node + " cannot read " + owner + "'s clock, so nothing expires there; check that "
                            + owner + " runs, and the node's connections and rights");
        }
        long skewMs = time.get().skewMs(ownMs);
        return skewMs == 0
                ? Optional.empty()
                : Optional.of("the clock of " + node + " is "
                        + roughly(Duration.ofMillis(skewMs).abs())
                        + (skewMs > 0 ? " ahead of" : " behind")
                        + " " + owner + "'s, so records and offsets may be kept longer; " + advice(node));
    }

    private String advice(String node) {
        String synchronize = "synchronize both clocks, for example with NTP";
        return isRemembered
                ? synchronize + "; " + owner + " no longer tells its time, so restart " + node
                        + " if its own clock is right"
                : synchronize;
    }

    private static String roughly(Duration time) {
        if (time.toDays() >= 2) {
            return time.plusHours(12).toDays() + " days";
        }
        if (time.toHours() >= 2) {
            return time.plusMinutes(30).toHours() + " hours";
        }
        return time.toMinutes() >= 2
                ? time.plusSeconds(30).toMinutes() + " minutes"
                : time.plusMillis(500).toSeconds() + " seconds";
    }

    private boolean isConfirmed() {
        return now().filter(time -> time.confirms(thread.timeOfDayMs())).isPresent();
    }

    private void tick() {
        thread.schedule(TICK_MS, this::tick);
        known = now();
        ticks++;
        isOverdue = ticks - expectedSinceTick >= quietTicks;
        boolean isInDoubt = hasWarned || (hasNoOtherClock ? hasFailed : !isConfirmed());
        ticksSinceSample++;
        if (!isSampling
                && ticks >= calmTick
                && ticksSinceSample >= (isInDoubt ? TICKS_PER_SAMPLE_IN_DOUBT : TICKS_PER_SAMPLE)) {
            sample(() -> {});
        }
    }

    private void sample(Runnable then) {
        isSampling = true;
        isSampleOutdated = false;
        ticksSinceSample = 0;
        long sentMs = thread.nowMs();
        var unused = samples.get()
                .whenCompleteAsync(
                        (sample, failure) -> {
                            isSampling = false;
                            hasFailed = failure != null;
                            if (failure == null) {
                                adopt(sample, sentMs);
                            } else if (known.isEmpty() && !hasNoOtherClock && isOverdue && !hasWarned) {
                                LOG.warn("Cannot read {}'s clock: {}", owner, failure.getMessage());
                            }
                            logChange();
                            then.run();
                        },
                        thread);
    }

    private void adopt(Optional<Sample> sample, long sentMs) {
        isRemembered = sample.isEmpty()
                && now().filter(time -> time.skewMs(thread.timeOfDayMs()) != 0).isPresent();
        if (isRemembered) {
            // The own clock does not become right because the only broker that tells its time is restarting.
            return;
        }
        sample.ifPresent(taken -> owner = taken.owner());
        known = sample.map(taken -> RemoteTime.sampled(taken.timeMs(), sentMs, thread.nowMs()));
        hasNoOtherClock = sample.isEmpty() && !isSampleOutdated;
    }

    /** Only a new sample tells a wrong clock from a machine that was suspended, so the log waits for the attempt. */
    private void logChange() {
        Optional<String> warning = warning("this node");
        if (warning.isPresent() && !hasWarned) {
            LOG.warn("The time of day is in doubt: {}", warning.get());
        } else if (warning.isEmpty() && hasWarned) {
            LOG.info("The clock of this node is no longer in conflict with {}'s", owner);
        }
        hasWarned = warning.isPresent();
    }
}
