package io.regent.controller.detect;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.regent.common.EssentialThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Paces the failure detector. Waking a thread costs more than a heartbeat, so the heartbeats to all peers leave
 * together in <i>rounds</i>. Between two rounds the timer ticks only until all peers have responded.
 *
 * <p>Confined to its event loop.
 */
final class HeartbeatTimer {

    private static final int TICKS_PER_TIMEOUT = 20;

    interface Task {

        /**
         * @param roundMs when the current round began
         * @param isLate whether this process was paused, or lacks processor time
         * @return whether nothing remains to be done before the next round
         */
        boolean tick(long nowMs, long roundMs, boolean isLate);
    }

    private final EventLoop loop;
    private final Task task;
    private final long intervalMs;
    private final long restMs;
    private final PauseDetector pauses;
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private long roundMs;
    private long dueMs = Long.MIN_VALUE;
    private Future<?> next;
    private boolean isResting;

    /** Whether the next tick would only look for the responses to a round that began with nothing else to do. */
    private boolean awaitsOnlyResponses;

    HeartbeatTimer(EventLoop loop, long timeoutMs, Task task) {
        this.loop = loop;
        this.task = task;
        this.intervalMs = Math.max(1, timeoutMs / TICKS_PER_TIMEOUT);
        this.restMs = Math.max(1, HeartbeatState.restMs(timeoutMs));
        this.pauses = new PauseDetector(intervalMs);
    }

    void start() {
        EssentialThreads.current().watchPeriodic("heartbeats", failure);
        roundMs = SocketPeerWatch.nowMs(loop);
        tickAt(roundMs + intervalMs);
    }

    /** Ends the rest before the next round, because something has happened. It does nothing before {@link #start}. */
    void wake() {
        isResting = false;
        awaitsOnlyResponses = false;
        long soonMs = SocketPeerWatch.nowMs(loop) + intervalMs;
        if (dueMs > soonMs) {
            next.cancel(false);
            tickAt(soonMs);
        }
    }

    /** All peers have responded, so an uneventful round needs no second tick. */
    void allResponded() {
        if (awaitsOnlyResponses) {
            awaitsOnlyResponses = false;
            isResting = true;
            next.cancel(false);
            tickAt(roundMs + restMs);
        }
    }

    private void tickAt(long atMs) {
        dueMs = atMs;
        next = loop.schedule(this::tick, atMs - SocketPeerWatch.nowMs(loop), TimeUnit.MILLISECONDS);
    }

    private void tick() {
        try {
            long nowMs = SocketPeerWatch.nowMs(loop);
            if (nowMs - roundMs >= restMs) {
                roundMs = nowMs;
            }
            boolean mayRest = task.tick(nowMs, roundMs, pauses.isLate(nowMs - dueMs));
            awaitsOnlyResponses = isResting && !mayRest;
            isResting = mayRest;
            tickAt(mayRest ? roundMs + restMs : Math.min(nowMs + intervalMs, roundMs + restMs));
        } catch (Throwable e) {
            failure.completeExceptionally(e);
            throw e;
        }
    }
}
