package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import io.regent.common.HealthFinding;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZKUtil;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * An operator removes a subtree, or empties a znode, under running brokers. The rows share a cluster for as long as
 * they leave it working.
 */
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RemovedZnodesTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A row begins up to two terms itself, and each removed znode may end one. A loop begins ten at once. */
    private static final int MAX_TERMS = 6;

    private static final Map<String, String> SETTINGS = Map.of(
            "authorizer.class.name", "kafka.security.authorizer.AclAuthorizer",
            "super.users", "User:ANONYMOUS",
            "auto.create.topics.enable", "false",
            "controlled.shutdown.enable", "false");

    @TempDir
    private static Path directory;

    private TestCluster cluster;
    private List<BrokerServer> brokers;
    private CuratorFramework zooKeeper;
    private Admin admin;
    private KafkaProducer<String, String> producer;
    private boolean works;

    @BeforeEach
    void startUnlessWorking() throws Exception {
        if (works) {
            return;
        }
        stop();
        cluster = new TestCluster(directory.resolve(newName()));
        brokers = List.of(cluster.start(1, SETTINGS), cluster.start(2, SETTINGS));
        zooKeeper = CuratorFrameworkFactory.newClient(cluster.zooKeeperConnect(), new RetryOneTime(100));
        zooKeeper.start();
        Map<String, Object> client = Map.of(
                "bootstrap.servers",
                TestCluster.address(brokers.getFirst()),
                "retry.backoff.ms",
                "10",
                "max.block.ms",
                TIMEOUT.toMillis());
        admin = Admin.create(client);
        producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
    }

    @AfterAll
    void stop() {
        if (cluster != null) {
            producer.close(Duration.ZERO);
            admin.close(Duration.ZERO);
            zooKeeper.close();
            cluster.close();
        }
    }

    /**
     * T stands for a topic with a record, and a restart follows a removal. Where health names the damage, the operator
     * writes the znodes back.
     */
    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', textBlock = """
            remove  | /admin/delete_topics /config/changes /log_dir_event_notification       |
            remove  | /admin /isr_change_notification /consumers /brokers/seqid /kafka-acl   |
            empty   | /latest_producer_id_block /controller /regent/brokers /regent/commits  |
            remove  | /latest_producer_id_block /feature /controller_epoch /regent           |
            remove  | /config                                                                |
            empty   | /config/topics/T                                                       |
            remove  | /brokers/topics/T /brokers/ids                                         |
            remove  | /brokers                                                               |
            empty   | /controller_epoch                                                      | znode-unreadable
            empty   | /feature                                                               | znode-unreadable
            empty   | /brokers/ids/2                                                         | znode-unreadable
            empty   | /brokers/topics/T                                                      | znode-unreadable
            empty   | /brokers/topics/T/partitions/0/state                                   | znode-unreadable
            remove  | /brokers/topics/T/partitions                                           | state-outdated
            remove  | /kafka-acl-changes                                                     | znode-missing
            remove  | /cluster                                                               | znode-missing
            restart | /config/topics/T                                                       | znode-missing
            """)
    void theClusterRecoversOrNamesTheDamageAndKeepsItsLogs(String action, String patterns, String code)
            throws Exception {
        works = false;
        String topic = createWithRecord();
        if (patterns.contains("partitions")) {
            // The leader epoch rises, as in any cluster that has been in use.
            var reversed = Optional.of(new NewPartitionReassignment(List.of(2, 1)));
            admin.alterPartitionReassignments(Map.of(new TopicPartition(topic, 0), reversed))
                    .all()
                    .get();
            soon().until(() -> admin.describeTopics(List.of(topic))
                            .allTopicNames()
                            .get()
                            .get(topic)
                            .partitions()
                            .getFirst()
                            .replicas()
                            .getFirst()
                            .id()
                    == 2);
        }
        int firstEpoch = controllerEpoch();
        Map<String, byte[]> saved = new LinkedHashMap<>();

        for (String path : Splitter.on(' ').split(patterns.replace("T", topic))) {
            saved.putAll(code == null ? Map.of() : read(path));
            damage(action, path);
        }
        if (action.equals("restart")) {
            brokers.getLast().shutdown();
            brokers = List.of(brokers.getFirst(), cluster.start(2, SETTINGS));
        }
        if (code == null) {
            useCluster();
            beginTerm();
        } else {
            beginTerm();
            soon().untilAsserted(() ->
                    assertThat(findings()).map(HealthFinding::code).contains(code));
            writeBack(saved);
            beginTerm();
        }

        useCluster();
        soon().untilAsserted(() -> assertThat(findings()).isEmpty());
        assertThat(controllerEpoch() - firstEpoch).as("terms").isLessThanOrEqualTo(MAX_TERMS);
        for (int broker : List.of(1, 2)) {
            assertThat(cluster.logs(broker).resolve(topic + "-0/00000000000000000000.log"))
                    .isNotEmptyFile();
        }
        if (zooKeeper.checkExists().forPath("/brokers/topics/" + topic) != null) {
            var end = admin.listOffsets(Map.of(new TopicPartition(topic, 0), OffsetSpec.latest()));
            assertThat(end.all().get().values()).singleElement().matches(found -> found.offset() == 1);
            admin.deleteTopics(List.of(topic)).all().get();
        }
        works = true;
    }

    /** Removes a subtree in one transaction, since brokers create their own znodes again at once. */
    private void damage(String action, String path) {
        soon().untilAsserted(() -> {
            var client = zooKeeper.getZookeeperClient().getZooKeeper();
            client.multi(
                    action.equals("empty")
                            ? List.of(Op.setData(path, new byte[0], -1))
                            : ZKUtil.listSubTreeBFS(client, path).reversed().stream()
                                    .map(each -> Op.delete(each, -1))
                                    .toList());
        });
    }

    private Map<String, byte[]> read(String root) throws Exception {
        Map<String, byte[]> znodes = new LinkedHashMap<>();
        for (String path : ZKUtil.listSubTreeBFS(zooKeeper.getZookeeperClient().getZooKeeper(), root)) {
            znodes.put(path, zooKeeper.getData().forPath(path));
        }
        return znodes;
    }

    private void writeBack(Map<String, byte[]> znodes) throws Exception {
        for (Map.Entry<String, byte[]> znode : znodes.entrySet()) {
            byte[] data = znode.getKey().endsWith("/state")
                    ? Utils.utf8(Utils.utf8(znode.getValue()).replaceFirst("(\"leader_epoch\":)\\d+", "$1100"))
                    : znode.getValue();
            zooKeeper.create().orSetData().forPath(znode.getKey(), data);
        }
    }

    /** Has the controller read everything again. */
    private void beginTerm() throws Exception {
        zooKeeper.delete().quietly().forPath("/controller");
        soon().until(() -> zooKeeper.checkExists().forPath("/controller") != null
                || zooKeeper.getData().forPath("/controller_epoch").length == 0);
    }

    private void useCluster() throws Exception {
        String topic = createWithRecord();
        var retention = new AlterConfigOp(new ConfigEntry("retention.ms", "-1"), AlterConfigOp.OpType.SET);
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        // The client may ask a broker to which the topic has not been announced yet.
        soon().untilAsserted(() -> admin.incrementalAlterConfigs(Map.of(resource, List.of(retention)))
                .all()
                .get());
        var acl = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:alice", "*", AclOperation.READ, AclPermissionType.ALLOW));
        soon().untilAsserted(() -> admin.createAcls(List.of(acl)).all().get());
        var _ = admin.deleteTopics(List.of(topic));
        soon().until(() -> zooKeeper.checkExists().forPath("/brokers/topics/" + topic) == null);
    }

    /** Returns the name of a new topic. An attempt that meets a change of the controller may fail and take effect. */
    private String createWithRecord() throws Exception {
        String name = soon().until(
                        () -> {
                            var topic = new NewTopic(newName(), Map.of(0, List.of(1, 2)));
                            admin.createTopics(List.of(topic)).all().get();
                            return topic.name();
                        },
                        _ -> true);
        producer.send(new ProducerRecord<>(name, "record")).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        return name;
    }

    private static String newName() {
        return UUID.randomUUID().toString();
    }

    private List<HealthFinding> findings() throws Exception {
        List<HealthFinding> findings = new ArrayList<>();
        for (BrokerServer broker : brokers) {
            findings.addAll(cluster.health(broker).findings());
        }
        return findings;
    }

    private int controllerEpoch() throws Exception {
        return Integer.parseInt(Utils.utf8(zooKeeper.getData().forPath("/controller_epoch")));
    }

    private static ConditionFactory soon() {
        return await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptions();
    }
}
