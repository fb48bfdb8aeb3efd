package io.regent.broker.replica.serving;

import io.regent.broker.replica.DelayedOperation;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.TopicPartition;

/**
 * A request that waits until each of its partitions has a result. A change of one partition makes it check only that
 * one, so its cost is linear in its partitions.
 *
 * @param <R> the result of one partition
 * @param <T> the response
 */
abstract class DelayedPerPartition<R, T> extends DelayedOperation<T> {
    private final Set<TopicPartition> partitions;
    /** Emptied by the check that follows each change. */
    private final Queue<TopicPartition> unchecked;
    /** Guarded by itself: the timeout may come while another thread checks. */
    private final Map<TopicPartition, R> results = new HashMap<>();

    DelayedPerPartition(long timeoutMs, Set<TopicPartition> partitions) {
        super(timeoutMs);
        this.partitions = partitions;
        this.unchecked = new ConcurrentLinkedQueue<>(partitions);
    }

    /** Empty while the partition has to wait. Not called again after it has returned a result. */
    abstract Optional<R> resultOf(TopicPartition partition);

    /** @param results without the partitions that timed out */
    abstract T response(Map<TopicPartition, R> results);

    @Override
    protected final Collection<TopicPartition> watched() {
        return partitions;
    }

    @Override
    protected final void changed(TopicPartition partition) {
        unchecked.add(partition);
    }

    @Override
    protected final boolean isSatisfied() {
        for (TopicPartition next = unchecked.poll(); next != null; next = unchecked.poll()) {
            check(next);
        }
        synchronized (results) {
            return results.size() == partitions.size();
        }
    }

    private void check(TopicPartition partition) {
        synchronized (results) {
            if (results.containsKey(partition)) {
                return;
            }
        }
        // Outside the lock: the check may wait for the partition's lock, and the timeout must not.
        resultOf(partition).ifPresent(result -> {
            synchronized (results) {
                results.put(partition, result);
            }
        });
    }

    @Override
    protected final T buildResult() {
        synchronized (results) {
            return response(results);
        }
    }
}
