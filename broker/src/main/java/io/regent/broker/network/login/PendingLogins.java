package io.regent.broker.network.login;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Bounds the memory of a listener's connections that have not logged in. At the limit it evicts those that have sent
 * much, then the oldest: a login takes a moment and a few kilobytes, so refusing the newest would let idle connections
 * keep everybody out. Any thread.
 */
final class PendingLogins {
    /** The channel, its TLS engine and its authenticator, before any byte has arrived. */
    static final int CONNECTION_BYTES = 16 * 1024;

    /** A frame is copied this often on its way through Kafka's authenticator. */
    static final int COPIES = 4;

    /** Connections whose received bytes differ by less count as equally large. Ordinary logins stay below it. */
    private static final int SIZE_CLASS_BYTES = 32 * 1024;

    interface Holder {
        /** Closes the connection. It must not block. */
        void evict();
    }

    private record Entry(Holder holder, long arrival, long receivedBytes) {
        long heldBytes() {
            return CONNECTION_BYTES + COPIES * receivedBytes;
        }
    }

    private final long limitBytes;

    @GuardedBy("this")
    private final Map<Holder, Entry> entries = new HashMap<>();

    @GuardedBy("this")
    private final NavigableSet<Entry> evictionOrder =
            new TreeSet<>(Comparator.comparingLong((Entry entry) -> -(entry.receivedBytes() / SIZE_CLASS_BYTES))
                    .thenComparingLong(Entry::arrival));

    @GuardedBy("this")
    private long arrivals;

    @GuardedBy("this")
    private long heldBytes;

    PendingLogins(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** @param receivedBytes all that the connection has received since its login began */
    synchronized void hold(Holder holder, long receivedBytes) {
        Entry before = entries.get(holder);
        release(holder);
        Entry entry = new Entry(holder, before == null ? arrivals++ : before.arrival(), receivedBytes);
        entries.put(holder, entry);
        evictionOrder.add(entry);
        heldBytes += entry.heldBytes();
        while (heldBytes > limitBytes) {
            Holder evicted = evictionOrder.first().holder();
            release(evicted);
            evicted.evict();
        }
    }

    synchronized void release(Holder holder) {
        Entry entry = entries.remove(holder);
        if (entry != null) {
            evictionOrder.remove(entry);
            heldBytes -= entry.heldBytes();
        }
    }
}
