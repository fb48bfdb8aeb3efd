package io.regent.it.mixed;

import static org.assertj.core.api.Assertions.assertThat;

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
 * Brokers of Apache Kafka 3.0 beside a Regent broker that is their controller. It is the oldest line that Regent's
 * brokers replicate with.
 */
@Tag("long")
class OldKafkaIT {

    private static final int REGENT = 1;
    private static final int KAFKA = 2;
    private static final int OTHER_KAFKA = 3;

    @AutoClose
    private static MixedCluster cluster;

    @BeforeAll
    static void startCluster() throws Exception {
        cluster = MixedCluster.startWithController(
                REGENT, 3, new MixedLauncher().kafka("kafka-3.0", KAFKA, OTHER_KAFKA), Map.of());
    }

    @Test
    void brokersOfKafka30FollowRegentsController() throws Exception {
        try (OperatorSteps operator = new OperatorSteps(cluster)) {
            operator.createTopic();
            try (AckedLoad load = AckedLoad.inLargeBursts(cluster.nodes(), OperatorSteps.TOPIC)) {
                load.awaitMore(200);
                operator.expandTopic();
                operator.shutDownAndRestart(KAFKA, load);
                operator.electPreferredLeaders();
                operator.movePartitionAlong(KAFKA, REGENT, OTHER_KAFKA);
                operator.deleteTopic("moved");
                load.stopAndVerify();
                assertThat(load.failures()).isZero();
            }
        }
        assertThat(cluster.nodes().controller().brokerId()).isEqualTo(REGENT);
        assertThat(cluster.errorsOf(KAFKA)).as("errors of Kafka").isEmpty();
    }
}
