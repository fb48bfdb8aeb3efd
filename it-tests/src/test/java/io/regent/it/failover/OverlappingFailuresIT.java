package io.regent.it.failover;

import static io.regent.it.fixtures.FailureSequences.RECORDS;
import static io.regent.it.fixtures.FailureSequences.TWO_IN_SYNC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.Certificates;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.NumberedTopic;
import io.regent.it.fixtures.Settings;
import io.regent.lab.node.SlowDisks;
import io.regent.local.cluster.NodeName;
import io.regent.local.node.RegentLauncher;
import io.regent.local.process.Signal;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Regent broker fails while another is suspected. Apache Kafka keeps all records in these sequences too. */
@Tag("thorough")
class OverlappingFailuresIT {
    private static final String SESSION = "zookeeper.session.timeout.ms";
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(2);
    private static final int DELETED_RECORDS = 100;

    private static final Map<String, String> SETTINGS =
            Map.of("auto.leader.rebalance.enable", "false", "log.initial.task.delay.ms", "0");

    @AutoClose
    private ItCluster cluster;

    private int controller;
    private int leader;
    private int follower;

    private void startCluster(Map<String, String> settings) throws IOException {
        cluster = ItCluster.start(3, Settings.merged(SETTINGS, settings));
        List<Integer> brokers = cluster.controllerFirst();
        controller = brokers.get(0);
        leader = brokers.get(1);
        follower = brokers.get(2);
    }

    @Test
    void aLeaderThatDiesWhileItsOnlyFollowerIsPausedLosesNothingByALostTailOrAnUncleanElection() throws Exception {
        startCluster(Map.of(SESSION, "40000"));
        List<Integer> replicas = List.of(leader, follower);
        NumberedTopic damaged = new NumberedTopic(cluster, replicas, Map.of());
        NumberedTopic unclean = new NumberedTopic(cluster, replicas, Map.of("unclean.leader.election.enable", "true"));
        damaged.write(100);
        unclean.write(100);
        long flushedBytes = Files.size(damaged.segment(leader, 0));
        Map<NumberedTopic, MemoryRecords> batches =
                Map.of(damaged, damaged.idempotentBatch(900), unclean, unclean.idempotentBatch(900));

        cluster.signal(follower, Signal.STOP);
        cluster.awaitVerdict(follower, true);
        for (NumberedTopic topic : List.of(damaged, unclean)) {
            assertThat(topic.send(leader, -1, batches.get(topic)))
                    .as("the response for records that only the leader has")
                    .isEqualTo(Errors.REQUEST_TIMED_OUT);
        }
        cluster.imitateCrash(leader);
        truncate(damaged.segment(leader, 0), flushedBytes);
        cluster.signal(follower, Signal.CONT);
        batches.forEach((topic, batch) -> topic.sendUntilAcknowledged(follower, batch));
        cluster.startSupervised(leader);

        damaged.assertHealsWithoutLoss();
        unclean.assertHealsWithoutLoss();
    }

