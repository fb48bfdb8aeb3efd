package io.regent.it.storage;

import static io.regent.it.storage.DecayingTopic.MIDDLE_SEGMENT;
import static io.regent.it.storage.DecayingTopic.SEGMENT_RECORDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.admin.disk.DurableFiles;
import io.regent.it.fixtures.Certificates;
import io.regent.it.fixtures.Commands;
import io.regent.it.fixtures.DiscardCommands;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.Settings;
import io.regent.local.cluster.NodeName;
import io.regent.local.node.RegentLauncher;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FenceProducersOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damaged records are repaired without an operator, and the operator's two procedures settle the rest. Readers wait
 * until then.
 *
 * <p>The brokers connect to each other with TLS, and may not read any topic. A quota slows the repairs of broker 2.
 */
@Tag("thorough")
class RepairIT {
    private static final String OFFSETS_LOG = "__consumer_offsets-0";
    private static final String TRANSACTIONS_LOG = "__transaction_state-0";

    /** A reader counts as waiting after this time. {@code MishapTableIT} watches readers for much longer. */
    private static final Duration WAIT = Duration.ofSeconds(6);

    /** A request to a waiting coordinator is repeated for this long. */
    private static final int REQUEST_TIMEOUT_MS = 180_000;

    /** At this rate, a segment takes three seconds. */
    private static final double QUOTA_BYTES_PER_SECOND = 200_000;

    private static final Map<String, String> SETTINGS = Map.of(
            "min.insync.replicas", "1",
            "regent.log.scan.bytes.per.second", "0",
            "controlled.shutdown.retry.backoff.ms", "100",
            "log.cleaner.backoff.ms", "500",
            "quota.window.num", "2",
            "offsets.topic.num.partitions", "1",
            "offsets.topic.replication.factor", "2",
            "transaction.state.log.num.partitions", "1",
            "transaction.state.log.replication.factor", "2",
            "transaction.state.log.min.isr", "1");

    private static final Map<String, String> SECURITY = Map.of(
            "security.inter.broker.protocol", "SSL",
            "ssl.client.auth", "required",
            "ssl.principal.mapping.rules", Certificates.USER_IS_COMMON_NAME,
            "authorizer.class.name", "kafka.security.authorizer.AclAuthorizer",
            "allow.everyone.if.no.acl.found", "true",
            "super.users", "User:ANONYMOUS");

    @TempDir
    private static Path directory;

    @AutoClose
    private static ItCluster cluster;

