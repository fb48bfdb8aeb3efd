package io.regent.broker.network.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Limits the memory that all connections together hold for requests that have arrived in part, and for responses that
 * their peers have not read. Slow or hostile clients could otherwise fill the heap.
 *
 * <p>Any event loop may call it. Over the limit, connections are dropped, those of brokers last.
 */
public final class SlowTransfers {
    /** The connection that a transfer belongs to. Called from any event loop; it must not block. */
    public interface Holder {
        boolean isOfBroker();

        long openedNs();

        /** Frees its memory and closes the connection, later. */
        void drop(String reason);
    }

    /** Smallest transfer that is tracked. A smaller one costs no more than the connection itself. */
    public static final int COUNTED_FROM_BYTES = 4096;

    private final long limitBytes;
    /** Oldest first. */
    private final Map<Holder, Long> holders = new LinkedHashMap<>();

    /** These are about to free their memory; nobody else is dropped for it. */
    private final Set<Holder> leaving = new HashSet<>();

    /**
     * The one transfer that is larger than the limit and not counted, such as the configs of all topics; null if there
     * is none.
     */
    @GuardedBy("this")
    private Holder oversized;

    private volatile long totalBytes;

    public SlowTransfers(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /**
     * Above a third of the limit, large requests are read in turns: read concurrently, even healthy ones would exceed
     * it.
     */
    public boolean isCrowded() {
        return totalBytes > limitBytes / 3;
    }

    /** Sets what a connection holds. Its transfer begins with the first call. */
    public synchronized void hold(Holder holder, long bytes) {
        if (leaving.contains(holder) || holder.equals(oversized)) {
            return;
        }
        if (bytes > limitBytes) {
            if (oversized != null) {
                drop(
                        oversized,
                        "only one transfer at a time may be larger than " + limitBytes
                                + " bytes, and a newer one has started");
            }
            release(holder);
            oversized = holder;
            return;
        }
        totalBytes += bytes - Objects.requireNonNullElse(holders.put(holder, bytes), 0L);
        while (totalBytes > limitBytes) {
            Holder dropped = nextToDrop();
            drop(
                    dropped,
                    "unfinished requests and unread responses take more than " + limitBytes + " bytes, and its "
                            + holders.get(dropped) + " bytes are among the oldest");
        }
    }

    private void drop(Holder holder, String reason) {
        holder.drop(reason);
        release(holder);
        leaving.add(holder);
    }

    /**
     * The newest connection among the oldest transfers that fill half of the limit. A healthy client's transfer is
     * young, however large it is. Where all are equally slow, the older connections finish theirs, rather than those
     * that were dropped and have reconnected.
     */
    private Holder nextToDrop() {
        List<Holder> oldest = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<Holder, Long> transfer : holders.entrySet()) {
            if (!transfer.getKey().isOfBroker()) {
                bytes += transfer.getValue();
                if (bytes > limitBytes / 2 && !oldest.isEmpty()) {
                    break;
                }
                oldest.add(transfer.getKey());
            }
        }
        return oldest.stream()
                .max(Comparator.comparingLong(Holder::openedNs))
                .orElseGet(() -> holders.keySet().iterator().next());
    }

    /** The connection's transfer has ended. */
    public synchronized void release(Holder holder) {
        leaving.remove(holder);
        if (holder.equals(oversized)) {
            oversized = null;
        }
        totalBytes -= Objects.requireNonNullElse(holders.remove(holder), 0L);
    }

    public synchronized long totalBytes() {
        return totalBytes;
    }
}
