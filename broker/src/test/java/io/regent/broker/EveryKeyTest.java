package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.broker.api.BrokerApis;
import io.regent.broker.config.ConfigLayers;
import io.regent.broker.config.DynamicConfig;
import io.regent.broker.config.DynamicKeys;
import io.regent.broker.config.KeysWithoutEffect;
import io.regent.broker.security.sasl.ListenerValues;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * No key of Apache Kafka is taken and ignored: a part of a running broker reads it, or it is refused, or it is on the
 * list of {@link KeysWithoutEffect}. Kafka's {@link AbstractConfig} records what is read; reads by the checks of values
 * do not count.
 */
@Tag("thorough")
class EveryKeyTest {
    private static final Map<String, String> REFUSED = Map.of(
            "process.roles",
            "broker",
            "remote.log.storage.system.enable",
            "true",
            "zookeeper.metadata.migration.enable",
            "true");

    /** Keys that are read before the start or from a copy, by the test that shows their effect. */
    private static final Map<String, List<String>> SHOWN_BY = Map.of(
            "ServerPropertiesIT",
            List.of(
                    "listeners",
                    "advertised.listeners",
                    "listener.security.protocol.map",
                    "inter.broker.listener.name",
                    "security.inter.broker.protocol"),
            "ZooKeeperLoginTest",
            BrokerConfig.definitions().keySet().stream()
                    .filter(key ->
                            key.matches("(regent\\.)?zookeeper\\.(ssl\\..*|sasl\\..*|set\\.acl|clientCnxnSocket)"))
                    .toList(),
            "ProtectedEndpointTest",
            List.of("regent.admin.ssl.enable", "regent.admin.users"),
            "PluginsTest",
            List.of("metric.reporters", "auto.include.jmx.reporter"),
            "QuotaPluginsTest",
            List.of("principal.builder.class"),
            "YammerReportersIT",
            List.of("kafka.metrics.polling.interval.secs"));

    /** These are read from a copy of a listener's values, most by Kafka's own classes. */
    private static final Pattern OF_A_SECURED_LISTENER =
            Pattern.compile("ssl\\..*|sasl\\..*|connections\\.max\\.reauth\\.ms"
                    + "|connection\\.failed\\.authentication\\.delay\\.ms|regent\\.login\\.timeout\\.ms");

    /**
     * {@code DynamicListenersTest} shows the effect of a change; the last one applies to listeners that open
     * afterwards.
     */
    private static final List<String> OF_THE_SET_OF_LISTENERS =
            List.of("listeners", "advertised.listeners", "listener.security.protocol.map", "principal.builder.class");

    private static final DynamicKeys KEYS = new DynamicKeys(BrokerConfig.definitions());
    private static final Set<String> READ = new TreeSet<>();
    private static final Set<String> READ_AT_A_CHANGE = new TreeSet<>();

    @BeforeAll
    static void runABroker(@TempDir Path dir) throws Exception {
        TestCluster cluster = new TestCluster(dir);
        BrokerConfig config = BrokerConfig.fromMap(Map.of(
                        "zookeeper.connect",
                        cluster.zooKeeperConnect(),
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0",
                        "log.dir",
                        dir.toString(),
                        "log.cleaner.dedupe.buffer.size",
                        "2097152",
                        "offsets.topic.num.partitions",
                        "1",
                        "offsets.topic.replication.factor",
                        "1",
                        "transaction.state.log.num.partitions",
                        "1",
                        "transaction.state.log.replication.factor",
                        "1",
                        "transaction.state.log.min.isr",
                        "1"))
                .with(Map.of(
                        "group.initial.rebalance.delay.ms",
                        "0",
                        "delegation.token.secret.key",
                        "a secret",
                        "group.coordinator.threads",
                        "1",
                        "controlled.shutdown.retry.backoff.ms",
                        "1",
                        "replica.socket.receive.buffer.bytes",
                        "100000"));
        readOf(config).clear();
        BrokerServer broker = BrokerServer.start(config);
        try {
            useGroupsAndTransactions(TestCluster.address(broker));
            change(broker, config.with(Map.of()));
            // A replica elsewhere that cannot lead makes the shutdown pause and try again.
            BrokerServer other = cluster.start(2, Map.of("regent.node.roles", "broker"));
            try (Admin admin = TestCluster.admin(broker)) {
                await().atMost(Duration.ofSeconds(60))
                        .until(() -> broker.liveBrokerIds().contains(2));
                admin.createTopics(List.of(new NewTopic("shared", Map.of(0, List.of(broker.brokerId(), 2)))))
                        .all()
                        .get();
            } finally {
                other.shutdown();
            }
        } finally {
            broker.shutdown();
        }
        readOf(config).forEach(key -> READ.add((String) key));
    }

