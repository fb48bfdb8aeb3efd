package io.regent.controller.sim.zookeeper;

import io.regent.controller.sim.runtime.SimClock;
import io.regent.controller.sim.runtime.SimProcess;
import io.regent.controller.sim.runtime.SimThread;
import io.regent.zk.client.SessionThread;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.ZkSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher.Event.EventType;

/**
 * The ZooKeeper client of a simulated node: it keeps a connection to one of the servers, and opens a new session when
 * the last one has expired. It notifies its listeners of the same events in the same order as {@code ZooKeeperSession}.
 */
public final class SimSession implements ZkSession {

    private static final int RECONNECT_MS = 60;

    private final SimZooKeeper ensemble;
    private final SimProcess process;
    private final SimThread thread;
    /** The client's network thread, which receives replies and events. */
    private final SimThread network;

    private final ZkSettings settings;
    private final List<Listener> listeners = new ArrayList<>();
    private final Deque<SimRequest<?>> unsent = new ArrayDeque<>();
    private final Deque<SimRequest<?>> unanswered = new ArrayDeque<>();

    private SimConnection connection;
    private SimZooKeeper.Session session;
    private SimZkHandle made;
    private SimZkHandle handle;
    private boolean connected;
    /**
     * Whether the server has confirmed the session on this connection. Until then calls are queued, so that they stay
     * in order.
     */
    private boolean established;

    private boolean reachable = true;
    private boolean closed;
    private long seenZxid;
    /** When the connection was lost. */
    private long lostMs;

    public SimSession(
            SimZooKeeper ensemble, SimProcess process, ZkSettings settings, Consumer<RuntimeException> onFailure) {
        this.ensemble = ensemble;
        this.process = process;
        this.settings = settings;
        this.thread = new SimThread(process, onFailure);
        this.network = new SimThread(process, onFailure);
        process.onDeath(() -> breakOff(ensemble.clock().oneIn(2)));
    }

    /** Begins to connect. */
    public void open() {
        network.execute(this::connect);
    }

    /** Closes the session; its ephemeral znodes are deleted. */
    public void close() {
        closed = true;
        if (session != null) {
            ensemble.end(session.id());
        }
    }

    boolean isRunning() {
        return process.isRunning();
    }

    /** Breaks the connection, if there is one. */
    public void breakOff(boolean requestsArrive) {
        if (connection != null) {
            connection.breakOff(requestsArrive);
        }
    }

    /** Whether any server can be reached from here. */
    public void setReachable(boolean yes) {
        reachable = yes;
        if (!yes) {
            breakOff(ensemble.clock().oneIn(2));
        }
    }

    /** Expires the session in ZooKeeper; the client learns of it when it reconnects. */
    public void expire() {
        if (session != null) {
            ensemble.end(session.id());
        }
    }

    /** After so long without a server, ZooKeeper's client gives up by its own clock. */
    public static int clientLimitMs(int sessionTimeoutMs) {
        return sessionTimeoutMs * 4 / 3;
    }

    private boolean hasClientGivenUp() {
        return ensemble.clock().nowMs() - lostMs >= clientLimitMs(settings.sessionTimeoutMs());
    }

    private void connect() {
        if (closed || (connection != null && connection.isOpen())) {
            return;
        }
        SimClock clock = ensemble.clock();
        if (hasClientGivenUp()) {
            // The next client has the session's id and password, and has seen nothing yet.
            seenZxid = 0;
        }
        SimServer server =
                ensemble.servers().get(clock.chance(ensemble.servers().size()));
        boolean refused = !reachable || !server.isUp() || !ensemble.isLeading() || server.zxid() < seenZxid;
        SimConnection next = new SimConnection(ensemble, server, this);
        clock.after(clock.delayMs(), () -> {
            if (refused || !server.isUp() || !ensemble.isLeading() || !reachable || process.isDead()) {
                network.execute(this::notConnected);
            } else {
                join(next);
            }
        });
    }

    private void notConnected() {
        failAll(unsent, Code.CONNECTIONLOSS);
        network.schedule(1 + ensemble.clock().chance(RECONNECT_MS), this::connect);
    }

