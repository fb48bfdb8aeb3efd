package io.regent.it.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.check.EnsembleTimes;
import io.regent.admin.connect.ActiveController;
import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.ZooKeeperEnsemble;
import io.regent.lab.node.SlowDisks;
import io.regent.local.node.RegentLauncher;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The controller is killed while each disk sync of ZooKeeper's three servers takes two seconds, under acks=all load.
 */
@Tag("thorough")
class SlowZooKeeperIT {

    private static final String TOPIC = "steady";
    private static final Duration SYNC = Duration.ofSeconds(2);

    /** With a limit below the time of a sync, each write costs ZooKeeper an election, and loses its reply. */
    private static final EnsembleTimes TOO_SHORT = new EnsembleTimes(200, 100, 8, 4_000, 40_000);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oneTermReplacesTheLeaders(boolean hasRecommendedTimes, @TempDir Path directory) throws Exception {
        SlowDisks disks = new SlowDisks(directory);
        EnsembleTimes times = hasRecommendedTimes ? EnsembleTimes.RECOMMENDED : TOO_SHORT;
        try (ZooKeeperEnsemble ensemble =
                        new ZooKeeperEnsemble(times, disks.addTo(new RegentLauncher()), "forceSync=yes");
                ItCluster cluster = ItCluster.startOver(ensemble.connectString(), 3, Map.of())) {
            cluster.create(new NewTopic(TOPIC, 6, (short) 3).configs(Map.of("min.insync.replicas", "2")));
            try (AckedLoad load = new AckedLoad(cluster.bootstrap(), TOPIC)) {
                ActiveController before = cluster.controller();
                load.awaitMore(500);
                disks.delay(ensemble.directory(), Set.of(SlowDisks.Operation.SYNC), SYNC.toMillis());
                load.awaitMore(100);

                long sinceNanos = System.nanoTime();
                cluster.kill(before.brokerId());
                load.awaitMore(50);
                Duration waited = Duration.ofNanos(System.nanoTime() - sinceNanos);
                System.out.printf("syncLimit=%d: writes resumed after %d ms%n", times.syncLimit(), waited.toMillis());
                disks.restore(ensemble.directory());

                assertThat(waited).as("the syncs were slow").isGreaterThan(SYNC);
                assertThat(cluster.controller().epoch()).isEqualTo(before.epoch() + 1);
                load.stopAndVerify();
            }
        }
    }
}
