package io.regent.broker.cluster;

import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.SessionThread;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.Znode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's session for as long as ZooKeeper holds the node's cluster.
 *
 * <p>ZooKeeper may come back without its data, or with that of another cluster. For the listeners the session has
 * expired then, and the next one begins when the cluster is there again. So no part of the node writes to such a
 * ZooKeeper, or treats missing znodes as deleted. Possibly only one server has the wrong data, so the node tries the
 * others meanwhile.
 */
public final class ClusterSession implements ZkSession {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterSession.class);

    /**
     * After this many checks in a row that find the cluster missing, a second apart, the node tries the other servers.
     */
    private static final int CHECKS_PER_SERVER = 3;

    private final ZkSession session;
    private final String clusterId;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    /** The session in which ZooKeeper was last found to hold the cluster. */
    private Optional<ZkHandle> confirmed = Optional.empty();

    private boolean connected;
    /** Whether the log says that the cluster is lost. */
    private boolean lost;
    /** Counts the checks: only the result of the last one matters. */
    private int checks;

    private int checksInVain;

    /**
     * Any thread.
     *
     * @param session in which this cluster id has just been read
     */
    public ClusterSession(ZkSession session, String clusterId) {
        this.session = session;
        this.clusterId = clusterId;
        session.thread().execute(() -> {
            session.addListener(new Observer());
            confirmed = session.handle();
            connected = session.isConnected();
        });
    }

    private final class Observer implements Listener {
        @Override
        public void began(ZkHandle handle) {
            check(handle);
        }

        @Override
        public void reconnected(ZkHandle handle) {
            check(handle);
        }

        @Override
        public void suspended() {
            if (connected) {
                connected = false;
                listeners.forEach(Listener::suspended);
            }
        }

        @Override
        public void expired() {
            end();
        }
    }

    private void check(ZkHandle handle) {
        int number = ++checks;
        Calls.then(
                handle.read(ClusterIdZnode.PATH),
                found -> {
                    if (number == checks) {
                        checked(handle, found.map(ClusterSession::idIn).orElse("missing"));
                    }
                },
                failure -> {
                    if (number == checks) {
                        failed(handle, failure);
                    }
                });
    }

    private static String idIn(Znode znode) {
        try {
            return ClusterIdZnode.decode(znode.data());
        } catch (BadZnodeException e) {
            return "unreadable (" + e.getMessage() + ")";
        }
    }

    private void checked(ZkHandle handle, String id) {
        if (id.equals(clusterId)) {
            confirm(handle);
            return;
        }
        if (!lost) {
            lost = true;
            LOG.error(
                    "ZooKeeper no longer holds this cluster: {} should be {} but is {}. This node deletes nothing and continues"
                            + " with its cached metadata. It rejoins automatically once the cluster's data is restored in ZooKeeper",
                    ClusterIdZnode.PATH,
                    clusterId,
                    id);
        }
        end();
        if (++checksInVain < CHECKS_PER_SERVER) {
            checkLater(handle);
        } else {
            checksInVain = 0;
            session.leaveServer();
        }
    }

    @SuppressWarnings("ReferenceEquality") // A handle stands for one session of ZooKeeper, so its identity counts.
    private void confirm(ZkHandle handle) {
        checksInVain = 0;
        if (lost) {
            lost = false;
            LOG.info("ZooKeeper holds this cluster again");
        }
        connected = true;
        if (confirmed.filter(before -> before == handle).isPresent()) {
            listeners.forEach(listener -> listener.reconnected(handle));
        } else {
            confirmed = Optional.of(handle);
            listeners.forEach(listener -> listener.began(handle));
        }
    }

    private void end() {
        connected = false;
        if (confirmed.isPresent()) {
            confirmed = Optional.empty();
            listeners.forEach(Listener::expired);
        }
    }

    /** After a lost connection, the reconnect causes the next check. */
    private void failed(ZkHandle handle, ZkFailure failure) {
        LOG.debug("Cannot read {}: {}", ClusterIdZnode.PATH, failure.getMessage());
        if (session.isConnected()) {
            checkLater(handle);
        }
    }

    @SuppressWarnings("ReferenceEquality") // A handle stands for one session of ZooKeeper, so its identity counts.
    private void checkLater(ZkHandle handle) {
        int number = checks;
        session.thread().schedule(RETRY_MS, () -> {
            boolean current = session.handle().filter(now -> now == handle).isPresent();
            if (number == checks && current && session.isConnected()) {
                check(handle);
            }
        });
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
        return session.handle().flatMap(now -> confirmed);
    }

    @Override
    public boolean isConnected() {
        return connected && session.isConnected();
    }

    @Override
    public void leaveServer() {
        session.leaveServer();
    }

    @Override
    public SessionThread thread() {
        return session.thread();
    }

    @Override
    public ZkSettings settings() {
        return session.settings();
    }
}
