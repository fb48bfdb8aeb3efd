package io.regent.controller.zk.registry;

import com.google.common.collect.Iterables;
import io.regent.controller.detect.history.SilenceMeter;
import io.regent.metadata.SilenceDay;
import io.regent.metadata.SilenceDay.Silence;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.SilenceDayZnode;
import io.regent.metadata.znode.SilenceDayZnode.Name;
import io.regent.zk.client.Calls;
import io.regent.zk.client.SessionThread;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import io.regent.zk.client.ZnodeAcls;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores what a {@link SilenceMeter} measures: within seconds after a silence, a change of peers or a new session, and
 * otherwise once an hour. A day's znode is read once and then written whole, so a write can be repeated after a lost
 * reply. Nothing waits for a write. Any thread may call it, and the session's thread does the work.
 */
public final class SilenceRecorder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SilenceRecorder.class);

    public static final long IDLE_INTERVAL_MS = 3_600_000;
    static final int KEPT_DAYS = 14;

    /** After this many writes in quick succession, there is one in each {@link #BUSY_INTERVAL_MS}. */
    static final int BURST = 10;

    private static final long BUSY_INTERVAL_MS = 60_000;
    private static final long POLL_MS = 1_000;

    /** A failover has ZooKeeper to itself for this long. Constant failovers hold a write for one busy interval. */
    private static final long CALM_MS = 2_000;

    /** On slow disks the write itself may have cost ZooKeeper its leader, and a repetition would do so again. */
    private static final long CALM_AFTER_LOST_REPLY_MS = 15_000;

    /** A silence of this length is written before it ends. */
    private static final long LASTING_MS = 3_000;

    /** Keeps a transaction small. The next one deletes more. */
    private static final int MAX_DELETIONS = 500;

    private final ZkSession session;
    private final SessionThread thread;
    private final int nodeId;
    private final SilenceMeter meter;
    private final NavigableMap<Name, SilenceDay> days = new TreeMap<>(Comparator.comparing(Name::date));

    /** The days that include what ZooKeeper had. */
    private final Set<Name> loaded = new HashSet<>();

    private final Set<Integer> knownPeers = new HashSet<>();
    private Set<Integer> silentPeers = Set.of();
    private Set<Integer> nodes = Set.of();

    /** The nodes that have written lately. Kafka's brokers never do, and have no vote. */
    private Set<Integer> recorders = Set.of();

    private long dueMs = Long.MAX_VALUE;
    private long calmMs = Long.MIN_VALUE;
    private long allowedMs = Long.MIN_VALUE;
    private long writtenInSession;
    private boolean failed;
    private boolean closed;

    public SilenceRecorder(ZkSession session, int nodeId, SilenceMeter meter) {
        this.session = session;
        this.thread = session.thread();
        this.nodeId = nodeId;
        this.meter = meter;
    }

    public void start() {
        thread.schedule(POLL_MS, this::poll);
    }

    private void poll() {
        if (closed) {
            return;
        }
        long nowMs = thread.nowMs();
        Optional<ZkHandle> handle = session.handle().filter(any -> session.isConnected());
        if (collect()
                || handle.filter(now -> now.sessionId() != writtenInSession).isPresent()) {
            dueMs = Math.min(dueMs, nowMs);
        }
        if (days.isEmpty()) {
            dueMs = nowMs;
        } else if (handle.isPresent() && mayWrite(nowMs)) {
            allowedMs = Math.max(allowedMs, nowMs - (BURST - 1) * BUSY_INTERVAL_MS) + BUSY_INTERVAL_MS;
            Calls.then(write(handle.get()), done -> written(handle.get()), this::notWritten);
            return;
        }
        start();
    }

    private boolean mayWrite(long nowMs) {
        return nowMs >= Math.max(dueMs, allowedMs) && (nowMs >= calmMs || nowMs - dueMs >= BUSY_INTERVAL_MS);
    }

    /** Returns whether there is news that should not wait for an hour. */
    private boolean collect() {
        SilenceMeter.Reading reading = meter.take();
        nodes = reading.nodes();
        if (reading.disturbed()) {
            calmMs = Math.max(calmMs, thread.nowMs() + CALM_MS);
        }
        if (!reading.peers().isEmpty()) {
            add(thread.timeOfDayMs(), new SilenceDay(reading.peers(), List.of(), false));
        }
        for (Silence silence : Iterables.concat(reading.ended(), reading.lasting())) {
            add(silence.startMs(), new SilenceDay(Map.of(), List.of(silence), false));
        }
        Set<Integer> silentBefore = silentPeers;
        silentPeers = reading.lasting().stream()
                .filter(silence -> silence.lengthMs() >= LASTING_MS)
                .map(Silence::peer)
                .collect(Collectors.toSet());
        // Readers take a registered peer for watched since the last write, so each change of peers needs a write.
        boolean joined = knownPeers.addAll(reading.peers().keySet());
        boolean left = knownPeers.retainAll(nodes);
        return joined || left || !reading.ended().isEmpty() || !silentBefore.containsAll(silentPeers);
    }

    private void add(long timeOfDayMs, SilenceDay measured) {
        days.merge(Name.at(timeOfDayMs, nodeId), measured, SilenceDay::plus);
        if (days.size() > KEPT_DAYS) {
            loaded.remove(days.pollFirstEntry().getKey());
        }
    }

    private CompletableFuture<?> write(ZkHandle handle) {
        List<Name> unread =
                days.keySet().stream().filter(name -> !loaded.contains(name)).toList();
        return Calls.createMissing(handle, List.of(SilenceDayZnode.PARENT))
                .thenCompose(created -> Calls.pipeline(
                        unread,
                        1,
                        name -> handle.read(name.path()).thenAccept(read -> {
                            read.ifPresent(znode -> days.computeIfPresent(
                                    name, (same, since) -> decode(znode).plus(since)));
                            loaded.add(name);
                        })))
                .thenCompose(read -> handle.children(SilenceDayZnode.PARENT))
                .thenCompose(children -> handle.multi(changes(handle, SilenceDayZnode.names(children))));
    }

    private static SilenceDay decode(Znode znode) {
        try {
            return SilenceDayZnode.decode(znode.path(), znode.data()).day();
        } catch (BadZnodeException e) {
            LOG.warn("Replacing a record of silences that cannot be parsed: {}", e.getMessage());
            return SilenceDay.EMPTY;
        }
    }

    private List<Op> changes(ZkHandle handle, List<Name> stored) {
        LocalDate recently =
                Name.at(thread.timeOfDayMs() - 2 * IDLE_INTERVAL_MS, nodeId).date();
        recorders = stored.stream()
                .filter(name -> !name.date().isBefore(recently))
                .map(Name::node)
                .collect(Collectors.toSet());
        days.replaceAll((name, day) -> withWitnesses(day));
        List<Op> ops = new ArrayList<>();
        days.forEach((name, day) -> ops.add(
                stored.contains(name)
                        ? Op.setData(name.path(), encode(handle, day), -1)
                        : ZnodeAcls.create(name.path(), encode(handle, day), CreateMode.PERSISTENT)));
        // A deletion may have caused the failure, and must not prevent the write again.
        if (!failed) {
            expired(stored).forEach(name -> ops.add(Op.delete(name.path(), -1)));
        }
        return ops;
    }

    /** The old days of all nodes. Days are counted, so that a node with a wrong date cannot delete them all. */
    private Stream<Name> expired(List<Name> stored) {
        List<LocalDate> kept = Stream.concat(stored.stream(), days.keySet().stream())
                .map(Name::date)
                .distinct()
                .sorted(Comparator.reverseOrder())
                .limit(KEPT_DAYS)
                .toList();
        return stored.stream().filter(name -> !kept.contains(name.date())).limit(MAX_DELETIONS);
    }

    private SilenceDay withWitnesses(SilenceDay day) {
        List<Silence> counted = day.silences().stream()
                .map(each -> each.witnesses() > 0 ? each : each.withWitnesses(witnessesOf(each.peer())))
                .toList();
        return new SilenceDay(day.peers(), counted, day.truncated());
    }

    private int witnessesOf(int peer) {
        return meter.witnessesAmong(1
                + (int) nodes.stream()
                        .filter(id -> id != peer && recorders.contains(id))
                        .count());
    }

    private byte[] encode(ZkHandle handle, SilenceDay day) {
        return new SilenceDayZnode(handle.sessionId(), thread.timeOfDayMs(), meter.restMs(), day).encode();
    }

    private void written(ZkHandle handle) {
        failed = false;
        writtenInSession = handle.sessionId();
        dueMs = thread.nowMs() + IDLE_INTERVAL_MS;
        days.keySet().removeIf(name -> !name.equals(Name.at(thread.timeOfDayMs(), nodeId)));
        loaded.retainAll(days.keySet());
        start();
    }

    private void notWritten(ZkFailure failure) {
        if (!failed && !closed) {
            LOG.info(
                    "Cannot store the peers' silences: {}. The node keeps them, and tries again.",
                    failure.getMessage());
        }
        failed = true;
        if (failure.outcomeUnknown()) {
            calmMs = thread.nowMs() + CALM_AFTER_LOST_REPLY_MS;
        }
        start();
    }

    /** Sends a last write without waiting for it. There is no time to read first, as the session is about to end. */
    @Override
    public void close() {
        thread.execute(() -> {
            closed = true;
            collect();
            session.handle()
                    .ifPresent(handle -> days.forEach((name, day) -> {
                        byte[] data = encode(handle, withWitnesses(day));
                        CompletableFuture<?> _ = loaded.contains(name)
                                ? handle.set(name.path(), data, -1)
                                : handle.create(name.path(), data, CreateMode.PERSISTENT);
                    }));
        });
    }
}
