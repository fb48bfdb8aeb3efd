package io.regent.broker.replica;

import com.yammer.metrics.core.Meter;
import io.regent.broker.metrics.MetricGroup;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.kafka.storage.internals.log.LogValidator;

/**
 * Counts records, bytes and requests, for each topic and for all together, under the names of Kafka's
 * BrokerTopicMetrics.
 *
 * <p>Any thread may call it. A topic's beans come with the first request, and go when this broker has none of its
 * partitions any more.
 */
public final class TopicTraffic implements LogValidator.MetricsRecorder, AutoCloseable {
    private enum Rate {
        MESSAGES_IN("MessagesInPerSec", "messages"),
        BYTES_IN("BytesInPerSec", "bytes"),
        BYTES_OUT("BytesOutPerSec", "bytes"),
        BYTES_REJECTED("BytesRejectedPerSec", "bytes"),
        REPLICATION_IN("ReplicationBytesInPerSec", "bytes"),
        REPLICATION_OUT("ReplicationBytesOutPerSec", "bytes"),
        REASSIGNMENT_IN("ReassignmentBytesInPerSec", "bytes"),
        REASSIGNMENT_OUT("ReassignmentBytesOutPerSec", "bytes"),
        PRODUCES("TotalProduceRequestsPerSec", "requests"),
        FETCHES("TotalFetchRequestsPerSec", "requests"),
        FAILED_PRODUCES("FailedProduceRequestsPerSec", "requests"),
        FAILED_FETCHES("FailedFetchRequestsPerSec", "requests"),
        PRODUCE_CONVERSIONS("ProduceMessageConversionsPerSec", "requests"),
        FETCH_CONVERSIONS("FetchMessageConversionsPerSec", "requests"),
        NO_KEY("NoKeyCompactedTopicRecordsPerSec", "requests"),
        INVALID_MAGIC("InvalidMagicNumberRecordsPerSec", "requests"),
        INVALID_CRC("InvalidMessageCrcRecordsPerSec", "requests"),
        INVALID_OFFSET_OR_SEQUENCE("InvalidOffsetOrSequenceRecordsPerSec", "requests");

        final String bean;
        final String eventType;

        Rate(String bean, String eventType) {
            this.bean = bean;
            this.eventType = eventType;
        }
    }

    /** The meters of one topic, or of all. Each is created when it is first needed. */
    private final class Meters {
        private final Map<String, String> tags;
        private final AtomicReferenceArray<Meter> byRate = new AtomicReferenceArray<>(Rate.values().length);

        Meters(Map<String, String> tags) {
            this.tags = tags;
        }

        @SuppressWarnings("EnumOrdinal") // an index that is never stored
        void mark(Rate rate, long count) {
            Meter meter = byRate.get(rate.ordinal());
            if (meter == null) {
                meter = metrics.meter(rate.bean, rate.eventType, tags);
                byRate.set(rate.ordinal(), meter);
            }
            meter.mark(count);
        }

        void remove() {
            for (Rate rate : Rate.values()) {
                metrics.remove(rate.bean, tags);
            }
        }
    }

    private final MetricGroup metrics = new MetricGroup("kafka.server", "BrokerTopicMetrics");
    private final Meters allTopics = new Meters(Map.of());
    private final Map<String, Meters> topics = new ConcurrentHashMap<>();

    /** The beans of all topics together exist from the start. */
    public TopicTraffic() {
        for (Rate rate : Rate.values()) {
            allTopics.mark(rate, 0);
        }
    }

    /** A producer wrote to one partition, successfully or not. */
    public void produceRequested(String topic) {
        mark(topic, Rate.PRODUCES, 1);
    }

    public void appended(String topic, int bytes, long records) {
        mark(topic, Rate.BYTES_IN, bytes);
        mark(topic, Rate.MESSAGES_IN, records);
    }

    /** A write failed for a reason that no ordinary producer causes. */
    public void produceFailed(String topic) {
        mark(topic, Rate.FAILED_PRODUCES, 1);
    }

    /** Records were refused as too large. */
    public void rejected(String topic, int bytes) {
        mark(topic, Rate.BYTES_REJECTED, bytes);
    }

    /** A consumer or a follower read one partition, successfully or not. */
    public void fetchRequested(String topic) {
        mark(topic, Rate.FETCHES, 1);
    }

    /** A read failed for a reason that no ordinary client causes. */
    public void fetchFailed(String topic) {
        mark(topic, Rate.FAILED_FETCHES, 1);
    }

    public void sentToConsumer(String topic, int bytes) {
        mark(topic, Rate.BYTES_OUT, bytes);
    }

    /** @param reassigning whether the follower is being added */
    public void sentToFollower(int bytes, boolean reassigning) {
        allTopics.mark(Rate.REPLICATION_OUT, bytes);
        if (reassigning) {
            allTopics.mark(Rate.REASSIGNMENT_OUT, bytes);
        }
    }

    /** @param reassigning whether this broker's replica is being added */
    public void replicated(int bytes, boolean reassigning) {
        allTopics.mark(Rate.REPLICATION_IN, bytes);
        if (reassigning) {
            allTopics.mark(Rate.REASSIGNMENT_IN, bytes);
        }
    }

    /** Records of an old producer were converted to the present format. */
    public void convertedForLog(String topic, int records) {
        mark(topic, Rate.PRODUCE_CONVERSIONS, records);
    }

    /** Records were converted to the format of an old consumer. */
    public void convertedForConsumer(String topic, int records) {
        mark(topic, Rate.FETCH_CONVERSIONS, records);
    }

    private void mark(String topic, Rate rate, long count) {
        allTopics.mark(rate, count);
        if (topic.isEmpty()) {
            // Clients may name such a topic. Its beans would have the names of those for all topics, and take them
            // along when they go.
            return;
        }
        Meters meters = topics.get(topic);
        if (meters == null) {
            meters = topics.computeIfAbsent(topic, name -> new Meters(Map.of("topic", name)));
        }
        meters.mark(rate, count);
    }

    /** Removes the beans of all topics but these. */
    public void retain(Set<String> hosted) {
        topics.keySet().stream()
                .filter(topic -> !hosted.contains(topic))
                .toList()
                .forEach(this::forget);
    }

    /** Removes the beans of a topic, so that a later topic of its name counts from zero. */
    public void forget(String topic) {
        Optional.ofNullable(topics.remove(topic)).ifPresent(Meters::remove);
    }

    @Override
    public void recordInvalidMagic() {
        allTopics.mark(Rate.INVALID_MAGIC, 1);
    }

    @Override
    public void recordInvalidOffset() {
        allTopics.mark(Rate.INVALID_OFFSET_OR_SEQUENCE, 1);
    }

    @Override
    public void recordInvalidSequence() {
        allTopics.mark(Rate.INVALID_OFFSET_OR_SEQUENCE, 1);
    }

    @Override
    public void recordInvalidChecksums() {
        allTopics.mark(Rate.INVALID_CRC, 1);
    }

    @Override
    public void recordNoKeyCompactedTopic() {
        allTopics.mark(Rate.NO_KEY, 1);
    }

    @Override
    public void close() {
        metrics.close();
    }
}
