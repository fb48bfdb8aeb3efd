package io.regent.controller.zk.shared;

import com.google.common.collect.EvictingQueue;
import com.google.common.reflect.Reflection;
import io.regent.controller.core.incident.DecisionSteps;
import io.regent.controller.core.incident.IncidentTracker;
import io.regent.controller.core.incident.Sighting;
import io.regent.controller.loop.state.NodeSettings;
import io.regent.controller.loop.status.Sightings;
import io.regent.metadata.Incident.Stage;
import io.regent.metadata.Incident.Step;
import io.regent.metadata.IncidentLog;
import io.regent.metadata.znode.IncidentsZnode;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkSession;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.zookeeper.KeeperException.Code;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the steps of incidents, on a thread of its own. Nothing else depends on its success. */
public final class IncidentRecorder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IncidentRecorder.class);

    private static final long INTERVAL_MS = 200;
    private static final long MAX_DRIFT_MS = 20;
    private static final long PAUSE_AFTER_FAILURE_MS = 5_000;

    /** The longest time by which the last write delays a shutdown. */
    private static final long CLOSE_WAIT_MS = 2_000;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("incidents").factory());
    private final NodeSettings settings;
    private final Sightings sightings;
    private final StoredIncidents store;

    private final IncidentTracker tracker;
    private final Queue<Step> unwritten = EvictingQueue.create(IncidentLog.MAX_STEPS);
    private long wallClockOffsetMs;
    private long nextAttemptMs = Long.MIN_VALUE;
    private boolean isFailureLogged;

    public IncidentRecorder(NodeSettings settings, Sightings sightings, ZkSession session) {
        this.settings = settings;
        this.sightings = sightings;
        this.store = new StoredIncidents(session);

        this.tracker = new IncidentTracker(settings.nodeId());
    }

    /** Called before the loop starts. */
    public void start() {
        // Otherwise the loop would load these during its first failover.
        Reflection.initialize(Stage.class, DecisionSteps.class);
        Reflection.initialize(Sighting.class.getPermittedSubclasses());
        sightings.open();
        var unused = thread.scheduleWithFixedDelay(
                () -> {
                    if (nowMs() >= nextAttemptMs && sightings.areDue(nowMs())) {
                        record();
                    }
                },
                INTERVAL_MS,
                INTERVAL_MS,
                TimeUnit.MILLISECONDS);
    }

    private void record() {
        try {
            followWallClock();
            sightings
                    .take()
                    .forEach(each -> unwritten.addAll(tracker.saw(each.sighting(), wallClockOffsetMs + each.atMs())));
            if (!unwritten.isEmpty() && isConnected()) {
                store.add(List.copyOf(unwritten)).get();
                unwritten.clear();
                isFailureLogged = false;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | RuntimeException e) {
            failed(Errors.maybeUnwrapException(e));
        }
    }

    /** A write would wait for the connection, and a shutdown for that write. */
    private boolean isConnected() throws InterruptedException, ExecutionException {
        return CompletableFuture.supplyAsync(
                        store.session()::isConnected, store.session().thread())
                .get();
    }

    /** Small differences come from reading two clocks, and would put steps out of order. */
    private void followWallClock() {
        long offsetMs = System.currentTimeMillis() - nowMs();
        if (Math.abs(offsetMs - wallClockOffsetMs) > MAX_DRIFT_MS) {
            wallClockOffsetMs = offsetMs;
        }
    }

    private void failed(Throwable cause) {
        if (cause instanceof ZkFailure failure && (failure.is(Code.BADVERSION) || failure.is(Code.NODEEXISTS))) {
            return;
        }
        nextAttemptMs = nowMs() + PAUSE_AFTER_FAILURE_MS;
        if (!isFailureLogged) {
            isFailureLogged = true;
            LOG.warn(
                    "Cannot record an incident in {}: {}. This node keeps trying; failovers are not affected",
                    IncidentsZnode.PATH,
                    cause.toString());
        }
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Stores what is left. Called before the controller resigns, so that its successor finds the stop controlled. */
    @Override
    public synchronized void close() {
        if (settings.controllerOnly()) {
            sightings.add(new Sighting.Leaves(), nowMs());
        }
        try {
            if (!thread.isShutdown()) {
                // The second attempt follows a conflict with another node that stops.
                thread.execute(this::record);
                thread.submit(this::record).get(CLOSE_WAIT_MS, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.info(
                    "The last steps of an incident were not stored within {} ms; continuing the shutdown",
                    CLOSE_WAIT_MS);
        }
        thread.shutdownNow();
    }
}
