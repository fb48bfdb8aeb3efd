package io.regent.it.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.ControllerNode;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.TransactionalLoad;
import io.regent.local.cluster.NodeName;
import io.regent.testing.TcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three Apache Kafka brokers under a Regent controller recover by themselves from failures that hit all of them at
 * once.
 */
@Tag("thorough")
class KafkaUnderRegentIT {
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    /** Longer than the detection of a death takes, shorter than a session. */
    private static final Duration REJECTED = Duration.ofSeconds(10);

    private static final Duration FULL_ISR_WITHIN = Duration.ofMinutes(1);
    private static final AtomicInteger TOPICS = new AtomicInteger();
    private static final List<TcpProxy> PROXIES = new ArrayList<>();

    @TempDir
    private static Path directory;

    @AutoClose
    private static ItCluster cluster;

    @AutoClose
    private static ControllerNode controller;

    private final String topic = "precious-" + TOPICS.incrementAndGet();

    @BeforeAll
    static void startKafkaUnderRegent() throws Exception {
        Map<String, String> settings = Map.of(
                // A preferred leader election would hide a partition that the controller has forgotten.
                "auto.leader.rebalance.enable", "false",
                "transaction.state.log.num.partitions", "6",
                "transaction.abort.timed.out.transaction.cleanup.interval.ms", "1000");
        cluster =
                ItCluster.startZooKeeperFor(BROKERS.size(), settings, new MixedLauncher().kafka("kafka-3.9", 1, 2, 3));
        for (int broker : BROKERS) {
            advertiseProxyOf(broker);
            cluster.startBroker(broker);
        }
        cluster.awaitServing(1, 2, 3);
        controller = new ControllerNode(cluster, directory, ItCluster.SHORT_SESSION);
        controller.start();
    }

    private static void advertiseProxyOf(int broker) throws IOException {
        NodeName node = NodeName.broker(broker);
        TcpProxy proxy = TcpProxy.onTestPort(cluster.local().portOf(node));
        PROXIES.add(proxy);
        Files.writeString(
                cluster.local().files().properties(node),
                "\nadvertised.listeners=PLAINTEXT://127.0.0.1:" + proxy.port() + "\n",
                StandardOpenOption.APPEND);
    }

    @AfterAll
    static void closeProxies() throws IOException {
        for (TcpProxy proxy : PROXIES) {
            proxy.close();
        }
    }

    @Test
    void brokersWhoseConnectionsAreRejectedForAWhileServeAgainByThemselves() throws Exception {
        createTopic();
        try (AckedLoad load = new AckedLoad(cluster.bootstrap(), topic);
                ZooKeeperView zooKeeper = cluster.zooKeeper()) {
            load.awaitMore(200);
            for (TcpProxy proxy : PROXIES) {
                proxy.reject();
            }
            Awaitility.await("all registrations kept")
                    .during(REJECTED)
                    .atMost(REJECTED.multipliedBy(2))
                    .until(() -> zooKeeper.brokers().equals(BROKERS));
            for (TcpProxy proxy : PROXIES) {
                proxy.accept();
            }
            load.awaitMore(500);
            cluster.awaitIsr(topic, 3);
            load.stopAndVerify();
            assertThat(load.failures()).isZero();
        }
    }

    @Tag("long")
    @RepeatedTest(4)
    void everyIsrIsFullAgainEachTimeThatAllWereKilled() throws Exception {
        killAllAndAwaitFullIsrs();
    }

    @Test
    void everyIsrIsFullAgainAfterAllBrokersAndZooKeeperWereKilledAtOnce() throws Exception {
        killAllAndAwaitFullIsrs();
    }

    private void killAllAndAwaitFullIsrs() throws Exception {
        createTopic();
        try (AckedLoad load = new AckedLoad(cluster.bootstrap(), topic)) {
            load.awaitMore(200);
            BROKERS.forEach(cluster::kill);
            cluster.stopZooKeeper();
            cluster.startZooKeeper();
            startBrokersOneAfterTheOther();
            cluster.awaitIsr(topic, 3, FULL_ISR_WITHIN);
            load.awaitMore(200);
            load.stopAndVerify();
        }
    }

    private void createTopic() throws Exception {
        cluster.create(new NewTopic(topic, 12, (short) 3).configs(Map.of("min.insync.replicas", "2")));
    }

    private static void startBrokersOneAfterTheOther() {
        for (int broker : BROKERS) {
            // Kafka's brokers do not start while their earlier session lasts.
            cluster.awaitUnregistered(broker);
            cluster.startBroker(broker);
            cluster.awaitServing(broker);
        }
    }

    @Test
    void noTransactionHangsAfterTheControllerWasKilledWithAllBrokersAndZooKeeper() throws Exception {
        int partitions = 30;
        cluster.create(new NewTopic(topic, partitions, (short) 3));
        try (TransactionalLoad load = new TransactionalLoad(cluster.bootstrap(), topic, partitions)) {
            load.awaitMore(50);
            cluster.stopZooKeeper();
            controller.kill();
            BROKERS.forEach(cluster::kill);
        }
        cluster.startZooKeeper();
        BROKERS.forEach(cluster::awaitUnregistered);
        controller.start();
        startBrokersOneAfterTheOther();
        cluster.awaitIsr(topic, 3);
        cluster.awaitIsr("__transaction_state", 3);
        try (Admin admin = cluster.admin()) {
            Awaitility.await("every transaction is committed or aborted")
                    .atMost(ItCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(endOffsets(admin, partitions, IsolationLevel.READ_COMMITTED))
                            .isEqualTo(endOffsets(admin, partitions, IsolationLevel.READ_UNCOMMITTED)));
        }
    }

    private List<Long> endOffsets(Admin admin, int count, IsolationLevel level)
            throws ExecutionException, InterruptedException {
        List<TopicPartition> partitions = IntStream.range(0, count)
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
        var ends = admin.listOffsets(
                partitions.stream().collect(Collectors.toMap(each -> each, each -> OffsetSpec.latest())),
                new ListOffsetsOptions(level));
        List<Long> offsets = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            offsets.add(ends.partitionResult(partition).get().offset());
        }
        return offsets;
    }
}
