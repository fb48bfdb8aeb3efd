package io.regent.it;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;

/** What a reader of committed records gets. */
final class CommittedRecords {
    private CommittedRecords() {}

    /**
     * The values of a topic's records, in the order of each partition. Waits until all of its transactions have ended.
     */
    static List<String> of(String bootstrap, String topic) {
        return of(Map.of("bootstrap.servers", bootstrap), topic);
    }

    /** The same, for a client with these settings. */
    static List<String> of(Map<String, String> client, String topic) {
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = consumer(client, IsolationLevel.READ_COMMITTED)) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(partition -> new TopicPartition(topic, partition.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = logEnds(client, partitions);
            Awaitility.await("every transaction of " + topic + " is committed or aborted, and read")
                    .atMost(ItCluster.TIMEOUT)
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(200)).forEach(read -> values.add(read.value()));
                        return partitions.stream().allMatch(each -> consumer.position(each) >= ends.get(each));
                    });
        }
        return values;
    }

    /** Where the logs end, whether or not what stands there is committed. */
    static Map<TopicPartition, Long> logEnds(String bootstrap, List<TopicPartition> partitions) {
        return logEnds(Map.of("bootstrap.servers", bootstrap), partitions);
    }

    private static Map<TopicPartition, Long> logEnds(Map<String, String> client, List<TopicPartition> partitions) {
        try (KafkaConsumer<String, String> consumer = consumer(client, IsolationLevel.READ_UNCOMMITTED)) {
            return consumer.endOffsets(partitions);
        }
    }

    private static KafkaConsumer<String, String> consumer(Map<String, String> client, IsolationLevel isolation) {
        return new KafkaConsumer<>(
                Map.<String, Object>copyOf(
                        Settings.merged(client, Map.of(ConsumerConfig.ISOLATION_LEVEL_CONFIG, isolation.toString()))),
                new StringDeserializer(),
                new StringDeserializer());
    }
}
