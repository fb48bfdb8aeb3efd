package io.regent.broker.txn;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Generates cluster-wide unique producer ids, from blocks that the controller reserves for this broker.
 *
 * <p>Any thread may call it; no call blocks. The next block is reserved before the current one is used up. If the
 * response to a reservation is lost, its ids are never used; there are 2^63 of them.
 */
public final class ProducerIds {
    /** A block of ids reserved for this broker, from {@code first} to {@code last} inclusive. */
    public record Block(long first, long last) {
        public Block {
            if (first < 0 || last < first) {
                throw new IllegalArgumentException("Invalid block of producer ids: " + first + " to " + last);
            }
        }

        long size() {
            return last - first + 1;
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(ProducerIds.class);
    /** The next block is reserved when this percentage of the current one is left. */
    private static final int PREFETCH_AT_PERCENT = 10;

    private final Supplier<CompletableFuture<Block>> reserve;

    @GuardedBy("this")
    private Block current;

    @GuardedBy("this")
    private long next;

    @GuardedBy("this")
    private Block following;

    @GuardedBy("this")
    private CompletableFuture<Void> reserving = CompletableFuture.completedFuture(null);

    /** @param reserve reserves another block; called again after a failure */
    public ProducerIds(Supplier<CompletableFuture<Block>> reserve) {
        this.reserve = reserve;
    }

    /**
     * Reserves the first block, unless that has happened. New producers can then start while ZooKeeper is down. A
     * failure harms no client yet, so it is no reason to warn.
     */
    public synchronized void reserveFirst() {
        if (current == null && following == null) {
            var _ = reserveNext(Level.DEBUG);
        }
    }

    /** A new id; fails with the retriable COORDINATOR_LOAD_IN_PROGRESS while no block can be reserved. */
    public CompletableFuture<Long> next() {
        CompletableFuture<Void> awaited;
        synchronized (this) {
            if (hasId()) {
                return CompletableFuture.completedFuture(take());
            }
            awaited = reserveNext(Level.WARN);
        }
        return awaited.handle((done, failure) -> takeAfterReserving());
    }

    /** Fails with a retriable error if other requests that waited for the same block used it up. */
    private synchronized long takeAfterReserving() {
        if (!hasId()) {
            throw new CoordinatorLoadInProgressException("No block of producer ids is available yet");
        }
        return take();
    }

    @GuardedBy("this")
    private boolean hasId() {
        if ((current == null || next > current.last()) && following != null) {
            current = following;
            next = current.first();
            following = null;
        }
        return current != null && next <= current.last();
    }

    @GuardedBy("this")
    private long take() {
        long id = next++;
        long left = current.last() - id;
        if (following == null && left * 100 <= current.size() * PREFETCH_AT_PERCENT) {
            var _ = reserveNext(Level.WARN);
        }
        return id;
    }

    @GuardedBy("this")
    private CompletableFuture<Void> reserveNext(Level ofFailure) {
        if (reserving.isDone()) {
            reserving = reserve.get().handle((block, failure) -> {
                reserved(block, failure, ofFailure);
                return null;
            });
        }
        return reserving;
    }

    private synchronized void reserved(Block block, Throwable failure, Level ofFailure) {
        if (failure == null) {
            following = block;
        } else {
            LOG.atLevel(ofFailure)
                    .log(
                            "Failed to reserve a block of producer ids: {}. Retrying with the next InitProducerId request.",
                            Errors.maybeUnwrapException(failure).toString());
        }
    }
}
