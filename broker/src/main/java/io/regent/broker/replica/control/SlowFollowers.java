package io.regent.broker.replica.control;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.broker.health.FollowerDelays;
import io.regent.broker.metadata.BrokerMetadata;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.broker.replica.serving.FollowerTimer;
import io.regent.common.HealthFinding;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntFunction;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;

/**
 * Keeps the {@link FollowerDelays} of every other live broker, and shows them as gauges and warnings. Any thread may
 * call it, and readers take no lock.
 *
 * <p>The gauge {@code FollowerDelayMs} is the median of the last 30 seconds, and 0 while no write waits. A write that
 * arrives while the follower is busy can wait twice as long. The follower may be Kafka's. {@code regent health} names
 * each follower once, with the longest delay that a leader reports.
 */
public final class SlowFollowers implements AutoCloseable {
    /** How often the owner should call {@link #sample}. */
    public static final long SAMPLE_MS = 1_000;

    private static final String GAUGE = "FollowerDelayMs";

    private static final class Watched {
        private final long aliveSinceMs;
        private volatile FollowerDelays delays = FollowerDelays.NONE;

        Watched(long aliveSinceMs) {
            this.aliveSinceMs = aliveSinceMs;
        }
    }

    private final KafkaMetricsGroup group = new KafkaMetricsGroup("kafka.server", "ReplicaManager");
    private final Map<Integer, Watched> followers = new ConcurrentSkipListMap<>();
    private final int brokerId;
    private final FollowerTimer timer;
    private final MetadataCache metadata;
    private final IntFunction<OptionalLong> roundTripMs;
    private final Time time;

    @GuardedBy("this")
    private boolean closed;

    public SlowFollowers(
            int brokerId,
            FollowerTimer timer,
            MetadataCache metadata,
            IntFunction<OptionalLong> roundTripMs,
            Time time) {
        this.brokerId = brokerId;
        this.timer = timer;
        this.metadata = metadata;
        this.roundTripMs = roundTripMs;
        this.time = time;
    }

    public void sample() {
        // The clock is read outside the lock, because it blocks during a simulated hang.
        sampleAt(time.hiResClockMs());
    }

    private synchronized void sampleAt(long nowMs) {
        if (closed) {
            return;
        }
        MetadataSnapshot cluster = metadata.current();
        watchLiveBrokers(cluster, nowMs);
        followers.forEach((id, watched) -> {
            FollowerDelays recent = watched.delays.at(nowMs);
            watched.delays = timer.poll(id, nowMs)
                    .map(timing -> {
                        // Only a long delay is worth a search through all partitions.
                        boolean catchesUp = timing.delayMs() >= FollowerDelays.SLOW_MS && catchesUp(id, cluster);
                        var follower = new FollowerDelays.Follower(
                                roundTripMs.apply(id), nowMs - watched.aliveSinceMs, catchesUp);
                        return recent.with(new FollowerDelays.Sample(nowMs, timing, follower, othersMs(watched)));
                    })
                    .orElse(recent);
        });
    }

    private void watchLiveBrokers(MetadataSnapshot cluster, long nowMs) {
        followers.keySet().stream().filter(id -> !cluster.isAlive(id)).forEach(this::forget);
        for (BrokerMetadata broker : cluster.aliveBrokers()) {
            if (broker.id() != brokerId && !followers.containsKey(broker.id())) {
                Watched watched = new Watched(nowMs);
                followers.put(broker.id(), watched);
                group.newGauge(GAUGE, () -> watched.delays.delayMs(), tags(broker.id()));
            }
        }
    }

    private static boolean catchesUp(Integer follower, MetadataSnapshot cluster) {
        return cluster.topics().stream()
                .flatMap(TopicMetadata::partitions)
                .anyMatch(partition -> partition.hasLeader()
                        && partition.replicas().contains(follower)
                        && !partition.isr().contains(follower)
                        && !partition.offlineReplicas().contains(follower));
    }

    private long othersMs(Watched follower) {
        return FollowerDelays.typicalMs(followers.values().stream()
                .filter(other -> other != follower)
                .map(other -> other.delays)
                .toList());
    }

    public List<HealthFinding> warnings() {
        return followers.entrySet().stream()
                .flatMap(each -> each.getValue().delays.warning(each.getKey()).stream())
                .toList();
    }

    private void forget(int follower) {
        followers.remove(follower);
        timer.forget(follower);
        group.removeMetric(GAUGE, tags(follower));
    }

    private static Map<String, String> tags(int follower) {
        return Map.of("follower", Integer.toString(follower));
    }

    @Override
    public synchronized void close() {
        closed = true;
        followers.keySet().forEach(this::forget);
    }
}
