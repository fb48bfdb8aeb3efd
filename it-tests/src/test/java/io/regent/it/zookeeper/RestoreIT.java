package io.regent.it.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.common.Home;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.NumberedTopic;
import io.regent.it.fixtures.PeerProcess;
import io.regent.local.cluster.NodeName;
import io.regent.local.process.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backs up and restores ZooKeeper with the commands of docs/guide/backup.md. Only their placeholders, directories and
 * address are replaced. All replicas are in sync in the backup, and the outdated ones start first after the restore.
 */
@Tag("thorough")
class RestoreIT {
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final int RECORDS = 10;

    /** The timeout of the recovery is short, to show that the restore does not depend on that wait. */
    private static final Map<String, String> SETTINGS = Map.of(
            "zookeeper.session.timeout.ms", "10000",
            "auto.leader.rebalance.enable", "false",
            "regent.leader.recovery.timeout.ms", "1000");

    @TempDir
    private Path directory;

    @Test
    void aRestoreWithStaleIsrsLosesNoRecord() throws Exception {
        assertRestoreLosesNothing(new MixedLauncher());
    }

    @Test
    void aRestoreWithStaleIsrsLosesNoRecordBesideKafkasBrokers() throws Exception {
        assertRestoreLosesNothing(new MixedLauncher().kafka("kafka-3.9", 1, 3));
    }

    private void assertRestoreLosesNothing(MixedLauncher launcher) throws Exception {
        try (ItCluster cluster = ItCluster.startZooKeeperFor(3, SETTINGS, launcher)) {
            cluster.startSupervised(1, 2, 3);
            NumberedTopic lagging = topicWithRecords(cluster, 1, 2);
            NumberedTopic diverged = topicWithRecords(cluster, 1, 2);
            NumberedTopic sameEpoch = topicWithRecords(cluster, 3, 2);
            run(cluster, commands("mkdir -p /backup"));
            NumberedTopic missing = topicWithRecords(cluster, 3, 1, 2);

            // Broker 1 keeps a tail that was never committed, and that makes its log the longer one.
            cluster.signal(2, Signal.STOP);
            appendOnLeader(diverged, 1, 2 * RECORDS);
            cluster.kill(1);
            cluster.signal(2, Signal.CONT);
            for (NumberedTopic topic : List.of(lagging, diverged, missing)) {
                topic.write(RECORDS);
            }
            List<Integer> committed = diverged.read();

            // Without ZooKeeper no leader epoch rises, so only the length shows that broker 2 is behind.
            cluster.awaitIsr(sameEpoch.name(), 2);
            sameEpoch.write(RECORDS);
            cluster.stopZooKeeper();
            cluster.kill(2);
            appendOnLeader(sameEpoch, 3, RECORDS);
            cluster.kill(3);

            restoreZooKeeper(cluster, missing);

            startAndAwaitDecisions(cluster, 1);
            assertThat(List.of(lagging.state(), diverged.state(), missing.state()))
                    .noneMatch(state -> state.hasLeader());
            startAndAwaitDecisions(cluster, 2);
            assertThat(sameEpoch.state().hasLeader()).isFalse();
            cluster.startSupervised(3);
            for (NumberedTopic topic : List.of(lagging, diverged, sameEpoch, missing)) {
                topic.assertHealsWithoutLoss();
            }
            assertThat(sameEpoch.read()).hasSize(3 * RECORDS + 1);
            cluster.electPreferredLeaders(diverged.name());
            diverged.write(1);
            assertThat(diverged.read())
                    .as("the log of broker 1, with the two records since the restore")
                    .containsSequence(committed)
                    .hasSize(committed.size() + 2);
        }
    }

    private static NumberedTopic topicWithRecords(ItCluster cluster, Integer... replicas) throws Exception {
        NumberedTopic topic = new NumberedTopic(cluster, List.of(replicas), Map.of());
        topic.write(RECORDS);
        return topic;
    }

    private static void appendOnLeader(NumberedTopic topic, int leader, int records) throws IOException {
        for (int record = 0; record < records; record++) {
            assertThat(topic.offerTo(leader)).isEqualTo(Errors.NONE);
        }
    }

    /** A controller that lets the broker lead a new topic has handled its start. */
    private static void startAndAwaitDecisions(ItCluster cluster, int broker) throws Exception {
        cluster.startSupervised(broker);
        cluster.create(ItCluster.placed("started-" + broker, List.of(List.of(broker))));
    }

    /** Steps 2 to 5 of the guide. */
    private void restoreZooKeeper(ItCluster cluster, NumberedTopic missing) throws Exception {
        run(cluster, commands("mv /var/lib"));
        cluster.startZooKeeper();
        BROKERS.forEach(cluster::awaitUnregistered);

        Path metadata = logDirectory(cluster, 3).resolve(missing.name() + "-0/partition.metadata");
        String topicId = Files.readAllLines(metadata).getLast().replace("topic_id: ", "");
        run(
                cluster,
                commands("create /config").replace("orders", missing.name()).replace("ID", topicId));

        for (int broker : BROKERS) {
            String listLogs = commands("> logs-BROKER")
                    .replace("BROKER", Integer.toString(broker))
                    .replace("LOG_DIRS", logDirectory(cluster, broker).toString());
            assertThat(run(cluster, listLogs)).isEmpty();
        }
        assertThat(run(cluster, commands("logs-*"))).doesNotContain("Node does not exist");

        // The shell's exit code is that of its last command, which deletes a znode that need not exist.
        run(cluster, commands("set /latest_producer_id_block") + "\ntrue");
    }

    private static Path logDirectory(ItCluster cluster, int broker) {
        return cluster.local().files().logDir(NodeName.broker(broker), 1);
    }

    /** The guide's block of commands that contains this text. */
    private static String commands(String text) throws IOException {
        String guide = Files.readString(Home.directory().resolve("docs/guide/backup.md"));
        List<String> blocks = Stream.of(guide.split("\n\n"))
                .filter(block -> block.startsWith("    ") && block.contains(text))
                .toList();
        assertThat(blocks).as("the blocks with " + text).hasSize(1);
        return blocks.getFirst().stripIndent();
    }

    private String run(ItCluster cluster, String commands) throws IOException, InterruptedException {
        ProcessBuilder shell = PeerProcess.builder(
                "kafka-3.9",
                "org.apache.zookeeper.ZooKeeperMainWithTlsSupportForKafka",
                "-server",
                cluster.local().zooKeeperConnect());
        String dataDir = cluster.local()
                .files()
                .properties(NodeName.ZOOKEEPER)
                .resolveSibling("data")
                .toString();
        String script = String.join(
                "\n",
                "cd '" + directory + "' || exit",
                shell.command().stream().collect(Collectors.joining("' '", "zk() { '", "'; }")),
                commands.replace("/backup/", "backup/").replace("/var/lib/regent/zookeeper", dataDir));
        return PeerProcess.run(List.of("bash", "-c", script), "").succeeded();
    }
}