    @BeforeAll
    static void startCluster() throws Exception {
        Map<String, String> identity = new Certificates(directory).identity("broker");
        cluster = ItCluster.startZooKeeperFor(2, Settings.merged(SETTINGS, SECURITY, identity), new RegentLauncher());
        for (int broker : List.of(1, 2)) {
            cluster.configure(
                    broker,
                    "listeners=PLAINTEXT://127.0.0.1:" + cluster.portOf(broker) + ",SSL://127.0.0.1:"
                            + TestPorts.next());
        }
        cluster.restore();
        // Once topics have an ACL, the brokers have no other permission on them.
        var describe = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, ResourcePattern.WILDCARD_RESOURCE, PatternType.LITERAL),
                new AccessControlEntry("User:broker", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW));
        var quota = new ClientQuotaAlteration(
                new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "broker-2-repairer")),
                List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", QUOTA_BYTES_PER_SECOND)));
        try (Admin admin = cluster.admin()) {
            admin.createAcls(List.of(describe)).all().get();
            admin.alterClientQuotas(List.of(quota)).all().get();
        }
    }

    @BeforeEach
    void startStoppedBrokers() {
        cluster.restore();
    }

    @Test
    void aConsumerThatVerifiesNoChecksumGetsTheWrittenValueOfADamagedBatch() throws Exception {
        DecayingTopic topic = DecayingTopic.create(cluster, "flipped", 1, 2);
        topic.damage(1, 120);

        assertThat(topic.consumeOnce(Map.of("check.crcs", "false"))).isEqualTo(DecayingTopic.OFFSETS);

        awaitEqualFiles(topic);
        assertThat(topic.dirOn(1).resolve("repaired-bytes-120-120")).isNotEmptyFile();
    }

    @Test
    void aFileThatIsCutBeneathTheLeaderGetsItsEndBack() throws Exception {
        DecayingTopic topic = DecayingTopic.create(cluster, "cut", 1, 2);
        try (FileChannel file = FileChannel.open(topic.segmentOn(1), StandardOpenOption.WRITE)) {
            file.truncate(file.size() / 2);
        }
        assertThat(topic.consume()).isEqualTo(DecayingTopic.OFFSETS);
        awaitEqualFiles(topic);
    }

    @Test
    void twoReplicasRepairEachOther() throws Exception {
        DecayingTopic topic = DecayingTopic.create(cluster, "both", 1, 2);
        topic.damage(1, 20);
        topic.damage(2, 21);
        assertThat(topic.consume()).isEqualTo(DecayingTopic.OFFSETS);
        lead(topic, 2, 1);
        assertThat(topic.consume()).isEqualTo(DecayingTopic.OFFSETS);
        awaitEqualFiles(topic);
    }

    @Test
    void aCompactedLeaderThatCannotBeRefilledHandsOverAndIsReportedUntilItIsCopiedAgain() throws Exception {
        DecayingTopic topic = DecayingTopic.createSegmented(cluster, "copied", "compact");
        topic.awaitRemovedTombstone(2);
        cluster.shutDown(2);
        cluster.shutDown(1);
        Files.delete(topic.middleFileOn(1, ".log"));
        cluster.restore();

        assertThat(topic.consume()).isEqualTo(DecayingTopic.OFFSETS);
        awaitFindings("Copy the replica again", "copied-0:60-89");

        cluster.shutDown(1);
        Utils.delete(topic.dirOn(1).toFile());
        cluster.restore();

        lead(topic, 1, 2);
        assertThat(topic.consume()).isEqualTo(DecayingTopic.OFFSETS);
        awaitNoDamage(topic);
    }

    @Test
    void aNewFollowerWaitsAtARangeThatNoReplicaHasUntilItIsGivenUp() throws Exception {
        DecayingTopic topic = DecayingTopic.create(cluster, "lost", 1);
        topic.damage(1, 20);
        assertThatThrownBy(() -> topic.giveUp("lost-0")).hasMessageContaining("orders-0:1470-1479");
        topic.giveUp("lost-0:20-21,lost-0:30-30");
        cluster.reassign(topic.name(), List.of(List.of(1, 2)));
        long soundBytes = Files.size(topic.segmentOn(1)) / DecayingTopic.OFFSETS.size() * 20;
        await().atMost(ItCluster.TIMEOUT)
                .until(() -> topic.segmentOn(2).toFile().length() == soundBytes);
        Path kept = topic.dirOn(1).resolve("discarded-bytes-20-20");
        assertThat(kept).doesNotExist();

        topic.giveUp("lost-0:20-20");

        lead(topic, 2, 1);
        assertThat(topic.consume()).hasSize(DecayingTopic.OFFSETS.size() - 1).doesNotContain(20L);
        assertThat(kept).isNotEmptyFile();
        assertThat(cluster.linesWith("The offsets 20-20 of lost-0 are damaged:"))
                .hasSize(1);
    }

    @Test
    void aSegmentThatIsRemovedWithItsIndexesIsRestoredSoThatTheOtherReplicaCanGo() throws Exception {
        DecayingTopic topic = DecayingTopic.createSegmented(cluster, "hole", "delete");
        cluster.shutDown(2);
        for (String suffix : List.of(".log", ".index", ".timeindex")) {
            Files.delete(topic.middleFileOn(2, suffix));
        }
        cluster.restore();

        await().atMost(ItCluster.TIMEOUT)
                .ignoreExceptions()
                .until(() -> Files.mismatch(topic.middleFileOn(1, ".log"), topic.middleFileOn(2, ".log")) < 0);
        cluster.reassign(topic.name(), List.of(List.of(2)));
        cluster.awaitReassigned(topic.name(), List.of(List.of(2)));

        assertThat(topic.consume()).isEqualTo(DecayingTopic.OFFSETS);
    }

    @Test
    void aCompactedFollowerKeepsItsOtherSegmentsIfTheLeaderLosesItsLogDuringTheRepair() throws Exception {
        DecayingTopic topic = DecayingTopic.createSegmented(cluster, "compacted", "compact");
        cluster.shutDown(2);
        Files.delete(topic.middleFileOn(2, ".log"));
        cluster.restore();
        cluster.awaitIsr(topic.name(), 2);

        cluster.shutDown(1);
        Utils.delete(topic.dirOn(1).toFile());
        cluster.restore();

        // On a slow machine, the repair ends before the leader has stopped.
        assertThat(topic.consume()).isIn(withoutMiddleSegment(), DecayingTopic.OFFSETS);
    }

    @Test
    void aConsumerAndAGroupWaitForTheSoundReplicaAndThenLackNothing() throws Exception {
        DecayingTopic topic = DecayingTopic.createSegmented(cluster, "late", "delete");
        commitTwice(topic);
        restartOnlyTheDamagedLeader(topic, OFFSETS_LOG);

        try (Admin admin = cluster.admin();
                var reader = topic.new Reader(Map.of())) {
            Future<Long> committed = committedOffset(admin, topic);
            awaitFindings(DiscardCommands.READERS_WAIT, "late-0:60-89", OFFSETS_LOG + ":");
            reader.assertWaitsAt(MIDDLE_SEGMENT, WAIT);
            assertThat(committed).isNotDone();

            cluster.restore();

            assertThat(reader.readToEnd()).isEqualTo(DecayingTopic.OFFSETS);
            assertThat(committed).succeedsWithin(ItCluster.TIMEOUT).isEqualTo(2L);
        }
        awaitNoDamage(topic);
    }

    @Test
    void theCommandsThatHealthPrintsEndTheWaitsOfAConsumerAndOfBothCoordinators() throws Exception {
        DecayingTopic topic = DecayingTopic.createSegmented(cluster, "abandoned", "delete");
        commitTwice(topic);
        try (Admin admin = cluster.admin()) {
            for (String transactionalId : List.of(markOf(topic), "later")) {
                admin.fenceProducers(List.of(transactionalId)).all().get();
            }
        }
        restartOnlyTheDamagedLeader(topic, OFFSETS_LOG, TRANSACTIONS_LOG);

        try (Admin admin = cluster.admin();
                var reader = topic.new Reader(Map.of())) {
            Future<Long> committed = committedOffset(admin, topic);
            Future<Void> fenced = admin.fenceProducers(
                            List.of("later"), new FenceProducersOptions().timeoutMs(REQUEST_TIMEOUT_MS))
                    .all();
            awaitFindings(DiscardCommands.READERS_WAIT, "abandoned-0:60-89", OFFSETS_LOG + ":", TRANSACTIONS_LOG + ":");
            reader.assertWaitsAt(MIDDLE_SEGMENT, WAIT);
            assertThat(List.of(committed, fenced)).noneMatch(Future::isDone);

            DiscardCommands.runPrinted(cluster.bootstrap());

            assertThat(reader.readToEnd()).isEqualTo(withoutMiddleSegment());
            assertThat(committed).succeedsWithin(ItCluster.TIMEOUT).isEqualTo(1L);
            assertThat(fenced).succeedsWithin(ItCluster.TIMEOUT);
        }
        awaitNoDamage(topic);
        // The broker's own value would hide the value for all brokers, which another test sets.
        Commands.run(
                        "config",
                        "delete",
                        "--broker=1",
                        "regent.log.discard.ranges",
                        "--execute",
                        "-b",
                        cluster.bootstrap())
                .succeeded();
    }

    /** Returns a text that is only in the coordinators' records which this topic's test damages. */
    private static String markOf(DecayingTopic topic) {
        return "mark-of-" + topic.name();
    }

    /** Commits the offsets 1 and 2 for the topic's group. Another group follows, so that the log does not end there. */
    private static void commitTwice(DecayingTopic topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic.name(), 0);
        try (Admin admin = cluster.admin()) {
            for (var commit : List.of(
                    Map.entry(topic.name(), new OffsetAndMetadata(1)),
                    Map.entry(topic.name(), new OffsetAndMetadata(2, markOf(topic))),
                    Map.entry("later", new OffsetAndMetadata(3)))) {
                admin.alterConsumerGroupOffsets(commit.getKey(), Map.of(partition, commit.getValue()))
                        .all()
                        .get();
            }
        }
    }

    private static Future<Long> committedOffset(Admin admin, DecayingTopic topic) {
        return admin.listConsumerGroupOffsets(
                        topic.name(), new ListConsumerGroupOffsetsOptions().timeoutMs(REQUEST_TIMEOUT_MS))
                .partitionsToOffsetAndMetadata()
                .thenApply(offsets ->
                        offsets.get(new TopicPartition(topic.name(), 0)).offset());
    }

    /**
     * Stops both brokers, and starts only broker 1. It then lacks the topic's middle segment, and the marked record of
     * each of these logs is damaged.
     */
    private static void restartOnlyTheDamagedLeader(DecayingTopic topic, String... logs) throws IOException {
        for (String log : logs) {
            cluster.awaitIsr(log.replace("-0", ""), 2);
        }
        cluster.shutDown(2);
        cluster.shutDown(1);
        Files.delete(topic.middleFileOn(1, ".log"));
        for (String log : logs) {
            Path dir = cluster.local().files().logDir(NodeName.broker(1), 1).resolve(log);
            for (Path file : DurableFiles.list(dir)) {
                String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
                if (bytes.contains(markOf(topic))) {
                    Files.writeString(
                            file,
                            bytes.replace(markOf(topic), "d" + markOf(topic).substring(1)),
                            StandardCharsets.ISO_8859_1);
                }
            }
        }
        cluster.startBroker(1);
        cluster.awaitServing(1);
    }

    private static List<Long> withoutMiddleSegment() {
        return DecayingTopic.OFFSETS.stream()
                .filter(offset -> offset < MIDDLE_SEGMENT || offset >= MIDDLE_SEGMENT + SEGMENT_RECORDS)
                .toList();
    }

    /** Waits until {@code regent health} has a finding with this text for each of these ranges. */
    private static void awaitFindings(String text, String... ranges) {
        await().atMost(ItCluster.TIMEOUT).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
            List<String> lines = health().lines().toList();
            for (String range : ranges) {
                assertThat(lines).anyMatch(line -> line.contains(range) && line.contains(text));
            }
        });
    }

    private static void awaitNoDamage(DecayingTopic topic) {
        await().atMost(ItCluster.TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(health())
                        .doesNotContain(topic.name() + "-0:", OFFSETS_LOG + ":", TRANSACTIONS_LOG + ":"));
    }

    private static String health() {
        return Commands.run("health", "-b", cluster.bootstrap()).output();
    }

    private static void lead(DecayingTopic topic, int leader, int follower) throws Exception {
        cluster.awaitIsr(topic.name(), 2);
        cluster.reassign(topic.name(), List.of(List.of(leader, follower)));
        cluster.awaitReassigned(topic.name(), List.of(List.of(leader, follower)));
        cluster.electPreferredLeaders(topic.name());
        cluster.awaitMetadata(
                "broker " + leader + " leads",
                topic.name(),
                partitions -> partitions.stream().anyMatch(partition -> partition.leaderId.orElse(-1) == leader));
    }

    private static void awaitEqualFiles(DecayingTopic topic) {
        await().atMost(ItCluster.TIMEOUT).until(() -> Files.mismatch(topic.segmentOn(1), topic.segmentOn(2)) < 0);
    }
}
