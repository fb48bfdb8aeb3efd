package io.regent.it.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ActiveController;
import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.MixedCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.OperatorSteps;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two Regent brokers with an Apache Kafka broker as the controller, as in a Kafka cluster to which Regent brokers are
 * added.
 */
@Tag("thorough")
class KafkaControllerIT {

    private static final int KAFKA = 1;
    private static final int REGENT = 2;
    private static final int OTHER_REGENT = 3;

    @AutoClose
    private static MixedCluster cluster;

    @BeforeAll
    static void startCluster() throws Exception {
        cluster = MixedCluster.startWithController(
                KAFKA,
                3,
                new MixedLauncher().kafka("kafka-3.9", KAFKA),
                Map.of(),
                MixedCluster.withShortSessions(KAFKA, OTHER_REGENT));
    }

    @Test
    void regentBrokersFollowKafkasControllerThroughAClustersLife() throws Exception {
        try (OperatorSteps operator = new OperatorSteps(cluster)) {
            operator.createTopic();
            try (AckedLoad load = AckedLoad.inLargeBursts(cluster.nodes(), OperatorSteps.TOPIC)) {
                load.awaitMore(200);
                operator.forgeController(REGENT);
                operator.expandTopic();
                operator.changeConfigAndAwaitItsEffect();
                operator.shutDownAndRestart(REGENT, load);
                operator.electPreferredLeaders();
                operator.killAndRestart(OTHER_REGENT, load);
                assertThat(load.failures()).isZero();
                operator.electPreferredLeaders();
                operator.movePartitionAlong(KAFKA, REGENT, KAFKA, OTHER_REGENT);
                operator.deleteTopic("moved");

                assertThat(cluster.errorsOf(KAFKA)).as("errors of Kafka").isEmpty();
                assertThat(cluster.errorsOf(REGENT)).as("errors of Regent").isEmpty();

                ActiveController second = cluster.nodes().controller();
                assertThat(second.brokerId()).isEqualTo(KAFKA);
                cluster.nodes().kill(KAFKA);
                cluster.nodes().awaitControllerAfter(second.epoch());
                load.awaitMore(200);
                operator.restart(KAFKA);
                cluster.electController(KAFKA);
                operator.electPreferredLeaders();
                load.awaitMore(200);
                load.stopAndVerify();
                operator.deleteTopic(OperatorSteps.TOPIC);
            }
        }
    }
}
