package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.broker.network.TestClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DeleteTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaEntity;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker whose users and quotas come from plug-ins, as its clients feel it. */
@Tag("thorough")
public class QuotaPluginsTest {
    private static final Map<String, Double> QUOTAS = new ConcurrentHashMap<>();
    private static final Set<String> SEEN_TOPICS = ConcurrentHashMap.newKeySet();

    @TempDir
    private static Path dir;

    private static TestCluster cluster;
    private static BrokerServer broker;
    private static Admin admin;

    /** Names users after their listener. */
    public static final class ListenerUsers extends DefaultKafkaPrincipalBuilder {
        public ListenerUsers() {
            super(null, null);
        }

        @Override
        public KafkaPrincipal build(AuthenticationContext context) {
            return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, context.listenerName());
        }
    }

    /** Gives each client the quotas of the user named {@code USER-CLIENT}. */
    public static final class JoinedNames implements ClientQuotaCallback {
        @Override
        public void configure(Map<String, ?> config) {}

        @Override
        public Map<String, String> quotaMetricTags(ClientQuotaType type, KafkaPrincipal user, String clientId) {
            return Map.of("joined", user.getName() + "-" + clientId);
        }

        @Override
        public Double quotaLimit(ClientQuotaType type, Map<String, String> tags) {
            return QUOTAS.get(type + tags.get("joined"));
        }

        @Override
        public void updateQuota(ClientQuotaType type, ClientQuotaEntity entity, double value) {
            QUOTAS.put(type + entity.configEntities().get(0).name(), value);
        }

        @Override
        public void removeQuota(ClientQuotaType type, ClientQuotaEntity entity) {
            QUOTAS.remove(type + entity.configEntities().get(0).name());
        }

        @Override
        public boolean quotaResetRequired(ClientQuotaType type) {
            return false;
        }

        @Override
        public boolean updateClusterMetadata(Cluster now) {
            return SEEN_TOPICS.addAll(now.topics());
        }

        @Override
        public void close() {
            SEEN_TOPICS.clear();
        }
    }

    @BeforeAll
    static void start() throws Exception {
        cluster = new TestCluster(dir);
        broker = cluster.start(
                1,
                Map.of(
                        "listener.name.plaintext.principal.builder.class",
                        ListenerUsers.class.getName(),
                        "client.quota.callback.class",
                        JoinedNames.class.getName(),
                        "quota.window.num",
                        "2"));
        admin = TestCluster.admin(broker);
        admin.createTopics(List.of(topic("orders", 1))).all().get();
    }

    @AfterAll
    static void thePluginIsClosedWithTheBroker() {
        admin.close();
        cluster.close();
        assertThat(SEEN_TOPICS).isEmpty();
    }

    @Test
    void thePluginSeesTheCluster() {
        await().until(() -> SEEN_TOPICS.contains("orders"));
    }

    @Test
    void validMutationsCountAndThoseOverTheQuotaAreRefused() throws Exception {
        setQuota("tool", "controller_mutation_rate", 0.001);
        try (Admin tool = Admin.create(client("tool"))) {
            tool.createTopics(List.of(topic("tried", 5)), new CreateTopicsOptions().validateOnly(true))
                    .all()
                    .get();
            assertThatThrownBy(tool.createTopics(List.of(topic("orders", 5))).all()::get)
                    .hasCauseInstanceOf(TopicExistsException.class);
            assertRefused(tool.createTopics(
                            List.of(topic("new-a", 2), topic("new-b", 2)),
                            new CreateTopicsOptions().retryOnQuotaViolation(false))
                    .all());
        }
        assertThat(admin.listTopics().names().get())
                .filteredOn(name -> name.startsWith("new-"))
                .hasSize(1);
        // A throttled connection rests, so each request needs a new one.
        try (Admin tool = Admin.create(client("tool"))) {
            assertRefused(tool.createPartitions(
                            Map.of("orders", NewPartitions.increaseTo(2)),
                            new CreatePartitionsOptions().retryOnQuotaViolation(false))
                    .all());
        }
        assertDeletionRefused("tool");
        assertThat(admin.describeTopics(List.of("orders"))
                        .allTopicNames()
                        .get()
                        .get("orders")
                        .partitions())
                .hasSize(1);
    }

    @Test
    void mutationsWithinTheQuotaAreMade() throws Exception {
        setQuota("modest", "controller_mutation_rate", 100);
        try (Admin tool = Admin.create(client("modest"))) {
            tool.createTopics(List.of(topic("passing", 1))).all().get();
            tool.createPartitions(Map.of("passing", NewPartitions.increaseTo(2)))
                    .all()
                    .get();
            assertThat(tool.describeTopics(List.of("passing"))
                            .allTopicNames()
                            .get()
                            .get("passing")
                            .partitions())
                    .hasSize(2);
            tool.deleteTopics(List.of("passing")).all().get();
            assertThat(tool.listTopics().names().get()).doesNotContain("passing");
        }
    }

    @Test
    void aTopicThatIsCreatedOnFirstUseCountsAsAMutation() throws Exception {
        setQuota("writer", "controller_mutation_rate", 0.001);
        write("writer", "used", 1);
        assertDeletionRefused("writer");
    }

    @Test
    void aConsumerWhoseFetchesAreWithheldMissesNoRecord() throws Exception {
        write("anybody", "orders", 3);
        setQuota("reader", "consumer_byte_rate", 25_000);
        try (var consumer =
                new KafkaConsumer<>(client("reader"), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(new TopicPartition("orders", 0)));
            consumer.seekToBeginning(List.of());
            List<Long> offsets = new ArrayList<>();
            await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> offsets.add(record.offset()));
                assertThat(offsets).containsExactly(0L, 1L, 2L);
            });
        }
    }

    @Test
    void aFetchOverTheQuotaGetsNothingButItsThrottleTime() throws Exception {
        write("anybody", "backlog", 1);
        setQuota("test-client", "consumer_byte_rate", 100);
        var fromStart = new FetchRequest.PartitionData(Uuid.ZERO_UUID, 0, -1, 1 << 20, Optional.empty());
        FetchRequest fetch = FetchRequest.Builder.forConsumer(
                        (short) 12, 0, 1, Map.of(new TopicPartition("backlog", 0), fromStart))
                .metadata(FetchMetadata.INITIAL)
                .build();
        await().untilAsserted(() -> {
            try (TestClient client = new TestClient(Utils.getPort(TestCluster.address(broker)))) {
                FetchResponse response = (FetchResponse) client.call(fetch, 1);
                assertThat(response.data().responses()).isEmpty();
                assertThat(response.throttleTimeMs()).isPositive();
                assertThat(response.sessionId()).isEqualTo(FetchMetadata.INVALID_SESSION_ID);
            }
        });
    }

    /** The debt would last for hours. Without responses, the producer does not pause by itself. */
    @Test
    void aWriteFarBeyondItsQuotaIsAppendedAndItsConnectionResumesWhenTheQuotaIsRaised() throws Exception {
        write("anybody", "raised", 1);
        setQuota("indebted", "producer_byte_rate", 1);
        write("indebted", "raised", 1);
        Map<String, Object> settings = new HashMap<>(client("indebted"));
        settings.put("acks", "0");
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>("raised", new byte[10_000])).get();
            awaitEndOffset("raised", 3);
            producer.send(new ProducerRecord<>("raised", new byte[1])).get();

            setQuota("indebted", "producer_byte_rate", 1_000_000);

            awaitEndOffset("raised", 4);
        }
    }

    private static void awaitEndOffset(String topic, long offset) {
        TopicPartition partition = new TopicPartition(topic, 0);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                                .partitionResult(partition)
                                .get()
                                .offset()
                        == offset);
    }

    @Test
    void aProducerThatPausesByItselfContinuesWhenItsQuotaIsRaised() throws Exception {
        write("anybody", "paused", 1);
        setQuota("pausing", "producer_byte_rate", 1);
        try (var producer =
                new KafkaProducer<>(client("pausing"), new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>("paused", new byte[10_000])).get();
            assertThat(metric(producer, "produce-throttle-time-max")).isEqualTo(5_000);

            setQuota("pausing", "producer_byte_rate", 1_000_000);

            var sent = producer.send(new ProducerRecord<>("paused", new byte[1]));
            assertThat(sent.get(1, TimeUnit.MINUTES).offset()).isEqualTo(2);
        }
    }

    private static double metric(KafkaProducer<?, ?> producer, String name) {
        return producer.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals(name))
                .mapToDouble(metric -> (double) metric.metricValue())
                .max()
                .orElseThrow();
    }

    private static void write(String clientId, String topic, int records) throws Exception {
        try (var producer =
                new KafkaProducer<>(client(clientId), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>(topic, new byte[10_000])).get();
            }
        }
    }

    private static void assertDeletionRefused(String clientId) {
        try (Admin tool = Admin.create(client(clientId))) {
            assertRefused(tool.deleteTopics(List.of("orders"), new DeleteTopicsOptions().retryOnQuotaViolation(false))
                    .all());
        }
    }

    private static void assertRefused(KafkaFuture<Void> mutation) {
        assertThatThrownBy(mutation::get)
                .cause()
                .isInstanceOfSatisfying(
                        ThrottlingQuotaExceededException.class,
                        refusal -> assertThat(refusal.throttleTimeMs()).isBetween(1, 5_000));
    }

    private static void setQuota(String clientId, String key, double value) throws Exception {
        String user = "PLAINTEXT-" + clientId;
        var entity = new org.apache.kafka.common.quota.ClientQuotaEntity(Map.of("user", user));
        admin.alterClientQuotas(
                        List.of(new ClientQuotaAlteration(entity, List.of(new ClientQuotaAlteration.Op(key, value)))))
                .all()
                .get();
        await().until(() -> QUOTAS.keySet().stream().anyMatch(name -> name.endsWith(user)));
    }

    private static Map<String, Object> client(String id) {
        return Map.of("bootstrap.servers", TestCluster.address(broker), "client.id", id);
    }

    private static NewTopic topic(String name, int partitions) {
        return new NewTopic(name, partitions, (short) 1);
    }
}
