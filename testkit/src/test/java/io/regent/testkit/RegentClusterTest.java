package io.regent.testkit;

import static io.regent.testkit.Orders.PATIENCE;
import static io.regent.testkit.Orders.TOPIC;
import static io.regent.testkit.Orders.admin;
import static io.regent.testkit.Orders.awaitInSync;
import static io.regent.testkit.Orders.describe;
import static io.regent.testkit.Orders.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.regent.broker.cluster.controller.ControlledShutdownRequester;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.ObjectName;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("thorough")
class RegentClusterTest {
    private static final Set<String> THREADS_BEFORE = threads();

    @Test
    void aTopicWithAReplicaOnEachBrokerIsThereAtOnce() throws Exception {
        try (RegentCluster cluster = RegentCluster.builder()
                        .brokers(3)
                        .property("num.partitions", "6")
                        .start();
                Admin admin = admin(cluster)) {
            write(cluster);

            // A follower may fetch before it has the topic's metadata.
            TopicDescription topic =
                    await().atMost(PATIENCE).ignoreExceptions().until(() -> describe(admin), Objects::nonNull);
            assertThat(topic.partitions()).hasSize(6);
            assertThat(topic.partitions())
                    .allSatisfy(
                            partition -> assertThat(ids(partition.replicas())).containsExactlyInAnyOrder(1, 2, 3));
            assertThat(admin.describeCluster()
                            .controller()
                            .get(10, TimeUnit.SECONDS)
                            .id())
                    .isEqualTo(cluster.controllerId());
        }
    }

    @Test
    void theOthersReplaceAControllerThatHangsUntilItIsStarted() throws Exception {
        try (RegentCluster cluster = RegentCluster.builder().start();
                Admin admin = admin(cluster)) {
            write(cluster);
            int hung = cluster.controllerId();

            cluster.hang(hung);

            await().atMost(PATIENCE).until(() -> cluster.controllerId() != hung);
            write(cluster);
            awaitInSync(admin, 2);
            cluster.start(hung);
            awaitInSync(admin, 3);
        }
    }

    @Test
    void aStoppedControllerHasHandedOverItsLeadersWhenStopReturns() throws Exception {
        try (RegentCluster cluster = RegentCluster.builder().topic(TOPIC, 6).start()) {
            int stopped = cluster.controllerId();

            cluster.stop(stopped);

            try (Admin admin = admin(cluster)) {
                assertThat(describe(admin).partitions()).allSatisfy(partition -> {
                    assertThat(partition.leader().id()).isPositive().isNotEqualTo(stopped);
                    assertThat(ids(partition.isr())).hasSize(2).doesNotContain(stopped);
                });
                assertThat(cluster.controllerId()).isNotEqualTo(stopped);
                cluster.start(stopped);
                awaitInSync(admin, 3);
            }
        }
    }

    @Test
    void stopAsksTheControllerToMoveLeadersWhileKillAndCloseDoNot() {
        Logger requester = (Logger) LoggerFactory.getLogger(ControlledShutdownRequester.class);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        requester.setLevel(Level.INFO);
        requester.addAppender(logged);
        try (RegentCluster cluster = RegentCluster.builder().topic(TOPIC, 3).start()) {
            cluster.stop(1);
            cluster.kill(2);
        } finally {
            requester.detachAppender(logged);
            requester.setLevel(null);
        }

        assertThat(logged.list)
                .map(ILoggingEvent::getMessage)
                .containsOnlyOnce("The controller has moved all leaders away");
    }

