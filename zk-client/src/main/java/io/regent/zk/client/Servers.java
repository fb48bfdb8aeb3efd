package io.regent.zk.client;

import com.google.common.util.concurrent.Uninterruptibles;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.utils.Time;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.HostProvider;
import org.apache.zookeeper.client.StaticHostProvider;

/**
 * Decides which server of a connect string a client tries next, and when. The servers take turns in a random order, so
 * the one that has just failed is tried last. Silent servers are left out.
 *
 * <p>A server older than 3.6 closes the connection when it gets a request that it does not know. The client then
 * returns to the same server, and avoids such requests. It avoids them only on that connection, because the next
 * connection may reach a newer or an upgraded server. Thread-safe.
 */
final class Servers implements HostProvider {

    /**
     * The shortest pause between attempts. Netty closes a connection in the background, and the client would mistake
     * that for a failure of the next connection.
     */
    private static final long CLOSING_MS = 20;

    /** The interval between attempts once all servers have failed. Servers refuse clients while they elect a leader. */
    private static final long QUICK_INTERVAL_MS = 100;

    /**
     * The number of attempts at the quick interval, enough to outlast an election. Later attempts are slower, so that
     * they do not flood an ensemble in trouble.
     */
    private static final int QUICK_ATTEMPTS = 40;

    private static final long SLOW_INTERVAL_MS = 1_000;

    /** A connection that ends sooner than this counts as a failed attempt. */
    private static final long STABLE_MS = 1_000;

    /** One connection, from the start of the attempt to its end. */
    record Connection(long number, InetSocketAddress server, boolean established) {}

    /** The servers as the connect string names them, the least recently tried one first. */
    private final List<InetSocketAddress> order;

    private final int connectTimeoutMs;
    private Optional<ClientInternals> internals = Optional.empty();
    private BooleanSupplier loginRejected = () -> false;
    private Set<InetSocketAddress> silent = Set.of();
    private Optional<Connection> current = Optional.empty();
    private Optional<InetSocketAddress> connected = Optional.empty();
    /** The server older than 3.6 to which the next attempt returns. */
    private Optional<InetSocketAddress> old = Optional.empty();

    private boolean isBackAtOld;
    private long attempts;
    private int failures;
    private long attemptedMs;
    /** The address of the last attempt. A name may have several. Send thread only. */
    private InetSocketAddress resolved;

    /** @param avoided a server that is tried last */
    Servers(String connect, int sessionTimeoutMs, Optional<InetSocketAddress> avoided) {
        order = new ArrayList<>(new LinkedHashSet<>(new ConnectStringParser(connect).getServerAddresses()));
        if (order.isEmpty()) {
            throw new IllegalArgumentException("the connect string names no server: " + connect);
        }
        Collections.shuffle(order);
        avoided.ifPresent(this::putLast);
        connectTimeoutMs = sessionTimeoutMs / order.size();
    }

    /** Connects this provider to its client. The client may already have made its first attempt by then. */
    synchronized void attach(Optional<ClientInternals> internals, BooleanSupplier loginRejected) {
        this.internals = internals;
        this.loginRejected = loginRejected;
    }

    synchronized List<InetSocketAddress> all() {
        return List.copyOf(order);
    }

    /** The current connection or attempt to connect; empty between two attempts. */
    synchronized Optional<Connection> current() {
        return current;
    }

    /** The server that was connected last. */
    synchronized Optional<InetSocketAddress> connected() {
        return connected;
    }

    /** Replaces the set of servers to skip. If all servers are in the set, none is skipped. */
    synchronized void skip(Set<InetSocketAddress> servers) {
        silent = servers;
    }

    /** Makes the client give up this connection, unless it has ended or been established meanwhile. */
    synchronized void leave(Connection connection) {
        if (current.equals(Optional.of(connection))) {
            internals.ifPresent(ClientInternals::timeOut);
        }
    }

    /** The connected server has refused a request as unknown. */
    synchronized void foundOld() {
        old = connected;
    }

    /** Whether the client must avoid requests that were added in ZooKeeper 3.6. */
    synchronized boolean isOld() {
        return isBackAtOld || old.isPresent();
    }

    /** The time from the start of one attempt to the next, after this many have failed in a row. */
    static long intervalMs(int failures, int servers) {
        if (failures < servers) {
            return 0;
        }
        return failures < QUICK_ATTEMPTS ? QUICK_INTERVAL_MS : SLOW_INTERVAL_MS;
    }

    @Override
    public InetSocketAddress next(long spinDelay) {
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(endAttempt()));
        InetSocketAddress server = beginAttempt();
        if (!isOld() || !isResolved(server)) {
            resolved = new StaticHostProvider(List.of(server)).next(0);
        }
        return resolved;
    }

    private boolean isResolved(InetSocketAddress server) {
        return resolved.getHostString().equals(server.getHostString()) && resolved.getPort() == server.getPort();
    }

    /** Returns the pause before the next attempt, in milliseconds. */
    private synchronized long endAttempt() {
        if (current.isEmpty()) {
            return 0;
        }
        long lastedMs = Time.SYSTEM.hiResClockMs() - attemptedMs;
        failures = current.get().established() && lastedMs >= STABLE_MS ? 0 : failures + 1;
        current = Optional.empty();
        // Pause after a rejected login: the next attempt erases the login's outcome, which the client's owner has yet
        // to see.
        return loginRejected.getAsBoolean()
                ? SLOW_INTERVAL_MS
                : Math.max(CLOSING_MS, intervalMs(failures, order.size()) - lastedMs);
    }

    private synchronized InetSocketAddress beginAttempt() {
        InetSocketAddress server = old.orElseGet(() -> order.stream()
                .filter(candidate -> !silent.contains(candidate))
                .findFirst()
                .orElse(order.getFirst()));
        isBackAtOld = old.isPresent();
        old = Optional.empty();
        putLast(server);
        current = Optional.of(new Connection(++attempts, server, false));
        attemptedMs = Time.SYSTEM.hiResClockMs();
        internals.ifPresent(client -> client.prepareAttempt(connectTimeoutMs));
        return server;
    }

    private void putLast(InetSocketAddress server) {
        if (order.remove(server)) {
            order.add(server);
        }
    }

    @Override
    public synchronized void onConnected() {
        current = current.map(attempt -> new Connection(attempt.number(), attempt.server(), true));
        connected = current.map(Connection::server);
        old = Optional.empty();
    }

    @Override
    public synchronized int size() {
        return order.size();
    }

    @Override
    public boolean updateServerList(Collection<InetSocketAddress> addresses, InetSocketAddress currentHost) {
        throw new UnsupportedOperationException("the servers are those of the connect string");
    }
}
