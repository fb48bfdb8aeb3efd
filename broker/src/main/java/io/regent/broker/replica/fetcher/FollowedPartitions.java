package io.regent.broker.replica.fetcher;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.disk.DiskSpace;
import io.regent.broker.log.disk.SpaceLevel;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.ReplicationThrottles;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Time;

/**
 * The partitions of one fetcher. Each is in the fetch session, or paused (after an error, or before it has begun), or
 * waiting for its turn to begin, or throttled. The work for a fetch depends on how many of them change, not on how many
 * there are.
 *
 * <p>The fetcher's thread owns it; any thread may call {@link #maxLag}.
 *
 * <p>A returning broker adds at most 50 partitions to each fetch, so that the partitions whose ISR it has joined are
 * replicated meanwhile.
 */
final class FollowedPartitions {
    /** The pause while all partitions that could be fetched are throttled. */
    private static final long THROTTLE_PAUSE_MS = 50;

    /**
     * How often all log start offsets are checked for changes by local retention. A change that follows the leader, as
     * for DeleteRecords, is reported with the first fetch after it has been saved.
     */
    private static final long LOG_START_CHECK_MS = 10_000;

    /**
     * Each replica outside the ISR may ask the leader before it begins. After this long the rest wait for the next
     * round, so that a slow leader does not hold up the fetches of the others, or a change of the assignment.
     */
    private static final long MAX_BEGINNING_MS = 50;

    /**
     * Only this many replicas outside the ISR begin with each fetch. Writes to the partitions whose ISR a returning
     * broker has already joined wait for its next fetch, so no fetch may take long.
     */
    static final int MAX_BEGINNING = 50;

    private static final class Followed {
        private final Partition replica;

        /** Breaks ties between partitions that are due at the same time. */
        private final long number;

        private volatile FetchState state;

        /** The sort key in the set of paused partitions. It must not change while the partition is in that set. */
        private long dueMs;
        /** The sort key in the set of returning replicas, likewise. */
        private long rank;

        Followed(Partition replica, long number, FetchState state) {
            this.replica = replica;
            this.number = number;
            this.state = state;
        }
    }

    private final FollowerSession session;
    private final PartitionReplication replication;
    private final ReplicationThrottles throttles;
    private final LogManager logs;
    private final Time time;
    private final Map<TopicPartition, Followed> all = new HashMap<>();
    private final NavigableSet<Followed> paused = new TreeSet<>(
            Comparator.<Followed>comparingLong(each -> each.dueMs).thenComparingLong(each -> each.number));
    private final Set<Followed> lagging = ConcurrentHashMap.newKeySet();

    /** The replicas outside the ISR that wait for their turn to begin, in their {@link RejoinOrder}. */
    private final Set<Followed> returning =
            new TreeSet<>(Comparator.<Followed>comparingLong(each -> each.rank).thenComparingLong(each -> each.number));

    /** The lagging partitions that the replication throttle holds back. */
    private final Set<Followed> throttled = new HashSet<>();

    /** The partitions in the session whose log start is not on disk yet. */
    private final Set<Followed> saving = new HashSet<>();

    /** The partitions that fail repeatedly. */
    private final Set<Followed> failing = new HashSet<>();

    /** The cached lag of each partition; empty when the cache is out of date. */
    private Optional<ImmutableMap<TopicPartition, Long>> lags = Optional.empty();

    /** Whether each disk was short of space when its partitions were last reported to the leader. */
    private final Map<DiskSpace, Boolean> reportedShort = new HashMap<>();

    private long reportedDamageChanges;
    private long added;
    private long logStartsDueMs;

    FollowedPartitions(
            FollowerSession session,
            PartitionReplication replication,
            ReplicationThrottles throttles,
            LogManager logs,
            Time time) {
        this.session = session;
        this.replication = replication;
        this.throttles = throttles;
        this.logs = logs;
        this.time = time;
    }

    /** Follows the replica from the end of its log, unless it is followed in that leader epoch already. */
    void add(Partition replica, FetchTarget target, long assignment) {
        Followed known = all.get(replica.topicPartition());
        if (known != null && known.replica.equals(replica) && known.state.isFor(target)) {
            return;
        }
        remove(replica.topicPartition());
        Followed followed = new Followed(replica, added++, FetchState.of(target, assignment));
        all.put(replica.topicPartition(), followed);
        classify(followed);
        pause(followed);
    }

    void remove(TopicPartition partition) {
        session.drop(partition);
        Followed followed = all.remove(partition);
        if (followed != null) {
            paused.remove(followed);
            returning.remove(followed);
            lagging.remove(followed);
            throttled.remove(followed);
            failing.remove(followed);
            saving.remove(followed);
            lags = Optional.empty();
        }
    }

    /** Brings the session up to date for the next fetch. */
    void prepare(long nowMs) {
        while (!paused.isEmpty() && paused.first().dueMs <= nowMs) {
            Followed due = paused.removeFirst();
            if (due.state.isStarted()) {
                fetch(due);
            } else if (due.state.lagging()) {
                due.rank = replication.rejoinRank(due.replica);
                returning.add(due);
            } else {
                begin(List.of(due));
            }
        }
        if (!returning.isEmpty()) {
            begin(returning.stream().limit(MAX_BEGINNING).toList());
        }
        if (!saving.isEmpty()) {
            List.copyOf(saving).forEach(this::fetch);
        }
        boolean spaceChanged =
                reportedShort.entrySet().removeIf(disk -> disk.getKey().is(SpaceLevel.SHORT) != disk.getValue());
        long damageChanges = logs.damageChanges();
        if (spaceChanged || damageChanges != reportedDamageChanges || nowMs >= logStartsDueMs) {
            reportedDamageChanges = damageChanges;
            logStartsDueMs = nowMs + LOG_START_CHECK_MS;
            List.copyOf(all.values()).stream()
                    .filter(each -> isRunning(each) && !throttled.contains(each))
                    .forEach(this::fetch);
        }
        if (!throttled.isEmpty() || (!lagging.isEmpty() && throttles.isFetchingExceeded())) {
            lagging.stream().filter(this::isRunning).forEach(this::throttle);
        }
    }

