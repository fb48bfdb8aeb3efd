package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;

/**
 * The data that a broker of commit 1b3762d has stored, and a check that a broker has all of it. It uses only Kafka's
 * clients, so that {@code main} can write the data to a broker of that commit.
 */
final class StoredData {
    /** Two partitions with several segments, written by two idempotent producers in two leader epochs. */
    private static final String PLAIN = "orders";

    /** One partition that the cleaner has compacted. */
    private static final String COMPACTED = "customers";

    private static final String GROUP = "billing";
    private static final TopicPartition WHOLE = new TopicPartition(PLAIN, 0);
    private static final TopicPartition BEGINNING_DELETED = new TopicPartition(PLAIN, 1);
    private static final TopicPartition CUSTOMERS = new TopicPartition(COMPACTED, 0);
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int RECORDS = 30;
    private static final int DELETED = 5;
    private static final int KEYS = 4;

    /**
     * In the year 2100: a broker drops a producer's state a day after its last record, and these records are read years
     * after they were written.
     */
    private static final long TIMESTAMP_MS = 4_102_444_800_000L;

    private static final ClientQuotaEntity CLIENT = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "till"));
    private static final Map<String, Double> QUOTA = Map.of("producer_byte_rate", 1_000_000.0);
    private static final Map<String, String> PLAIN_CONFIG = Map.of("segment.bytes", "1024", "retention.ms", "-1");
    private static final Map<String, String> COMPACTED_CONFIG =
            Map.of("cleanup.policy", "compact", "segment.bytes", "1024", "min.cleanable.dirty.ratio", "0.01");

    private final Map<String, Object> client;

    StoredData(String bootstrap) {
        this.client = Map.of("bootstrap.servers", bootstrap);
    }

    /** Arguments: {@code BOOTSTRAP first}, and after a restart of the broker {@code BOOTSTRAP second}. */
    public static void main(String[] arguments) throws Exception {
        StoredData data = new StoredData(arguments[0]);
        if (arguments[1].equals("first")) {
            data.createTopics();
            data.write(0, RECORDS / 2);
        } else {
            data.write(RECORDS / 2, RECORDS);
            data.deleteCommitAndAwaitTheCleaner();
        }
    }

    private void createTopics() throws Exception {
        try (Admin admin = Admin.create(client)) {
            admin.createTopics(List.of(
                            new NewTopic(PLAIN, 2, (short) 1).configs(PLAIN_CONFIG),
                            new NewTopic(COMPACTED, 1, (short) 1).configs(COMPACTED_CONFIG)))
                    .all()
                    .get();
            List<ClientQuotaAlteration.Op> quota = QUOTA.entrySet().stream()
                    .map(limit -> new ClientQuotaAlteration.Op(limit.getKey(), limit.getValue()))
                    .toList();
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(CLIENT, quota)))
                    .all()
                    .get();
        }
    }

    private void write(int from, int to) throws Exception {
        try (KafkaProducer<String, String> producer = producer()) {
            for (int i = from; i < to; i++) {
                for (TopicPartition partition : List.of(WHOLE, BEGINNING_DELETED)) {
                    send(producer, partition, TIMESTAMP_MS, "key", value(partition, i));
                }
                send(producer, CUSTOMERS, null, "customer-" + i % KEYS, value(CUSTOMERS, i));
            }
        }
    }

    private static String value(TopicPartition partition, int number) {
        return partition + " has this as its record number " + number;
    }

    private KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
    }

    private static RecordMetadata send(
            KafkaProducer<String, String> producer,
            TopicPartition partition,
            Long timestampMs,
            String key,
            String value)
            throws Exception {
        return producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), timestampMs, key, value))
                .get(30, TimeUnit.SECONDS);
    }

    private void deleteCommitAndAwaitTheCleaner() throws Exception {
        try (Admin admin = Admin.create(client)) {
            admin.deleteRecords(Map.of(BEGINNING_DELETED, RecordsToDelete.beforeOffset(DELETED)))
                    .all()
                    .get();
        }
        Map<String, Object> member = new HashMap<>(client);
        member.put("group.id", GROUP);
        member.put("auto.offset.reset", "earliest");
        member.put("enable.auto.commit", false);
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(member, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(PLAIN));
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
            consumer.commitSync(committed());
        }
        Awaitility.await().atMost(PATIENCE).until(() -> read(CUSTOMERS).size() < RECORDS / 2);
    }

    private static Map<TopicPartition, OffsetAndMetadata> committed() {
        return Map.of(
                WHOLE, new OffsetAndMetadata(17, "after lunch"),
                BEGINNING_DELETED, new OffsetAndMetadata(RECORDS));
    }

    /** Checks that all stored data is there, and that the broker can append to it. */
    void verify() throws Exception {
        List<ConsumerRecord<String, String>> whole = read(WHOLE);
        assertThat(whole).extracting(ConsumerRecord::value).isEqualTo(values(WHOLE, 0));
        assertThat(read(BEGINNING_DELETED))
                .extracting(ConsumerRecord::value)
                .isEqualTo(values(BEGINNING_DELETED, DELETED));
        Map<String, String> customers = new HashMap<>();
        read(CUSTOMERS).forEach(entry -> customers.put(entry.key(), entry.value()));
        assertThat(customers.values())
                .containsExactlyInAnyOrderElementsOf(values(CUSTOMERS, 0).subList(RECORDS - KEYS, RECORDS));

        List<Integer> epochs = whole.stream()
                .map(stored -> stored.leaderEpoch().orElseThrow())
                .distinct()
                .toList();
        assertThat(epochs).as("leader epochs of the records").hasSize(2).isSorted();
        try (Admin admin = Admin.create(client)) {
            assertThat(admin.listConsumerGroupOffsets(GROUP)
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .isEqualTo(committed());
            assertThat(setBy(admin, PLAIN)).isEqualTo(PLAIN_CONFIG);
            assertThat(setBy(admin, COMPACTED)).isEqualTo(COMPACTED_CONFIG);
            assertThat(admin.describeClientQuotas(ClientQuotaFilter.all())
                            .entities()
                            .get())
                    .isEqualTo(Map.of(CLIENT, QUOTA));
            assertThat(admin.describeProducers(List.of(WHOLE))
                            .partitionResult(WHOLE)
                            .get()
                            .activeProducers())
                    .extracting(ProducerState::lastSequence)
                    .containsExactly(RECORDS / 2 - 1, RECORDS / 2 - 1);
            assertThat(admin.listOffsets(Map.of(WHOLE, OffsetSpec.earliest()))
                            .partitionResult(WHOLE)
                            .get()
                            .leaderEpoch())
                    .as("the first of the log's leader epochs")
                    .contains(epochs.get(0));
        }
        try (KafkaProducer<String, String> producer = producer()) {
            assertThat(send(producer, WHOLE, TIMESTAMP_MS, "key", "one more").offset())
                    .isEqualTo(RECORDS);
        }
        ConsumerRecord<String, String> last = read(WHOLE).get(RECORDS);
        assertThat(last.leaderEpoch().orElseThrow()).isGreaterThanOrEqualTo(epochs.get(1));
    }

    private static List<String> values(TopicPartition partition, int from) {
        return IntStream.range(from, RECORDS).mapToObj(i -> value(partition, i)).toList();
    }

    private static Map<String, String> setBy(Admin admin, String topic) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        Config config = admin.describeConfigs(List.of(resource)).all().get().get(resource);
        Map<String, String> set = new HashMap<>();
        config.entries().stream()
                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .forEach(entry -> set.put(entry.name(), entry.value()));
        return set;
    }

    private List<ConsumerRecord<String, String>> read(TopicPartition partition) {
        return read(client, partition);
    }

    /** All records of a partition, up to its current end. */
    static List<ConsumerRecord<String, String>> read(Map<String, Object> client, TopicPartition partition) {
        Collection<TopicPartition> one = List.of(partition);
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(one);
            long end = consumer.endOffsets(one).get(partition);
            consumer.seekToBeginning(one);
            Awaitility.await().atMost(PATIENCE).until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
                return consumer.position(partition) >= end;
            });
        }
        return records;
    }
}
