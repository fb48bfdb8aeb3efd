package io.regent.broker.replica;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.util.timer.TimerTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A request that waits for changes of partitions, until its timeout at most. Any thread may try to complete it; it
 * completes exactly once, and its conditions are checked by one thread at a time. It must not be tried under the lock
 * of a partition, since completing it sends a response. An exception in it fails this request only.
 *
 * @param <T> the result
 */
public abstract class DelayedOperation<T> extends TimerTask {
    private static final Logger LOG = LoggerFactory.getLogger(DelayedOperation.class);

    private final AtomicBoolean completed = new AtomicBoolean();
    private final AtomicInteger tries = new AtomicInteger();
    private final CompletableFuture<T> result = new CompletableFuture<>();

    private volatile Executor timeouts = Runnable::run;

    public DelayedOperation(long delayMs) {
        super(delayMs);
    }

    /** The partitions whose changes may complete it. */
    protected abstract Collection<TopicPartition> watched();

    /** Called before a check that is due to a change of this partition; other threads may be checking meanwhile. */
    protected void changed(TopicPartition partition) {}

    /** Whether its conditions are met. */
    protected abstract boolean isSatisfied();

    /** Builds the result. Called once, when the conditions are met or at the timeout. */
    protected abstract T buildResult();

    public final CompletableFuture<T> result() {
        return result;
    }

    final boolean isCompleted() {
        return completed.get();
    }

    /** Completes it if it is satisfied. If another thread is checking, that thread checks again instead. */
    final boolean tryComplete() {
        if (tries.getAndIncrement() != 0) {
            return completed.get();
        }
        int seen = 1;
        do {
            if (completed.get() || isSatisfiedOrBroken()) {
                forceComplete();
                return true;
            }
            seen = tries.addAndGet(-seen);
        } while (seen != 0);
        return false;
    }

    private boolean isSatisfiedOrBroken() {
        try {
            return isSatisfied();
        } catch (Throwable e) {
            LOG.error("Failed to check a delayed request for {}; completing it now", watched(), e);
            return true;
        }
    }

    final boolean forceComplete() {
        if (!completed.compareAndSet(false, true)) {
            return false;
        }
        cancel();
        complete();
        return true;
    }

    private void complete() {
        try {
            result.complete(buildResult());
        } catch (Throwable e) {
            LOG.error("Failed to build the response to a delayed request for {}", watched(), e);
            result.completeExceptionally(e);
        }
    }

    /** Runs the action after completion, or now if it is completed already. */
    @SuppressWarnings("FutureReturnValueIgnored") // either way the action has run
    final void whenDone(Runnable action) {
        result.whenComplete((value, failure) -> action.run());
    }

    /** Sets the thread that completes it at its timeout. */
    final void timeOutOn(Executor executor) {
        timeouts = executor;
    }

    @Override
    public final void run() {
        timeouts.execute(this::forceComplete);
    }
}
