package io.regent.controller.sim.zookeeper;

import io.regent.controller.sim.runtime.SimClock;
import io.regent.zk.client.ZkFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;

/**
 * A ZooKeeper ensemble on virtual time. The leader puts writes into one order; each server follows that order at its
 * own pace and serves the reads and watches of the sessions that are connected to it, so a session may see old data,
 * but never goes back in time.
 *
 * <p>It gives ZooKeeper's guarantees and no more: a session's calls are served in order, a reply comes after the watch
 * events of what was applied before it, sessions expire at the first tick after their timeout, and a restart of the
 * ensemble starts every session's timeout again. Used by one thread.
 */
public final class SimZooKeeper {

    private static final int SERVERS = 3;

    /** Sessions end only at a multiple of this, as in ZooKeeper. */
    static final long TICK_MS = 500;

    private final SimClock clock;
    private final SimTree leader = new SimTree();
    private final List<Txn> log = new ArrayList<>();
    private final List<SimServer> servers = new ArrayList<>();
    private final SortedMap<Long, Session> sessions = new TreeMap<>();
    private final List<Consumer<Txn>> observers = new ArrayList<>();
    private final List<LongConsumer> endObservers = new ArrayList<>();
    private long zxid;
    private long lastSession = 0x1000;
    private boolean leading = true;
    private int keptSessions;
    /** The time after each change at which all connections break; 0 if they do not. */
    private int breaksAfterMs;

    /** A committed transaction of this session; its request is answered when it is applied. */
    public record Txn(long zxid, long session, List<SimTree.Change> changes, SimRequest<?> request) {}

    /** A session as the leader knows it. */
    static final class Session {
        private final long id;
        private final long timeoutMs;
        private SimConnection connection;
        private long heardMs;

        Session(long id, long timeoutMs, long heardMs) {
            this.id = id;
            this.timeoutMs = timeoutMs;
            this.heardMs = heardMs;
        }

        long id() {
            return id;
        }
    }

    public SimZooKeeper(SimClock clock) {
        this.clock = clock;
        for (int i = 0; i < SERVERS; i++) {
            servers.add(new SimServer(this, i));
        }
        clock.after(TICK_MS, this::tick);
    }

    SimClock clock() {
        return clock;
    }

    public List<SimServer> servers() {
        return servers;
    }

    /** The committed state, which some servers may not have applied yet. */
    public SimTree agreed() {
        return leader;
    }

    List<Txn> log() {
        return log;
    }

    /** Adds an observer of committed transactions. */
    public void observe(Consumer<Txn> observer) {
        observers.add(observer);
    }

    /** Adds an observer that receives the id of each session that ends. */
    public void observeEnds(LongConsumer observer) {
        endObservers.add(observer);
    }

    public boolean isLeading() {
        return leading;
    }

    public boolean isAlive(long session) {
        return sessions.containsKey(session);
    }

    /** Opens a session for this connection. */
    Session open(SimConnection connection, long timeoutMs) {
        Session session = new Session(++lastSession, timeoutMs, clock.nowMs());
        session.connection = connection;
        sessions.put(session.id, session);
        return session;
    }

    /** Moves a live session to this connection; false if it has expired. */
    boolean reopen(Session session, SimConnection connection) {
        if (!sessions.containsKey(session.id)) {
            return false;
        }
        session.connection = connection;
        session.heardMs = clock.nowMs();
        return true;
    }

    void countKeptSession() {
        keptSessions++;
    }

    /** How often a new client has continued a session that the one before it had given up. */
    public int keptSessions() {
        return keptSessions;
    }

    /** A write, or a sync, has reached the leader over this connection. */
    void propose(SimConnection connection, SimRequest<List<OpResult>> request) {
        if (!leading) {
            return;
        }
        Session session = connection.session();
        List<SimTree.Change> changes = List.of();
        if (!sessions.containsKey(session.id)) {
            request.refuse(new ZkFailure(Code.SESSIONEXPIRED, request.path()));
        } else if (session.connection != connection) {
            request.refuse(new ZkFailure(Code.SESSIONMOVED, request.path()));
        } else {
            changes = write(session.id, request);
        }
        agree(new Txn(++zxid, session.id, changes, request));
    }

    private List<SimTree.Change> write(long session, SimRequest<List<OpResult>> request) {
        try {
            SimTree.Multi multi = leader.multi(request.ops(), session, zxid + 1);
            request.settle(multi.results());
            return multi.changes();
        } catch (ZkFailure refused) {
            request.refuse(refused);
            return List.of();
        }
    }

    private void agree(Txn txn) {
        log.add(txn);
        if (!txn.changes().isEmpty()) {
            observers.forEach(observer -> observer.accept(txn));
            if (breaksAfterMs > 0) {
                clock.after(breaksAfterMs, () -> servers.forEach(SimServer::breakConnections));
            }
        }
        servers.forEach(server -> server.follow(log.size()));
    }

    /**
     * Makes all servers apply and answer each write this late, as slow disks do; 0 ends that.
     *
     * @param exceedsSyncLimit whether each change also costs an election, which breaks all connections before the reply
     *     is sent
     */
    public void slowDown(int syncMs, boolean exceedsSyncLimit) {
        servers.forEach(server -> server.lagBy(syncMs));
        breaksAfterMs = exceedsSyncLimit ? syncMs * 4 / 5 : 0;
    }

    /** Writes as an operator's tool does; all operations are committed at once, or none. */
    public void writeByHand(List<Op> ops) {
        SimTree.Multi multi = leader.multi(ops, 0, zxid + 1);
        agree(new Txn(++zxid, 0, multi.changes(), null));
    }

    /** Ends a session: its ephemeral znodes go with it. */
    void end(long id) {
        if (sessions.remove(id) == null) {
            return;
        }
        List<SimTree.Change> changes = new ArrayList<>();
        long at = ++zxid;
        for (String path : leader.ownedBy(id)) {
            changes.addAll(leader.multi(List.of(Op.delete(path, -1)), id, at).changes());
        }
        agree(new Txn(at, id, changes, null));
        endObservers.forEach(observer -> observer.accept(id));
        clock.after(clock.delayMs(), () -> servers.forEach(server -> server.disconnect(id)));
    }

    private void tick() {
        clock.after(TICK_MS, this::tick);
        if (!leading) {
            return;
        }
        Map<Long, Session> each = new HashMap<>(sessions);
        new TreeMap<>(each).values().forEach(session -> {
            if (session.connection.isReachable()) {
                session.heardMs = clock.nowMs();
            } else if (clock.nowMs() - session.heardMs > session.timeoutMs) {
                end(session.id);
            }
        });
    }

    /** All servers stop; uncommitted writes are lost. */
    public void fail() {
        leading = false;
        servers.forEach(SimServer::stop);
    }

    /** All servers are back; the leader starts every session's timeout again. */
    public void recover() {
        leading = true;
        sessions.values().forEach(session -> session.heardMs = clock.nowMs());
        servers.forEach(SimServer::start);
    }
}
