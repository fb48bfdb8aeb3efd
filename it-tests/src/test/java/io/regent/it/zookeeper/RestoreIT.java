package io.regent.it.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cli.common.ClusterVariables;
import io.regent.it.fixtures.Commands;
import io.regent.it.fixtures.Guide;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.NumberedTopic;
import io.regent.it.fixtures.PeerProcess;
import io.regent.it.fixtures.Settings;
import io.regent.local.cluster.NodeName;
import io.regent.local.process.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;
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

    /**
     * The timeout of the recovery is short, to show that the restore does not depend on that wait. The timeout of
     * silence is long, because the paused broker has to stay in the ISR.
     */
    private static final Map<String, String> SETTINGS = Map.of(
            "zookeeper.session.timeout.ms", "10000",
            "regent.failure.silence.timeout.ms", "10000",
            "auto.leader.rebalance.enable", "false",
            "regent.leader.recovery.timeout.ms", "1000");

    private enum Source {
        BACKUP,
        COPIED_FILES
    }

    @TempDir
    private Path directory;

    @Test
    void aCopyOfZooKeepersFilesThatIsOlderThanATopicLosesNoRecord() throws Exception {
        assertRestoreLosesNothing(new MixedLauncher(), Source.COPIED_FILES);
    }

    @Test
    void aBackupThatIsOlderThanATopicLosesNoRecordBesideKafkasBrokers() throws Exception {
        assertRestoreLosesNothing(new MixedLauncher().kafka("kafka-3.9", 1, 3), Source.BACKUP);
    }

    @Test
    void aTopicThatOnlyARepeatedRestoreIncludesKeepsItsOffsets() throws Exception {
        try (ItCluster cluster = ItCluster.startZooKeeperFor(2, SETTINGS, new MixedLauncher())) {
            cluster.startSupervised(1);
            cluster.create(ItCluster.placed("__consumer_offsets", Collections.nCopies(5, List.of(1))));
            Files.createDirectory(directory.resolve("backup"));
            regent(cluster, commands("backup create"));
            cluster.startSupervised(2);
            var offsets = Map.of(new TopicPartition(topicWithRecords(cluster, 2).name(), 0), new OffsetAndMetadata(6));
            try (Admin admin = cluster.admin()) {
                admin.alterConsumerGroupOffsets("readers", offsets).all().get();
            }
            cluster.imitateCrash(2);

            assertThat(offsetsAfterARestoreOf(cluster, List.of(1))).isEmpty();
            assertThat(offsetsAfterARestoreOf(cluster, List.of(1, 2))).isEqualTo(offsets);
        }
    }

    /** Broker 1 is Kafka's, which notes an epoch before it has a record. */
    @Test
    void aRepeatedRestoreWithoutABackupKeepsTheLongerLogAndLetsTheOperatorChooseAmongDivergedOnes() throws Exception {
        try (ItCluster cluster = ItCluster.startZooKeeperFor(2, SETTINGS, new MixedLauncher().kafka("kafka-3.9", 1))) {
            Files.createDirectory(directory.resolve("backup"));
            cluster.startSupervised(2);
            cluster.startSupervised(1);
            NumberedTopic quiet = topicWithRecords(cluster, 1, 2);
            NumberedTopic diverged = topicWithRecords(cluster, 1, 2);
            cluster.imitateCrash(1);
            quiet.write(9 * RECORDS);
            diverged.write(9 * RECORDS);
            List<Integer> chosen = diverged.read();
            loseZooKeeper(cluster, 2);
            assertCannotStart(cluster, 2, "--without-backup");
            regent(cluster, withoutBackup(commands("backup begin")));
            restoreFromListings(cluster, List.of(1), RestoreIT::withoutBackup);
            cluster.startSupervised(1);
            Awaitility.await().atMost(ItCluster.TIMEOUT).until(() -> diverged.offerTo(1) == Errors.NONE);
            assertThat(quiet.read()).hasSize(RECORDS);

            loseZooKeeper(cluster, 1);
            regent(cluster, withoutBackup(commands("backup begin")));
            restoreFromListings(
                    cluster, List.of(1, 2), line -> withoutBackup(line) + " --keep-log " + diverged.name() + "-0=2");
            cluster.startSupervised(1, 2);

            quiet.assertHealsWithoutLoss();
            diverged.assertHealsWithoutLoss();
            assertThat(diverged.read()).containsSequence(chosen).hasSize(chosen.size() + 1);
            assertThat(diverged.segment(1, 0)).hasSameBinaryContentAs(diverged.segment(2, 0));
            regent(
                    cluster,
                    withoutBackup(commands("backup finish"))
                            .replace(" /backup/logs-3", "")
                            .replace("orders", quiet.name() + "," + diverged.name()));
            awaitRetention(cluster, quiet, Duration.ofDays(7));
        }
    }

    private static String withoutBackup(String command) {
        return command.replace("/backup/cluster-DATE", "--without-backup");
    }

    private void loseZooKeeper(ItCluster cluster, int runningBroker) throws Exception {
        cluster.imitateCrash(runningBroker);
        cluster.stopZooKeeper();
        shell(cluster, "rm -rf /var/lib/regent/zookeeper/version-2 /backup/logs-1");
        cluster.startZooKeeper();
    }

    /** Only broker 1 runs, before and afterwards. */
    private Map<TopicPartition, OffsetAndMetadata> offsetsAfterARestoreOf(ItCluster cluster, List<Integer> listed)
            throws Exception {
        loseZooKeeper(cluster, 1);
        regent(cluster, commands("backup begin"));
        restoreFromListings(cluster, listed, line -> line);
        cluster.startSupervised(1);
        try (Admin admin = cluster.admin()) {
            return admin.listConsumerGroupOffsets("readers")
                    .partitionsToOffsetAndMetadata()
                    .get();
        }
    }

    private void assertRestoreLosesNothing(MixedLauncher launcher, Source source) throws Exception {
        // Writes with acks=1 make the records that only one replica has.
        Map<String, String> settings = Settings.merged(SETTINGS, Map.of("regent.acks.one.wait.enable", "false"));
        try (ItCluster cluster = ItCluster.startZooKeeperFor(3, settings, launcher)) {
            cluster.startSupervised(1, 2, 3);
            NumberedTopic lagging = topicWithRecords(cluster, 1, 2);
            NumberedTopic diverged = topicWithRecords(cluster, 1, 2);
            NumberedTopic sameEpoch = topicWithRecords(cluster, 3, 2);
            Files.createDirectory(directory.resolve("backup"));
            if (source == Source.BACKUP) {
                regent(cluster, commands("backup create"));
            } else {
                // The commands of the guide of Regent 0.9.
                shell(
                        cluster,
                        "mkdir -p /backup/zookeeper-DATE\n"
                                + "cp -a /var/lib/regent/zookeeper/version-2 /backup/zookeeper-DATE/");
            }
            NumberedTopic missing = topicWithRecords(cluster, 3, 1, 2);

            // Broker 1 keeps a tail that was never committed, and that makes its log the longer one.
            cluster.signal(2, Signal.STOP);
            appendOnLeader(diverged, 1, 2 * RECORDS);
            cluster.imitateCrash(1);
            cluster.signal(2, Signal.CONT);
            for (NumberedTopic topic : List.of(lagging, diverged, missing)) {
                topic.write(RECORDS);
            }
            List<Integer> committed = diverged.read();

            // Without ZooKeeper no leader epoch rises, so only the length shows that broker 2 is behind.
            cluster.awaitIsr(sameEpoch.name(), 2);
            sameEpoch.write(RECORDS);
            cluster.stopZooKeeper();
            cluster.imitateCrash(2);
            appendOnLeader(sameEpoch, 3, RECORDS);
            cluster.imitateCrash(3);

            restoreZooKeeper(cluster, source);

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

            regent(cluster, commands("topic alter").replace("orders", missing.name()));
            regent(cluster, commands("backup finish").replace("orders", missing.name()));
            awaitRetention(cluster, lagging, Duration.ofDays(7));
            awaitRetention(cluster, missing, Duration.ofDays(30));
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

    private static void awaitRetention(ItCluster cluster, NumberedTopic topic, Duration retention) {
        cluster.awaitConfig(
                ConfigResource.Type.TOPIC,
                topic.name(),
                config -> config.get("retention.ms").value().equals(Long.toString(retention.toMillis()))
                        && config.get("retention.bytes").value().equals("-1"));
    }

    /** Steps 1 to 3 of the guide. */
    private void restoreZooKeeper(ItCluster cluster, Source source) throws Exception {
        shell(cluster, commands("mv /var/lib"));
        if (source == Source.COPIED_FILES) {
            shell(cluster, commands("cp -a"));
            cluster.startZooKeeper();
            BROKERS.forEach(cluster::awaitUnregistered);
            regent(cluster, commands("backup create"));
        } else {
            cluster.startZooKeeper();
        }
        regent(cluster, commands("backup begin"));
        assertCannotStart(cluster, 1, "is being restored", "ClusterIdZNode");
        restoreFromListings(cluster, BROKERS, line -> line + " --prefer-broker 2");
    }

    private void restoreFromListings(ItCluster cluster, List<Integer> listed, UnaryOperator<String> edit)
            throws IOException {
        for (int broker : listed) {
            Path properties = cluster.local().files().properties(NodeName.broker(broker));
            regent(
                    cluster,
                    commands("backup logs")
                            .replace("logs-1", "logs-" + broker)
                            .replace("/etc/regent/server.properties", properties.toString()));
        }
        String listings =
                listed.stream().map(broker -> " /backup/logs-" + broker).collect(Collectors.joining());
        commands("backup restore")
                .replaceAll("( /backup/logs-\\d)+", listings)
                .lines()
                .map(edit)
                .forEach(line -> regent(cluster, line));
    }

    private static void assertCannotStart(ItCluster cluster, int id, String... reasons) throws IOException {
        NodeName broker = NodeName.broker(id);
        cluster.local().start(broker);
        Awaitility.await("the exit of " + broker)
                .atMost(ItCluster.TIMEOUT.multipliedBy(2))
                .until(() -> !cluster.local().stateOf(broker).alive());
        assertThat(cluster.logOf(id)).containsAnyOf(reasons);
    }

    /** The guide's commands that contain this text. */
    private static String commands(String text) throws IOException {
        return Guide.read("backup")
                .block(text)
                .lines()
                .filter(line -> line.contains(text))
                .collect(Collectors.joining("\n"));
    }

    /** Runs each line in this JVM, with the cluster in a variable as the guide assumes. */
    private void regent(ItCluster cluster, String commands) {
        var variables = ClusterVariables.in(
                Map.of(ClusterVariables.ZOOKEEPER, cluster.local().zooKeeperConnect()));
        for (String line : localized(cluster, commands).lines().toList()) {
            Commands.run(variables, line.substring("regent ".length()).split(" ", -1))
                    .succeeded();
        }
    }

    private void shell(ItCluster cluster, String commands) throws IOException, InterruptedException {
        PeerProcess.run(List.of("bash", "-ec", localized(cluster, commands)), "")
                .succeeded();
    }

    private String localized(ItCluster cluster, String commands) {
        Path dataDir = cluster.local().files().properties(NodeName.ZOOKEEPER).resolveSibling("data");
        return commands.replace(" /backup/", " " + directory + "/backup/")
                .replace("/var/lib/regent/zookeeper", dataDir.toString());
    }
}
