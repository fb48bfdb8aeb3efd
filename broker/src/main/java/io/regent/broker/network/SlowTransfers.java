package io.regent.broker.network;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Limits the memory that all connections together hold for requests that have arrived in part, and for responses that their peers
 * have not read. Slow or hostile clients could otherwise fill the heap.
 *
 * <p>Any event loop may call it. Over the limit, the connections whose transfers began first are closed, those of brokers last.
 * The transfers of a healthy client are young, however large they are.
 */
final class SlowTransfers {
    /** The connection that a transfer belongs to. Called from any event loop; it must not block. */
    interface Holder {
        boolean isOfBroker();

        /** Closes the connection, later. */
        void drop(String reason);
    }

    /** Less is not worth counting: about what a connection costs anyway. */
    static final int COUNTED_FROM_BYTES = 4096;

    private final long limitBytes;
    /** Oldest first. */
    private final Map<Holder, Long> holders = new LinkedHashMap<>();

    private long totalBytes;

    SlowTransfers(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Sets what a connection holds. Its transfer begins with the first call. */
    synchronized void hold(Holder holder, long bytes) {
        totalBytes += bytes - Objects.requireNonNullElse(holders.put(holder, bytes), 0L);
        while (totalBytes > limitBytes) {
            Holder oldest = holders.keySet().stream()
                    .filter(one -> !one.isOfBroker())
                    .findFirst()
                    .orElseGet(() -> holders.keySet().iterator().next());
            oldest.drop("unfinished requests and unread responses take more than " + limitBytes + " bytes, and its "
                    + holders.get(oldest) + " bytes are the oldest");
            release(oldest);
        }
    }

    /** The connection's transfer has ended. */
    synchronized void release(Holder holder) {
        totalBytes -= Objects.requireNonNullElse(holders.remove(holder), 0L);
    }

    synchronized long totalBytes() {
        return totalBytes;
    }
}