    @Test
    void whatIsAcknowledgedWhileAFollowerHangsSurvivesAPowerCutOfTheOthers(@TempDir Path directory) throws Exception {
        SlowDisks disks = new SlowDisks(directory);
        startSecuredWithTwoLogDirs(disks, new Certificates(directory));
        List<Integer> replicas = List.of(leader, controller, follower);
        NumberedTopic unfetched = new NumberedTopic(cluster, replicas, Map.of());
        List<NumberedTopic> paused = List.of(
                new NumberedTopic(cluster, replicas, Map.of()), new NumberedTopic(cluster, replicas, TWO_IN_SYNC));
        List<NumberedTopic> topics =
                Stream.concat(Stream.of(unfetched), paused.stream()).toList();
        for (NumberedTopic topic : topics) {
            topic.write(100);
        }

        // At first the follower only stops fetching, and leaves one ISR for the sake of a write with acks=1.
        Path stalledLog = unfetched.segment(follower, 0).getParent();
        disks.delay(stalledLog, Set.of(SlowDisks.Operation.WRITE), SlowDisks.STALL_MS);
        await("a removal for the sake of acks=1").atMost(ItCluster.TIMEOUT).until(() -> {
            unfetched.writeTo(leader);
            return cluster.stateChangesOf(leader).contains("delay writes with acks=1");
        });
        unfetched.write(900);

        cluster.signal(follower, Signal.STOP);
        disks.restore(stalledLog);
        for (NumberedTopic topic : paused) {
            topic.awaitIsrSize(2);
            topic.write(900);
        }
        List<Integer> victims = List.of(controller, leader);
        victims.forEach(cluster::kill);
        Map<Path, Long> flushed = disks.flushedBytes();
        for (NumberedTopic topic : topics) {
            // Followers do not flush, so only the leader can have kept the records.
            Path copy = topic.segment(controller, 0);
            truncate(copy, flushed.getOrDefault(copy, 0L));
            Path original = topic.segment(leader, 0);
            try (FileChannel file = FileChannel.open(original, StandardOpenOption.WRITE)) {
                file.truncate(flushed.getOrDefault(original, 0L));
            }
        }
        victims.forEach(cluster::imitateReboot);
        cluster.signal(follower, Signal.CONT);
        cluster.startSupervised(controller, leader);

        for (NumberedTopic topic : topics) {
            topic.assertHealsWithoutLoss();
        }
    }

    /** Starts brokers with TLS and an authorizer. Only the follower's session outlasts a pause. */
    private void startSecuredWithTwoLogDirs(SlowDisks disks, Certificates certificates) throws IOException {
        Map<String, String> identity = certificates.identity("kafka");
        Map<String, String> security = Map.of(
                "security.inter.broker.protocol", "SSL",
                "ssl.client.auth", "required",
                "ssl.principal.mapping.rules", Certificates.USER_IS_COMMON_NAME,
                "authorizer.class.name", "kafka.security.authorizer.AclAuthorizer",
                "super.users", "User:kafka");
        cluster = ItCluster.startZooKeeperFor(
                3,
                Settings.merged(SETTINGS, identity, security, Map.of(SESSION, "40000")),
                disks.addTo(new RegentLauncher()));
        cluster.connectWith(Settings.merged(identity, Map.of("security.protocol", "SSL")));
        for (int broker = 1; broker <= 3; broker++) {
            Path disk = cluster.local().files().logDir(NodeName.broker(broker), 1);
            cluster.configure(
                    broker,
                    "listeners=SSL://127.0.0.1:" + cluster.portOf(broker),
                    "log.dirs=" + disk + "," + disk.resolveSibling("second"));
        }
        follower = 3;
        cluster.configure(follower, "regent.node.roles=broker", "regent.failure.disk.stall.timeout.ms=0");
        cluster.shortenSessions(1, 2);
        cluster.restore();
        controller = cluster.controller().brokerId();
        leader = controller == 1 ? 2 : 1;
    }

    @Test
    void aWholeLogWinsOverLogsThatHaveLostEverythingSinceRetentionOrDeleteRecords() throws Exception {
        startCluster(Map.of(SESSION, "6000", "log.retention.check.interval.ms", "500"));
        NumberedTopic expired = emptiedByRetention();
        NumberedTopic deleted = emptiedByDeleteRecordsInANewLeaderEpoch();
        long flushedBytes = Files.size(deleted.segment(leader, 0));
        expired.write(RECORDS);
        deleted.write(RECORDS);

        cluster.signal(follower, Signal.STOP);
        expired.awaitIsrSize(2);
        deleted.awaitIsrSize(2);
        for (int broker : List.of(leader, controller)) {
            cluster.imitateCrash(broker);
            truncate(expired.segment(broker, DELETED_RECORDS), 0);
            truncate(deleted.segment(broker, 0), flushedBytes);
            cluster.imitateReboot(broker);
        }
        cluster.signal(follower, Signal.CONT);
        // Only a live replica takes part in the comparison. The follower is one once it has decided as the controller.
        cluster.awaitState("no leader", expired.name(), state -> !state.hasLeader());
        cluster.startSupervised(leader, controller);

        expired.assertHealsWithoutLoss();
        deleted.assertHealsWithoutLoss();
    }

