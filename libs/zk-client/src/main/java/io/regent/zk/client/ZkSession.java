package io.regent.zk.client;

import java.util.Optional;

/**
 * A node's ZooKeeper session. After an expiry, a new one is opened.
 *
 * <p>A {@link Listener} learns when a session begins, so that it can create its ephemeral znodes and watches again.
 * Listeners are called on the session's thread, in the order in which they were added. While ZooKeeper cannot be
 * reached, the session is kept: only ZooKeeper decides that it has expired, so the active controller keeps its term
 * when ZooKeeper restarts.
 */
public interface ZkSession {

    /**
     * Pause before a call that ZooKeeper refused is repeated, so that a server in trouble is not flooded with requests.
     */
    long RETRY_MS = 1_000;

    /** Is notified of changes of the session, on the session's thread. */
    interface Listener {
        /** A session has begun. Ephemeral znodes of an earlier session are gone, or soon will be. */
        void began(ZkHandle handle);

        /** The same session is connected again. Calls in flight when the connection was lost have failed. */
        default void reconnected(ZkHandle handle) {}

        /** The connection is lost. The session may still exist. */
        default void suspended() {}

        /** The session has expired. {@link #began} follows once ZooKeeper can be reached. */
        default void expired() {}
    }

    /** Adds a listener. Any thread. */
    void addListener(Listener listener);

    /** Removes a listener. Any thread. */
    void removeListener(Listener listener);

    /**
     * The handle of the current session; empty before the first session and between sessions. Session's thread only.
     */
    Optional<ZkHandle> handle();

    /** Whether there is a session and it is connected. Session's thread only. */
    boolean isConnected();

    /**
     * Ends the session, as if it had expired, and opens the next one on another server if there is one. Use it when the
     * current server holds the wrong data. Does nothing where there are no servers to choose from. Session's thread
     * only.
     */
    default void leaveServer() {}

    /** The thread that runs listeners and completes futures. */
    SessionThread thread();

    /** How ZooKeeper is reached. */
    ZkSettings settings();
}
