package io.regent.lab.drill.observe;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ActiveController;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.zk.client.ZkSecurity;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.data.Stat;

/**
 * Watches {@code /controller} in ZooKeeper, and reports when it is deleted and which broker creates it.
 *
 * <p>The listener is called on ZooKeeper's event thread ({@code gone}) and on a thread of this class ({@code elected}).
 * Changes no znode.
 */
public final class ControllerWatch implements AutoCloseable {
    private static final String PATH = "/controller";
    private static final int CONNECT_TIMEOUT_MS = 10_000;

    /** Receives each change, with its time on {@link System#nanoTime()}. */
    public interface Listener {
        void gone(long nanos);

        void elected(ActiveController controller, long nanos);
    }

    /** One instance for each client, so that setting the watch twice in a session does not duplicate events. */
    private volatile Watcher watcher;

    private final String connectString;
    private final ZkSecurity security;
    private volatile ZooKeeperView view;
    private volatile Listener listener;
    private final ExecutorService reader = Executors.newSingleThreadExecutor(runnable -> {
        Thread thread = new Thread(runnable, "controller-reader");
        thread.setDaemon(true);
        return thread;
    });

    public ControllerWatch(String connectString, ZkSecurity security) {
        this.security = security;
        this.connectString = connectString;
        connect();
    }

    private void connect() {
        open(connectString);
        arm(EventType.None);
    }

    private void open(String servers) {
        ZooKeeperView opened = ZooKeeperView.connect(servers, CONNECT_TIMEOUT_MS, security);
        view = opened;
        // A replaced client may still deliver events while it closes.
        watcher = event -> {
            if (opened.equals(view)) {
                changed(event);
            }
        };
        // Curator replaces an expired session by itself, but does not restore its watches.
        opened.curator().getConnectionStateListenable().addListener((client, state) -> {
            if (state == ConnectionState.RECONNECTED && opened.equals(view)) {
                arm(EventType.None);
                readController(System::nanoTime);
            }
        });
    }

    /**
     * Continues the watch in a new session with these servers, and reports the controller that it finds there. This
     * saves the time that the old session would spend on a lost server, or between its attempts to connect.
     *
     * @param servers on this machine, since the time of an election is taken from their clock
     */
    public void moveTo(String servers) {
        ZooKeeperView old = view;
        open(servers);
        // Closing a session waits for its server.
        Thread.ofPlatform().daemon().name("session-closer").start(old::close);
        arm(EventType.None);
        readController(this::createdNanos);
    }

    /** When the current {@code /controller} was created; now, if there is none. */
    private long createdNanos() {
        Stat stat = ZooKeeperView.call("read " + PATH, () -> view.client().exists(PATH, false));
        long ageMs = stat == null ? 0 : System.currentTimeMillis() - stat.getCtime();
        return System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(ageMs);
    }

    /** Returns when the ensemble has logged and committed a transaction, which changes no znode. */
    public void commitEmptyTransaction() {
        var _ = ZooKeeperView.call("commit a transaction", () -> view.client().multi(List.of(Op.check("/", -1))));
    }

    /** Replaces the listener; null for none. */
    public void listen(Listener next) {
        this.listener = next;
    }

    /** The current active controller. If the session has expired, the watch continues in a new one. */
    public ActiveController controller() {
        try {
            return view.controller();
        } catch (CommandFailure sessionLost) {
            view.close();
            connect();
            return view.controller();
        }
    }

    public CuratorFramework curator() {
        return view.curator();
    }

    /**
     * Uses ZooKeeper's own client: Curator's first background call would load classes on the thread that times the
     * events.
     */
    private void arm(EventType after) {
        AsyncCallback.StatCallback reply = (int code, String path, Object context, Stat stat) -> {
            if (code == KeeperException.Code.OK.intValue() && after == EventType.NodeDeleted) {
                // A new controller was elected before this watch was set: there is no event for it.
                readController(System.nanoTime());
            }
        };
        view.client().exists(PATH, watcher, reply, null);
    }

    private void changed(WatchedEvent event) {
        long now = System.nanoTime();
        if (event.getType() == EventType.None) {
            return;
        }
        arm(event.getType());
        Listener current = listener;
        switch (event.getType()) {
            case NodeDeleted -> {
                if (current != null) {
                    current.gone(now);
                }
            }
            case NodeCreated, NodeDataChanged -> readController(now);
            default -> {}
        }
    }

    private void readController(long nanos) {
        readController(() -> nanos);
    }

    /** @param nanos is asked after the controller was read, so that it cannot return the time of an earlier term */
    private void readController(LongSupplier nanos) {
        try {
            reader.execute(() -> {
                try {
                    ActiveController controller = view.controller();
                    Listener current = listener;
                    if (controller.exists() && current != null) {
                        current.elected(controller, nanos.getAsLong());
                    }
                } catch (CommandFailure e) {
                    // The next change brings another read, and the drill has a timeout of its own.
                    return;
                }
            });
        } catch (RejectedExecutionException e) {
            // The watch is closed.
            return;
        }
    }

    @Override
    public void close() {
        reader.shutdownNow();
        view.close();
    }
}
