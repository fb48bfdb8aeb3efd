package io.regent.it.storage;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.curator.test.TestingServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.zookeeper.ZooKeeper;

/**
 * ZooKeeper and brokers in this JVM, whose data is in one directory. The class uses only promised classes of Regent, so
 * it runs both with the released commit that writes the data and with today's code. One thread.
 */
final class StoredNodes implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(2);
    static final String NEVER = Integer.toString(Integer.MAX_VALUE);

    /** The data is opened years after it was written, so no record, offset or transaction may expire. */
    private static final Map<String, String> SETTINGS = Map.of(
            "log.retention.ms",
            "-1",
            "offsets.retention.minutes",
            NEVER,
            "transaction.abort.timed.out.transaction.cleanup.interval.ms",
            NEVER,
            "log.cleaner.enable",
            "false",
            "offsets.topic.num.partitions",
            "1",
            "offsets.topic.replication.factor",
            "1",
            "transaction.state.log.num.partitions",
            "1",
            "transaction.state.log.replication.factor",
            "1",
            "transaction.state.log.min.isr",
            "1",
            "zookeeper.session.timeout.ms",
            "40000");

    private final Path directory;
    private final TestingServer zooKeeper;
    private final NavigableMap<Integer, BrokerServer> brokers = new TreeMap<>();

    StoredNodes(Path directory) throws Exception {
        this.directory = directory;
        this.zooKeeper = new TestingServer(
                TestPorts.next(),
                Files.createDirectories(directory.resolve("zookeeper")).toFile(),
                true);
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    String zooKeeper() {
        return zooKeeper.getConnectString();
    }

    JsonNode znode(String path) throws Exception {
        try (ZooKeeper client = connect()) {
            return new ObjectMapper().readTree(client.getData(path, false, null));
        }
    }

    /** The names of the znodes in which earlier releases stored their claims. */
    List<String> claims() throws Exception {
        try (ZooKeeper client = connect()) {
            return client.getChildren("/regent/eligible", false);
        }
    }

    void awaitNoClaims() {
        await().atMost(TIMEOUT).until(this::claims, List::isEmpty);
    }

    private ZooKeeper connect() throws IOException {
        return new ZooKeeper(zooKeeper(), 30_000, event -> {});
    }

    void start(int id, Map<String, String> overrides) {
        Map<String, String> settings = new HashMap<>(SETTINGS);
        settings.put("broker.id", Integer.toString(id));
        settings.put("listeners", "PLAINTEXT://127.0.0.1:" + TestPorts.next());
        settings.put("log.dirs", file("broker-" + id).toString());
        settings.put("zookeeper.connect", zooKeeper());
        settings.put("controlled.shutdown.retry.backoff.ms", "10");
        settings.putAll(overrides);
        brokers.put(id, BrokerServer.start(BrokerConfig.fromMap(settings)));
    }

    void stop(int id) {
        brokers.remove(id).shutdown();
    }

    void stopZooKeeperFor(Duration outage) throws Exception {
        zooKeeper.stop();
        // The time itself is the fault, so there is no condition to wait for.
        Thread.sleep(outage);
        zooKeeper.restart();
    }

    /** The address of this listener of broker 1. */
    String address(String listener) {
        return brokers.get(1).listeners().stream()
                .filter(each -> each.startsWith(listener + "://"))
                .map(each -> each.replace(listener + "://", ""))
                .findFirst()
                .orElseThrow();
    }

    /** The settings of a client without a login. */
    Map<String, Object> client(Map<String, Object> overrides) {
        Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", address("PLAINTEXT")));
        settings.putAll(overrides);
        return settings;
    }

    Admin admin() {
        return Admin.create(client(Map.of()));
    }

    KafkaProducer<String, String> producer(Map<String, Object> overrides) {
        return new KafkaProducer<>(client(overrides), new StringSerializer(), new StringSerializer());
    }

    void configureFirstBroker(String key, String value) throws Exception {
        try (Admin admin = admin()) {
            AlterConfigOp set = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, "1"), List.of(set)))
                    .all()
                    .get();
        }
    }

    /** The values that a consumer with {@code read_committed} can read now. */
    List<String> committedValues(TopicPartition partition) {
        return StoredData.read(client(Map.of("isolation.level", "read_committed")), partition).stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    @Override
    public void close() throws IOException {
        brokers.descendingMap().values().forEach(BrokerServer::shutdown);
        // Closing the server would delete its data.
        zooKeeper.stop();
    }
}
