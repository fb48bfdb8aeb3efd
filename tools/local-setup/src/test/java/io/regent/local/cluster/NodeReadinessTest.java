package io.regent.local.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.local.node.RegentLauncher;
import io.regent.local.process.NodeProcess;
import io.regent.testing.TestPorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeReadinessTest {
    @Test
    void aBrokerThatHasExitedIsNamedInsteadOfTheOneThatWaitsForIt(@TempDir Path directory) {
        ClusterState onlyFirstRuns = ClusterState.planned(TestPorts.next(), TestPorts.next(), 2)
                .with(NodeName.broker(1), NodeProcess.of(ProcessHandle.current()));
        LocalCluster cluster = new LocalCluster(new ClusterFiles(directory), new RegentLauncher(), onlyFirstRuns);

        assertThatThrownBy(() -> new NodeReadiness(cluster, 1_000).awaitBrokers(cluster.brokers()))
                .hasMessageStartingWith("broker 2 did not start");
    }
}
