package io.regent.zk.client;

import io.regent.common.AttemptLimit;
import io.regent.zk.client.ServerRotation.Connection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.utils.Time;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends heartbeats over a client's session, gathers {@link ServerEvidence} while the client waits, and moves the
 * session when the evidence says so. It runs on a thread of its own until the client ends.
 *
 * <p>A failed host often takes a ZooKeeper server with it, and ZooKeeper's client would stay there for two thirds of
 * the session timeout. That timeout still applies if only this connection loses packets. A server that forbids
 * {@code srvr} counts as responding. Curator's sessions do not move, since they repeat no failed call.
 */
final class ServerMonitor implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(ServerMonitor.class);

    /** The interval between ticks. With this value a server counts as silent 800 to 1000 ms after its last response. */
    private static final long TICK_MS = 200;

    /**
     * One in this many heartbeats passes through ZooKeeper's leader, because a follower that has lost its leader still
     * serves reads.
     */
    private static final int SYNC_EVERY = 5;

    /** The timeout is long, so that queries do not pile up at an overloaded server. No decision waits for it. */
    private static final int QUERY_TIMEOUT_MS = 10_000;

    /**
     * The most TLS queries per server in one window. Without a limit, the handshakes of many nodes could delay
     * heartbeats and so cause more handshakes.
     */
    private static final int MAX_TLS_QUERIES = 8;

    private static final long TLS_QUERIES_WINDOW_MS = 60_000;

    /**
     * After this many ticks of waiting, servers are queried despite {@link #MAX_TLS_QUERIES}, since a host may fail
     * just after a busy period.
     */
    private static final int LONG_WAIT_TICKS = 10;

    private final ZooKeeper client;
    private final ServerRotation servers;
    private final ZkSecurity security;
    private final boolean leavesEstablished;
    private final MoveLimit moves = new MoveLimit();
    /** What other threads have found since the last tick: at most one entry for each heartbeat and query. */
    private final Queue<Runnable> outcomes = new ConcurrentLinkedQueue<>();

    private final KeptTlsContext tlsContext = new KeptTlsContext();

    private AttemptLimit tlsQueries;
    /** The number of servers for which {@link #tlsQueries} was made. */
    private int limitedServers;

    private ServerEvidence evidence;
    private Optional<Connection> previous = Optional.empty();
    private long waitedTicks;
    private long heartbeats;
    private boolean heartbeatInFlight;

    /** @param leavesEstablished false to give up only attempts to connect, so that no call fails because of a move */
    ServerMonitor(ZooKeeper client, ServerRotation servers, ZkSecurity security, boolean leavesEstablished) {
        this.client = client;
        this.servers = servers;
        this.security = security;
        this.leavesEstablished = leavesEstablished;
        this.evidence = new ServerEvidence(servers.all());
    }

    @Override
    public void run() {
        try {
            while (client.getState().isAlive()) {
                tick();
                Thread.sleep(TICK_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void tick() {
        for (Runnable outcome = outcomes.poll(); outcome != null; outcome = outcomes.poll()) {
            outcome.run();
        }
        Optional<Connection> current = servers.current();
        boolean stalled = current.isPresent() && current.equals(previous);
        previous = current;
        boolean established = current.filter(Connection::established).isPresent();
        if (established && !stalled) {
            endWait();
        }
        if (!established || heartbeatInFlight) {
            followAddresses(current);
            boolean mayQuery = ++waitedTicks > LONG_WAIT_TICKS || tlsQueries.waitMs(Time.SYSTEM.hiResClockMs()) == 0;
            evidence.tick(stalled && mayQuery).forEach(this::query);
            servers.skip(evidence.silent());
            current.ifPresent(connection -> leaveIfFailed(connection, stalled));
        } else if (leavesEstablished) {
            sendHeartbeat();
        }
    }

    /** The server of the current connection is judged even if its name no longer lists it. */
    private void followAddresses(Optional<Connection> current) {
        servers.refresh();
        List<InetSocketAddress> all = new ArrayList<>(servers.all());
        current.ifPresent(connection -> all.add(connection.server()));
        evidence.update(all);
        if (limitedServers < servers.size()) {
            limitedServers = servers.size();
            tlsQueries = new AttemptLimit(MAX_TLS_QUERIES * limitedServers, TLS_QUERIES_WINDOW_MS);
        }
    }

    private void endWait() {
        waitedTicks = 0;
        moves.resetAttempts();
        evidence = new ServerEvidence(servers.all());
        servers.skip(evidence.silent());
    }

    private void sendHeartbeat() {
        heartbeatInFlight = true;
        if (++heartbeats % SYNC_EVERY == 0) {
            client.sync("/", (rc, path, context) -> heartbeatEnded(rc), null);
        } else {
            client.exists("/", false, (rc, path, context, stat) -> heartbeatEnded(rc), null);
        }
    }

    private void heartbeatEnded(int rc) {
        outcomes.add(() -> {
            heartbeatInFlight = false;
            if (rc != Code.CONNECTIONLOSS.intValue()) {
                endWait();
            }
        });
    }

    private void query(InetSocketAddress server) {
        if (security.hasTls() && !evidence.silent().contains(server)) {
            var _ = tlsQueries.tryAcquire(Time.SYSTEM.hiResClockMs());
        }
        ServerEvidence ofThisWait = evidence;
        Thread.ofPlatform().daemon().name("zookeeper-examine").start(() -> {
            try {
                String status = ServerStatus.readWith(tlsContext, server, security, QUERY_TIMEOUT_MS);
                outcomes.add(
                        status.isEmpty()
                                ? () -> ofThisWait.refused(server)
                                : () -> ofThisWait.responded(server, ServerStatus.zxid(status)));
            } catch (SocketTimeoutException | NoRouteToHostException | UnknownHostException e) {
                outcomes.add(() -> ofThisWait.unreachable(server));
            } catch (SSLException e) {
                tlsContext.forget();
                outcomes.add(() -> ofThisWait.refused(server));
            } catch (IOException e) {
                outcomes.add(() -> ofThisWait.refused(server));
            }
        });
    }

    private void leaveIfFailed(Connection connection, boolean stalled) {
        InetSocketAddress server = connection.server();
        boolean isObsolete = stalled && !connection.established() && servers.hasReplaced(server);
        if (isObsolete) {
            moves.resetAttempts();
        }
        Optional<String> reason = isObsolete
                ? Optional.of("does not respond, and its name has another address now")
                : evidence.reasonToLeave(server);
        if (reason.isPresent() && moves.tryLeave(connection, Time.SYSTEM.hiResClockMs())) {
            LOG.warn(
                    "ZooKeeper server {} {}; moving session 0x{} to another server",
                    ServerRotation.describe(server),
                    reason.get(),
                    Long.toHexString(client.getSessionId()));
            servers.leave(connection);
        }
    }
}
