package io.regent.it.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.ControllerNode;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.host.ColdJvms;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A preferred node with the role controller only joins two brokers under load, stops, returns and is killed. */
@Tag("thorough")
@ColdJvms
class ControllerOnlyIT {

    private static final String TOPIC = "orders";

    @TempDir
    private Path dir;

    @AutoClose
    private ItCluster cluster;

    @AutoClose
    private AckedLoad load;

    @AutoClose
    private ControllerNode controllerNode;

    @BeforeEach
    void startClusterAndLoad() throws Exception {
        cluster = ItCluster.start(2, Map.of());
        controllerNode = new ControllerNode(cluster, dir, ItCluster.SHORT_SESSION);
        createTopic(TOPIC);
        load = AckedLoad.inLargeBursts(cluster, TOPIC);
        load.awaitMore(100);
    }

    @Test
    void itBecomesControllerWithoutLeaderElectionsAndABrokerFollowsWhenItStopsOrDies() throws Exception {
        List<String> leaders = cluster.leadersOf(TOPIC);
        controllerNode.start();
        createTopic("made-by-the-new-controller");
        cluster.awaitMetadata(
                "replicas at brokers only",
                "made-by-the-new-controller",
                metadata -> metadata.size() == 4
                        && metadata.stream().noneMatch(made -> made.replicaIds.contains(ControllerNode.ID)));

        controllerNode.stop();
        assertThat(controllerNode.awaitOtherController()).isIn(1, 2);

        controllerNode.start();
        controllerNode.kill();
        assertThat(controllerNode.awaitOtherController()).isIn(1, 2);

        controllerNode.start();
        load.awaitMore(200);
        assertThat(cluster.leadersOf(TOPIC)).isEqualTo(leaders);
        load.stopAndVerify();
        assertThat(load.failures()).isZero();
        assertThat(controllerNode.hasStoredAnything()).isFalse();
    }

    private void createTopic(String name) throws Exception {
        cluster.create(new NewTopic(name, 4, (short) 2));
    }
}
