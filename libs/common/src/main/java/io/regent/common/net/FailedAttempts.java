package io.regent.common.net;

import com.google.common.cache.CacheBuilder;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Remembers at which addresses attempts to connect have failed. Any thread. */
final class FailedAttempts {

    /**
     * @param last the number of the last failure, counted over all addresses
     * @param timeouts how many attempts have timed out since the address last accepted one
     */
    private record History(long last, int timeouts) {
        static final History NONE = new History(0, 0);
    }

    private final Map<InetSocketAddress, History> histories = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(HostResolver.MAX_NAMES)
            .<InetSocketAddress, History>build()
            .asMap();

    @GuardedBy("this")
    private long failures;

    /**
     * The address whose last failure is longest ago, or the first that has never failed. So an address is kept while it
     * works, and all take turns while none does, in whatever order DNS lists them.
     */
    synchronized InetSocketAddress leastRecent(List<InetSocketAddress> addresses) {
        return addresses.stream()
                .min(Comparator.comparingLong(address -> of(address).last()))
                .orElseThrow();
    }

    synchronized int timeoutsOf(InetSocketAddress address) {
        return of(address).timeouts();
    }

    synchronized void add(InetSocketAddress address, boolean timedOut) {
        histories.put(address, new History(++failures, of(address).timeouts() + (timedOut ? 1 : 0)));
    }

    synchronized void connected(InetSocketAddress address) {
        histories.computeIfPresent(address, (same, history) -> new History(history.last(), 0));
    }

    private History of(InetSocketAddress address) {
        return histories.getOrDefault(address, History.NONE);
    }
}
