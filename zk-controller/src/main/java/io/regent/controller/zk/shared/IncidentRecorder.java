package io.regent.controller.zk.shared;

import com.google.common.collect.EvictingQueue;
import com.google.common.reflect.Reflection;
import io.regent.controller.core.incident.DecisionSteps;
import io.regent.controller.core.incident.IncidentTracker;
import io.regent.controller.core.incident.Sighting;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.status.Sightings;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Incident.Stage;
import io.regent.metadata.IncidentEntry;
import io.regent.metadata.IncidentEntry.LostContact;
import io.regent.metadata.IncidentLog;
import io.regent.metadata.znode.IncidentsZnode;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkSession;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.protocol.Errors;
import org.apache.zookeeper.KeeperException.Code;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the steps of incidents, on a thread of its own. Nothing else depends on its success.
 *
 * <p>On slow disks each write can cost ZooKeeper its leader. So nothing is written until ZooKeeper has been calm for a
 * while, and the pause doubles with each write whose reply is lost.
 *
 * <p>The controller stores the steps of a failover a second after the brokers have acknowledged the changes. If it dies
 * earlier, the steps that describe its own work are lost. A controller that runs Kafka records nothing, so a broker
 * that shuts down just before a Regent node takes over seems to have failed.
 *
 * <p>Each node probes ZooKeeper once a second, with a request that writes nothing. It reports each period of two
 * seconds or more without a response, apart from the time in which the node itself was paused. A node that shuts down
 * stores its report without waiting for ZooKeeper to be calm.
 */
public final class IncidentRecorder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IncidentRecorder.class);

    private static final long INTERVAL_MS = 200;
    private static final long MAX_DRIFT_MS = 20;
    private static final long CALM_MS = 8_000;
    private static final long MAX_CALM_MS = 600_000;
    private static final long PAUSE_AFTER_CONFLICT_MS = 1_000;

    /** Nodes write in so many turns, one interval apart, so that their reports seldom conflict. */
    private static final int TURNS = 10;

    /** The longest time by which the last write delays a shutdown. */
    private static final long CLOSE_WAIT_MS = 2_000;

    private final ScheduledExecutorService thread = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("incidents").factory(), new ThreadPoolExecutor.DiscardPolicy());
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final long createdMs = nowMs();
    private final NodeSettings settings;
    private final Sightings sightings;
    private final StoredIncidents store;

    private final IncidentTracker tracker;
    private final ZooKeeperContact contact;
    private final Queue<IncidentEntry> unwritten = EvictingQueue.create(IncidentLog.MAX_STEPS);
    private long wallClockOffsetMs;
    private long nextAttemptMs = Long.MIN_VALUE;
    private long calmMs = CALM_MS;
    private boolean hasFailed;

    public IncidentRecorder(NodeSettings settings, Sightings sightings, ZkSession session) {
        this.settings = settings;
        this.sightings = sightings;
        this.store = new StoredIncidents(session);
        this.contact = new ZooKeeperContact(session);

        this.tracker = new IncidentTracker(settings.nodeId());
    }

    /** Called before the loop starts. */
    public void start() {
        // Otherwise the loop would load these during its first failover.
        Reflection.initialize(Stage.class, DecisionSteps.class);
        Reflection.initialize(Sighting.class.getPermittedSubclasses());
        sightings.onFirst(this::scheduleCheck);
        contact.onLoss(this::scheduleCheck);
        sightings.open();
        contact.start();
    }

    /**
     * Intervals count from this node's start, so that nodes which see the same event do not write at the same moment.
     */
    private void scheduleCheck() {
        if (isScheduled.compareAndSet(false, true)) {
            long delayMs = INTERVAL_MS - (nowMs() - createdMs) % INTERVAL_MS;
            var _ = thread.schedule(this::check, delayMs, TimeUnit.MILLISECONDS);
        }
    }

    /** Repeats itself until all is stored. */
    private void check() {
        isScheduled.set(false);
        if (sightings.areDue(nowMs())) {
            record(nowMs() >= nextAttemptMs, calmMs + turnMs());
        }
        if (!sightings.isEmpty() || contact.hasLosses() || !unwritten.isEmpty()) {
            scheduleCheck();
        }
    }

    private void record(boolean mayWrite, long neededCalmMs) {
        try {
            followWallClock();
            for (Sightings.Timed each : sightings.take()) {
                List<IncidentEntry> due = tracker.saw(each.sighting(), wallClockOffsetMs + each.atMs());
                if (settings.candidacy() != Candidacy.NEVER) {
                    unwritten.addAll(due);
                }
            }
            if (mayWrite && contact.isCalmFor(neededCalmMs)) {
                contact.take().forEach(this::report);
                write();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | RuntimeException e) {
            failed(Errors.maybeUnwrapException(e));
        }
    }

    private long turnMs() {
        return (settings.nodeId() % TURNS) * INTERVAL_MS;
    }

    /**
     * Kafka's brokers report nothing. Beside them, a single Regent node was cut off if one of them has kept its session
     * and it has not.
     */
    private void report(ZooKeeperContact.Loss loss) {
        long fromMs = wallClockOffsetMs + loss.fromMs();
        List<BrokerRegistration> others = tracker.liveNodes().stream()
                .filter(node -> node.id() != settings.nodeId())
                .toList();
        int witnesses =
                1 + (int) others.stream().filter(node -> node.tag().isPresent()).count();
        boolean wasCutOff =
                witnesses == 1 && loss.hasExpired() && others.stream().anyMatch(node -> node.timestampMs() < fromMs);
        if (!wasCutOff) {
            unwritten.add(
                    new LostContact(settings.nodeId(), fromMs, wallClockOffsetMs + loss.toMs(), witnesses / 2 + 1));
        }
    }

    private void write() throws InterruptedException, ExecutionException {
        if (!unwritten.isEmpty() && isConnected()) {
            if (store.add(List.copyOf(unwritten)).get()) {
                calmMs = CALM_MS;
            }
            unwritten.clear();
            hasFailed = false;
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
            nextAttemptMs = nowMs() + PAUSE_AFTER_CONFLICT_MS + turnMs();
            return;
        }
        if (cause instanceof ZkFailure failure && failure.outcomeUnknown()) {
            calmMs = Math.min(2 * calmMs, MAX_CALM_MS);
        }
        nextAttemptMs = nowMs() + calmMs;
        if (!hasFailed) {
            hasFailed = true;
            LOG.warn(
                    "Cannot record an incident in {}: {}. This node keeps trying; failovers are not affected",
                    IncidentsZnode.PATH,
                    cause.toString());
        }
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /**
     * Stores what is left. Called before the controller resigns, so that its successor finds the stop controlled. It
     * cannot wait until ZooKeeper has been calm.
     */
    @Override
    public synchronized void close() {
        sightings.add(new Sighting.Leaves(settings.controllerOnly()), nowMs());
        try {
            if (!thread.isShutdown()) {
                // The second attempt follows a conflict with another node that stops.
                thread.execute(() -> record(true, 0));
                thread.submit(() -> record(!hasFailed, 0)).get(CLOSE_WAIT_MS, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.info(
                    "The last steps of an incident were not stored within {} ms; continuing the shutdown",
                    CLOSE_WAIT_MS);
        }
        thread.shutdownNow();
        contact.stop();
    }
}
