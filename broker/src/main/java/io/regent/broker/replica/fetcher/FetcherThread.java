package io.regent.broker.replica.fetcher;

import io.regent.broker.client.BlockingSender;
import io.regent.broker.client.SpareSenders;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.replica.FetcherMetrics;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.PartitionContext;
import io.regent.broker.replica.PartitionRegistry;
import io.regent.broker.replica.ReplicaSettings;
import io.regent.common.EssentialThreads;
import io.regent.common.WakeUp;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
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
 *
 * <p>Only a wait is abandoned, never a response that has begun to arrive. The fetch that replaces it is a brief one, which is not
 * abandoned either. So replication advances however slow the link or the leader's disk is, and however often partitions are assigned.
 */
public final class FetcherThread implements PartitionFetcher, Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(FetcherThread.class);

    /** The first pause of a partition: a new leader often learns of its role a few milliseconds later than its followers. */
    private static final long INITIAL_BACKOFF_MS = 2;

    /** The first pause after a whole fetch has failed. The leader is probably dead, and its successor needs the processor. */
    private static final long INITIAL_RECONNECT_MS = 10;

    /** A fetch is not abandoned before this time: a busy leader responds by then. */
    private static final long GRACE_MS = 2;

    /**
     * Partitions are often assigned in several batches, and each abandoned fetch costs a new connection and session. So
     * for this long after an assignment fetches wait only briefly, and are not abandoned.
     */
    private static final long UNSETTLED_MS = 500;

    /** The brief wait grows from the first to the second of these, as the next batch is likeliest right after the last. */
    private static final long MIN_BRIEF_WAIT_MS = 2;

    private static final long MAX_BRIEF_WAIT_MS = 10;

    /** The brief wait is this part of the time since the assignment. */
    private static final int BRIEF_WAIT_DIVISOR = 4;

    /** It is longer with many partitions, since a leader that runs Kafka reads them all for each fetch. */
    private static final int PARTITIONS_PER_WAIT_MS = 250;

    private final LeaderEndpoint leader;
    private final Function<TopicPartition, Optional<Partition>> partitions;

    private final PartitionContext context;
    private final ExponentialBackoff backoff;
    private final FetcherMetrics metrics;
    private final WakeUp wakeUp = new WakeUp();
    private final Thread thread;
    private final CountDownLatch ended = new CountDownLatch(1);

    private final FollowerSession session;
    private final FollowedPartitions followed;
    private int consecutiveFailures;
    private long assignedMs;

    // Guarded by this. Bounded by what the controller sends between two fetches.
    private final Deque<Runnable> changes = new ArrayDeque<>();
    private boolean assignedMeanwhile;

    private volatile boolean closed;

    FetcherThread(
            String name,
            LeaderEndpoint leader,
            Function<TopicPartition, Optional<Partition>> partitions,
            PartitionContext context) {
        this.leader = leader;
        this.partitions = partitions;
        this.context = context;
        int maxBackoffMs = context.settings().fetchers().backoffMs();
        this.backoff = new ExponentialBackoff(INITIAL_RECONNECT_MS, 2, maxBackoffMs, 0);
        this.session = new FollowerSession(context.settings().fetchers().maxBytes());
        this.followed = new FollowedPartitions(
                session,
                new PartitionReplication(
                        leader, context, new ExponentialBackoff(INITIAL_BACKOFF_MS, 2, maxBackoffMs, 0)),
                context.throttles());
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
    public void assign(Map<TopicPartition, FetchTarget> targets, long assignment) {
        change(true, () -> {
            targets.forEach((partition, target) -> begin(partition, target, assignment));
            assignedMs = context.time().milliseconds();
        });
    }

    @Override
    public void remove(Collection<TopicPartition> removed) {
        change(false, () -> removed.forEach(followed::remove));
    }

    private void change(boolean urgent, Runnable change) {
        synchronized (this) {
            changes.add(change);
            assignedMeanwhile |= urgent;
        }
        wakeUp.signal();
        leader.wakeup();
    }

    private void begin(TopicPartition topicPartition, FetchTarget target, long assignment) {
        partitions
                .apply(topicPartition)
                .ifPresentOrElse(
                        replica -> followed.add(replica, target, assignment), () -> followed.remove(topicPartition));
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
        takeChanges();
        long nowMs = context.time().milliseconds();
        followed.prepare(nowMs);
        leader.trim(nowMs);
        if (metrics.isDue(nowMs)) {
            metrics.refresh(followed.lags(), followed.failing(), nowMs);
        }
        if (session.isEmpty()) {
            wakeUp.await(followed.untilNextReadyMs(context.time().milliseconds()));
            return;
        }
        boolean brief = nowMs - assignedMs < UNSETTLED_MS;
        long waitMs = Math.min(followed.untilNextRetryMs(nowMs), brief ? briefWaitMs(nowMs) : Long.MAX_VALUE);
        try {
            apply(leader.fetch(session, waitMs, () -> remainingMs(brief, nowMs + GRACE_MS)));
        } catch (BlockingSender.AbandonedException e) {
            session.reset();
            LOG.debug("Abandoned a fetch from {}", leader.node());
        }
    }

    private long briefWaitMs(long nowMs) {
        return Math.max(
                Math.clamp((nowMs - assignedMs) / BRIEF_WAIT_DIVISOR, MIN_BRIEF_WAIT_MS, MAX_BRIEF_WAIT_MS),
                followed.size() / PARTITIONS_PER_WAIT_MS);
    }

    private void apply(List<FollowerSession.Fetched> response) {
        onFetchSuccess();
        long bytes = 0;
        for (FollowerSession.Fetched fetched : response) {
            bytes += FetchResponse.recordsSize(fetched.data());
            followed.apply(fetched);
        }
        metrics.fetched(bytes);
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
        session.reset();
        followed.onFetchFailure();
        if (!(e instanceof IOException)) {
            followed.recover();
        }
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

    @Override
    public long maxLag() {
        return followed.maxLag();
    }

    /** How long the fetch under way may still wait for its response. */
    private long remainingMs(boolean brief, long graceEndsMs) {
        if (closed) {
            return 0;
        }
        synchronized (this) {
            if (!assignedMeanwhile || brief || leader.isReceiving()) {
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
