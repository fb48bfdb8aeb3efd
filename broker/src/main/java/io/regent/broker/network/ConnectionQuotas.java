package io.regent.broker.network;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.network.ListenerName;

/**
 * Counts connections against {@code max.connections}, of the broker and of each listener, and
 * {@code max.connections.per.ip}.
 *
 * <p>Any thread may call it. It closes no connection itself. If there are several listeners, the inter-broker listener
 * is exempt from the broker's {@code max.connections}: a client that leaks connections must not stop replication.
 */
final class ConnectionQuotas {
    /** The decision about a new connection. */
    enum Admission {
        ADMITTED,
        /** {@code max.connections} is reached; the given task runs when another connection may fit. */
        WAITING,
        REFUSED
    }

    @GuardedBy("this")
    private final Map<ListenerName, Runnable> waiting = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Map<ListenerName, Integer> perListener = new HashMap<>();

    @GuardedBy("this")
    private final Map<InetAddress, Integer> perIp = new HashMap<>();

    @GuardedBy("this")
    private int total;

    @GuardedBy("this")
    private NetworkSettings settings;

    ConnectionQuotas(NetworkSettings settings) {
        this.settings = settings;
    }

    synchronized void configure(NetworkSettings altered) {
        settings = altered;
        wakeUpListeners();
    }

    /**
     * Decides about a listener's next connection, and counts it if it is admitted.
     *
     * @param tryAgain called at most once, by any thread; it must only schedule the next attempt
     */
    synchronized Admission admit(ListenerName name, InetAddress address, Runnable tryAgain) {
        ConnectionLimits limits = settings.connectionLimits();
        ListenerSettings listener = settings.listener(name);
        if (perIp.getOrDefault(address, 0) >= limits.of(address)) {
            return Admission.REFUSED;
        }
        if (perListener.getOrDefault(name, 0) >= listener.maxConnections()
                || (total >= limits.maxConnections() && !listener.reserved())) {
            waiting.put(name, tryAgain);
            return Admission.WAITING;
        }
        total++;
        perListener.merge(name, 1, Integer::sum);
        perIp.merge(address, 1, Integer::sum);
        return Admission.ADMITTED;
    }

    synchronized void release(ListenerName name, InetAddress address) {
        total--;
        perListener.merge(name, -1, Integer::sum);
        perIp.computeIfPresent(address, (ip, count) -> count == 1 ? null : count - 1);
        wakeUpListeners();
    }

    @GuardedBy("this")
    private void wakeUpListeners() {
        waiting.values().forEach(Runnable::run);
        waiting.clear();
    }
}
