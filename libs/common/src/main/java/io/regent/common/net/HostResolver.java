package io.regent.common.net;

import com.google.common.cache.CacheBuilder;
import com.google.common.net.InetAddresses;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.common.ExceptionText;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the host names of brokers and ZooKeeper servers. Each attempt to connect gets a fresh look-up. While
 * look-ups fail or hang, a name keeps the addresses that it had last.
 *
 * <p>Any thread; no call blocks. Each name that is being looked up has a thread, so a slow name delays no other.
 *
 * <p>A pod returns under its name at a new address, while the old one stays silent. Several addresses of a name are
 * tried in turn. A death is proven at the address of the lost connection, so a failover waits for no look-up.
 */
public final class HostResolver {
    private static final Logger LOG = LoggerFactory.getLogger(HostResolver.class);

    /** All connections of a process share this instance, so each profits from what the others have found. */
    public static final HostResolver SYSTEM = new HostResolver(SystemLookUp::addressesOf);

    /** The most names that are remembered, and that are looked up at a time; more than a cluster has nodes. */
    static final int MAX_NAMES = 1_024;

    /**
     * How long the outcome of a look-up serves further attempts, so that quick retries do not flood the name server.
     */
    private static final long REUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /**
     * How long an attempt waits for a look-up if the name has had addresses before. A later result serves the next
     * attempt.
     */
    private static final long PATIENCE_MS = 200;

    /** A blocking look-up, which returns at least one address. */
    @FunctionalInterface
    public interface LookUp {
        List<InetAddress> addressesOf(String host) throws UnknownHostException;
    }

    /** What is known about one name. Guarded by the resolver. */
    private static final class Name {
        /** The result of the last successful look-up; empty if there was none. */
        private List<InetAddress> addresses = List.of();

        /** The outcome of the running or the last look-up. */
        private CompletableFuture<List<InetAddress>> outcome;

        private boolean isRunning;
        private boolean isFailing;
        private long endedNanos = System.nanoTime() - REUSE_NANOS;
    }

    private final LookUp lookUp;
    private final FailedAttempts failures = new FailedAttempts();
    private final Map<String, Name> names = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(MAX_NAMES)
            .<String, Name>build()
            .asMap();

    @GuardedBy("this")
    private int running;

    public HostResolver(LookUp lookUp) {
        this.lookUp = lookUp;
    }

    /** Whether the host always has the same addresses. */
    public static boolean isFixed(String host) {
        return isLiteral(host) || host.equalsIgnoreCase("localhost");
    }

    /** An address with a zone names a network interface, which has to be looked up. */
    private static boolean isLiteral(String host) {
        return !host.contains("%") && InetAddresses.isInetAddress(host);
    }

    /**
     * Chooses the address for an attempt to connect: the one whose last failure is longest ago.
     *
     * @return a future that fails with {@link UnknownHostException} if the name has never had an address
     */
    public CompletableFuture<Route> route(String host, int port) {
        return resolve(host).thenApply(addresses -> {
            List<InetSocketAddress> candidates = addresses.stream()
                    .map(address -> new InetSocketAddress(address, port))
                    .toList();
            return new Route(host, failures.leastRecent(candidates), this, failures);
        });
    }

    /** Looks up all addresses of a host. The future fails as that of {@link #route} does. */
    public CompletableFuture<List<InetAddress>> resolve(String host) {
        return isLiteral(host)
                ? CompletableFuture.completedFuture(known(host))
                : refresh(host).outcome().copy();
    }

    /** Returns the addresses that are known now, which may be none, and starts a look-up for later calls. */
    public List<InetAddress> known(String host) {
        return isLiteral(host)
                ? List.of(InetAddresses.forString(host))
                : refresh(host).addresses();
    }

    private record State(List<InetAddress> addresses, CompletableFuture<List<InetAddress>> outcome) {}

    /** Starts a look-up, unless one is running or has just ended. */
    private synchronized State refresh(String host) {
        Name name = names.computeIfAbsent(host, added -> new Name());
        if (!name.isRunning && System.nanoTime() - name.endedNanos >= REUSE_NANOS) {
            name.outcome = new CompletableFuture<>();
            try {
                start(host, name, name.outcome);
            } catch (UnknownHostException | OutOfMemoryError e) {
                // The second means that no thread can be started.
                fallBack(name.outcome, name.addresses, e);
            }
        }
        return new State(name.addresses, name.outcome);
    }

    @GuardedBy("this")
    private void start(String host, Name name, CompletableFuture<List<InetAddress>> outcome)
            throws UnknownHostException {
        if (running >= MAX_NAMES) {
            throw new UnknownHostException(host + ": " + MAX_NAMES + " other DNS look-ups are still pending");
        }
        Thread.ofPlatform().daemon().name("host-resolver").start(() -> run(host, name, outcome));
        name.isRunning = true;
        running++;
        if (!name.addresses.isEmpty()) {
            var _ = outcome.completeOnTimeout(name.addresses, PATIENCE_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void run(String host, Name name, CompletableFuture<List<InetAddress>> outcome) {
        List<InetAddress> addresses;
        try {
            addresses = List.copyOf(lookUp.addressesOf(host));
        } catch (UnknownHostException | RuntimeException | Error e) {
            fallBack(outcome, failed(host, name, e), e);
            return;
        }
        found(host, name, addresses);
        outcome.complete(addresses);
    }

    private static void fallBack(
            CompletableFuture<List<InetAddress>> outcome, List<InetAddress> last, Throwable cause) {
        if (last.isEmpty()) {
            outcome.completeExceptionally(cause);
        } else {
            outcome.complete(last);
        }
    }

    private synchronized void found(String host, Name name, List<InetAddress> addresses) {
        ended(name);
        boolean hasMoved = !name.addresses.isEmpty() && !Set.copyOf(addresses).equals(Set.copyOf(name.addresses));
        if (hasMoved || name.isFailing) {
            LOG.info("Host {} now resolves to {}", host, text(addresses));
        }
        name.addresses = addresses;
        name.outcome = CompletableFuture.completedFuture(addresses);
        name.isFailing = false;
    }

    /** Returns the addresses that the name had last. */
    private synchronized List<InetAddress> failed(String host, Name name, Throwable cause) {
        ended(name);
        if (!name.isFailing) {
            LOG.warn(
                    "Cannot resolve host {} ({}); {}",
                    host,
                    ExceptionText.of(cause),
                    name.addresses.isEmpty() ? "retrying" : "using its last known addresses " + text(name.addresses));
        }
        name.isFailing = true;
        return name.addresses;
    }

    @GuardedBy("this")
    private void ended(Name name) {
        running--;
        name.isRunning = false;
        name.endedNanos = System.nanoTime();
    }

    private static List<String> text(List<InetAddress> addresses) {
        return addresses.stream().map(InetAddresses::toAddrString).toList();
    }
}
