package io.regent.broker.standby;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;

/**
 * Holds a coordinator's requests back while their partition is about to be served, since a refused client backs off for
 * up to a second. Requests continue in the order of their arrival, so that no commit overtakes an earlier one.
 *
 * <p>Any thread may call it; no call blocks.
 *
 * <p>A leader likewise waits up to 500 ms for a coordinator to verify a write. Markers do not wait, since a late one
 * could end the next transaction. The clients' own delays remain: the Java client backs off and validates its
 * positions. librdkafka looks for a group's coordinator every second and for a transaction's every 500 ms, and waits
 * {@code fetch.error.backoff.ms} after a failed fetch.
 */
public final class TakeoverWaits {
    /** How long requests wait at a follower. Another broker may name it as the coordinator before it is notified. */
    static final long ELECTION_WAIT_MS = 250;

    /** How long after an election requests wait for the load. */
    static final long LOAD_WAIT_MS = 1_000;

    /** How long nothing waits after a resignation or a wait in vain, because those clients must go elsewhere. */
    static final long REDIRECT_MS = 2_000;

    /** The most requests that wait for a partition. One more ends the wait for all. */
    static final int MAX_WAITING = 10_000;

    private enum Phase {
        FOLLOWING,
        AWAITING_ELECTION,
        REDIRECTING,
        LOADING,
        LEADING
    }

    private final Map<Integer, Gate> gates = new ConcurrentHashMap<>();
    private final LongFunction<Executor> afterMs;

    public TakeoverWaits() {
        this(delayMs -> CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS));
    }

    TakeoverWaits(LongFunction<Executor> afterMs) {
        this.afterMs = afterMs;
    }

    /** Completes when the request is to be served or refused. It never fails. */
    public CompletableFuture<Void> await(int partition) {
        Gate gate = gates.get(partition);
        return gate == null ? CompletableFuture.completedFuture(null) : gate.await();
    }

    /** Queues an action behind the waiting requests of each partition that has any. */
    public void afterWaitingRequests(IntConsumer action) {
        gates.forEach((partition, gate) -> gate.afterWaitingRequests(() -> action.accept(partition)));
    }

    /** Called when this broker begins to load a partition. */
    public void elected(int partition) {
        gate(partition).change(phase -> phase == Phase.LEADING ? phase : Phase.LOADING);
    }

    /** Called when a load has succeeded or failed. */
    public void loadEnded(int partition) {
        gate(partition).change(phase -> phase == Phase.LOADING ? Phase.LEADING : phase);
    }

    /** Called when another broker leads the partition, or none. */
    public void resigned(int partition) {
        gate(partition).change(phase -> phase == Phase.FOLLOWING ? phase : Phase.REDIRECTING);
    }

    /** Ends all waits, when the coordinator closes. */
    public void releaseAll() {
        gates.values().forEach(gate -> gate.change(phase -> Phase.LEADING));
    }

    private Gate gate(int partition) {
        return gates.computeIfAbsent(partition, first -> new Gate());
    }

    private final class Gate {
        private final Deque<CompletableFuture<Void>> waiting = new ArrayDeque<>();
        private Phase phase = Phase.FOLLOWING;
        private long changes;
        private boolean isReleasing;

        CompletableFuture<Void> await() {
            CompletableFuture<Void> turn = new CompletableFuture<>();
            synchronized (this) {
                if (phase == Phase.FOLLOWING) {
                    enter(Phase.AWAITING_ELECTION);
                }
                if (!holds() && !isReleasing && waiting.isEmpty()) {
                    turn.complete(null);
                    return turn;
                }
                waiting.add(turn);
                if (holds() && waiting.size() > MAX_WAITING) {
                    enter(phase == Phase.LOADING ? Phase.LEADING : Phase.REDIRECTING);
                }
            }
            release();
            return turn;
        }

        synchronized void afterWaitingRequests(Runnable action) {
            if (isReleasing || !waiting.isEmpty()) {
                CompletableFuture<Void> turn = new CompletableFuture<>();
                var _ = turn.thenRun(action);
                waiting.add(turn);
            }
        }

        void change(UnaryOperator<Phase> transition) {
            synchronized (this) {
                Phase next = transition.apply(phase);
                if (next != phase) {
                    enter(next);
                }
            }
            release();
        }

        private void enter(Phase next) {
            phase = next;
            changes++;
            switch (next) {
                case AWAITING_ELECTION -> enterUnlessChanged(Phase.REDIRECTING, ELECTION_WAIT_MS);
                case REDIRECTING -> enterUnlessChanged(Phase.FOLLOWING, REDIRECT_MS);
                case LOADING -> enterUnlessChanged(Phase.LEADING, LOAD_WAIT_MS);
                case FOLLOWING, LEADING -> {}
            }
        }

        private void enterUnlessChanged(Phase next, long delayMs) {
            long seen = changes;
            afterMs.apply(delayMs).execute(() -> change(now -> changes == seen ? next : now));
        }

        private boolean holds() {
            return phase == Phase.AWAITING_ELECTION || phase == Phase.LOADING;
        }

        /** Requests continue outside the lock, but on one thread at a time. */
        private void release() {
            synchronized (this) {
                if (isReleasing || holds() || waiting.isEmpty()) {
                    return;
                }
                isReleasing = true;
            }
            for (var turn = nextTurn(); turn.isPresent(); turn = nextTurn()) {
                turn.get().complete(null);
            }
        }

        private synchronized Optional<CompletableFuture<Void>> nextTurn() {
            isReleasing = !holds() && !waiting.isEmpty();
            return isReleasing ? Optional.of(waiting.remove()) : Optional.empty();
        }
    }
}