    private static void useGroupsAndTransactions(String address) {
        try (var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", address, "transactional.id", "t"),
                        new StringSerializer(),
                        new StringSerializer());
                var consumer = new KafkaConsumer<>(
                        Map.of("bootstrap.servers", address, "group.id", "g"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            producer.initTransactions();
            consumer.subscribe(List.of(producer.partitionsFor("orders").get(0).topic()));
            await().pollInSameThread()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> consumer.poll(Duration.ofMillis(50)).isEmpty()
                            && !consumer.assignment().isEmpty());
            consumer.commitSync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)));
        }
    }

    private static void change(BrokerServer broker, BrokerConfig next) throws ReflectiveOperationException {
        Object dynamic = BrokerParts.field(BrokerParts.find(broker, BrokerApis.class), "dynamicConfig");
        readOf(next).clear();
        for (Object listener : (List<?>) field(DynamicConfig.class, "listeners", dynamic)) {
            ((DynamicConfig.Listener) listener)
                    .configured(
                            new ConfigLayers(((DynamicConfig) dynamic).layers().fixed(), Map.of(), Map.of(), next));
        }
        readOf(next).forEach(key -> READ_AT_A_CHANGE.add((String) key));
        for (Object plugin : (List<?>) field(DynamicConfig.class, "plugins", dynamic)) {
            READ_AT_A_CHANGE.addAll(((Reconfigurable) plugin).reconfigurableConfigs());
        }
    }

    private static Set<?> readOf(AbstractConfig config) throws ReflectiveOperationException {
        return (Set<?>) field(AbstractConfig.class, "used", config);
    }

    private static Object field(Class<?> type, String name, Object of) throws ReflectiveOperationException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(of);
    }

    private static Stream<String> keysWithEffect() {
        return BrokerConfig.definitions().keySet().stream()
                .filter(key -> KeysWithoutEffect.reason(key).isEmpty());
    }

    @Test
    void everyKeyIsReadOrRefusedOrListed() {
        assertThat(keysWithEffect()
                        .filter(key -> !READ.contains(key)
                                && !REFUSED.containsKey(key)
                                && !OF_A_SECURED_LISTENER.matcher(key).matches()
                                && SHOWN_BY.values().stream().noneMatch(keys -> keys.contains(key))))
                .isEmpty();
    }

    @Test
    void everyDynamicKeyIsReadAgainAtAChange() {
        assertThat(keysWithEffect().filter(key -> KEYS.refusal(key, true).isEmpty()))
                .isNotEmpty()
                .filteredOn(key -> !READ_AT_A_CHANGE.contains(key)
                        && !OF_THE_SET_OF_LISTENERS.contains(key)
                        && !OF_A_SECURED_LISTENER.matcher(key).matches())
                .isEmpty();
    }

    @Test
    void aListenerGetsEveryKeyOfTlsAndSasl() {
        BrokerConfig config = BrokerConfig.fromMap(Map.of(
                "zookeeper.connect",
                "127.0.0.1:2181",
                "listeners",
                "SSL://127.0.0.1:0",
                "inter.broker.listener.name",
                "SSL"));
        assertThat(keysWithEffect().filter(OF_A_SECURED_LISTENER.asMatchPredicate()))
                .isNotEmpty()
                .isSubsetOf(ListenerValues.of(config, config.interBrokerListenerName())
                        .keySet());
    }

    @Test
    void aRefusalNamesItsKey() {
        REFUSED.forEach((key, value) -> assertThatThrownBy(
                        () -> BrokerConfig.fromMap(Map.of("zookeeper.connect", "127.0.0.1:2181", key, value)))
                .hasMessageContaining(key + "=" + value));
        BrokerConfig.definitions()
                .keySet()
                .forEach(key ->
                        KEYS.refusal(key, true).ifPresent(why -> assertThat(why).contains(key)));
    }
}
