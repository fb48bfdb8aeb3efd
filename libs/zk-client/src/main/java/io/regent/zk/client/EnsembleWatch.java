package io.regent.zk.client;

import com.google.common.collect.Streams;
import io.regent.common.net.HostResolver;
import io.regent.zk.client.EnsembleServer.State;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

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
        this.watched = ZkSettings.entriesOf(settings.connect()).stream()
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

    private State query(String entry) {
        return switch (ServerRole.ask(entry, security, QUERY_TIMEOUT_MS, resolver, tls)) {
            case LEADER, FOLLOWER, OBSERVER, STANDALONE -> State.SERVING;
            case UNKNOWN, DISCONNECTS -> State.UNKNOWN;
            case NOT_SERVING, UNREACHABLE -> State.NOT_RESPONDING;
        };
    }

    /** Ends the rounds. It does not wait for a running query, which ends with its timeout. */
    @Override
    public void close() {
        thread.shutdownNow();
    }
}
