package io.regent.broker.network.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the direct memory of bytes that all connections together have read and cannot decode yet, because they are
 * throttled, wait for memory, or have an earlier request in flight.
 *
 * <p>Any thread may call it. Nobody waits for this memory: at the limit, reads stop at the end of a request, which only
 * takes more system calls.
 */
public final class ReadAhead {
    /**
     * What each connection may hold beyond all limits, once as unread bytes and once as requests. It is less than the
     * connection itself costs, and fits a heartbeat or the first request of a broker.
     */
    public static final int ALWAYS_ALLOWED_BYTES = 1024;

    private final long limitBytes;
    private final AtomicLong held = new AtomicLong();

    public ReadAhead(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** @param missingBytes what the connection's incomplete request lacks; 0 between requests */
    public int maxReadBytes(int missingBytes) {
        return held.get() < limitBytes ? Integer.MAX_VALUE : Math.max(missingBytes, ALWAYS_ALLOWED_BYTES);
    }

    /** @param bytes negative to release them */
    public void add(int bytes) {
        if (bytes != 0) {
            held.addAndGet(bytes);
        }
    }

    public long heldBytes() {
        return held.get();
    }
}
