package io.regent.zk.client;

import com.google.common.base.Splitter;
import com.google.common.collect.Streams;
import io.regent.common.net.HostResolver;
import io.regent.zk.client.EnsembleServer.State;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.apache.zookeeper.client.ConnectStringParser;

/**
 * Finds the servers of {@code zookeeper.connect} that are down, by sending {@code srvr} to each of them in rounds. It
 * only observes, and has a thread of its own. Any thread may read the result.
 *
 * <p>Each entry of the connect string counts as one server, which serves if any of its addresses does. So a name or a
 * balancer for several servers is not down while one of them serves.
 *
 * <p>The queries use the TLS settings of the node's session. A server misses a round if it refuses connections, is
 * silent for 5 s, is outside the quorum, or has a name without an address. It is thus reported as down after 60 to 90
 * s, or a little later if it is silent. If no server serves, none is reported, and the broker reports
 * {@code zookeeper-unreachable} instead.
 */
public final class EnsembleWatch implements AutoCloseable {
    private static final long ROUND_PAUSE_MS = 30_000;

    /** The first and the last of this many rounds are at least a minute apart, which is enough for a restart. */
    private static final int MISSES_WHEN_DOWN = 3;

    private static final int QUERY_TIMEOUT_MS = 5_000;

    /** @param misses the rounds in a row that the server has missed, without those in which no other one served */
    private record Watched(EnsembleServer server, int misses) {
        Watched after(State found, boolean anyServes) {
            boolean isMissing = found == State.NOT_RESPONDING;
            int missed = isMissing ? Math.min(MISSES_WHEN_DOWN, misses + (anyServes ? 1 : 0)) : 0;
            State state = anyServes && missed == MISSES_WHEN_DOWN ? State.DOWN : found;
            return new Watched(new EnsembleServer(server.address(), state), missed);
        }
    }

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("zookeeper-ensemble-watch").factory());
    private final KeptTlsContext tls = new KeptTlsContext();
    private final ZkSecurity security;
    private final HostResolver resolver;
    private volatile List<Watched> watched;

    EnsembleWatch(ZkSettings settings, HostResolver resolver) {
        this.security = settings.security();
        this.resolver = resolver;
        this.watched = Splitter.on(',')
                .trimResults()
                .omitEmptyStrings()
                .splitToStream(settings.servers())
                .distinct()
                .map(address -> new Watched(new EnsembleServer(address, State.UNKNOWN), 0))
                .toList();
    }

    /** Starts a watch, whose first round begins at once. */
    public static EnsembleWatch start(ZkSettings settings) {
        EnsembleWatch watch = new EnsembleWatch(settings, HostResolver.SYSTEM);
        var _ = watch.thread.scheduleWithFixedDelay(watch::queryAll, 0, ROUND_PAUSE_MS, TimeUnit.MILLISECONDS);
        return watch;
    }

    /** Returns the servers as of the last round, in the order of the connect string. Does not block. */
    public List<EnsembleServer> servers() {
        return watched.stream().map(Watched::server).toList();
    }

    /** Runs one round. Blocks. */
    void queryAll() {
        List<State> found =
                servers().stream().map(server -> query(server.address())).toList();
        boolean anyServes = found.contains(State.SERVING);
        watched = Streams.zip(watched.stream(), found.stream(), (server, state) -> server.after(state, anyServes))
                .toList();
    }

    /** Queries the addresses of one entry until one serves. A name that has never had an address does not respond. */
    private State query(String entry) {
        InetSocketAddress name =
                new ConnectStringParser(entry).getServerAddresses().getFirst();
        List<InetAddress> addresses = resolver.resolve(name.getHostString())
                .orTimeout(QUERY_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .exceptionally(unresolved -> List.of())
                .join();
        Set<State> found = EnumSet.noneOf(State.class);
        for (InetAddress address : addresses) {
            found.add(thread.isShutdown() ? State.UNKNOWN : query(new InetSocketAddress(address, name.getPort())));
            if (found.contains(State.SERVING)) {
                return State.SERVING;
            }
        }
        return found.contains(State.UNKNOWN) ? State.UNKNOWN : State.NOT_RESPONDING;
    }

    private State query(InetSocketAddress server) {
        try {
            return stateOf(ServerStatus.readWith(tls, server, security, QUERY_TIMEOUT_MS));
        } catch (ConnectException
                | NoRouteToHostException
                | ServerStatus.UnusableAddressException
                | SocketTimeoutException e) {
            return State.NOT_RESPONDING;
        } catch (SSLException e) {
            tls.forget();
            return State.UNKNOWN;
        } catch (IOException e) {
            return State.UNKNOWN;
        }
    }

    /** Interprets a response to {@code srvr}. A read-only server has lost its quorum, and accepts no broker. */
    private static State stateOf(String response) {
        if (response.contains("not currently serving") || response.contains("Mode: read-only")) {
            return State.NOT_RESPONDING;
        }
        return response.contains("Mode: ") ? State.SERVING : State.UNKNOWN;
    }

    /** Ends the rounds. It does not wait for a running query, which ends with its timeout. */
    @Override
    public void close() {
        thread.shutdownNow();
    }
}
