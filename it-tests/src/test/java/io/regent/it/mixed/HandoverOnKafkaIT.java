package io.regent.it.mixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.connect.BrokerProbe;
import io.regent.it.fixtures.ControllerNode;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.local.cluster.NodeName;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's brokers give and receive leaders in several steps of Regent's controller. */
@Tag("long")
class HandoverOnKafkaIT {
    @Test
    void oneRequestHandsOverAllLeadersAndCoordinators(@TempDir Path directory) throws Exception {
        Map<String, String> settings =
                Map.of("controlled.shutdown.max.retries", "1", "inter.broker.protocol.version", "2.4");
        MixedLauncher launcher = new MixedLauncher().kafka("kafka-2.4", 1, 2).kafka("kafka-3.9", 3);
        try (ItCluster cluster = ItCluster.startZooKeeperFor(3, settings, launcher);
                ControllerNode regent = new ControllerNode(cluster, directory)) {
            cluster.startBroker(1);
            cluster.startBroker(2);
            cluster.startBroker(3);
            cluster.awaitServing(1, 2, 3);
            cluster.create(ItCluster.placed("__consumer_offsets", List.of(List.of(3, 2, 1))));
            cluster.create(ItCluster.placed("wide", Collections.nCopies(130, List.of(3, 2, 1))));
            cluster.awaitIsr("wide", 3);
            regent.start();
            // A broker sends its only request for the shutdown to the controller in its own metadata.
            for (int broker : List.of(1, 2, 3)) {
                try (BrokerProbe probe = cluster.probe(NodeName.broker(broker))) {
                    await("broker " + broker + " knows the new controller")
                            .atMost(ItCluster.TIMEOUT)
                            .until(() -> probe.metadata(List.of()).data().controllerId() == ControllerNode.ID);
                }
            }

            for (int broker : List.of(3, 2)) {
                cluster.shutDown(broker);
                cluster.awaitUnregistered(broker);
                assertThat(cluster.logOf(broker))
                        .containsPattern("Controlled shutdown (succeeded|request returned successfully)");
                assertThat(cluster.leaderOf("__consumer_offsets", 0)).isEqualTo(broker - 1);
                assertThat(cluster.leaderOf("wide", 129)).isEqualTo(broker - 1);
            }
            assertThat(regent.log()).contains("handing over 131 partitions in steps");
        }
    }
}
