package io.regent.broker.api.topic;

import io.regent.common.AttemptLimit;
import io.regent.common.HealthFinding;
import java.time.Duration;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pauses the creation of topics on first use while this broker is short of heap, descriptors or mappings, so that a
 * client that names ever new topics does not take the rest. Thread-safe.
 */
public final class TopicRoom {
    private static final Logger LOG = LoggerFactory.getLogger(TopicRoom.class);

    /** With fewer partitions a shortage has another cause, such as the application around an embedded broker. */
    static final int MIN_PARTITIONS = 1_000;

    private final IntSupplier partitions;
    private final Supplier<List<HealthFinding>> shortages;
    private final AttemptLimit logLines = AttemptLimit.oncePer(Duration.ofMinutes(1));

    /**
     * @param partitions counts the partitions of the cluster
     * @param shortages returns the health warnings about this process
     */
    public TopicRoom(IntSupplier partitions, Supplier<List<HealthFinding>> shortages) {
        this.partitions = partitions;
        this.shortages = shortages;
    }

    boolean admits(String topic) {
        if (Topic.isInternal(topic) || partitions.getAsInt() < MIN_PARTITIONS) {
            return true;
        }
        List<HealthFinding> reasons = shortages.get();
        if (!reasons.isEmpty() && logLines.tryAcquire(Time.SYSTEM.hiResClockMs())) {
            LOG.warn(
                    "Topics such as {} are not created on first use, because {}",
                    topic,
                    reasons.getFirst().sentence());
        }
        return reasons.isEmpty();
    }
}
