package io.regent.broker.replica.control;

import static io.regent.broker.replica.control.TestRecords.batch;
import static io.regent.broker.replica.control.TestRecords.produce;
import static org.assertj.core.api.Assertions.assertThat;

import com.yammer.metrics.core.Meter;
import com.yammer.metrics.core.MetricName;
import io.regent.broker.replica.TopicTraffic;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.apache.kafka.storage.log.metrics.BrokerTopicMetrics;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TopicTrafficTest {
    private static final String OF_THE_TOPIC =
            "kafka.server:type=BrokerTopicMetrics,name=(\\w+),topic=" + TestBroker.TOPIC;

    @TempDir
    Path dir;

    /** What the topic's beans have counted, by name. */
    private static Map<String, Long> counts() {
        Map<String, Long> counts = new TreeMap<>();
        KafkaYammerMetrics.defaultRegistry().allMetrics().forEach((name, metric) -> {
            if (name.getMBeanName().matches(OF_THE_TOPIC)) {
                counts.put(name.getName(), ((Meter) metric).count());
            }
        });
        return counts;
    }

    @Test
    void aRefusedBatchCountsAsRejectedAndNotAsFailed() throws Exception {
        try (TestBroker broker = new TestBroker(1, dir)) {
            broker.topicConfig.put("max.message.bytes", "100");
            broker.lead(1, 1);

            assertThat(produce(broker, 1, "x".repeat(200)).join().error).isEqualTo(Errors.MESSAGE_TOO_LARGE);

            assertThat(counts())
                    .containsOnly(Map.entry("TotalProduceRequestsPerSec", 1L), Map.entry("BytesRejectedPerSec", (long)
                            batch("x".repeat(200)).sizeInBytes()));
        }
    }

    @Test
    void aDamagedBatchIsCounted() throws Exception {
        try (TestBroker broker = new TestBroker(1, dir)) {
            broker.lead(1, 1);
            MemoryRecords damaged = batch("value");
            damaged.buffer().put(damaged.sizeInBytes() - 2, (byte) '!');

            broker.replicas
                    .appends()
                    .append(TestRecords.clientRequest((short) 1, 1_000, false, Map.of(TestBroker.PARTITION, damaged)))
                    .join();

            Meter checksums = (Meter) KafkaYammerMetrics.defaultRegistry().allMetrics().entrySet().stream()
                    .filter(metric -> metric.getKey().getName().equals("InvalidMessageCrcRecordsPerSec"))
                    .findFirst()
                    .orElseThrow()
                    .getValue();
            assertThat(checksums.count()).isEqualTo(1);
        }
    }

    @Test
    void theBeansOfATopicGoWithItsLastPartitionHere() throws Exception {
        try (TestBroker broker = new TestBroker(1, dir)) {
            broker.lead(1, 1);
            produce(broker, 1, "value").join();
            assertThat(counts()).containsEntry("MessagesInPerSec", 1L);

            broker.stopReplica(1, true);

            assertThat(counts()).isEmpty();
        }
    }

    @Test
    void theBeansOfADeletedTopicGoFromABrokerWithoutAReplica() throws Exception {
        try (TestBroker broker = new TestBroker(1, dir)) {
            broker.announceLeader(2);
            produce(broker, 1, "value").join();
            broker.announceLeader(3);
            assertThat(counts()).isNotEmpty();

            broker.announceLeader(TestBroker.LEADER_DURING_DELETE);

            assertThat(counts()).isEmpty();
        }
    }

    @Test
    void aTopicThatReplacesAnotherCountsFromZero() throws Exception {
        try (TestBroker broker = new TestBroker(1, dir)) {
            broker.lead(1, 1);
            produce(broker, 1, "former").join();
            broker.topicIds.put(TestBroker.TOPIC, Uuid.randomUuid());
            broker.lead(0, 1);

            produce(broker, 1, "new").join();

            assertThat(counts()).containsEntry("MessagesInPerSec", 1L);
        }
    }

    @Test
    void theBeansOfAllTopicsAreKafkas() {
        BrokerTopicMetrics kafkas = new BrokerTopicMetrics(false);
        Map<String, String> expected = eventTypesOfAllTopics();
        kafkas.close();

        try (TopicTraffic _ = new TopicTraffic()) {
            assertThat(eventTypesOfAllTopics()).isNotEmpty().isEqualTo(expected);
        }
    }

    private static Map<String, String> eventTypesOfAllTopics() {
        Map<String, String> types = new TreeMap<>();
        KafkaYammerMetrics.defaultRegistry().allMetrics().forEach((name, metric) -> {
            if (name.getType().equals("BrokerTopicMetrics") && !name.hasScope()) {
                types.put(name.getMBeanName(), ((Meter) metric).eventType());
            }
        });
        return types;
    }

    @Test
    void aTopicWithoutANameTakesNoBeanOfAllTopicsAlong() {
        try (TopicTraffic traffic = new TopicTraffic()) {
            traffic.sentToConsumer("", 0);

            traffic.retain(Set.of());

            assertThat(KafkaYammerMetrics.defaultRegistry().allMetrics().keySet())
                    .extracting(MetricName::getMBeanName)
                    .contains("kafka.server:type=BrokerTopicMetrics,name=BytesOutPerSec");
        }
    }
}
