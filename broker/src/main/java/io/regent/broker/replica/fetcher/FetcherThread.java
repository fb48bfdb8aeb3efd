package io.regent.broker.replica.fetcher;

import com.google.common.collect.Maps;
import io.regent.broker.client.BlockingSender;
import io.regent.broker.client.SpareSenders;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.replica.FetcherMetrics;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.PartitionContext;
import io.regent.broker.replica.PartitionRegistry;
import io.regent.broker.replica.ReplicaSettings;
import io.regent.broker.time.WakeUp;
import io.regent.controller.threads.EssentialThreads;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.ExponentialBackoff;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches partitions from one leader in a loop.
 *
 * <p>The thread owns its partitions' states. Other threads queue changes, which it applies before each fetch. A fetch
 * may wait at the leader for data. When partitions are assigned meanwhile, it is abandoned and sent again with them,
 * since writes with acks=all to a new leader wait for its followers. The wait also ends when a failed partition is due
 * for a retry.
 */
public final class FetcherThread implements PartitionFetcher, Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(FetcherThread.class);

    /**
     * The first pause after an error: a new leader often learns of its role a few milliseconds later than its
     * followers.
     */
    private static final long INITIAL_BACKOFF_MS = 10;

    /** A fetch is not abandoned before this time: its response may arrive by then. */
    private static final long GRACE_MS = 10;

    /**
     * Partitions are often assigned in several batches, and each abandoned fetch costs a new connection and session. So
     * for this long after an assignment fetches wait only briefly, and are not abandoned unless they take that long.
     */
    private static final long UNSETTLED_MS = 500;

    /** The brief wait. It is longer with many partitions, as such a fetch is costly to build. */
    private static final long BRIEF_WAIT_MS = 10;

    private static final int PARTITIONS_PER_WAIT_MS = 100;

    /** The pause while all partitions that could be fetched are throttled. */
    private static final long THROTTLE_PAUSE_MS = 50;

    private final LeaderEndpoint leader;
    private final Function<TopicPartition, Optional<Partition>> partitions;
    private final PartitionReplication replication;
    private final PartitionContext context;
    private final ExponentialBackoff backoff;
    private final FetcherMetrics metrics;
    private final WakeUp wakeUp = new WakeUp();
    private final Thread thread;
    private final CountDownLatch ended = new CountDownLatch(1);

    private final Map<TopicPartition, FetchState> states = new LinkedHashMap<>();
    private int consecutiveFailures;
    private long unsettledUntilMs;

    // Guarded by this. Bounded by what the controller sends between two fetches.
    private final Deque<Runnable> changes = new ArrayDeque<>();
    private boolean assignedMeanwhile;
    private volatile long maxLag;
    private volatile boolean closed;

    FetcherThread(
            String name,
            LeaderEndpoint leader,
            Function<TopicPartition, Optional<Partition>> partitions,
            PartitionContext context) {
        this.leader = leader;
        this.partitions = partitions;
        this.context = context;
        this.backoff = new ExponentialBackoff(
                INITIAL_BACKOFF_MS, 2, context.settings().fetchers().backoffMs(), 0);
        this.replication = new PartitionReplication(leader, context, backoff);
        this.metrics = context.metrics().ofFetcher(name, leader.node());

        this.thread = new Thread(this, name);
        thread.setDaemon(true);
        EssentialThreads.current().watch(thread, () -> !closed);
    }

    /** Creates and starts fetcher threads. */
    public static ReplicaFetchers.FetcherFactory factory(
            PartitionContext context, PartitionRegistry partitions, SpareSenders spares) {
        return (source, index) -> {
            String name = "ReplicaFetcherThread-" + index + "-" + source.id();
            LeaderEndpoint leader =
                    new LeaderEndpoint(source, newSender(context, Integer.toString(index)), spares, context);
            FetcherThread fetcher = new FetcherThread(name, leader, partitions::find, context);
            fetcher.thread.start();
            return fetcher;
        };
    }

    /** Spare senders for the fetchers, not started: one for each thread and broker, and one more for a second change soon after. */
    public static SpareSenders spares(PartitionContext context, PartitionRegistry partitions) {
        return new SpareSenders(
                context.settings().fetchers().fetchersPerBroker() + 1,
                () -> partitions.online().isEmpty() ? List.of() : otherBrokers(context),
                () -> newSender(context, "spare"));
    }

    private static List<Node> otherBrokers(PartitionContext context) {
        MetadataSnapshot now = context.metadata().current();
        return now.aliveBrokers().stream()
                .filter(broker -> broker.id() != context.brokerId())
                .flatMap(broker -> now.node(broker.id(), context.settings().interBrokerListener()).stream())
                .toList();
    }

    private static BlockingSender newSender(PartitionContext context, String fetcher) {
        ReplicaSettings settings = context.settings();
        return new BlockingSender(
                "broker-" + settings.brokerId() + "-fetcher-" + fetcher,
                settings.outgoing(),
                settings.fetchers().socketTimeoutMs(),
                settings.fetchers().sockets(),
                context.time());
    }

    @Override
    public void assign(Map<TopicPartition, FetchTarget> targets) {
        change(true, () -> {
            targets.forEach(this::begin);
            unsettledUntilMs = context.time().milliseconds() + UNSETTLED_MS;
        });
    }

    @Override
    public void remove(Collection<TopicPartition> removed) {
        change(false, () -> removed.forEach(states::remove));
    }

    private void change(boolean urgent, Runnable change) {
        synchronized (this) {
            changes.add(change);
            assignedMeanwhile |= urgent;
        }
        wakeUp.signal();
        leader.wakeup();
    }

    private void begin(TopicPartition topicPartition, FetchTarget target) {
        FetchState known = states.get(topicPartition);
        if (known == null || known.leaderEpoch() != target.leaderEpoch()) {
            states.put(topicPartition, FetchState.of(target));
        }
    }

    @Override
    public void run() {
        try {
            while (!closed) {
                fetchGuarded();
            }
        } finally {
            leader.close();
            metrics.close();
            ended.countDown();
        }
    }

    /** The thread survives every error: no other thread fetches its partitions. */
    private void fetchGuarded() {
        try {
            fetchOnce();
        } catch (Throwable e) {
            try {
                onFetchFailure(e);
            } catch (Throwable another) {
                // Without memory, for example, logging and pausing may fail too. The next iteration retries.
                consecutiveFailures++;
            }
        }
    }

    private void fetchOnce() throws IOException, InterruptedException {
        refreshMetrics();
        takeChanges();
        long nowMs = context.time().milliseconds();
        Map<TopicPartition, FetchState> ready = ready(nowMs);
        if (ready.isEmpty()) {
            wakeUp.await(untilNextReady(nowMs));
            return;
        }
        boolean brief = nowMs < unsettledUntilMs;
        long waitMs = Math.min(
                untilNextRetryMs(nowMs),
                brief ? Math.max(BRIEF_WAIT_MS, states.size() / PARTITIONS_PER_WAIT_MS) : Long.MAX_VALUE);
        long graceMs = brief ? UNSETTLED_MS : GRACE_MS;
        try {
            Map<TopicPartition, FetchResponseData.PartitionData> response =
                    leader.fetch(ready, waitMs, sentMs -> remainingMs(sentMs + graceMs));
            onFetchSuccess();
            metrics.fetched(response.values().stream()
                    .mapToLong(FetchResponse::recordsSize)
                    .sum());
            response.forEach((partition, data) ->
                    replicate(partition, (replica, state) -> replication.apply(replica, state, data)));
        } catch (BlockingSender.AbandonedException e) {
            LOG.debug("Abandoned a fetch from {}", leader.node());
        }
    }

    private void refreshMetrics() {
        long nowMs = context.time().milliseconds();
        if (metrics.isDue(nowMs)) {
            long failed = states.values().stream()
                    .filter(state -> state.failures() > PartitionReplication.LASTING_FAILURES)
                    .count();
            metrics.refresh(Maps.transformValues(states, FetchState::lag), failed, nowMs);
        }
    }

    private void onFetchSuccess() {
        if (consecutiveFailures > 0) {
            LOG.info("Fetching from {} resumed after {} failures", leader.node(), consecutiveFailures);
            consecutiveFailures = 0;
        }
    }

    private void onFetchFailure(Throwable e) throws InterruptedException {
        if (closed) {
            return;
        }
        consecutiveFailures++;
        states.keySet()
                .forEach(partition -> partitions.apply(partition).ifPresent(here -> here.setLeaderResponding(false)));
        if (consecutiveFailures == 1) {
            // A broken connection needs no stack trace. Anything else is unexpected.
            LOG.atWarn()
                    .setCause(e instanceof IOException ? null : e)
                    .log("Failed to fetch from {}: {}. Retrying.", leader.node(), e.getMessage());
        } else {
            LOG.debug("Fetching from {} failed {} times", leader.node(), consecutiveFailures, e);
        }
        wakeUp.await(backoff.backoff(consecutiveFailures - 1));
    }

    /** Runs a step for a partition, unless this broker does not have its replica any more. */
    private void replicate(TopicPartition topicPartition, BiFunction<Partition, FetchState, FetchState> step) {
        FetchState state = states.get(topicPartition);
        Optional<Partition> partition =
                partitions.apply(topicPartition).filter(here -> here.log().isPresent());
        if (state == null || partition.isEmpty()) {
            states.remove(topicPartition);
            return;
        }
        FetchState next = step.apply(partition.get(), state);
        partition.get().setLeaderResponding(next.failures() == 0);
        if (next.offset() != state.offset()) {
            // It moves to the end of the order: only the first partition of a fetch is sure to get a batch that is
            // larger than the limit.
            states.remove(topicPartition);
        }
        states.put(topicPartition, next);
    }

    private void takeChanges() {
        wakeUp.clear();
        for (Runnable next = nextChange(); next != null; next = nextChange()) {
            next.run();
            // Removed only now, so that a change that failed is applied again.
            synchronized (this) {
                changes.remove();
            }
        }
    }

    private synchronized Runnable nextChange() {
        assignedMeanwhile &= !changes.isEmpty();
        return changes.peek();
    }

    private Map<TopicPartition, FetchState> ready(long nowMs) {
        List<TopicPartition> fresh = states.entrySet().stream()
                .filter(entry ->
                        !entry.getValue().isStarted() && entry.getValue().notBeforeMs() <= nowMs)
                .map(Map.Entry::getKey)
                .toList();
        fresh.forEach(partition -> replicate(partition, replication::begin));
        Map<TopicPartition, FetchState> ready = LinkedHashMap.newLinkedHashMap(states.size());
        maxLag = states.values().stream().mapToLong(FetchState::lag).max().orElse(0);
        states.forEach((partition, state) -> {
            if (state.isStarted() && state.notBeforeMs() <= nowMs && !isHeldBack(partition, state)) {
                ready.put(partition, state);
            }
        });
        return ready;
    }

    @Override
    public long maxLag() {
        return Math.max(0, maxLag);
    }

    private boolean isHeldBack(TopicPartition topicPartition, FetchState state) {
        return state.lagging()
                && partitions
                        .apply(topicPartition)
                        .flatMap(Partition::log)
                        .map(context.throttles()::holdsBackFetching)
                        .orElse(false);
    }

    /** The time until the first partition that pauses after an error is due again. */
    private long untilNextRetryMs(long nowMs) {
        return states.values().stream()
                        .mapToLong(FetchState::notBeforeMs)
                        .filter(due -> due > nowMs)
                        .min()
                        .orElse(Long.MAX_VALUE)
                - nowMs;
    }

    /** @param nowMs when no partition was ready: those that were due by then are throttled */
    private long untilNextReady(long nowMs) {
        long next = states.values().stream()
                .mapToLong(state -> state.notBeforeMs() <= nowMs ? nowMs + THROTTLE_PAUSE_MS : state.notBeforeMs())
                .min()
                .orElse(Long.MAX_VALUE);
        return next == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : Math.max(1, next - context.time().milliseconds());
    }

    /** How long the fetch under way may still wait for its response. */
    private long remainingMs(long graceEndsMs) {
        if (closed) {
            return 0;
        }
        synchronized (this) {
            if (!assignedMeanwhile) {
                return Long.MAX_VALUE;
            }
        }
        return graceEndsMs - context.time().milliseconds();
    }

    @Override
    public void initiateClose() {
        closed = true;
        change(false, () -> {});
    }

    @Override
    public void awaitClose(long timeoutMs) throws InterruptedException {
        if (!ended.await(timeoutMs, TimeUnit.MILLISECONDS)) {
            // Not interrupted: that would close the file that it writes to.
            LOG.warn("Fetcher {} did not stop within {} ms; continuing the shutdown", thread.getName(), timeoutMs);
        }
    }
}
