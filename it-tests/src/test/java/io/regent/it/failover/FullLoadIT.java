package io.regent.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.admin.check.EnsembleTimes;
import io.regent.admin.connect.ActiveController;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.RunningPeer;
import io.regent.it.fixtures.ZooKeeperEnsemble;
import io.regent.local.process.Signal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjIntConsumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * With the default timeout for silence, no node of a healthy cluster counts as dead: not under all the load that the
 * machine can take, and not when it or a ZooKeeper server stands still as in a long garbage collection.
 * {@code -Dload.minutes=N} says for how long.
 */
@Tag("long")
@Timeout(value = 2, unit = TimeUnit.HOURS)
class FullLoadIT {
    private static final Duration DURATION = Duration.ofMinutes(Long.getLong("load.minutes", 1));
    private static final Duration PAUSE = Duration.ofMillis(Long.getLong("load.pause.ms", 1_200));
    private static final Duration ZOOKEEPER_PAUSE = Duration.ofMillis(Long.getLong("load.pause.ms", 700));
    private static final Duration BETWEEN_PAUSES = Duration.ofSeconds(10);
    private static final String TOPIC = "full";

    /** Old records go soon, so that the disk does not fill up. */
    private static final Map<String, String> SETTINGS = Map.of(
            "log.segment.bytes", "33554432",
            "log.retention.bytes", "33554432",
            "log.retention.check.interval.ms", "1000",
            "log.initial.task.delay.ms", "1000",
            "log.segment.delete.delay.ms", "1000");

    @TempDir
    private Path directory;

    @Test
    void noRegentBrokerCountsAsDead() throws Exception {
        try (ItCluster cluster = ItCluster.start(3, SETTINGS)) {
            assertSteadyUnderLoad(cluster);
        }
    }

    /** Brokers 4 and 5 are Regent's, as it takes two witnesses. They hold no replica of the load. */
    @Test
    void noKafkaBrokerUnderRegentsControllerCountsAsDead() throws Exception {
        MixedLauncher launcher = new MixedLauncher().kafka("kafka-3.9", 1, 2, 3);
        try (MixedCluster cluster = MixedCluster.startWithController(4, 5, launcher, SETTINGS)) {
            assertSteadyUnderLoad(cluster.nodes());
        }
    }

    @Test
    void pausesOfZooKeepersServersEndNoSessionAndNoBrokerCountsAsDead() throws Exception {
        try (ZooKeeperEnsemble ensemble = new ZooKeeperEnsemble(EnsembleTimes.RECOMMENDED);
                ItCluster cluster = ItCluster.startOver(ensemble.connectString(), 3, SETTINGS)) {
            int leader = ensemble.leader();

            assertSteadyUnderLoad(
                    cluster,
                    ZOOKEEPER_PAUSE,
                    (signal, turn) -> ensemble.signal(turn % ZooKeeperEnsemble.SERVERS, signal));

            assertThat(ensemble.leader()).isEqualTo(leader);
            for (int broker = 1; broker <= 3; broker++) {
                assertThat(cluster.logOf(broker))
                        .containsOnlyOnce("Opened ZooKeeper session")
                        .doesNotContain("is suspected");
            }
        }
    }

    private void assertSteadyUnderLoad(ItCluster cluster) throws Exception {
        int brokers = cluster.local().brokers().size();
        assertSteadyUnderLoad(cluster, PAUSE, (signal, turn) -> cluster.signal(1 + turn % brokers, signal));
    }

    /** @param signals sends a signal to the process whose turn has the given number */
    private void assertSteadyUnderLoad(ItCluster cluster, Duration length, ObjIntConsumer<Signal> signals)
            throws Exception {
        cluster.create(ItCluster.placed(TOPIC, List.of(List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2))));
        ActiveController controller = cluster.controller();
        List<String> leaders = cluster.leadersOf(TOPIC);
        String options = "--topic " + TOPIC + " --num-records 2000000000 --record-size 1000 --throughput -1"
                + " --producer-props acks=all bootstrap.servers=" + cluster.bootstrap();
        try (RunningPeer load = new RunningPeer(
                directory.resolve("load.log"),
                "kafka-3.9",
                "org.apache.kafka.tools.ProducerPerformance",
                options.split(" "))) {
            for (int pause = 0; pause < DURATION.dividedBy(BETWEEN_PAUSES); pause++) {
                signals.accept(Signal.STOP, pause);
                Uninterruptibles.sleepUninterruptibly(length);
                signals.accept(Signal.CONT, pause);
                Awaitility.await("the load goes on")
                        .during(BETWEEN_PAUSES.minus(length))
                        .atMost(ItCluster.TIMEOUT)
                        .until(load::isRunning);

                assertThat(cluster.controller()).as("after pause " + pause).isEqualTo(controller);
                assertThat(cluster.leadersOf(TOPIC)).as("after pause " + pause).isEqualTo(leaders);
            }
            assertThat(load.output()).contains("records sent");
        }
    }
}
