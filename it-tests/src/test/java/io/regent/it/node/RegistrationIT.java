package io.regent.it.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ActiveController;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.FailureSequences;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.NumberedTopic;
import io.regent.it.fixtures.PeerProcess;
import io.regent.it.host.ColdJvms;
import io.regent.local.cluster.NodeName;
import io.regent.local.node.RegentLauncher;
import io.regent.local.process.Signal;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brokers start while ZooKeeper holds what other processes with their ids have left. */
@Tag("thorough")
@ColdJvms
class RegistrationIT {

    /** It outlasts each wait of the test, and the start of a copy on a busy machine. */
    private static final int LONG_SESSION_MS = 300_000;

    @TempDir
    private Path directory;

    @Test
    void aCopiedConfigurationEvictsNeitherARunningNorAPausedBrokerButAKilledOneIsReplacedAtOnce() throws Exception {
        try (ItCluster cluster = ItCluster.startWithSessionsOf(LONG_SESSION_MS, 2, Map.of())) {
            List<Integer> brokers = cluster.controllerFirst();
            int original = brokers.getFirst();
            NumberedTopic topic = new NumberedTopic(cluster, brokers, FailureSequences.TWO_IN_SYNC);
            topic.write(100);
            ActiveController controller = cluster.controller();
            long epoch = brokerEpoch(cluster, original);

            assertCopyExits(cluster, original, directory.resolve("empty"));
            cluster.signal(original, Signal.STOP);
            try {
                assertCopyExits(cluster, original, cloneLogDirectory(cluster, original));
            } finally {
                cluster.signal(original, Signal.CONT);
            }

            assertThat(brokerEpoch(cluster, original)).isEqualTo(epoch);
            assertThat(cluster.controller()).isEqualTo(controller);
            topic.assertHealsWithoutLoss();

            // A killed broker that shares an ISR would wait for its session.
            topic.delete();
            NumberedTopic unshared = new NumberedTopic(cluster, List.of(brokers.getLast()), Map.of());
            unshared.write(100);
            // The controller is paused first, so that nobody removes a registration.
            cluster.signal(original, Signal.STOP);
            brokers.reversed().forEach(cluster::kill);
            Utils.delete(logDirectory(cluster, original).toFile());
            cluster.restore();

            for (int broker : brokers) {
                assertThat(cluster.logOf(broker))
                        .contains("Replacing " + BrokerZnode.path(broker))
                        .doesNotContain("ZooKeeper session of that process");
            }
            unshared.assertHealsWithoutLoss();
        }
    }

    @Test
    void aLeaderThatDiesWithKafkasControllerAndIsBackAtOnceWithoutItsTailLosesNothing() throws Exception {
        try (ItCluster cluster = ItCluster.startZooKeeperFor(
                3,
                Map.of("zookeeper.session.timeout.ms", "25000", "auto.leader.rebalance.enable", "false"),
                new MixedLauncher().kafka("kafka-3.9", 1, 2))) {
            // The leader's old session outlasts its restart, also on a busy machine. The controller's ends after it.
            cluster.configure(1, "zookeeper.session.timeout.ms=40000");
            cluster.configure(3, "regent.node.roles=broker");
            cluster.startSupervised(1);
            cluster.startSupervised(2, 3);
            assertThat(cluster.controller().brokerId()).isEqualTo(1);
            NumberedTopic topic = new NumberedTopic(cluster, List.of(3, 2), FailureSequences.TWO_IN_SYNC);
            topic.write(FailureSequences.RECORDS);

            cluster.kill(1);
            cluster.kill(3);
            cluster.cutUnflushedTails(3);
            cluster.startBroker(3);

            cluster.awaitState("broker 2 leads", topic.name(), state -> state.leader() == 2);
            cluster.awaitServing(3);
            topic.assertHealsWithoutLoss();
            assertThat(cluster.logOf(3)).contains("waits until the ZooKeeper session of that process has ended");
        }
    }

    /** The copy binds another port, as it would bind another address on a second machine. */
    private void assertCopyExits(ItCluster cluster, int broker, Path logDirectory) throws Exception {
        Path properties = Files.writeString(
                directory.resolve("copy.properties"),
                String.join(
                        "\n",
                        Files.readString(cluster.local().files().properties(NodeName.broker(broker))),
                        "listeners=PLAINTEXT://127.0.0.1:" + TestPorts.next(),
                        "advertised.listeners=PLAINTEXT://127.0.0.1:" + cluster.portOf(broker),
                        "log.dirs=" + logDirectory));
        Path identity = logDirectory.resolve("meta.properties");
        boolean wasStamped = Files.exists(identity);

        PeerProcess.Result copy = PeerProcess.run(new RegentLauncher().brokerCommand(properties), "");

        assertThat(copy.exitCode()).as(copy.output()).isEqualTo(1);
        assertThat(copy.output()).contains("regent broker: broker id " + broker + " is taken by another live broker");
        assertThat(Files.exists(identity)).as("the directory has an id").isEqualTo(wasStamped);
    }

    private Path cloneLogDirectory(ItCluster cluster, int broker) throws IOException {
        Path source = logDirectory(cluster, broker);
        Path clone = directory.resolve("clone");
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Files.copy(file, clone.resolve(source.relativize(file)));
            }
        }
        return clone;
    }

    private static Path logDirectory(ItCluster cluster, int broker) {
        return cluster.local().files().logDir(NodeName.broker(broker), 1);
    }

    private static long brokerEpoch(ItCluster cluster, int broker) throws Exception {
        try (ZooKeeperView view = cluster.zooKeeper()) {
            return view.client().exists(BrokerZnode.path(broker), false).getCzxid();
        }
    }
}
