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
 * Follows {@code /controller} across lost sessions. Its state belongs to the session's thread, and any thread may call
 * {@link #next}.
 */
public final class RaceWatch implements ZkSession.Listener, AutoCloseable {
    /** The oldest steps are dropped if nobody reads the output for this many. */
    private static final int MAX_UNREAD = 10_000;

    private final Confirmation confirmation;
    private final ZkSession session;
    private final BlockingQueue<RaceStep> steps = new LinkedBlockingQueue<>(MAX_UNREAD);

    /** A single instance, so that setting the watch again does not duplicate events. */
    private final Watcher watcher = this::notified;

    /** Volatile, so that the queries of the brokers end with their term. */
    private volatile Optional<Holder> holder = Optional.empty();

    private Optional<Vacancy> vacancy = Optional.empty();
    private long notifiedMs;
    private long notifiedZxid = WatchedEvent.NO_ZXID;
    private boolean isReplaced;
    private boolean isLost;

    private record Vacancy(int formerId, long sinceMs) {}

    private RaceWatch(OperatedCluster cluster) {
        this.confirmation = new Confirmation(cluster);
        this.session = cluster.session();
    }

    /** The watch is set once its first step has arrived. */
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
            holder = found;
            vacancy = Optional.empty();
            add(
                    RaceStep.Stage.FOUND,
                    System.currentTimeMillis(),
                    (isLost ? "ZooKeeper is back; " : "")
                            + found.map(Holder::text).orElse("there is no controller"));
            isLost = false;
        });
    }

    @Override
    public void reconnected(ZkHandle handle) {
        began(handle);
    }

    @Override
    public void suspended() {
        if (!isLost) {
            isLost = true;
            add(
                    RaceStep.Stage.ZOOKEEPER_LOST,
                    System.currentTimeMillis(),
                    "the connection to ZooKeeper is lost; reconnecting");
        }
    }

    @Override
    public void close() {
        session.removeListener(this);
        confirmation.close();
    }

    /** A race can be over before a read returns, so the times are those of the notifications. */
    private void notified(WatchedEvent event) {
        long nowMs = System.currentTimeMillis();
        if (event.getType() != Watcher.Event.EventType.None) {
            session.thread().execute(() -> {
                // A transaction that replaces the znode causes two notifications, and leaves no gap.
                isReplaced = event.getZxid() != WatchedEvent.NO_ZXID && event.getZxid() == notifiedZxid;
                if (!isReplaced) {
                    notifiedMs = nowMs;
                }
                notifiedZxid = event.getZxid();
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
                        add(RaceStep.Stage.UNREADABLE, System.currentTimeMillis(), e.getMessage());
                    }
                },
                this::failed);
    }

    /** A call that lost its connection is repeated on the reconnect. */
    private void failed(ZkFailure failure) {
        if (!failure.outcomeUnknown()) {
            add(
                    RaceStep.Stage.UNREADABLE,
                    System.currentTimeMillis(),
                    "ZooKeeper refused a request: " + failure.getMessage());
        }
    }

    private void changed(Optional<Holder> found) {
        if (found.equals(holder)) {
            return;
        }
        holder.ifPresent(former -> {
            holder = Optional.empty();
            vacancy = Optional.of(new Vacancy(former.id(), notifiedMs));
            add(RaceStep.Stage.GONE, notifiedMs, "/controller is gone; node " + former.id() + " held it");
        });
        holder = found;
        found.ifPresent(this::elected);
    }

    private void elected(Holder winner) {
        RaceStep elected = add(
                RaceStep.Stage.ELECTED,
                notifiedMs,
                "node " + winner.id() + " has won the election, with epoch " + winner.epoch()
                        + (isReplaced ? "; it replaced the znode in one transaction" : ""));
        Optional<Integer> former = vacancy.map(Vacancy::formerId);
        vacancy = Optional.empty();
        BooleanSupplier isCurrent = () -> holder.equals(elected.holder());
        var unused = Background.start(() -> confirmation.await(elected, former, isCurrent))
                .thenAccept(step -> session.thread().execute(() -> {
                    if (isCurrent.getAsBoolean()) {
                        add(step);
                    }
                }));
    }

    private RaceStep add(RaceStep.Stage stage, long atMs, String text) {
        RaceStep step = new RaceStep(stage, atMs, vacancy.map(open -> atMs - open.sinceMs()), holder, text);
        add(step);
        return step;
    }

    private void add(RaceStep step) {
        while (!steps.offer(step)) {
            steps.poll();
        }
    }
}