    private NumberedTopic emptiedByRetention() throws Exception {
        List<Integer> replicas = List.of(leader, controller, follower);
        NumberedTopic topic = new NumberedTopic(cluster, replicas, TWO_IN_SYNC);
        writeRecordsToDelete(topic, 1);
        await("retention on all replicas")
                .atMost(ItCluster.TIMEOUT)
                .until(() -> replicas.stream().noneMatch(broker -> Files.exists(topic.segment(broker, 0))));
        return topic;
    }

    private NumberedTopic emptiedByDeleteRecordsInANewLeaderEpoch() throws Exception {
        NumberedTopic topic = new NumberedTopic(cluster, List.of(leader, controller, follower), TWO_IN_SYNC);
        writeRecordsToDelete(topic, System.currentTimeMillis());
        List<List<Integer>> reordered = List.of(List.of(controller, leader, follower));
        cluster.reassign(topic.name(), reordered);
        cluster.awaitReassigned(topic.name(), reordered);
        cluster.electPreferredLeaders(topic.name());
        try (Admin admin = cluster.admin()) {
            admin.deleteRecords(
                            Map.of(new TopicPartition(topic.name(), 0), RecordsToDelete.beforeOffset(DELETED_RECORDS)))
                    .all()
                    .get();
        }
        return topic;
    }

    private void writeRecordsToDelete(NumberedTopic topic, long timestampMs) {
        SimpleRecord[] records = Stream.generate(() -> new SimpleRecord(timestampMs, new byte[] {'-', '1'}))
                .limit(DELETED_RECORDS)
                .toArray(SimpleRecord[]::new);
        topic.sendUntilAcknowledged(leader, NumberedTopic.firstBatchOf(records));
    }

    @Test
    void aNewControllerWaitsForTheKilledFollowerIfTheLeadersLogDirectoryHasFailed() throws Exception {
        // A checkpoint reveals the failed directory long before the follower's session ends.
        startCluster(Map.of(
                SESSION,
                "10000",
                "log.flush.offset.checkpoint.interval.ms",
                "500",
                "regent.leader.recovery.timeout.ms",
                Long.toString(RECOVERY_TIMEOUT.toMillis())));
        NumberedTopic topic = new NumberedTopic(cluster, List.of(leader, follower), TWO_IN_SYNC);
        topic.write(RECORDS);
        Path disk = cluster.local().files().logDir(NodeName.broker(leader), 1);
        // With a second directory, the broker outlives the failure of the first.
        cluster.shutDown(leader);
        cluster.configure(leader, "log.dirs=" + disk + "," + disk.resolveSibling("second"));
        cluster.startSupervised(leader);
        cluster.electPreferredLeaders(topic.name());
        cluster.awaitIsr(topic.name(), 2);

        cluster.imitateCrash(follower);
        Files.move(disk, disk.resolveSibling("failed"));
        Files.createFile(disk);
        cluster.awaitEndOfSession(follower);
        cluster.awaitState("no leader", topic.name(), state -> !state.hasLeader());
        replaceController();
        cluster.shutDown(leader);
        Files.delete(disk);
        cluster.startSupervised(leader);

        await("no leader beyond the wait for a second replica")
                .during(RECOVERY_TIMEOUT.multipliedBy(2))
                .atMost(ItCluster.TIMEOUT)
                .until(() -> !topic.state().hasLeader());
        cluster.startSupervised(follower);
        topic.assertHealsWithoutLoss();
    }

    private void replaceController() throws Exception {
        int epoch = cluster.controller().epoch();
        try (ZooKeeperView view = cluster.zooKeeper()) {
            view.client().delete("/controller", -1);
        }
        cluster.awaitControllerAfter(epoch);
        // The new controller has decided on the older partitions before it creates a topic.
        cluster.create(ItCluster.placed("later", List.of(List.of(controller))));
    }

    private static void truncate(Path segment, long bytes) throws IOException {
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            assertThat(file.size()).as("the size of " + segment).isGreaterThan(bytes);
            file.truncate(bytes);
        }
    }
}
