package io.regent.broker.replica;

import com.yammer.metrics.core.Meter;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.storage.internals.log.LogValidator;
import org.apache.kafka.storage.log.metrics.BrokerTopicMetrics;

/**
 * Counts records, bytes and requests, for each topic and for all together, under the names of Kafka's BrokerTopicMetrics.
 *
 * <p>Any thread may call it. A topic's beans come with the first request, and go when this broker has none of its
 * partitions any more.
 */
public final class TopicTraffic implements LogValidator.MetricsRecorder, AutoCloseable {
    private final BrokerTopicMetrics allTopics = new BrokerTopicMetrics(false);
    private final Map<String, BrokerTopicMetrics> topics = new ConcurrentHashMap<>();

    /** A producer wrote to one partition, successfully or not. */
    public void produceRequested(String topic) {
        mark(topic, BrokerTopicMetrics::totalProduceRequestRate, 1);
    }

    public void appended(String topic, int bytes, long records) {
        mark(topic, BrokerTopicMetrics::bytesInRate, bytes);
        mark(topic, BrokerTopicMetrics::messagesInRate, records);
    }

    /** A write failed for a reason that no ordinary producer causes. */
    public void produceFailed(String topic) {
        mark(topic, BrokerTopicMetrics::failedProduceRequestRate, 1);
    }

    /** Records were refused as too large. */
    public void rejected(String topic, int bytes) {
        mark(topic, BrokerTopicMetrics::bytesRejectedRate, bytes);
    }

    /** A consumer or a follower read one partition, successfully or not. */
    public void fetchRequested(String topic) {
        mark(topic, BrokerTopicMetrics::totalFetchRequestRate, 1);
    }

    /** A read failed for a reason that no ordinary client causes. */
    public void fetchFailed(String topic) {
        mark(topic, BrokerTopicMetrics::failedFetchRequestRate, 1);
    }

    public void sentToConsumer(String topic, int bytes) {
        mark(topic, BrokerTopicMetrics::bytesOutRate, bytes);
    }

    /** @param reassigning whether the follower is being added */
    public void sentToFollower(int bytes, boolean reassigning) {
        allTopics.replicationBytesOutRate().ifPresent(meter -> meter.mark(bytes));
        if (reassigning) {
            allTopics.reassignmentBytesOutPerSec().ifPresent(meter -> meter.mark(bytes));
        }
    }

    /** @param reassigning whether this broker's replica is being added */
    public void replicated(int bytes, boolean reassigning) {
        allTopics.replicationBytesInRate().ifPresent(meter -> meter.mark(bytes));
        if (reassigning) {
            allTopics.reassignmentBytesInPerSec().ifPresent(meter -> meter.mark(bytes));
        }
    }

    /** Records of an old producer were converted to the present format. */
    public void convertedForLog(String topic, int records) {
        mark(topic, BrokerTopicMetrics::produceMessageConversionsRate, records);
    }

    /** Records were converted to the format of an old consumer. */
    public void convertedForConsumer(String topic, int records) {
        mark(topic, BrokerTopicMetrics::fetchMessageConversionsRate, records);
    }

    private void mark(String topic, Function<BrokerTopicMetrics, Meter> meter, long count) {
        meter.apply(allTopics).mark(count);
        meter.apply(topics.computeIfAbsent(topic, name -> new BrokerTopicMetrics(name, false)))
                .mark(count);
    }

    /** Removes the beans of all topics but these. */
    public void retain(Set<String> hosted) {
        topics.keySet().stream()
                .filter(topic -> !hosted.contains(topic))
                .toList()
                .forEach(gone -> topics.remove(gone).close());
    }

    @Override
    public void recordInvalidMagic() {
        allTopics.invalidMagicNumberRecordsPerSec().mark();
    }

    @Override
    public void recordInvalidOffset() {
        allTopics.invalidOffsetOrSequenceRecordsPerSec().mark();
    }

    @Override
    public void recordInvalidSequence() {
        allTopics.invalidOffsetOrSequenceRecordsPerSec().mark();
    }

    @Override
    public void recordInvalidChecksums() {
        allTopics.invalidMessageCrcRecordsPerSec().mark();
    }

    @Override
    public void recordNoKeyCompactedTopic() {
        allTopics.noKeyCompactedTopicRecordsPerSec().mark();
    }

    @Override
    public void close() {
        retain(Set.of());
        allTopics.close();
    }
}
