package io.regent.controller;

import io.regent.common.EssentialThreads;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import io.regent.controller.loop.ControllerLoop;
import io.regent.controller.loop.Core;
import io.regent.controller.port.BrokerLink;
import io.regent.controller.port.CoordinationStore;
import io.regent.controller.port.LoopPorts;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.Timers;
import io.regent.controller.status.ControllerMetrics;
import io.regent.controller.status.LoopStatus;
import io.regent.controller.status.Replaceability;
import io.regent.controller.status.TermHistory;
import io.regent.metadata.BrokerDisks;
import io.regent.metadata.BrokerRegistration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link ControllerLoop} of a node on a thread of its own. Any thread may call it.
 *
 * <p>It closes the store, the links and the watch that it is given. The ZooKeeper session behind the store belongs to
 * the node.
 */
public final class ControllerNode implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ControllerNode.class);

    /** Long enough for a last turn. If the loop takes longer, its daemon thread is left behind. */
    private static final long CLOSE_WAIT_MS = 5_000;

    private final CoordinationStore store;
    private final BrokerLink link;
    private final PeerWatch peers;
    private final boolean onlyObserves;
    private final ControllerMetrics metrics = new ControllerMetrics();
    private final ControllerLoop loop;
    private final Semaphore work = new Semaphore(0);
    private final ScheduledThreadPoolExecutor clock;
    private final Thread thread;

    private final TermHistory history =
            new TermHistory(System.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));

    private final List<Runnable> peerListeners = new CopyOnWriteArrayList<>();

    /** The status that the listeners know. Only the loop's thread uses it. */
    private LoopStatus notified = LoopStatus.AT_START;

    private volatile Supplier<Set<String>> idleTopics = Set::of;
    private volatile boolean closed;

    public ControllerNode(NodeSettings settings, CoordinationStore store, BrokerLink link, PeerWatch peers) {
        this.store = store;
        this.link = link;
        this.peers = peers;
        this.onlyObserves = settings.onlyObserves();
        this.clock = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().daemon().name("controller-timer").factory());
        clock.setRemoveOnCancelPolicy(true);
        this.loop = new ControllerLoop(
                settings,
                new LoopPorts(store, link, peers, new SystemTimers()),
                metrics,
                history,
                work::release,
                term -> Core.of(settings.newController(term), () -> idleTopics.get()));
        this.thread = Thread.ofPlatform().daemon().name("controller-loop").unstarted(this::run);
    }

    private final class SystemTimers implements Timers {
        @Override
        public long nowMs() {
            return TimeUnit.NANOSECONDS.toMillis(nowNanos());
        }

        @Override
        public long nowNanos() {
            return System.nanoTime();
        }

        @Override
        public void after(long delayMs, Runnable task) {
            if (!closed) {
                var _ = clock.schedule(() -> runTimer(task), delayMs, TimeUnit.MILLISECONDS);
            }
        }
    }

    /** The executor would keep a failure in a future that nobody reads. */
    private static void runTimer(Runnable task) {
        EssentialThreads.runTask(task, LOG, "A controller timer task failed");
    }

    /** As {@link ControllerLoop#onReplaceabilityChanged}. */
    public void onReplaceabilityChanged(Consumer<Replaceability> listener) {
        loop.onReplaceabilityChanged(listener);
    }

    /**
     * Calls the listener now, and on the loop's thread whenever the {@link #status} shows other suspected or cut-off
     * peers. It must not block.
     */
    public void onPeersChanged(Runnable listener) {
        peerListeners.add(listener);
        listener.run();
    }

    /**
     * Sets the source of the topics that are known to have no writes. In a large failover they get their new leaders
     * after the other topics. The supplier runs on the loop's thread and must not block.
     */
    public void setIdleTopics(Supplier<Set<String>> idleTopics) {
        this.idleTopics = idleTopics;
    }

    /** Starts the loop, which runs for controller as soon as there is a ZooKeeper session. */
    public void start() {
        EssentialThreads.current().watch(thread, () -> !closed);
        thread.start();
        loop.start();
    }

    /** As {@link ControllerLoop#submit}. */
    public CompletableFuture<ControllerResponse> submit(Event.Request request) {
        return loop.submit(request);
    }

    /** As {@link ControllerLoop#replacedByKRaft}. */
    public CompletableFuture<Integer> replacedByKRaft() {
        return loop.replacedByKRaft();
    }

    /** Whether this node is the active controller. */
    public boolean isActive() {
        return loop.status().active();
    }

    /** The node that holds {@code /controller}; empty if there is none, or the znode cannot be parsed. */
    public OptionalInt controllerId() {
        return loop.status().controllerId();
    }

    /**
     * The highest content of {@code /controller_epoch} seen so far. A controller's request with a higher epoch is
     * invalid.
     */
    public int knownControllerEpoch() {
        return loop.knownEpoch();
    }

    /** Whether the node may have just died: see {@link PeerWatch#mayHaveJustDied}. */
    public boolean mayHaveJustDied(int brokerId) {
        return !onlyObserves && peers.mayHaveJustDied(brokerId);
    }

    /** Whether any node may have just died. Work that can wait should then leave the processors to the failover. */
    public boolean hasRecentDisconnects() {
        return peers.hasRecentDisconnects();
    }

    /** The free space and the sizes of all logs of those of these brokers that respond. The future never fails. */
    public CompletableFuture<Map<Integer, BrokerDisks>> disks(Collection<BrokerRegistration> brokers) {
        Map<Integer, BrokerDisks> disks = new ConcurrentHashMap<>();
        return CompletableFuture.allOf(brokers.stream()
                        .map(broker -> link.disks(broker, Optional.empty())
                                .thenAccept(reported -> disks.put(broker.id(), reported)))
                        .toArray(CompletableFuture<?>[]::new))
                .handle((all, failure) -> Map.copyOf(disks));
    }

    /** The last terms of this node, and the last deaths that it noticed. */
    public TermHistory history() {
        return history;
    }

    /** The loop's status after its last turn. */
    public LoopStatus status() {
        return loop.status();
    }

    private void run() {
        boolean more = false;
        while (!closed) {
            try {
                if (!more) {
                    work.acquire();
                }
                work.drainPermits();
                more = loop.turn();
                notifyIfPeersChanged();
            } catch (InterruptedException e) {
                return;
            } catch (Throwable e) {
                // Also errors: if the thread ended, this node would keep /controller without an active controller
                // (KAFKA-13407).
                LOG.error("The controller's event loop failed; resigning if this node is the active controller", e);
                more = true;
                giveUpTerm(e);
            }
        }
    }

    private void notifyIfPeersChanged() {
        LoopStatus before = notified;
        notified = loop.status();
        if (!notified.suspected().equals(before.suspected())
                || !notified.unreliablePeers()
                        .cutOff()
                        .equals(before.unreliablePeers().cutOff())) {
            peerListeners.forEach(Runnable::run);
        }
    }

    private void giveUpTerm(Throwable cause) {
        try {
            loop.failed(cause);
        } catch (Throwable e) {
            EssentialThreads.taskFailed(e);
            LOG.error("The controller failed to resign cleanly", e);
        }
    }

    /** Stops the loop. If this node is the controller, it resigns first, so that another node takes over at once. */
    @Override
    public void close() {
        try {
            if (thread.isAlive()) {
                loop.close().get(CLOSE_WAIT_MS, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("The controller's event loop did not stop within {} ms; continuing the shutdown", CLOSE_WAIT_MS);
        }
        closed = true;
        clock.shutdownNow();
        thread.interrupt();
        peers.close();
        link.close();
        store.close();
        metrics.close();
    }
}
