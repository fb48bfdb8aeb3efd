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
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Planned changes of leaders keep the records that were acknowledged with {@code acks=1}, although the successors lag.
 */
@Tag("thorough")
class PlannedChangesIT {
    private static final int RECORDS_PER_SECOND = 100;
    private static final int ATTEMPTS = 5;

    /** A write that has waited this long may have seen the end of a hold, which lasts three seconds. */
    private static final long EXPIRED_HOLD_MS = 2_500;

    @Test
    void noStopElectionMaintenanceOrReassignmentLosesARecord(@TempDir Path directory) throws Exception {
        // Silence is not reported, so that a busy machine causes no failover.
        Map<String, String> settings =
                Settings.merged(PlannedChanges.SETTINGS, Map.of("regent.failure.silence.timeout.ms", "0"));

        try (PeerProxies proxies = new PeerProxies();
                ItCluster cluster = ItCluster.startZooKeeperFor(3, settings, new RegentLauncher());
                PlannedChanges changes = new PlannedChanges(cluster, directory)) {
            int broker = PlannedChanges.startWithLaggingSuccessor(cluster, proxies);
            changes.start(RECORDS_PER_SECOND, WriterProgram.librdkafka("acks=1"));

            List<Cost> losses = new ArrayList<>(lossesOf(() -> changes.restart(broker)));
            losses.addAll(lossesOf(() -> changes.maintain(broker)));
            losses.addAll(lossesOf(() -> changes.maintainWithStalledSuccessor(broker, proxies)));
            losses.addAll(lossesOf(changes::reassign));

            assertThat(losses).isEmpty();
        }
    }

    /** Makes changes, and repeats them if they lost records only where the machine was too slow for the promise. */
    private static List<Cost> lossesOf(Callable<List<Cost>> changes) throws Exception {
        for (int attempt = 1; ; attempt++) {
            List<Cost> costs = changes.call();
            costs.forEach(System.out::println);
            List<Cost> losses =
                    costs.stream().filter(cost -> cost.tally().lost() > 0).toList();
            if (losses.isEmpty() || attempt == ATTEMPTS || !losses.stream().allMatch(PlannedChangesIT::wasTooSlow)) {
                return losses;
            }
        }
    }

    private static boolean wasTooSlow(Cost cost) {
        return cost.isUnreported() || cost.tally().longestWaitMs() >= EXPIRED_HOLD_MS;
    }
}
