package io.regent.it.failover.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.failover.handover.PlannedChanges.Cost;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.PeerProxies;
import io.regent.it.fixtures.Settings;
import io.regent.local.node.RegentLauncher;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Planned changes of leaders keep the records that were acknowledged with {@code acks=1}, although the successors lag.
 */
@Tag("thorough")
class PlannedChangesIT {
    private static final int RECORDS_PER_SECOND = 100;

    @Test
    void noStopElectionMaintenanceOrReassignmentLosesARecord(@TempDir Path directory) throws Exception {
        // Silence is not reported, so that a busy machine causes no failover.
        Map<String, String> settings =
                Settings.merged(PlannedChanges.SETTINGS, Map.of("regent.failure.silence.timeout.ms", "0"));

        try (PeerProxies proxies = new PeerProxies();
                ItCluster cluster = ItCluster.startZooKeeperFor(3, settings, new RegentLauncher());
                PlannedChanges changes = new PlannedChanges(cluster, directory)) {
            int broker = PlannedChanges.startWithLaggingSuccessor(cluster, proxies);
            // Each write waits for the lagging successor, so the client has to collect its records in batches.
            changes.start(RECORDS_PER_SECOND, WriterProgram.librdkafka("acks=1", "max.in.flight=5"));

            List<Cost> costs = new ArrayList<>(changes.restart(broker));
            costs.addAll(changes.maintain(broker));
            costs.addAll(changes.reassign());

            costs.forEach(System.out::println);
            assertThat(costs).filteredOn(cost -> cost.tally().lost() > 0).isEmpty();
        }
    }
}
