package io.regent.zk.client;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.common.net.HostResolver;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.utils.Time;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.HostProvider;

/**
 * Decides which server of a connect string a client tries next, and when. The servers take turns in a random order, so
 * the one that has just failed is tried last. Silent servers are left out. Each address of a name counts as a server,
 * and the names are looked up again before each attempt.
 *
 * <p>A server older than 3.6 closes the connection when it gets a request that it does not know. The client then
 * returns to the same server, and avoids such requests. It avoids them only on that connection, because the next
 * connection may reach a newer or an upgraded server. Thread-safe.
 */
final class ServerRotation implements HostProvider {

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

    /**
     * How long an attempt waits for look-ups while some server has an address. A later result serves the next attempt.
     */
    private static final long LOOK_UP_MS = 250;

    /** How long an attempt waits for look-ups while no server has an address. */
    private static final long FIRST_LOOK_UP_MS = 5_000;

    /** One connection, from the start of the attempt to its end. */
    record Connection(long number, InetSocketAddress server, boolean established) {}

    /** The hosts and ports of the connect string, unresolved. */
    private final List<InetSocketAddress> names;

    /** The addresses of these names, the least recently tried one first. */
    private final List<InetSocketAddress> order = new ArrayList<>();

    private final HostResolver resolver;
    private final Optional<InetSocketAddress> avoided;
    private final int sessionTimeoutMs;

    @GuardedBy("this")
    private Optional<ClientInternals> internals = Optional.empty();

    @GuardedBy("this")
    private BooleanSupplier loginRejected = () -> false;

    private Set<InetSocketAddress> silent = Set.of();

    @GuardedBy("this")
    private Optional<Connection> current = Optional.empty();

    @GuardedBy("this")
    private Optional<InetSocketAddress> connected = Optional.empty();
    /** The server older than 3.6 to which the next attempt returns. */
    @GuardedBy("this")
    private Optional<InetSocketAddress> old = Optional.empty();

    @GuardedBy("this")
    private boolean isBackAtOld;

    private long attempts;
    private int failures;

    @GuardedBy("this")
    private long attemptedMs;

    /** @param avoided a server that is tried last */
    ServerRotation(String connect, int sessionTimeoutMs, Optional<InetSocketAddress> avoided) {
        this(connect, sessionTimeoutMs, avoided, HostResolver.SYSTEM);
    }

    ServerRotation(String connect, int sessionTimeoutMs, Optional<InetSocketAddress> avoided, HostResolver resolver) {
        names = List.copyOf(new LinkedHashSet<>(new ConnectStringParser(connect).getServerAddresses()));
        if (names.isEmpty()) {
            throw new IllegalArgumentException("the connect string names no server: " + connect);
        }
        this.resolver = resolver;
        this.avoided = avoided;
        this.sessionTimeoutMs = sessionTimeoutMs;
        refresh();
    }

    /** Whether there is, or may come to be, another server to move to. */
    boolean mayHaveSeveral() {
        return names.size() > 1 || !HostResolver.isFixed(names.getFirst().getHostString());
    }

    /**
     * Takes over what the look-ups have found so far, and starts further ones. A new address is tried first. Does not
     * block.
     */
    synchronized void refresh() {
        Set<InetSocketAddress> found = new LinkedHashSet<>();
        for (InetSocketAddress name : names) {
            resolver.known(name.getHostString())
                    .forEach(address -> found.add(new InetSocketAddress(address, name.getPort())));
        }
        order.retainAll(found);
        List<InetSocketAddress> added = new ArrayList<>(found);
        added.removeAll(order);
        Collections.shuffle(added);
        order.addAll(0, added);
        avoided.filter(added::contains).ifPresent(this::putLast);
    }

    /** Connects this provider to its client. The client may already have made its first attempt by then. */
    synchronized void attach(Optional<ClientInternals> internals, BooleanSupplier loginRejected) {
        this.internals = internals;
        this.loginRejected = loginRejected;
    }

    synchronized List<InetSocketAddress> all() {
        return List.copyOf(order);
    }

    /** Whether the names now lead to other addresses only. */
    synchronized boolean hasReplaced(InetSocketAddress server) {
        return !order.isEmpty() && !order.contains(server);
    }

    /** The server's host and port for a message, with its address if the host is a name. */
    static String describe(InetSocketAddress server) {
        String host = server.getHostString();
        String address = server.isUnresolved() ? host : server.getAddress().getHostAddress();
        return host + ":" + server.getPort() + (address.equals(host) ? "" : " (" + address + ")");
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
        CompletableFuture<Void> lookUps = CompletableFuture.allOf(names.stream()
                .map(name -> resolver.resolve(name.getHostString()))
                .toArray(CompletableFuture<?>[]::new));
        refreshAfter(lookUps, LOOK_UP_MS);
        if (all().isEmpty()) {
            refreshAfter(lookUps, FIRST_LOOK_UP_MS);
        }
        return beginAttempt();
    }

    private void refreshAfter(CompletableFuture<Void> lookUps, long timeoutMs) {
        // A name without an address is left out.
        lookUps.exceptionally(failure -> null)
                .completeOnTimeout(null, timeoutMs, TimeUnit.MILLISECONDS)
                .join();
        refresh();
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
                : Math.max(CLOSING_MS, intervalMs(failures, size()) - lastedMs);
    }

    /** If no name has an address, the client gets a name, and reports that it cannot resolve it. */
    private synchronized InetSocketAddress beginAttempt() {
        InetSocketAddress server = old.orElseGet(() -> order.stream()
                .filter(candidate -> !silent.contains(candidate))
                .findFirst()
                .orElse(order.isEmpty() ? names.get(Math.floorMod(attempts, names.size())) : order.getFirst()));
        isBackAtOld = old.isPresent();
        old = Optional.empty();
        putLast(server);
        current = Optional.of(new Connection(++attempts, server, false));
        attemptedMs = Time.SYSTEM.hiResClockMs();
        internals.ifPresent(client -> client.prepareAttempt(sessionTimeoutMs / size()));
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
        return Math.max(names.size(), order.size());
    }

    @Override
    public boolean updateServerList(Collection<InetSocketAddress> addresses, InetSocketAddress currentHost) {
        throw new UnsupportedOperationException("the servers are those of the connect string");
    }
}
