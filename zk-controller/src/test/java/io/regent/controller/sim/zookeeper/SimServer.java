package io.regent.controller.sim.zookeeper;

import io.regent.controller.sim.runtime.SimPipe;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.Watcher.Event.EventType;

/** One server of a {@link SimZooKeeper}: it applies committed transactions in order, with a delay. */
public final class SimServer {

    private final SimZooKeeper ensemble;
    private final int id;
    private final SimTree tree = new SimTree();
    private final SimPipe fromLeader;
    private final List<SimConnection> connections = new ArrayList<>();
    private int applied;
    private long zxid;
    private long lagMs;
    private boolean up = true;

    SimServer(SimZooKeeper ensemble, int id) {
        this.ensemble = ensemble;
        this.id = id;
        this.fromLeader = new SimPipe(ensemble.clock());
    }

    SimTree tree() {
        return tree;
    }

    long zxid() {
        return zxid;
    }

    boolean isUp() {
        return up;
    }

    /** Adds this to the usual delay from now on. */
    public void lagBy(long ms) {
        lagMs = ms;
    }

    /** The leader has committed its log up to this position. */
    void follow(int length) {
        fromLeader.send(lagMs + ensemble.clock().delayMs(), () -> advance(length));
    }

    private void advance(int length) {
        while (up && applied < length) {
            SimZooKeeper.Txn txn = ensemble.log().get(applied++);
            tree.apply(txn.changes());
            zxid = txn.zxid();
            txn.changes().forEach(this::notifyWatches);
            if (txn.request() != null) {
                txn.request().serve(zxid);
                List.copyOf(connections).forEach(SimConnection::serve);
            }
        }
    }

    private void notifyWatches(SimTree.Change change) {
        for (SimConnection connection : connections) {
            if (change.isCreation()) {
                connection.sendWatchEvent(EventType.NodeCreated, change.path());
                connection.sendWatchEvent(EventType.NodeChildrenChanged, SimTree.parent(change.path()));
            } else if (change.isDeletion()) {
                connection.sendWatchEvent(EventType.NodeDeleted, change.path());
                connection.sendWatchEvent(EventType.NodeChildrenChanged, SimTree.parent(change.path()));
            } else if (change.isOfData()) {
                connection.sendWatchEvent(EventType.NodeDataChanged, change.path());
            }
        }
    }

    void join(SimConnection connection) {
        connections.add(connection);
    }

    void leave(SimConnection connection) {
        connections.remove(connection);
    }

    /** Closes the connection of a session that has ended. */
    void disconnect(long session) {
        for (SimConnection connection : List.copyOf(connections)) {
            if (connection.session().id() == session) {
                connection.breakOff(false);
            }
        }
    }

    /** Applies nothing and serves none of its sessions for this long, but closes no connection. */
    public void fallSilent(int ms) {
        fromLeader.hold(ms);
        connections.forEach(connection -> connection.fallSilent(ms));
    }

    public void stop() {
        up = false;
        breakConnections();
    }

    void breakConnections() {
        List.copyOf(connections).forEach(connection -> connection.breakOff(false));
    }

    public void start() {
        if (!up) {
            up = true;
            advance(ensemble.log().size());
        }
    }

    @Override
    public String toString() {
        return "server " + id;
    }
}
