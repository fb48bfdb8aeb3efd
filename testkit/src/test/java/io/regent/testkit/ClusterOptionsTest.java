package io.regent.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.testing.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Topics at the start, and fixed ports. */
@Tag("thorough")
class ClusterOptionsTest {
    @Test
    void topicsHaveTheirShapeAndTakeWritesWithoutARetryWhenStartReturns() throws Exception {
        try (RegentCluster cluster = RegentCluster.builder()
                        .property("auto.create.topics.enable", "false")
                        .property("num.partitions", "2")
                        .topic("plain")
                        .topic("wide", 20)
                        .topic("single", 1, 1)
                        .topic("table", 3, 2, Map.of("cleanup.policy", "compact"))
                        .start();
                var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrapServers(), "retries", "0"),
                        new StringSerializer(),
                        new StringSerializer());
                Admin admin = Admin.create(cluster.clientProperties())) {
            for (int partition = 19; partition >= 0; partition--) {
                assertThat(producer.send(new ProducerRecord<>("wide", partition, "key", "value"))
                                .get()
                                .offset())
                        .isZero();
            }

            assertThat(admin.describeTopics(List.of("plain", "wide", "single", "table"))
                            .allTopicNames()
                            .get()
                            .values())
                    .map(topic -> topic.name() + " " + topic.partitions().size() + "x"
                            + topic.partitions().getFirst().replicas().size())
                    .containsExactlyInAnyOrder("plain 2x3", "wide 20x3", "single 1x1", "table 3x2");
            ConfigResource table = new ConfigResource(ConfigResource.Type.TOPIC, "table");
            Config settings = admin.describeConfigs(List.of(table)).all().get().get(table);
            assertThat(settings.get("cleanup.policy").value()).isEqualTo("compact");
        }
    }

    @Test
    void aTopicThatTheBrokersRefuseFailsTheStartWithItsNameAndTheReason() {
        assertThatIllegalArgumentException()
                .isThrownBy(RegentCluster.builder().brokers(1).topic("orders", 1, 2)::start)
                .withMessageContainingAll("topic orders cannot be created", "larger than available brokers");
    }

    @Test
    void numbersThatCannotBeRightAreRefusedBeforeAnythingStarts() {
        RegentCluster.Builder builder = RegentCluster.builder();

        refused(() -> builder.topic("orders", 0), "topic orders needs at least one partition, not 0");
        refused(() -> builder.topic("orders", 1, -1), "the replication factor of topic orders");
        refused(() -> builder.topic("orders", 1, 65_537), "not 65537");
        refused(() -> builder.firstPort(0), "a port must be from 1 to 65535, not 0");
        refused(() -> builder.zookeeperPort(65_536), "not 65536");
        refused(builder.firstPort(65_534)::start, "up to 65536");
        refused(builder.firstPort(9092).zookeeperPort(9094)::start, "zookeeperPort(9094) is among them");
        refused(builder.zookeeper("127.0.0.1:1")::start, "with zookeeper(...) it has none");
    }

    @Test
    void fixedPortsAreUsedRefusedWhileTakenAndFreeAfterwards() throws IOException {
        int first = threeConsecutivePorts();
        RegentCluster.Builder builder =
                RegentCluster.builder().brokers(2).firstPort(first).zookeeperPort(first + 2);

        try (ServerSocket other = new ServerSocket(first + 1, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(builder::start)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContainingAll(
                            "broker 2 cannot listen on 127.0.0.1:" + other.getLocalPort(), "firstPort(...)");
        }
        try (RegentCluster cluster = builder.start()) {
            assertThat(cluster.bootstrapServers()).isEqualTo("127.0.0.1:%d,127.0.0.1:%d", first, first + 1);
            assertThat(cluster.zookeeperConnect()).isEqualTo("127.0.0.1:" + (first + 2));
            assertThatThrownBy(builder::start).hasMessageContainingAll("ZooKeeper cannot listen", "zookeeperPort(...)");
        }
        builder.start().close();
    }

    private static int threeConsecutivePorts() {
        return Stream.generate(() -> TestPorts.next(3))
                .limit(100)
                .filter(ports -> ports.getLast() == ports.getFirst() + 2)
                .findFirst()
                .orElseThrow()
                .getFirst();
    }

    private static void refused(Runnable call, String message) {
        assertThatIllegalArgumentException().isThrownBy(call::run).withMessageContaining(message);
    }
}
