package io.regent.controller.sim;

import io.regent.controller.sim.zookeeper.SimSession;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import java.util.List;
import java.util.Optional;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs.Ids;

/**
 * Registers a simulated broker of Apache Kafka, once in each session. It does not check its znode afterwards: if that
 * is removed, the broker stays unregistered until its session ends or it is restarted.
 */
final class KafkaRegistration implements ZkSession.Listener {

    /** A broker whose id is taken exits; its supervisor starts it again after this time. */
    private static final long RESTART_MS = 1_000;

    private final SimSession session;
    private BrokerRegistration wanted;
    private Runnable onRegistered;
    private ZkHandle registeredIn;
    private long epoch = -1;

    KafkaRegistration(SimSession session) {
        this.session = session;
    }

    /** The broker epoch of the last registration; -1 before the first. */
    long epoch() {
        return epoch;
    }

    /** @param listener runs after each registration */
    void register(BrokerRegistration broker, Runnable listener) {
        onRegistered = listener;
        session.thread().execute(() -> {
            wanted = broker;
            session.addListener(this);
            session.handle().ifPresent(this::create);
        });
    }

    /** Rewrites the registration, as a broker does when its advertised listeners are changed. */
    void change(BrokerRegistration broker) {
        session.thread().execute(() -> {
            wanted = broker;
            session.handle().filter(this::isRegisteredIn).ifPresent(handle -> {
                var _ = handle.set(BrokerZnode.path(broker.id()), BrokerZnode.encode(broker), -1);
            });
        });
    }

    /** Whether the broker has registered in its present session, and so will not do it again. */
    boolean isSettled() {
        return session.isConnected()
                && session.handle().filter(this::isRegisteredIn).isPresent();
    }

    @SuppressWarnings("ReferenceEquality") // A handle stands for one session of ZooKeeper, so its identity counts.
    private boolean isRegisteredIn(ZkHandle handle) {
        return registeredIn == handle;
    }

    @Override
    public void began(ZkHandle handle) {
        create(handle);
    }

    /** A registration that was in flight when the connection broke is retried until there is a reply. */
    @Override
    public void reconnected(ZkHandle handle) {
        if (!isRegisteredIn(handle)) {
            create(handle);
        }
    }

    private void create(ZkHandle handle) {
        String path = BrokerZnode.path(wanted.id());
        List<Op> ops = List.of(
                Op.create(path, null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL),
                Op.setData(path, BrokerZnode.encode(wanted), 0));
        var _ = handle.multi(ops).whenComplete((done, failure) -> {
            if (failure == null) {
                registered(
                        handle, ((OpResult.SetDataResult) done.get(1)).getStat().getCzxid());
            } else {
                var unusedRead = handle.read(path).thenAccept(found -> taken(handle, found));
            }
        });
    }

    private void registered(ZkHandle handle, long czxid) {
        registeredIn = handle;
        epoch = czxid;
        onRegistered.run();
    }

    /** The znode exists already: from a call whose reply was lost, or from an earlier session of this broker. */
    @SuppressWarnings("ReferenceEquality") // A handle stands for one session of ZooKeeper, so its identity counts.
    private void taken(ZkHandle handle, Optional<Znode> found) {
        if (found.filter(znode -> znode.owner() == handle.sessionId()).isPresent()) {
            registered(handle, found.get().czxid());
        } else {
            session.thread().schedule(RESTART_MS, () -> {
                if (!isRegisteredIn(handle)
                        && session.handle().filter(now -> now == handle).isPresent()) {
                    create(handle);
                }
            });
        }
    }
}
