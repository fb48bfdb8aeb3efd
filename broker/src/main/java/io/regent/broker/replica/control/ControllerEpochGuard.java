package io.regent.broker.replica.control;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ControllerMovedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits requests of the active controller, in order, and refuses those with a stale or a forged controller epoch.
 *
 * <p>An epoch older than the latest admitted one is refused. One newer than the last known value of {@code
 * /controller_epoch} is checked against ZooKeeper first. Otherwise anyone who reaches the port could send the highest
 * number there is, and this broker would refuse the real controller from then on. While ZooKeeper does not respond, the
 * request waits and the check is repeated: a controller resends a request only when its connection breaks, so a refusal
 * would lose it. After {@link #CONFIRMATION_TIMEOUT_MS} it is refused. By then this broker's own session has expired,
 * and the controller sends everything again once the broker has registered again.
 *
 * <p>Any thread may call it. Requests run on the caller's thread, or on the executor if they had to wait. It never
 * blocks.
 */
public final class ControllerEpochGuard {
    /** Longer than default session (18 s) and socket (30 s) timeouts together: see the class. */
    static final long CONFIRMATION_TIMEOUT_MS = 60_000;

    /** A controller has one request under way per broker; more than a few do not come from a controller. */
    static final int MAX_WAITING = 100;

    private static final long REREAD_MS = 200;
    private static final Logger LOG = LoggerFactory.getLogger(ControllerEpochGuard.class);

    private final IntSupplier knownEpoch;
    private final Supplier<CompletableFuture<Integer>> readEpoch;
    private final Executor executor;
    private final Object runLock = new Object();
    private final Deque<Waiting<?>> waiting = new ArrayDeque<>();
    private int latest;
    private int verified;
    private boolean reading;
    private long readsStarted;

    /**
     * @param knownEpoch the last known value of {@code /controller_epoch}; 0 before it was read
     * @param readEpoch reads it now, from a server that has caught up (sync first); fails when ZooKeeper does not
     *     respond
     * @param executor runs what had to wait; it must run one task at a time
     */
    public ControllerEpochGuard(
            IntSupplier knownEpoch, Supplier<CompletableFuture<Integer>> readEpoch, Executor executor) {
        this.knownEpoch = knownEpoch;
        this.readEpoch = readEpoch;
        this.executor = executor;
    }

    /** The newest epoch admitted so far. */
    public synchronized int latestEpoch() {
        return latest;
    }

    /**
     * Runs {@code work} once the epoch is known to be current.
     *
     * @return its result; fails with {@link ControllerMovedException} (error 11) when the epoch is refused
     */
    public <T> CompletableFuture<T> runIfCurrent(int epoch, Supplier<T> work) {
        Waiting<T> request;
        boolean runNow;
        synchronized (this) {
            request = new Waiting<>(epoch, readsStarted, System.nanoTime(), work, new CompletableFuture<>());
            // Only requests of the same epoch must keep their order, so a forged one delays no other.
            boolean behindItsOwn = waiting.stream().anyMatch(other -> other.epoch == epoch);
            if (!behindItsOwn && epoch <= Math.max(latest, bound())) {
                runNow = admit(request);
            } else if (waiting.size() >= MAX_WAITING) {
                runNow = false;
                request.refuse("too many requests are waiting for ZooKeeper to confirm their controller epoch");
            } else {
                runNow = false;
                waiting.add(request);
                readIfNeeded();
            }
        }
        if (runNow) {
            run(request);
        }
        return request.result;
    }

    private int bound() {
        return Math.max(verified, knownEpoch.getAsInt());
    }

    /** @return whether the request may run; a rejected one is failed here */
    private boolean admit(Waiting<?> request) {
        if (request.epoch < latest) {
            request.refuse("the latest controller epoch is " + latest);
            return false;
        }
        latest = request.epoch;
        return true;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes go to settle()
    private void readIfNeeded() {
        if (!reading) {
            reading = true;
            readsStarted++;
            read().whenComplete((epoch, failure) -> executor.execute(() -> settle(epoch, failure)));
        }
    }

    private CompletableFuture<Integer> read() {
        try {
            return readEpoch.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void settle(Integer epoch, Throwable failure) {
        if (failure != null) {
            LOG.warn("Failed to read /controller_epoch to verify a controller's request; retrying", failure);
            refuseExpired();
            CompletableFuture.delayedExecutor(REREAD_MS, TimeUnit.MILLISECONDS, executor)
                    .execute(this::reread);
            return;
        }
        synchronized (this) {
            reading = false;
            verified = Math.max(verified, epoch);
        }
        Waiting<?> next;
        while ((next = nextAdmitted(epoch)) != null) {
            run(next);
        }
    }

    /** One request at a time: one that was admitted just before a newer controller's must not run after it. */
    private void run(Waiting<?> request) {
        synchronized (runLock) {
            if (request.epoch < latestEpoch()) {
                request.refuse("the latest controller epoch is " + latestEpoch());
            } else {
                request.run();
            }
        }
    }

    private synchronized void reread() {
        reading = false;
        if (!waiting.isEmpty()) {
            readIfNeeded();
        }
    }

    private synchronized void refuseExpired() {
        waiting.removeIf(request -> {
            boolean expired =
                    System.nanoTime() - request.sinceNanos > TimeUnit.MILLISECONDS.toNanos(CONFIRMATION_TIMEOUT_MS);
            if (expired) {
                request.refuse("ZooKeeper did not confirm that epoch in time");
            }
            return expired;
        });
    }

    private synchronized Waiting<?> nextAdmitted(int epochRead) {
        while (!waiting.isEmpty()) {
            Waiting<?> request = waiting.peek();
            if (request.epoch > bound() && request.readsBefore == readsStarted) {
                // The request came while the read was in flight, so the read proves nothing about it.
                readIfNeeded();
                return null;
            }
            waiting.remove();
            if (request.epoch > bound()) {
                LOG.warn(
                        "Rejected a request with controller epoch {}: the epoch in ZooKeeper is {}",
                        request.epoch,
                        epochRead);
                request.refuse("no controller has been elected in that epoch");
            } else if (admit(request)) {
                return request;
            }
        }
        return null;
    }

    private record Waiting<T>(
            int epoch, long readsBefore, long sinceNanos, Supplier<T> work, CompletableFuture<T> result) {
        void run() {
            try {
                result.complete(work.get());
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        }

        void refuse(String why) {
            result.completeExceptionally(
                    new ControllerMovedException("Rejected a request with controller epoch " + epoch + ": " + why));
        }
    }
}