    @Test
    void aSingleBrokerCommitsTransactions() throws Exception {
        try (RegentCluster cluster = RegentCluster.builder().brokers(1).start();
                var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrapServers(), "transactional.id", "alone"),
                        new StringSerializer(),
                        new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            var written = producer.send(new ProducerRecord<>(TOPIC, "value"));
            producer.commitTransaction();

            assertThat(written.get().offset()).isZero();
        }
    }

    @Test
    void whatABrokerCannotDoNowIsAClearError() {
        try (RegentCluster cluster = RegentCluster.builder().brokers(2).start()) {
            for (int unknown : List.of(0, 3)) {
                assertThatThrownBy(() -> cluster.kill(unknown))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessage("there is no broker " + unknown + " in this cluster, only [1, 2]");
            }
            refused(() -> cluster.start(1), "broker 1 is already running");
            cluster.hang(1);
            refused(() -> cluster.hang(1), "broker 1 is already hanging");
            refused(() -> cluster.stop(1), "broker 1 is hanging; resume it with start(...), or use kill(...)");
            cluster.kill(1);
            refused(() -> cluster.kill(1), "broker 1 is down");
            refused(() -> cluster.hang(1), "broker 1 is down");
            refused(() -> cluster.stop(1), "broker 1 is down");
            cluster.start(1);
            cluster.kill(1);
        }
    }

    @Test
    void aClosedClusterSaysSoAndCanBeClosedAgain() {
        RegentCluster cluster = RegentCluster.builder().brokers(1).start();
        cluster.close();
        cluster.close();
        refused(cluster::bootstrapServers, "the cluster is closed");
        refused(cluster::killController, "the cluster is closed");
        refused(() -> cluster.start(1), "the cluster is closed");
    }

    @Test
    void clustersStandBesideEachOther() throws Exception {
        RegentCluster.Builder builder = RegentCluster.builder().brokers(1);
        try (RegentCluster first = builder.start();
                RegentCluster second = builder.start()) {
            write(first);
            first.killController();

            assertThat(write(second)).isZero();
            assertThat(second.controllerId()).isEqualTo(1);
        }
    }

    @Test
    void aClusterUsesAGivenZooKeeperAndLeavesItsTopicsThere() throws Exception {
        try (RegentCluster other = RegentCluster.builder().brokers(1).start()) {
            String connect = other.zookeeperConnect() + "/mine";
            RegentCluster.Builder builder =
                    RegentCluster.builder().brokers(1).zookeeper(connect).topic(TOPIC);
            try (RegentCluster cluster = builder.start()) {
                assertThat(cluster.zookeeperConnect()).isEqualTo(connect);
                write(cluster);
            }
            try (RegentCluster next = builder.start();
                    Admin admin = admin(next)) {
                await().atMost(PATIENCE)
                        .untilAsserted(() ->
                                assertThat(admin.listTopics().names().get()).contains(TOPIC));
            }
        }
    }

    @Test
    void nothingIsLeftOfAClosedCluster() throws Exception {
        // Kafka's classes register two beans once for the whole JVM.
        RegentCluster.builder().brokers(1).start().close();
        Set<Path> files = files();
        Set<ObjectName> beans = beans();

        RegentCluster cluster = RegentCluster.builder().start();
        String addresses = cluster.zookeeperConnect() + "," + cluster.bootstrapServers();
        write(cluster);
        cluster.kill(1);
        cluster.hang(2);
        cluster.close();

        assertThat(files()).isEqualTo(files);
        for (String address : addresses.split(",", -1)) {
            int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
        }
        assertThat(beans()).isEqualTo(beans);
        await().pollInSameThread()
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(threads()).isSubsetOf(THREADS_BEFORE));
    }

    @Test
    void aWrongPropertyIsAnErrorWithTheReasonAndLeavesNothing() throws Exception {
        Set<Path> files = files();
        assertThatThrownBy(() -> RegentCluster.builder()
                        .property("num.partitions", "many")
                        .start())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("num.partitions");
        assertThat(files()).isEqualTo(files);

        RegentCluster.Builder builder = RegentCluster.builder();
        assertThatThrownBy(() -> builder.property("listeners", "PLAINTEXT://:9092"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("listeners");
        assertThatThrownBy(() -> builder.brokers(0)).isInstanceOf(IllegalArgumentException.class);
    }

    private static void refused(Runnable call, String message) {
        assertThatThrownBy(call::run).isInstanceOf(IllegalStateException.class).hasMessage(message);
    }

    /** The directories of this JVM's clusters. Other JVMs run tests beside it. */
    private static Set<Path> files() throws IOException {
        String prefix = "regent-testkit-" + ProcessHandle.current().pid() + "-";
        try (Stream<Path> files = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .collect(Collectors.toSet());
        }
    }

    private static Set<ObjectName> beans() {
        return ManagementFactory.getPlatformMBeanServer().queryNames(null, null);
    }

    /** Without those that the JDK and JUnit keep for everybody. */
    private static Set<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> Stream.of("ForkJoinPool.commonPool", "CompletableFuture", "junit-")
                        .noneMatch(name::startsWith))
                .collect(Collectors.toSet());
    }

    private static List<Integer> ids(List<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }
}