    private void begin(List<Followed> portion) {
        Map<Partition, FetchState> states = new HashMap<>();
        portion.forEach(each -> states.put(each.replica, each.state));
        LeaderEndpoint.Offsets leaderStarts = replication.leaderStarts(states);
        long deadlineMs = time.milliseconds() + MAX_BEGINNING_MS;
        for (Followed next : portion) {
            returning.remove(next);
            if (isStillHere(next)) {
                advance(next, replication.begin(next.replica, next.state, leaderStarts));
            }
            if (time.milliseconds() > deadlineMs) {
                return;
            }
        }
    }

    private boolean isRunning(Followed followed) {
        return followed.state.isStarted() && !paused.contains(followed);
    }

    private void throttle(Followed followed) {
        if (followed.replica.log().filter(throttles::holdsBackFetching).isPresent()) {
            throttled.add(followed);
            saving.remove(followed);
            session.drop(followed.replica.topicPartition());
        } else if (throttled.remove(followed)) {
            fetch(followed);
        }
    }

    /** Applies the leader's response for a partition of the session. */
    void apply(FollowerSession.Fetched fetched) {
        Followed followed = all.get(fetched.partition());
        if (followed != null && isStillHere(followed)) {
            advance(followed, replication.apply(followed.replica, followed.state, fetched.data()));
        }
    }

    /** Returns whether this broker still has the partition's log, and stops following the partition if not. */
    private boolean isStillHere(Followed followed) {
        boolean here = followed.replica.log().isPresent();
        if (!here) {
            remove(followed.replica.topicPartition());
        }
        return here;
    }

    private void advance(Followed followed, FetchState next) {
        FetchState before = followed.state;
        followed.state = next;
        followed.replica.setLeaderResponding(next.failures() == 0);
        if (next.lag() != before.lag() || next.failures() != before.failures()) {
            classify(followed);
        }
        if (next.failures() == 0) {
            fetch(followed);
        } else {
            pause(followed);
        }
    }

    private void classify(Followed followed) {
        lags = Optional.empty();
        include(lagging, followed, followed.state.lagging());
        include(failing, followed, followed.state.failures() > PartitionReplication.LASTING_FAILURES);
    }

    private static void include(Set<Followed> set, Followed followed, boolean member) {
        if (member) {
            set.add(followed);
        } else {
            set.remove(followed);
        }
    }

    /** The log is taken from the replica each time, since a move to another directory replaces it. */
    private void fetch(Followed followed) {
        Optional<PartitionLog> log = followed.replica.log();
        if (log.isPresent()) {
            // The leader acknowledges DeleteRecords by this offset, so a crash must not lower it.
            long savedStart = log.get().savedLogStartOffset();
            boolean unsaved = savedStart < log.get().logStartOffset();
            include(saving, followed, unsaved);
            if (unsaved) {
                var _ = logs.saveLogStart(log.get());
            }
            boolean isShort = reportedShort.computeIfAbsent(log.get().space(), disk -> disk.is(SpaceLevel.SHORT));
            session.want(
                    followed.replica.topicPartition(),
                    followed.state.position(
                            savedStart, isShort, !log.get().damage().isSound()));
        } else {
            remove(followed.replica.topicPartition());
        }
    }

    private void pause(Followed followed) {
        paused.remove(followed);
        followed.dueMs = followed.state.notBeforeMs();
        paused.add(followed);
        returning.remove(followed);
        saving.remove(followed);
        throttled.remove(followed);
        session.drop(followed.replica.topicPartition());
    }

    void onFetchFailure() {
        all.values().forEach(followed -> followed.replica.setLeaderResponding(false));
    }

    /**
     * Pauses all partitions, so that {@link #prepare} places them again. An unexpected error may have left a partition
     * neither paused nor in the session.
     */
    void recover() {
        all.values().forEach(this::pause);
    }

    /** The time until the first paused partition is due; at least 1. */
    long untilNextRetryMs(long nowMs) {
        if (!returning.isEmpty()) {
            return 1;
        }
        return paused.isEmpty() ? Long.MAX_VALUE : Math.max(1, paused.first().dueMs - nowMs);
    }

    /** How long to wait while the session is empty. */
    long untilNextReadyMs(long nowMs) {
        return Math.min(untilNextRetryMs(nowMs), throttled.isEmpty() ? Long.MAX_VALUE : THROTTLE_PAUSE_MS);
    }

    int size() {
        return all.size();
    }

    int failing() {
        return failing.size();
    }

    /** Returns the lag of each partition. The same instance is returned until a lag changes. */
    ImmutableMap<TopicPartition, Long> lags() {
        if (lags.isEmpty()) {
            lags = Optional.of(ImmutableMap.copyOf(Maps.transformValues(all, each -> each.state.lag())));
        }
        return lags.orElseThrow();
    }

    long maxLag() {
        return lagging.stream().mapToLong(each -> each.state.lag()).reduce(0, Math::max);
    }
}
