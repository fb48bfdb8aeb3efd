package io.regent.view.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.admin.health.AddedReplicas;
import io.regent.admin.health.Change;
import io.regent.admin.health.HealthCriteria;
import io.regent.admin.health.Overview;
import io.regent.broker.metadata.BrokerMetadata;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.common.WakeUp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/**
 * Follows what the controller announces, and remembers the last changes. A broker that this node suspects does not
 * count as live, although the controller announces it for as long as it leads a partition that no other replica can
 * take over.
 *
 * <p>Snapshots are compared on a thread of its own, so that the controller's requests do not wait for it. Any thread
 * may read.
 */
final class ClusterHistory implements MetadataCache.Listener, AutoCloseable {
    /**
     * The number of changes to keep. A takeover in a large cluster changes thousands of partitions; a person looks at
     * the last ones, or at one partition's.
     */
    static final int KEPT_CHANGES = 5_000;

    static final int KEPT_MOMENTS = 500;

    /** The limit on announcements that wait to be compared. Beyond this limit, several announcements are merged. */
    private static final int MAX_WAITING = 100;

    /** How long a change of the suspected brokers waits for the announcement that usually follows it. */
    private static final long SUSPECTS_CHECK_MS = 250;

    private record Announcement(long atMs, MetadataSnapshot snapshot) {}

    private final Supplier<HealthCriteria> criteria;
    private final Supplier<Set<Integer>> suspected;
    private final LongSupplier clockMs;
    private final BlockingQueue<Announcement> waiting = new LinkedBlockingQueue<>(MAX_WAITING);
    private final WakeUp changed = new WakeUp();
    private final Thread thread;

    /** The last snapshot as it was announced. Used by the comparing thread only. */
    private MetadataSnapshot announced;

    @GuardedBy("this")
    private final Deque<Change> changes = new ArrayDeque<>();

    @GuardedBy("this")
    private final Deque<Moment> moments = new ArrayDeque<>();

    @GuardedBy("this")
    private final Map<Integer, BrokerMetadata> brokers = new HashMap<>();

    @GuardedBy("this")
    private Overview newest;

