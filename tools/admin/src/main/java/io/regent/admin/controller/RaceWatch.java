package io.regent.admin.controller;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.Background;
import io.regent.admin.operations.OperatedCluster;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;

/**
 * Follows {@code /controller} across lost sessions, and reports each change as a {@link RaceStep}. Its state belongs to
 * the session's thread, and any thread may call {@link #next}.
 *
 * <p>A step has the time at which the command learned of it. The new controller counts as announced once the metadata
 * of each broker names it; new leaders may follow later. That step includes a login if a broker has closed the
 * command's connection since the previous election. After an outage of ZooKeeper, the watch reconnects and reports the
 * current controller.
 */
public final class RaceWatch implements ZkSession.Listener, AutoCloseable {
    /** The limit on unread steps. Beyond it, the oldest steps are dropped. */
    private static final int MAX_UNREAD = 10_000;

    private final Confirmation confirmation;
    private final ZkSession session;
    private final BlockingQueue<RaceStep> steps = new LinkedBlockingQueue<>(MAX_UNREAD);

    /** One watcher is reused, so that setting the watch again does not duplicate events. */
    private final Watcher watcher = this::notified;

    /** The state is volatile, because the threads that confirm an election read it to see if they are outdated. */
    private volatile State state = new Absent();

    private Change lastChange = new Change(0, WatchedEvent.NO_ZXID, false);
    private boolean isConnectionLost;

    /**
     * What the watch knows of {@code /controller}. The first read after connecting to ZooKeeper finds it {@code Held}
     * or {@code Absent}. When its holder loses it, it is {@code Vacated}, and after an election it is {@code Held}
     * again.
     */
    private sealed interface State {}

    private record Absent() implements State {}

    private record Held(Holder holder) implements State {}

    private record Vacated(int formerId, long sinceMs) implements State {}

    /** A transaction that changed the znode. One that replaces the znode causes two notifications with one zxid. */
    private record Change(long atMs, long zxid, boolean isReplacement) {
        Change notified(long nextZxid, long nowMs) {
            boolean isSame = nextZxid != WatchedEvent.NO_ZXID && nextZxid == zxid;
            return new Change(isSame ? atMs : nowMs, nextZxid, isSame);
        }
    }

    private RaceWatch(OperatedCluster cluster) {
        this.confirmation = new Confirmation(cluster);
        this.session = cluster.session();
    }

    /** Starts a watch. It notices all changes from the moment at which {@link #next} returns the first step. */
    public static RaceWatch start(OperatedCluster cluster) {
        RaceWatch watch = new RaceWatch(cluster);
        watch.session.thread().execute(() -> {
            watch.session.addListener(watch);
            watch.session.handle().ifPresent(watch::began);
        });
        return watch;
    }

    /** Waits for the next step; empty after the timeout. */
    public Optional<RaceStep> next(Duration timeout) throws InterruptedException {
        return Optional.ofNullable(steps.poll(timeout.toMillis(), TimeUnit.MILLISECONDS));
    }

    @Override
    public void began(ZkHandle handle) {
        Calls.then(handle.watch(ControllerZnode.PATH, AddWatchMode.PERSISTENT, watcher), set -> {}, this::failed);
        read(handle, found -> {
            state = found.<State>map(Held::new).orElseGet(Absent::new);
            String text = found.map(Holder::text).orElse("there is no controller");
            addNow(RaceStep.Stage.FOUND, isConnectionLost ? "ZooKeeper is back; " + text : text);
            isConnectionLost = false;
        });
    }

    @Override
    public void reconnected(ZkHandle handle) {
        began(handle);
    }

    @Override
    public void suspended() {
        if (!isConnectionLost) {
            isConnectionLost = true;
            addNow(RaceStep.Stage.ZOOKEEPER_LOST, "the connection to ZooKeeper is lost; reconnecting");
        }
    }

    @Override
    public void close() {
        session.removeListener(this);
        confirmation.close();
    }

    /** Records the time of a change when ZooKeeper reports it, since an election can end before a read returns. */
    private void notified(WatchedEvent event) {
        long nowMs = System.currentTimeMillis();
        if (event.getType() != Watcher.Event.EventType.None) {
            session.thread().execute(() -> {
                lastChange = lastChange.notified(event.getZxid(), nowMs);
                if (event.getType() == Watcher.Event.EventType.NodeDeleted) {
                    changed(Optional.empty());
                }
                session.handle().ifPresent(handle -> read(handle, this::changed));
            });
        }
    }

    private void read(ZkHandle handle, Consumer<Optional<Holder>> receiver) {
        Calls.then(
                handle.readAll(Holder.PATHS),
                znodes -> {
                    try {
                        receiver.accept(Holder.of(znodes));
                    } catch (CommandFailure e) {
                        addNow(RaceStep.Stage.UNREADABLE, e.getMessage());
                    }
                },
                this::failed);
    }

    /** Reports a call that ZooKeeper refused. A call that lost its connection is repeated after the reconnect. */
    private void failed(ZkFailure failure) {
        if (!failure.outcomeUnknown()) {
            addNow(RaceStep.Stage.UNREADABLE, "ZooKeeper refused a request: " + failure.getMessage());
        }
    }

    private void changed(Optional<Holder> found) {
        if (found.equals(holder())) {
            return;
        }
        if (state instanceof Held(Holder former)) {
            state = new Vacated(former.id(), lastChange.atMs());
            String text = "/controller is gone; node " + former.id() + " held it";
            add(RaceStep.Stage.GONE, lastChange.atMs(), Optional.empty(), text);
        }
        found.ifPresent(this::elected);
    }

    private void elected(Holder winner) {
        String text = "node " + winner.id() + " is elected controller, with epoch " + winner.epoch()
                + (lastChange.isReplacement() ? "; it replaced the znode in one transaction" : "");
        RaceStep elected = add(RaceStep.Stage.ELECTED, lastChange.atMs(), Optional.of(winner), text);
        Optional<Integer> former = vacancy().map(Vacated::formerId);
        state = new Held(winner);
        BooleanSupplier isCurrent = () -> holder().equals(elected.holder());
        var _ = Background.start(() -> confirmation.await(elected, former, isCurrent))
                .thenAccept(step -> session.thread().execute(() -> {
                    if (isCurrent.getAsBoolean()) {
                        add(step);
                    }
                }));
    }

    private Optional<Holder> holder() {
        return state instanceof Held(Holder holder) ? Optional.of(holder) : Optional.empty();
    }

    private Optional<Vacated> vacancy() {
        return state instanceof Vacated vacated ? Optional.of(vacated) : Optional.empty();
    }

    private void addNow(RaceStep.Stage stage, String text) {
        add(stage, System.currentTimeMillis(), holder(), text);
    }

    private RaceStep add(RaceStep.Stage stage, long atMs, Optional<Holder> holder, String text) {
        RaceStep step = new RaceStep(stage, atMs, vacancy().map(open -> atMs - open.sinceMs()), holder, text);
        add(step);
        return step;
    }

    private void add(RaceStep step) {
        while (!steps.offer(step)) {
            steps.poll();
        }
    }
}
