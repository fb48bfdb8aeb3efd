package io.regent.broker.replica;

import com.google.common.collect.MapMaker;
import io.regent.broker.log.PartitionLog;
import io.regent.common.AttemptLimit;
import io.regent.common.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Quota;
import org.apache.kafka.common.metrics.QuotaViolationException;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.metrics.stats.SimpleRate;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the replication traffic of the replicas that topics name as throttled, on one side: as leader or as follower
 * (KIP-73).
 *
 * <p>Any thread may call it. It delays nothing itself: callers check {@link #isExceeded} before a transfer, and
 * {@link #record} its bytes afterwards.
 */
public final class ReplicationThrottle {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationThrottle.class);

    private static final String ALL_REPLICAS = "*";

    private final int brokerId;
    private final Time time;
    private final Sensor sensor;
    private final MetricName rateName;
    private final Metrics metrics;
    private final Window window;
    private final AttemptLimit logLines = AttemptLimit.oncePer(Duration.ofMinutes(5));
    /** For each log, the decision for its current list. An entry ends with its log. */
    private final Map<PartitionLog, Decision> decisions =
            new MapMaker().weakKeys().makeMap();

    private volatile long bytesPerSecond = Long.MAX_VALUE;

    /** Over what time the rate is measured (replication.quota.window.num and .size.seconds). */
    public record Window(int samples, int seconds) {}

    private record Decision(List<String> throttledReplicas, boolean covered) {}

    /** Readers of the metric pass the wall-clock time, which would drop samples or keep them too long. */
    private final class MonotonicRate extends SimpleRate {
        @Override
        public double measure(MetricConfig config, long wallClockMs) {
            return super.measure(config, time.milliseconds());
        }
    }

    /** @param side LeaderReplication or FollowerReplication, as Kafka's beans are named */
    ReplicationThrottle(String side, int brokerId, Window window, Metrics metrics, Time time) {
        this.brokerId = brokerId;
        this.window = window;
        this.metrics = metrics;
        this.time = new MonotonicTime(time);
        this.rateName = metrics.metricName("byte-rate", side, "Tracking byte-rate for " + side);
        this.sensor = metrics.sensor(side);
        sensor.add(rateName, new MonotonicRate(), limit(bytesPerSecond));
    }

    private MetricConfig limit(long bound) {
        return new MetricConfig()
                .timeWindow(window.seconds, TimeUnit.SECONDS)
                .samples(window.samples)
                .quota(Quota.upperBound((double) bound));
    }

    /** Sets the limit; {@link Long#MAX_VALUE} for none. */
    void limitTo(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
        metrics.metric(rateName).config(limit(newBytesPerSecond));
    }

    /**
     * Whether the topic's list ({@code partition:broker} pairs, or {@code *}) names this log's partition on this
     * broker. The list may name every replica of the topic, so it is searched only once for each log and configuration.
     */
    @SuppressWarnings("ReferenceEquality") // comparing the elements would cost as much as the search
    boolean covers(List<String> throttledReplicas, PartitionLog log) {
        if (throttledReplicas.isEmpty()) {
            return false;
        }
        Decision decision = decisions.get(log);
        if (decision == null || decision.throttledReplicas() != throttledReplicas) {
            String replica = log.topicPartition().partition() + ":" + brokerId;
            decision = new Decision(
                    throttledReplicas, throttledReplicas.contains(ALL_REPLICAS) || throttledReplicas.contains(replica));
            decisions.put(log, decision);
        }
        return decision.covered();
    }

    /** Whether the limit is exceeded, so that throttled replicas must wait. */
    boolean isExceeded() {
        if (bytesPerSecond == Long.MAX_VALUE) {
            return false;
        }
        try {
            sensor.checkQuotas(time.milliseconds());
            return false;
        } catch (QuotaViolationException exceeded) {
            if (logLines.tryAcquire(Time.SYSTEM.hiResClockMs())) {
                LOG.info(
                        "{} has reached its throttle of {} bytes a second; throttled replicas wait",
                        sensor.name(),
                        bytesPerSecond);
            }
            return true;
        }
    }

    /** Counts bytes of throttled replicas, those of the ISR too, so that the whole traffic stays below the limit. */
    void record(long bytes) {
        sensor.record((double) bytes, time.milliseconds(), false);
    }
}
