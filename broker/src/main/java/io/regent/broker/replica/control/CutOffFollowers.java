package io.regent.broker.replica.control;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.broker.replica.Partition;
import io.regent.controller.status.UnreliablePeers;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.util.Scheduler;

/**
 * Removes followers from this broker's ISRs that a network cut separates from it, without the wait of
 * replica.lag.time.max.ms. Missing fetches alone would not do as evidence, since a follower with a slow disk pauses
 * too.
 *
 * <p>While the heartbeats show a cut, this class watches the fetches in rounds. At the end of a round, a follower
 * behind the cut leaves if it has not fetched in that round, and enough other members have. Its periodic task exists
 * only during a cut.
 */
final class CutOffFollowers {
    static final long CHECK_MS = 250;

    /** Longer than an idle follower's fetch waits by default. */
    static final long ROUND_MS = 750;

    private final Supplier<UnreliablePeers> unreliablePeers;
    private final Time time;
    private final Scheduler scheduler;
    private final Consumer<Consumer<Partition>> forEachLed;

    /** The nodes that were cut off when the round began. */
    private Set<Integer> cutOff = Set.of();

    private long roundBeganMs;

    @GuardedBy("this")
    private Optional<Future<?>> checks = Optional.empty();

    @GuardedBy("this")
    private boolean stopped;

    CutOffFollowers(
            Supplier<UnreliablePeers> unreliablePeers,
            Time time,
            Scheduler scheduler,
            Consumer<Consumer<Partition>> forEachLed) {
        this.unreliablePeers = unreliablePeers;
        this.time = time;
        this.scheduler = scheduler;
        this.forEachLed = forEachLed;
    }

    /** Starts the checks if there is a cut. Any thread may call it. */
    synchronized void peersChanged() {
        if (checks.isEmpty() && !stopped && hasCut()) {
            checks = Optional.of(scheduler.schedule("cut-off-followers", this::check, 0, CHECK_MS));
        }
    }

    synchronized void stop() {
        stopped = true;
        endChecksUnlessNeeded();
    }

    private synchronized void endChecksUnlessNeeded() {
        if (stopped || !hasCut()) {
            checks.ifPresent(task -> task.cancel(false));
            checks = Optional.empty();
        }
    }

    private boolean hasCut() {
        return !unreliablePeers.get().cutOff().isEmpty();
    }

    private void check() {
        UnreliablePeers peers = unreliablePeers.get();
        long nowMs = time.milliseconds();
        if (!cutOff.isEmpty() && cutOff.containsAll(peers.cutOff())) {
            if (nowMs - roundBeganMs < ROUND_MS) {
                return;
            }
            forEachLed.accept(partition -> {
                partition.maybeRemoveCutOffFollowers(peers, roundBeganMs);
                // A follower that left in the last round may have counted as about to join again.
                partition.maybeIncrementHighWatermark();
            });
        }
        cutOff = peers.cutOff();
        roundBeganMs = nowMs;
        if (cutOff.isEmpty()) {
            endChecksUnlessNeeded();
        }
    }
}
