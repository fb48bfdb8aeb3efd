package io.regent.controller.sim.zookeeper;

import io.regent.controller.sim.runtime.SimClock;
import io.regent.controller.sim.runtime.SimPipe;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher.Event.EventType;

/**
 * A session's connection to one server: requests and replies in order, the session's watches on that server, and the
 * break that loses either the requests in flight or only their replies.
 */
final class SimConnection {

    private static final int RACE_MS = 20;

    private final SimZooKeeper ensemble;
    private final SimServer server;
    private final SimSession client;
    private final SimPipe toServer;
    private final SimPipe toLeader;
    private final SimPipe toClient;
    private final Deque<SimRequest<?>> received = new ArrayDeque<>();
    private final Set<String> persistent = new TreeSet<>();
    private final Set<String> recursive = new TreeSet<>();

    private SimZooKeeper.Session session;
    private boolean clientSide = true;
    private boolean serverSide = true;

    SimConnection(SimZooKeeper ensemble, SimServer server, SimSession client) {
        this.ensemble = ensemble;
        this.server = server;
        this.client = client;
        this.toServer = new SimPipe(ensemble.clock());
        this.toLeader = new SimPipe(ensemble.clock());
        this.toClient = new SimPipe(ensemble.clock());
    }

    SimServer server() {
        return server;
    }

    SimZooKeeper.Session session() {
        return session;
    }

    boolean isOpen() {
        return clientSide;
    }

    /** Whether pings come through. */
    boolean isReachable() {
        return clientSide && serverSide && client.isRunning();
    }

    /** Serves this session from now on. Its watches ended with its last connection. */
    void serve(SimZooKeeper.Session of) {
        session = of;
        server.join(this);
    }

    void watch(String path, AddWatchMode mode) {
        (mode == AddWatchMode.PERSISTENT ? persistent : recursive).add(path);
    }

    void unwatch(String path) {
        persistent.remove(path);
        recursive.remove(path);
    }

    void send(SimRequest<?> request) {
        toServer.send(() -> receive(request));
    }

    @SuppressWarnings("unchecked") // Writes are made with this type only.
    private void receive(SimRequest<?> request) {
        if (!serverSide) {
            return;
        }
        received.add(request);
        if (request.isWrite()) {
            toLeader.send(() -> ensemble.propose(this, (SimRequest<List<OpResult>>) request));
        }
        serve();
    }

    /** Answers requests in order; a read waits for the writes before it. */
    void serve() {
        while (!received.isEmpty() && serverSide) {
            SimRequest<?> next = received.peek();
            if (!next.isWrite()) {
                next.read(this, server.zxid());
            } else if (!next.isServed() || next.zxid() > server.zxid()) {
                return;
            }
            received.poll();
            toClient.send(() -> {
                if (clientSide) {
                    client.replied(this, next);
                }
            });
        }
    }

    void sendWatchEvent(EventType type, String path) {
        boolean watched = persistent.contains(path)
                || (type != EventType.NodeChildrenChanged && recursive.stream().anyMatch(root -> isBelow(root, path)));
        if (watched && serverSide) {
            toClient.send(() -> {
                if (clientSide) {
                    client.watchEvent(this, type, path);
                }
            });
        }
    }

    static boolean isBelow(String root, String path) {
        return path.equals(root) || path.startsWith(root + "/");
    }

    /**
     * Breaks the connection.
     *
     * @param requestsArrive whether the requests in flight take effect, and only the replies are lost
     */
    void breakOff(boolean requestsArrive) {
        if (!clientSide) {
            return;
        }
        clientSide = false;
        if (requestsArrive) {
            toServer.afterAll(this::closeServerSide);
        } else {
            closeServerSide();
        }
        client.disconnected(this);
    }

    /**
     * The server is silent for this long. The session may move meanwhile; what it has sent still reaches the leader
     * afterwards, before or after the session's next connection does.
     */
    void fallSilent(int ms) {
        List.of(toServer, toLeader, toClient).forEach(pipe -> pipe.hold(ms));
        SimClock clock = ensemble.clock();
        if (!clock.oneIn(4)) {
            // A move just before the server resumes lets the old requests race with the new connection.
            int moveMs = clock.oneIn(2) ? clock.chance(ms) : Math.max(0, ms - clock.chance(RACE_MS));
            clock.after(moveMs, () -> breakOff(true));
        }
    }

    private void closeServerSide() {
        serverSide = false;
        server.leave(this);
    }
}
