package io.regent.controller.link;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.yammer.metrics.core.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;

/**
 * The JMX beans of the channel to one broker, under Kafka's names: how many partitions wait, and how long they had
 * waited when a request was sent.
 *
 * <p>Updated and opened on the channel's event loop, in any order. Registering beans takes longer than sending the
 * first requests, so the beans are opened later, and earlier measurements are kept until then. Closed by any thread.
 */
final class ChannelMetrics {

    private static final String QUEUE_SIZE = "QueueSize";
    private static final String REQUEST_TIME = "RequestRateAndQueueTimeMs";
    private static final long NOTHING_WAITS = -1;

    private final KafkaMetricsGroup group;
    private final Map<String, String> tags;
    /** The measurements made before {@link #open}. */
    @GuardedBy("this")
    private final List<Long> early = new ArrayList<>();

    @GuardedBy("this")
    private Timer timer;

    @GuardedBy("this")
    private boolean closed;

    private long sinceNs = NOTHING_WAITS;

    ChannelMetrics(KafkaMetricsGroup group, int brokerId) {
        this.group = group;
        this.tags = Map.of("broker-id", Integer.toString(brokerId));
    }

    /** Registers the beans, unless this is already closed. */
    synchronized void open(IntSupplier queueSize) {
        if (!closed) {
            timer = group.newTimer(REQUEST_TIME, TimeUnit.MILLISECONDS, TimeUnit.SECONDS, tags);
            group.newGauge(QUEUE_SIZE, queueSize::getAsInt, tags);
            early.forEach(waitedNs -> timer.update(waitedNs, TimeUnit.NANOSECONDS));
            early.clear();
        }
    }

    synchronized void close() {
        closed = true;
        if (timer != null) {
            group.removeMetric(QUEUE_SIZE, tags);
            group.removeMetric(REQUEST_TIME, tags);
        }
    }

    /** Something was queued. The waiting time is measured from the first time since the queue was empty. */
    void queued() {
        if (sinceNs == NOTHING_WAITS) {
            sinceNs = System.nanoTime();
        }
    }

    /** A request was sent. The waiting time of the rest is measured from now. */
    synchronized void sent(boolean moreWaits) {
        long nowNs = System.nanoTime();
        long waitedNs = sinceNs == NOTHING_WAITS ? 0 : nowNs - sinceNs;
        if (timer != null) {
            timer.update(waitedNs, TimeUnit.NANOSECONDS);
        } else if (!closed) {
            early.add(waitedNs);
        }
        sinceNs = moreWaits ? nowNs : NOTHING_WAITS;
    }
}
