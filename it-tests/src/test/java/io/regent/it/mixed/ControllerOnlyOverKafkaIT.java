package io.regent.it.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.ControllerNode;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.KafkaTool;
import io.regent.it.fixtures.MixedCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.OperatorSteps;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A preferred Regent node with the role controller only is added to a running cluster of Apache Kafka brokers, and
 * removed again.
 */
@Tag("thorough")
class ControllerOnlyOverKafkaIT {

    private static final int KAFKA = 1;
    private static final int OTHER_KAFKA = 2;
    private static final String UNTOUCHED = "untouched";

    @TempDir
    private Path directory;

    @AutoClose
    private MixedCluster cluster;

    @AutoClose
    private ControllerNode controllerNode;

    @AutoClose
    private ZooKeeperView zooKeeper;

    @AutoClose
    private Admin admin;

    @BeforeEach
    void startKafka() throws Exception {
        cluster = MixedCluster.startWithController(
                KAFKA, 2, new MixedLauncher().kafka("kafka-3.9", KAFKA, OTHER_KAFKA), Map.of());
        controllerNode = new ControllerNode(cluster.nodes(), directory, ItCluster.SHORT_SESSION);
        zooKeeper = cluster.nodes().zooKeeper();
        admin = cluster.nodes().admin();
    }

    @Test
    void itControlsKafkasBrokersAndHandsThemBackWithNothingLost() throws Exception {
        try (OperatorSteps operator = new OperatorSteps(cluster)) {
            operator.createTopic();
            operator.create(UNTOUCHED, List.of(List.of(KAFKA, OTHER_KAFKA), List.of(OTHER_KAFKA, KAFKA)));
            try (AckedLoad load = AckedLoad.inLargeBursts(cluster.nodes(), OperatorSteps.TOPIC)) {
                load.awaitMore(200);
                becomesController();
                load.awaitMore(100);

                operator.expandTopic();
                changeConfigByTool();
                operator.changeConfigAndAwaitItsEffect();
                operator.movePartitionAlong(KAFKA, OTHER_KAFKA, KAFKA);
                operator.deleteTopic("moved");
                operator.shutDownAndRestart(OTHER_KAFKA, load);
                operator.electPreferredLeaders();
                assertThat(cluster.nodes().controller().brokerId()).isEqualTo(ControllerNode.ID);
                assertThat(cluster.errorsOf(KAFKA)).as("errors of Kafka").isEmpty();
                assertThat(cluster.errorsOf(OTHER_KAFKA)).as("errors of Kafka").isEmpty();

                losesTheTerm(controllerNode::kill);
                load.awaitMore(100);
                becomesController();
                losesTheTerm(() -> {
                    controllerNode.stop();
                    assertThat(zooKeeper.controller().brokerId())
                            .as("it has given up the term, and does not hold it until its session ends")
                            .isNotEqualTo(ControllerNode.ID);
                });
                load.awaitMore(100);
                load.stopAndVerify();
                assertThat(load.failures()).isZero();
            }
        }
        assertThat(controllerNode.hasStoredAnything()).isFalse();
    }

    /** Starts the node: no partition leader changes, and clients see it as the controller, but not as a broker. */
    private void becomesController() throws Exception {
        List<String> before = leaders();
        controllerNode.start();
        awaitController(true, ControllerNode.ID);
        assertThat(zooKeeper.brokers()).containsExactly(KAFKA, OTHER_KAFKA);
        String topic = "made-under-" + cluster.nodes().controller().epoch();
        cluster.nodes().create(new NewTopic(topic, 4, (short) 2));
        cluster.nodes()
                .awaitMetadata(
                        "the new topic at brokers only",
                        topic,
                        metadata -> metadata.size() == 4
                                && metadata.stream().noneMatch(made -> made.replicaIds.contains(ControllerNode.ID)));
        assertThat(leaders()).isEqualTo(before);
    }

    private interface End {
        void begin() throws Exception;
    }

    private void losesTheTerm(End end) throws Exception {
        List<String> before = leaders();
        end.begin();
        int successor = controllerNode.awaitOtherController();
        assertThat(successor).isIn(KAFKA, OTHER_KAFKA);
        awaitController(false, KAFKA, OTHER_KAFKA);
        assertThat(leaders()).isEqualTo(before);
    }

    private void awaitController(boolean listsControllerNode, Integer... any) {
        Awaitility.await("clients know the controller")
                .atMost(ItCluster.TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> {
                    DescribeClusterResult metadata = admin.describeCluster();
                    assertThat(metadata.controller().get().id()).isIn((Object[]) any);
                    assertThat(metadata.nodes().get().stream()
                                    .map(Node::id)
                                    .toList()
                                    .contains(ControllerNode.ID))
                            .isEqualTo(listsControllerNode);
                });
    }

    /** The leader and leader epoch of each partition in ZooKeeper. */
    private List<String> leaders() throws Exception {
        List<String> leaders = new ArrayList<>(cluster.nodes().leadersOf(OperatorSteps.TOPIC));
        leaders.addAll(cluster.nodes().leadersOf(UNTOUCHED));
        return leaders;
    }

    private void changeConfigByTool() throws Exception {
        String printed = KafkaTool.CONFIGS.on(
                cluster.nodes(),
                "--entity-type",
                "topics",
                "--entity-name",
                UNTOUCHED,
                "--alter",
                "--add-config",
                "retention.ms=60000000");
        assertThat(printed).contains("Completed updating config for topic " + UNTOUCHED);
    }
}
