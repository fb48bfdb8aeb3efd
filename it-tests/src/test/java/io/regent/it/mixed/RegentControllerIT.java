package io.regent.it.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ActiveController;
import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.OperatorSteps;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two Apache Kafka brokers with a Regent broker as the controller. */
@Tag("thorough")
class RegentControllerIT {

    private static final int REGENT = 1;
    private static final int KAFKA = 2;
    private static final int OTHER_KAFKA = 3;

    @AutoClose
    private static MixedCluster cluster;

    @BeforeAll
    static void startCluster() throws Exception {
        cluster = MixedCluster.startWithController(
                REGENT,
                3,
                new MixedLauncher().kafka("kafka-3.9", KAFKA, OTHER_KAFKA),
                Map.of(),
                MixedCluster.withShortSessions(REGENT, OTHER_KAFKA));
    }

    @Test
    void kafkaBrokersFollowRegentsControllerThroughAClustersLife() throws Exception {
        try (OperatorSteps operator = new OperatorSteps(cluster)) {
            operator.createTopic();
            try (AckedLoad load = AckedLoad.inLargeBursts(cluster.nodes(), OperatorSteps.TOPIC)) {
                load.awaitMore(200);
                commandsListBothKindsOfBrokers();
                operator.expandTopic();
                operator.changeConfigAndAwaitItsEffect();
                operator.shutDownAndRestart(KAFKA, load);
                operator.electPreferredLeaders();
                operator.killAndRestart(OTHER_KAFKA, load);
                assertThat(load.failures()).isZero();
                operator.electPreferredLeaders();
                operator.movePartitionAlong(KAFKA, REGENT, KAFKA, OTHER_KAFKA);
                operator.deleteTopic("moved");
                load.awaitMore(200);

                assertThat(cluster.errorsOf(KAFKA)).as("errors of Kafka").isEmpty();
                assertThat(cluster.errorsOf(OTHER_KAFKA)).as("errors of Kafka").isEmpty();

                ActiveController first = cluster.nodes().controller();
                assertThat(first.brokerId()).isEqualTo(REGENT);
                cluster.nodes().kill(REGENT);
                ActiveController second = cluster.nodes().awaitControllerAfter(first.epoch());
                assertThat(second.brokerId()).isIn(KAFKA, OTHER_KAFKA);
                load.awaitMore(200);
                operator.restart(REGENT);
                cluster.electController(REGENT);
                operator.electPreferredLeaders();
                load.awaitMore(200);
                load.stopAndVerify();
                operator.deleteTopic(OperatorSteps.TOPIC);
            }
        }
        assertThat(cluster.errorsOf(REGENT)).as("errors of Regent").isEmpty();
    }

    private static void commandsListBothKindsOfBrokers() {
        TypedCommands commands =
                new TypedCommands("--timeout 60s -b " + cluster.nodes().bootstrap());
        Awaitility.await().atMost(ItCluster.TIMEOUT).untilAsserted(() -> {
            assertThat(commands.succeed("brokers"))
                    .containsPattern("broker, active controller +Regent ")
                    .contains("Kafka 3.9.x on 2,3");
            assertThat(commands.succeed("clients --topic " + OperatorSteps.TOPIC))
                    .contains("apache-kafka-java", "Broker 1 has watched since", "the clients of brokers 2,3 (Kafka");
        });
    }
}
