package io.regent.zk.client;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.data.ACL;

/**
 * A session that cannot change ZooKeeper: each write fails with {@code NOTREADONLY} without being sent, and a missing
 * chroot is not created. Code that is written for a node's session can run over it. Any thread, except where
 * {@link ZkSession} says otherwise.
 */
public final class ReadOnlySession implements ZkSession, AutoCloseable {
    private final ZooKeeperSession session;
    private final Observer observer;
    private final Map<Listener, Listener> listeners = new ConcurrentHashMap<>();

    /**
     * The last handle that was returned. It is reused, because callers recognize a session by the identity of its
     * handle. Session's thread only.
     */
    private ReadOnlyHandle lastHandle;

    /** Is notified of the outcome of reads, on the session's thread. */
    public interface Observer {
        void read(Znode znode);

        /** ZooKeeper has refused a read, for example because of an ACL. */
        void refused(ZkFailure failure);
    }

    private ReadOnlySession(ZooKeeperSession session, Observer observer) {
        this.session = session;
        this.observer = observer;
    }

    /**
     * Blocks until the session is open.
     *
     * @throws ZkUnreachableException as {@link ZooKeeperSession#connect}
     */
    public static ReadOnlySession open(ZkSettings settings, Observer observer) {
        ZooKeeperSession session = new ZooKeeperSession(settings, "read-only");
        session.connect(false);
        return new ReadOnlySession(session, observer);
    }

    /** The ACL of a znode; empty if it does not exist. Fails as {@link RetriedCall#call}. */
    public CompletableFuture<Optional<List<ACL>>> acl(String path) {
        return RetriedCall.call(session, handle -> ((ZooKeeperHandle) handle).acl(path));
    }

    @Override
    public void addListener(Listener listener) {
        session.addListener(listeners.computeIfAbsent(listener, ReadOnlyListener::new));
    }

    @Override
    public void removeListener(Listener listener) {
        Optional.ofNullable(listeners.remove(listener)).ifPresent(session::removeListener);
    }

    @Override
    public Optional<ZkHandle> handle() {
        return session.handle().map(this::readOnly);
    }

    @SuppressWarnings("ReferenceEquality") // A handle stands for one session of ZooKeeper, so its identity counts.
    private ZkHandle readOnly(ZkHandle handle) {
        if (lastHandle == null || lastHandle.handle() != handle) {
            lastHandle = new ReadOnlyHandle(handle, session.thread(), observer);
        }
        return lastHandle;
    }

    @Override
    public boolean isConnected() {
        return session.isConnected();
    }

    @Override
    public SessionThread thread() {
        return session.thread();
    }

    @Override
    public ZkSettings settings() {
        return session.settings();
    }

    @Override
    public void close() {
        session.close();
    }

    private final class ReadOnlyListener implements Listener {
        private final Listener listener;

        ReadOnlyListener(Listener listener) {
            this.listener = listener;
        }

        @Override
        public void began(ZkHandle handle) {
            listener.began(readOnly(handle));
        }

        @Override
        public void reconnected(ZkHandle handle) {
            listener.reconnected(readOnly(handle));
        }

        @Override
        public void suspended() {
            listener.suspended();
        }

        @Override
        public void expired() {
            listener.expired();
        }
    }
}