    /** @param clockMs milliseconds since 1970 */
    ClusterHistory(
            MetadataSnapshot now,
            Supplier<HealthCriteria> criteria,
            Supplier<Set<Integer>> suspected,
            LongSupplier clockMs) {
        this.announced = now;
        this.suspected = suspected;
        this.criteria = criteria;
        this.clockMs = clockMs;
        this.newest = Overview.of(now, criteria.get(), AddedReplicas.NONE);
        now.aliveBrokers().forEach(broker -> brokers.put(broker.id(), broker));
        this.thread = Thread.ofPlatform().daemon().name("cluster-history").unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    @Override
    public void onUpdate(MetadataSnapshot now, Set<TopicPartition> deleted) {
        Announcement next = new Announcement(clockMs.getAsLong(), now);
        while (!waiting.offer(next)) {
            // The changes of a dropped snapshot appear in the next snapshot.
            waiting.poll();
        }
        changed.signal();
    }

    void suspectsChanged() {
        changed.signal();
    }

    private void run() {
        try {
            while (true) {
                changed.await(Long.MAX_VALUE);
                Announcement next;
                while ((next = waiting.poll(SUSPECTS_CHECK_MS, TimeUnit.MILLISECONDS)) != null) {
                    add(next.atMs(), next.snapshot());
                }
                checkSuspects(clockMs.getAsLong());
            }
        } catch (InterruptedException e) {
            // The history was closed.
            return;
        }
    }

    /** Counts the last announcement again if a suspicion has begun or ended since. */
    void checkSuspects(long atMs) {
        if (!liveIds(announced.without(suspected.get())).equals(liveIds(last().snapshot()))) {
            add(atMs, announced);
        }
    }

    private static List<Integer> liveIds(MetadataSnapshot snapshot) {
        return snapshot.aliveBrokers().stream().map(BrokerMetadata::id).toList();
    }

    /** Compares a snapshot with the previous snapshot, and records the changes. */
    void add(long atMs, MetadataSnapshot next) {
        announced = next;
        MetadataSnapshot snapshot = next.without(suspected.get());
        Overview before = last();
        List<Change> found = changesTo(snapshot, before.snapshot(), atMs);
        Overview now = Overview.of(snapshot, criteria.get(), before.added().after(found));
        // Changes are shown newest first, so this puts those of internal topics last.
        found.sort(Comparator.comparing(change -> !Topic.isInternal(change.topic())));
        Moment moment =
                new Moment(atMs, snapshot.controllerId(), liveIds(snapshot), now.leaderless(), now.underReplicated());
        synchronized (this) {
            newest = now;
            next.aliveBrokers().forEach(broker -> brokers.put(broker.id(), broker));
            found.forEach(change -> addBounded(changes, change, KEPT_CHANGES));
            if (moments.isEmpty() || !moments.getLast().isSame(moment)) {
                addBounded(moments, moment, KEPT_MOMENTS);
            }
        }
    }

    private static <T> void addBounded(Deque<T> all, T newest, int kept) {
        if (all.size() == kept) {
            all.removeFirst();
        }
        all.addLast(newest);
    }

    private static List<Change> changesTo(MetadataSnapshot now, MetadataSnapshot before, long atMs) {
        List<Change> found = new ArrayList<>();
        for (TopicMetadata topic : now.topics()) {
            Optional<TopicMetadata> old =
                    now.hasReplaced(topic.name(), before) ? Optional.empty() : before.topic(topic.name());
            // Snapshots share the topics that did not change.
            if (old.isEmpty() || old.get() != topic) {
                topic.partitions()
                        .forEach(state -> compare(
                                topic.name(),
                                old.flatMap(it -> it.partition(state.partition())),
                                state,
                                now,
                                atMs,
                                found));
            }
        }
        for (TopicMetadata topic : before.topics()) {
            if (!now.contains(topic.name())) {
                topic.partitions()
                        .forEach(state -> found.add(new Change(
                                atMs,
                                topic.name(),
                                state.partition(),
                                Optional.of(state),
                                Optional.empty(),
                                Reasons.of(Optional.of(state), Optional.empty(), now::isAlive))));
            }
        }
        return found;
    }

    private static void compare(
            String topic,
            Optional<PartitionMetadata> before,
            PartitionMetadata after,
            MetadataSnapshot now,
            long atMs,
            List<Change> found) {
        boolean changed = before.isEmpty()
                || before.get().leader() != after.leader()
                || !before.get().isr().equals(after.isr())
                || !before.get().replicas().equals(after.replicas());
        if (changed) {
            String reason = Reasons.of(before, Optional.of(after), now::isAlive);
            found.add(new Change(atMs, topic, after.partition(), before, Optional.of(after), reason));
        }
    }

    private synchronized Overview last() {
        return newest;
    }

    /** The newest announcement, judged by the current criteria. */
    synchronized Overview overview() {
        HealthCriteria current = criteria.get();
        if (!newest.criteria().equals(current)) {
            newest = Overview.of(newest.snapshot(), current, newest.added());
        }
        return newest;
    }

    /**
     * Returns a broker's metadata from when it was last live, or empty if it has not been live since this node started.
     */
    synchronized Optional<BrokerMetadata> lastSeen(int id) {
        return Optional.ofNullable(brokers.get(id));
    }

    /** Returns the latest changes, newest first. */
    synchronized List<Change> changes(int limit) {
        return changes.reversed().stream().limit(limit).toList();
    }

    /** Returns the changes of one partition, newest first. */
    synchronized List<Change> changesOf(String topic, int partition) {
        return changes.reversed().stream()
                .filter(change ->
                        change.partition() == partition && change.topic().equals(topic))
                .toList();
    }

    /** Returns the remembered moments, oldest first. */
    synchronized List<Moment> moments() {
        return List.copyOf(moments);
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
