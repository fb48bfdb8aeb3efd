package io.regent.broker.network;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the heap that received requests of one traffic class take until they are handled, so that producers cannot fill
 * the heap while a disk stalls.
 *
 * <p>Any thread may call it; it never blocks. While the limit is reached, connections that already hold a large request
 * are not read. Small requests, such as heartbeats, still get through.
 */
final class RequestMemory {
    /** A connection that waits for memory. */
    interface Waiter {
        /** Called once for each {@link #await}, from any thread. */
        void memoryAvailable();
    }

    /** What a connection may hold even at the limit: one socket read, which fits nearly every request but Produce. */
    static final int ALWAYS_ALLOWED_BYTES = 1 << 16;

    private final long limitBytes;
    private final AtomicLong held = new AtomicLong();
    private final Queue<Waiter> waiting = new ConcurrentLinkedQueue<>();

    RequestMemory(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    boolean isFull() {
        return held.get() >= limitBytes;
    }

    void hold(int bytes) {
        held.addAndGet(bytes);
    }

    /**
     * Wakes waiting connections only once half of the memory is free; otherwise each request would wake all of them.
     */
    void release(int bytes) {
        if (held.addAndGet(-bytes) <= limitBytes / 2) {
            wakeAll();
        }
    }

    void await(Waiter waiter) {
        waiting.add(waiter);
        // If memory was released just before, nobody else would wake this waiter.
        if (held.get() <= limitBytes / 2) {
            wakeAll();
        }
    }

    private void wakeAll() {
        for (Waiter waiter = waiting.poll(); waiter != null; waiter = waiting.poll()) {
            waiter.memoryAvailable();
        }
    }

    long heldBytes() {
        return held.get();
    }
}
