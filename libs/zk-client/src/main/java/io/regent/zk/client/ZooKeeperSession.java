package io.regent.zk.client;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.client.ConnectStringParser;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@link ZkSession} over ZooKeeper's own client. Any thread may open and close it. This class never ends a session on
 * its own.
 *
 * <p>The stores of ACLs and tokens, and most commands, use this kind of session too, so that they share the node's
 * readers and writers. Each of those stores has its own session and thread. ZooKeeper 3.5 disconnects on unknown
 * requests, so connecting to it takes two attempts, and Regent restores its watches itself. Sessions survive the loss
 * of ZooKeeper's quorum however long it lasts, unless hanging servers expire them.
 */
public final class ZooKeeperSession implements ZkSession, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperSession.class);

    /** How long {@link #close} waits for ZooKeeper to end the session. After that the session expires by itself. */
    private static final long CLOSE_WAIT_MS = 3_000;

    /** How long a stopping node waits for a call while it has no connection. This covers a move to another server. */
    public static final long DISCONNECTED_WAIT_MS = 250;

    private final ZkSettings settings;
    private final ExecutorThread thread;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> firstSession = new CompletableFuture<>();

    /** Volatile because {@link #executeOnNetworkThread} reads this field outside the session's thread. */
    private volatile SessionKeeper keeper;

    /** The session, from its first connection until its expiry. */
    private Optional<ZkHandle> handle = Optional.empty();

    /** The server that {@link #leaveServer} left most recently, because it held the wrong data. */
    private Optional<InetSocketAddress> wrongServer = Optional.empty();

    private boolean connected;
    /** Whether listeners are notified. False until the chroot exists, because they could do nothing without it. */
    private boolean ready;

    private volatile State state = State.CONNECTING;
    private volatile boolean closed;
    private volatile LongConsumer latenciesMs = latencyMs -> {};

    /** @param name identifies the node in names of threads */
    public ZooKeeperSession(ZkSettings settings, String name) {
        this.settings = settings;
        this.thread = new ExecutorThread("zookeeper-session-" + name);
    }

    @Override
    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    @Override
    public void removeListener(Listener listener) {
        listeners.remove(listener);
    }

    /**
     * Opens the session, and creates the chroot if it is missing. Blocks.
     *
     * @throws ZkUnreachableException when ZooKeeper does not respond in time, or the TLS handshake or the login fails
     */
    public void connect() {
        connect(true);
    }

    /** As {@link #connect()}, but creates a missing chroot only if {@code createsChroot} is true. */
    public void connect(boolean createsChroot) {
        try {
            requireValid(settings);
            thread.execute(this::open);
            Refusals.await(firstSession, settings.connect(), settings.security(), settings.connectionTimeoutMs());
            if (createsChroot && !settings.chroot().isEmpty() && !chrootExists()) {
                Chroot.create(settings);
            }
        } catch (ZkRefusedException e) {
            close();
            throw ZkUnreachableException.unusable(settings, e);
        } catch (ExecutionException e) {
            close();
            throw e.getCause() instanceof ZkUnreachableException unreachable
                    ? unreachable
                    : ZkUnreachableException.unusable(settings, ZkFailure.of(e));
        } catch (TimeoutException e) {
            close();
            throw ZkUnreachableException.neverResponded(settings);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            close();
            throw ZkUnreachableException.timedOut(settings);
        } catch (ZkUnreachableException e) {
            close();
            throw e;
        }
        thread.execute(() -> {
            ready = true;
            handle.ifPresent(present -> announce(listener -> listener.began(present)));
        });
    }

    /** The read is repeated, since the first connection may end at once. A server older than 3.6 always closes it. */
    private boolean chrootExists() throws ExecutionException, InterruptedException, TimeoutException {
        return RetriedCall.call(this, current -> current.read("/"))
                .get(settings.connectionTimeoutMs(), TimeUnit.MILLISECONDS)
                .isPresent();
    }

    private static void requireValid(ZkSettings settings) {
        try {
            var _ = new ConnectStringParser(settings.connect());
        } catch (IllegalArgumentException e) {
            throw ZkUnreachableException.unusable(settings, e);
        }
    }

    /** Reports how long each successful call takes from now on. Any thread. */
    public void timeCalls(LongConsumer latenciesMs) {
        this.latenciesMs = latenciesMs;
    }

    /**
     * The connection states, named as in ZooKeeper's client. After the loss of a connection or session, the state is
     * {@code CONNECTING} again.
     */
    public enum State {
        CONNECTING,
        CONNECTED,
        CLOSED
    }

    /** Returns the connection state. Any thread. */
    public State state() {
        return state;
    }

    @Override
    public Optional<ZkHandle> handle() {
        return handle;
    }

    @Override
    public boolean isConnected() {
        return connected;
    }

    @Override
    public void leaveServer() {
        if (!connected) {
            return;
        }
        // The next server must get neither this session's id nor the last zxid seen here: it might refuse both.
        release().ifPresent(last -> {
            wrongServer = last.servers().connected();
            Thread.ofPlatform().daemon().name("zookeeper-close").start(() -> endSession(last));
        });
        state = State.CONNECTING;
        announce(Listener::expired);
        open();
    }

    @Override
    public SessionThread thread() {
        return thread;
    }

    @Override
    public ZkSettings settings() {
        return settings;
    }

    /**
     * Runs the task on the thread that talks to ZooKeeper, if there is a connection. Nothing is sent while the task
     * blocks, so the session may expire. To be called after {@link #connect}; any thread.
     */
    public void executeOnNetworkThread(Runnable task) {
        keeper.handle().zooKeeper.executeOnNetworkThread(task);
    }

    /**
     * Closes the connection without ending the session, as the end of this process would: ZooKeeper keeps the session's
     * ephemeral znodes until it expires. {@link #close} still has to follow. Blocks for a few seconds at most; any
     * thread.
     */
    public void abandon() {
        end(SessionClient::abandonSession);
    }

    /**
     * Ends the session. If ZooKeeper can be reached, it removes the session's ephemeral znodes at once. Blocks for a
     * few seconds at most.
     */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        end(ZooKeeperSession::endSession);
        thread.close();
        state = State.CLOSED;
    }

    private static void endSession(SessionClient last) {
        try {
            last.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Ends the last client on another thread, and waits for a limited time. The client may wait for ZooKeeper's reply,
     * and a server that hangs must not keep the node from shutting down.
     */
    private void end(Consumer<SessionClient> ending) {
        CompletableFuture<Optional<SessionClient>> last = new CompletableFuture<>();
        thread.execute(() -> last.complete(release()));
        CompletableFuture<Void> ended = last.thenAcceptAsync(
                        client -> client.ifPresent(ending),
                        task -> Thread.ofPlatform()
                                .daemon()
                                .name("zookeeper-close")
                                .start(task))
                .copy();
        if (closed && state != State.CONNECTED) {
            // The client would wait for its next attempt to connect, which takes seconds if the host is gone.
            var _ = last.thenCompose(
                    released -> ended.completeOnTimeout(null, DISCONNECTED_WAIT_MS, TimeUnit.MILLISECONDS));
        }
        try {
            ended.get(CLOSE_WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.warn(
                    "The ZooKeeper connection did not close within {} ms; ZooKeeper will expire the session",
                    CLOSE_WAIT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Optional<SessionClient> release() {
        handle = Optional.empty();
        connected = false;
        return Optional.ofNullable(keeper).flatMap(SessionKeeper::release);
    }

    private void open() {
        keeper = new SessionKeeper(settings, thread, new Observer(), wrongServer);
    }

    private final class Observer implements SessionKeeper.Listener {
        @Override
        public void callSucceeded(long latencyMs) {
            latenciesMs.accept(latencyMs);
        }

        @Override
        public void connected() {
            connected = true;
            state = State.CONNECTED;
            ZkHandle present = keeper.handle();
            String id = Long.toHexString(present.sessionId());
            if (handle.isEmpty()) {
                LOG.info("Opened ZooKeeper session 0x{}", id);
                handle = Optional.of(present);
                announce(listener -> listener.began(present));
            } else {
                LOG.info("Reconnected ZooKeeper session 0x{}", id);
                announce(listener -> listener.reconnected(present));
            }
        }

        @Override
        public void accepted() {
            firstSession.complete(null);
        }

        @Override
        public void refused() {
            firstSession.completeExceptionally(new ZkFailure(Code.AUTHFAILED, "/"));
        }

        @Override
        public void disconnected() {
            connected = false;
            state = State.CONNECTING;
            LOG.warn("Lost the connection to ZooKeeper; reconnecting with the same session");
            announce(Listener::suspended);
        }

        @Override
        public void expired() {
            // A session whose login never succeeded has not begun for the listeners.
            boolean began = handle.isPresent();
            connected = false;
            handle = Optional.empty();
            state = State.CONNECTING;
            LOG.warn("The ZooKeeper session has expired; opening a new one");
            if (began) {
                announce(Listener::expired);
            }
            open();
        }
    }

    private void announce(Consumer<Listener> event) {
        if (ready) {
            listeners.forEach(event);
        }
    }
}