    /** The server accepts the connection. The confirmation may not reach the client (KAFKA-14845). */
    private void join(SimConnection next) {
        connection = next;
        boolean isNew = session == null;
        SimZooKeeper.Session joined = isNew ? ensemble.open(next, settings.sessionTimeoutMs()) : session;
        if (!isNew && !ensemble.reopen(joined, next)) {
            network.execute(this::ended);
            connection = null;
            return;
        }
        if (!isNew && hasClientGivenUp()) {
            ensemble.countKeptSession();
        }
        SimZkHandle opened = isNew ? new SimZkHandle(this, joined.id()) : made;
        next.serve(joined);
        ensemble.clock().after(ensemble.clock().delayMs(), () -> network.execute(() -> joined(next, joined, opened)));
    }

    private void joined(SimConnection by, SimZooKeeper.Session joined, SimZkHandle opened) {
        if (connection != by || !by.isOpen()) {
            return;
        }
        session = joined;
        made = opened;
        established = true;
        thread.execute(() -> connected(opened));
        while (!unsent.isEmpty()) {
            sendNow(unsent.poll());
        }
    }

    private void connected(SimZkHandle opened) {
        boolean began = handle != opened;
        handle = opened;
        connected = true;
        var _ = opened.sync("/");
        for (Listener listener : List.copyOf(listeners)) {
            if (began) {
                listener.began(opened);
            } else {
                listener.reconnected(opened);
            }
        }
    }

    /** The server has reported that the session has expired. */
    private void ended() {
        session = null;
        SimZkHandle over = made;
        made = null;
        if (over != null) {
            over.end();
        }
        failAll(unsent, Code.SESSIONEXPIRED);
        thread.execute(() -> {
            if (handle == over) {
                handle = null;
                connected = false;
                List.copyOf(listeners).forEach(Listener::expired);
            }
        });
        connect();
    }

    /**
     * Sends a call, or queues it until there is a connection; it fails if no server can be reached. Called by any
     * thread of the node.
     */
    <T> void call(SimZkHandle opened, SimRequest<T> request) {
        if (opened.isOver() || opened != made) {
            thread.execute(() -> request.fail(new ZkFailure(Code.SESSIONEXPIRED, request.path())));
        } else if (established && connection.isOpen()) {
            sendNow(request);
        } else {
            unsent.add(request);
        }
    }

    private void sendNow(SimRequest<?> request) {
        unanswered.add(request);
        connection.send(request);
    }

    void replied(SimConnection by, SimRequest<?> request) {
        network.execute(() -> {
            if (unanswered.remove(request)) {
                seenZxid = Math.max(seenZxid, request.zxid());
                request.arrived();
                thread.execute(request::complete);
            }
        });
    }

    void watchEvent(SimConnection by, EventType type, String path) {
        SimZkHandle opened = made;
        network.execute(() -> {
            if (opened != null && !opened.isOver()) {
                opened.handleWatchEvent(type, path);
            }
        });
    }

    /** As in ZooKeeper's client, unanswered calls fail before the listeners are notified of the disconnect. */
    void disconnected(SimConnection by) {
        network.execute(() -> {
            if (connection != by) {
                return;
            }
            connection = null;
            established = false;
            lostMs = ensemble.clock().nowMs();
            failAll(unanswered, Code.CONNECTIONLOSS);
            thread.execute(() -> {
                if (connected) {
                    connected = false;
                    List.copyOf(listeners).forEach(Listener::suspended);
                }
            });
            connect();
        });
    }

    private void failAll(Deque<SimRequest<?>> requests, Code code) {
        while (!requests.isEmpty()) {
            SimRequest<?> request = requests.poll();
            thread.execute(() -> request.fail(new ZkFailure(code, request.path())));
        }
    }

    @Override
    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    @Override
    public void removeListener(Listener listener) {
        listeners.remove(listener);
    }

    @Override
    public Optional<ZkHandle> handle() {
        return closed ? Optional.empty() : Optional.ofNullable(handle);
    }

    @Override
    public boolean isConnected() {
        return !closed && connected;
    }

    @Override
    public SessionThread thread() {
        return thread;
    }

    @Override
    public ZkSettings settings() {
        return settings;
    }
}
