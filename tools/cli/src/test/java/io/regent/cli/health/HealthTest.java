package io.regent.cli.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Splitter;
import com.google.common.base.Stopwatch;
import io.regent.admin.connect.ClientSettings;
import io.regent.admin.connect.Contact;
import io.regent.admin.health.ClusterHealth;
import io.regent.admin.health.DiskFailure;
import io.regent.admin.health.HealthReports;
import io.regent.admin.health.Overview.Row;
import io.regent.admin.health.PartitionHealth;
import io.regent.admin.reading.LogDir;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.cli.operations.CommandCluster;
import io.regent.cli.records.Clients;
import io.regent.common.HealthFinding;
import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.testing.TestPorts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the commands say about a cluster that loses its brokers. */
@Tag("thorough")
class HealthTest {
    private static final HealthFinding.Kind SAMPLE = new HealthFinding.Kind("sample", "{}");
    /** The default of {@code offsets.topic.num.partitions}. */
    private static final int OFFSETS_PARTITIONS = 50;

    @TempDir
    private Path directory;

    private static JsonNode awaitHealth(Clients regent, String pointer, int size) {
        return await().atMost(CommandCluster.TIMEOUT)
                .until(
                        () -> regent.run("health --json").json(),
                        health -> health.at(pointer).size() == size);
    }

    @Test
    void eachLostBrokerAddsItsConsequencesWhileTheLastOneStillServes() throws Exception {
        try (CommandCluster cluster = new CommandCluster(directory, 3)) {
            Clients regent = Clients.of(cluster);
            cluster.createTopic("wide", Map.of(), List.of(List.of(1, 2, 3)));
            cluster.createTopic("surviving", Map.of(), List.of(List.of(1)));
            cluster.createTopic("single", Map.of(), List.of(List.of(2)));
            cluster.createTopic(
                    Topic.GROUP_METADATA_TOPIC_NAME, Map.of(), Collections.nCopies(OFFSETS_PARTITIONS, List.of(1)));
            regent.consume("single -e -g readers").exitsWith(0);
            regent.run("health").exitsWith(0);

            cluster.stop(3);
            cluster.awaitKnownBrokers();
            awaitHealth(regent, "/brokers/down", 1);
            assertThat(regent.run("health").exitsWith(1).out())
                    .contains("problem: broker 3 is down", "warning: 1 partition under-replicated: wide-0")
                    .contains(
                            "\nSee docs/guide/runbook.md#broker-down\n",
                            "\nSee docs/guide/runbook.md#under-replicated\n");

            cluster.stop(2);
            cluster.awaitKnownBrokers();
            awaitHealth(regent, "/partitions/leaderless", 1);
            assertThat(regent.run("health").exitsWith(1).out())
                    .contains(
                            "brokers 2,3 are down",
                            "1 partition without a leader: single-0",
                            "1 partition below min.insync.replicas, refusing writes with acks=all: wide-0");
            assertThat(regent.produce("a\nb\n", "wide --timeout 2s")
                            .exitsWith(1)
                            .err())
                    .contains("2 of 2 lines were not written", "below min.insync.replicas");
            assertThat(regent.run("topic describe single").exitsWith(0).out())
                    .containsPattern("0 +none +2 .* unknown +unknown");
            assertThat(regent.run("group list").exitsWith(0).out()).containsPattern("readers +Empty +0 +unknown");
            List<String> brokers = Splitter.on(',').splitToList(regent.bootstrap());
            new Clients(brokers.getFirst()).run("health --broker-only").exitsWith(0);
            assertThat(new Clients(brokers.getLast())
                            .run("health --broker-only")
                            .exitsWith(1)
                            .out())
                    .contains("Connection refused");

            cluster.stopZooKeeper();
            regent.produce("a\n", "surviving").exitsWith(0);
            assertThat(regent.run("health").exitsWith(1).out()).contains("brokers 2,3 are down", "single-0");
        }
    }

    @Test
    void aWaitOutlastsBrokersThatAreDownAndSaysWhatIsMissingAtItsLimit() throws Exception {
        try (CommandCluster cluster = new CommandCluster(directory, 2)) {
            Clients regent = Clients.of(cluster);
            cluster.createTopic("orders", Map.of(), List.of(List.of(1, 2)));
            assertThat(regent.run("health --wait").exitsWith(0).out())
                    .startsWith("Healthy")
                    .doesNotContain("Timed out");
            assertThat(regent.run("health --json").json().has("timedOut")).isFalse();
            cluster.stop(2);
            cluster.stop(1);

            var byBrokers = CompletableFuture.supplyAsync(
                    () -> regent.run("health --wait --timeout 2m --json"), Thread::startVirtualThread);
            var byZooKeeper = CompletableFuture.supplyAsync(
                    () -> cluster.run("health --wait --timeout 2m --json"), Thread::startVirtualThread);
            assertThat(regent.run("health --wait --timeout 2s").exitsWith(1).out())
                    .containsOnlyOnce("Unhealthy")
                    .containsPattern("Timed out after 2 ?s: cannot reach a broker");
            assertThat(List.of(byBrokers, byZooKeeper)).noneMatch(CompletableFuture::isDone);
            cluster.start(1);
            cluster.start(2);

            for (var waiting : List.of(byBrokers, byZooKeeper)) {
                JsonNode health = waiting.join().exitsWith(0).json();
                assertThat(health.get("timedOut").asBoolean()).isFalse();
                assertThat(health.at("/brokers/live")).hasSize(2);
            }
        }
    }

    @Test
    void aWaitFailsOnAnUnderReplicatedPartitionOfAHealthyClusterButNotOnOtherWarnings() throws Exception {
        try (CommandCluster cluster = new CommandCluster(directory, 2)) {
            Clients regent = Clients.of(cluster);
            String hold = ClusterIdZnode.Restore.HOLD_TEXT;
            cluster.createTopic("restored", Map.of("retention.ms", hold), List.of(List.of(2)));
            await().atMost(CommandCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(regent.run("health --wait --timeout 1m")
                                    .exitsWith(0)
                                    .out())
                            .contains("on hold"));

            // The throttle keeps broker 2 from catching up after its restart.
            cluster.createTopic(
                    "orders",
                    Map.of("leader.replication.throttled.replicas", "*", "min.insync.replicas", "1"),
                    List.of(List.of(1, 2)));
            regent.run("config set --broker 1 leader.replication.throttled.rate=1 --execute")
                    .exitsWith(0);
            cluster.stop(2);
            regent.produce(("x".repeat(500_000) + "\n").repeat(8), "orders").exitsWith(0);
            cluster.start(2);
            await().atMost(CommandCluster.TIMEOUT)
                    .until(() -> regent.run("health").exitCode() == 0);

            await().atMost(CommandCluster.TIMEOUT).untilAsserted(() -> {
                JsonNode health = regent.run("health --wait --timeout 2s --json")
                        .exitsWith(1)
                        .json();
                assertThat(health.get("healthy").asBoolean()).isTrue();
                assertThat(health.get("timedOut").asBoolean()).isTrue();
                assertThat(health.at("/partitions/underReplicated/0").asText()).isEqualTo("orders-0");
            });
        }
    }

    @Test
    void topicListShowsSizesAndSelectsThePartitionsThatHealthNames() throws Exception {
        try (CommandCluster cluster = new CommandCluster(directory, 2)) {
            Clients regent = Clients.of(cluster);
            cluster.createTopic("wide", Map.of(), List.of(List.of(1, 2)));
            cluster.createTopic("split", Map.of(), List.of(List.of(1), List.of(2)));
            cluster.createTopic(
                    Topic.TRANSACTION_STATE_TOPIC_NAME, Map.of("min.insync.replicas", "1"), List.of(List.of(1, 2)));
            regent.produce("x".repeat(1000) + "\n", "wide").exitsWith(0);
            JsonNode sized =
                    regent.run("topic list --sizes --json").exitsWith(0).json();
            assertThat(sized.at("/topics/0/bytes").asLong(-1)).isZero();
            assertThat(sized.at("/topics/1/bytes").asLong()).isBetween(1000L, 1999L);
            assertThat(regent.run("topic list --json").out()).doesNotContain("bytes", "matchingPartitions");
            assertThat(regent.run("topic list --under-replicated-partitions --json")
                            .json()
                            .get("topics"))
                    .isEmpty();

            cluster.stop(2);
            cluster.awaitKnownBrokers();

            assertThat(regent.run("topic list --sizes").exitsWith(0).out())
                    .containsPattern("split +2 +1 +unknown\nwide +1 +2 +1");
            assertThat(regent.run("topic list --unavailable-partitions")
                            .exitsWith(0)
                            .out())
                    .matches("TOPIC +PARTITION +LEADER +REPLICAS +ISR\nsplit +1 +none +2.*\n");
            assertThat(regent.run("topic list --under-replicated-partitions --sizes")
                            .exitsWith(0)
                            .out())
                    .matches("TOPIC.*SIZE\nsplit +1 +none .*unknown\nwide +0 +1 +1,2 .*B\n__transaction_state +0 .*\n");
        }
    }

    @Test
    void aBrokerThatIsDownForMaintenanceIsAProblemThatSaysSo() throws Exception {
        try (CommandCluster cluster = new CommandCluster(directory, 2)) {
            Clients regent = Clients.of(cluster);
            cluster.createTopic("orders", Map.of("min.insync.replicas", "1"), List.of(List.of(1, 2)));
            cluster.run("maintenance enter 2").exitsWith(0);
            cluster.stop(2);
            awaitHealth(regent, "/brokers/down", 1);

            await().atMost(CommandCluster.TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(regent.run("health").exitsWith(1).out())
                                    .contains("problem: broker 2 is down; it is in maintenance\n", "#broker-down"));
        }
    }

    @Test
    void aClusterWithWarningsPassesButOneWithoutZooKeeperDoesNot() throws Exception {
        try (CommandCluster cluster = new CommandCluster(directory, 2)) {
            Clients regent = Clients.of(cluster);
            String hold = ClusterIdZnode.Restore.HOLD_TEXT;
            cluster.createTopic("restored", Map.of("retention.ms", hold), List.of(List.of(2)));
            await().atMost(CommandCluster.TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(regent.run("health").exitsWith(0).out())
                                    .containsPattern("^Healthy: 2 live brokers, .*; \\d warnings\\.")
                                    .contains("warning: topics are on hold after a restore", "regent backup finish"));

            cluster.stopZooKeeper();

            await().atMost(CommandCluster.TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(regent.run("health").exitsWith(1).out())
                                    .startsWith("Unhealthy")
                                    .contains("broker 1 cannot reach ZooKeeper", "broker 2 cannot reach ZooKeeper"));
            // This is the first producer since the brokers have started.
            regent.produce("a\n", "restored").exitsWith(0);
            for (String broker : Splitter.on(',').split(regent.bootstrap())) {
                new Clients(broker).run("health --broker-only").exitsWith(0);
            }
        }
    }

    @Test
    void produceNamesTheCauseOnceABrokerWithoutZooKeeperHasUsedUpItsProducerIds() throws Exception {
        try (CommandCluster cluster = new CommandCluster(directory, 1)) {
            Clients regent = Clients.of(cluster);
            cluster.createTopic("orders", Map.of(), List.of(List.of(1)));
            var request = new InitProducerIdRequest.Builder(
                    new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(1));
            try (Contact broker = Contact.open(regent.bootstrap(), ClientSettings.NONE, CommandCluster.TIMEOUT)) {
                // The broker reserves its first block in the background.
                long first = await().atMost(CommandCluster.TIMEOUT)
                        .until(
                                () -> broker.probe()
                                        .send(request, InitProducerIdResponse.class)
                                        .data()
                                        .producerId(),
                                id -> id >= 0);
                cluster.stopZooKeeper();
                for (long id = first + 1; id < 1_000; id++) {
                    var response = broker.probe().send(request, InitProducerIdResponse.class);
                    assertThat(response.data().producerId()).isEqualTo(id);
                }
            }

            // On a busy machine, the time may end before the command has asked for an id.
            await().atMost(CommandCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(regent.produce("a\n", "orders --timeout 3s")
                                    .exitsWith(1)
                                    .err())
                            .contains("no producer id within", "broker 1 cannot reach ZooKeeper"));
        }
    }

    @Test
    void theAdvisedCommandsEndTheWarningAboutAnInternalTopicWithOneReplica() throws Exception {
        try (CommandCluster cluster = new CommandCluster(directory, 3)) {
            Clients regent = Clients.of(cluster);
            String clause = "__consumer_offsets has only one replica";
            cluster.createTopic(Topic.GROUP_METADATA_TOPIC_NAME, Map.of(), List.of(List.of(1), List.of(2)));
            String warning = await().atMost(CommandCluster.TIMEOUT)
                    .until(() -> regent.run("health").out(), out -> out.contains(clause));

            Pattern.compile("\"regent (replicas [^\"]*plan.json[^\"]*)\"")
                    .matcher(warning)
                    .results()
                    .map(advice -> advice.group(1)
                            .replace("plan.json", directory.resolve("plan.json").toString()))
                    .forEach(command -> regent.run(command).exitsWith(0));

            await().atMost(CommandCluster.TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(regent.run("health").exitsWith(0).out()).doesNotContain(clause));
        }
    }

    @Test
    void aDiskThatDidNotSurviveARebootIsAProblemOnEveryBroker() throws Exception {
        try (CommandCluster cluster = new CommandCluster(directory, 2)) {
            cluster.createTopic("orders", Map.of("min.insync.replicas", "1"), List.of(List.of(1, 2)));
            cluster.stop(2);

            cluster.startWithFailedDirectory(2);

            for (String broker : Splitter.on(',').split(Clients.of(cluster).bootstrap())) {
                await().atMost(CommandCluster.TIMEOUT)
                        .untilAsserted(() -> assertThat(new Clients(broker)
                                        .run("health")
                                        .exitsWith(1)
                                        .out())
                                .containsPattern("problem: broker 2 has lost its log directory .*, with 1 replica"));
            }
        }
    }

    @Test
    void anOffsetsTopicThatCannotBeCreatedIsAWarningUntilAGroupNeedsIt() throws Exception {
        try (CommandCluster cluster = new CommandCluster(directory, 1)) {
            Clients regent = Clients.of(cluster);
            String clause = "Consumer groups do not work: __consumer_offsets cannot be created";
            assertThat(regent.run("health").exitsWith(0).out()).contains("warning: " + clause);

            var _ = cluster.admin().listConsumerGroupOffsets("readers");

            awaitHealth(regent, "/problems", 1);
            assertThat(regent.run("health").exitsWith(1).out())
                    .contains("problem: " + clause, "offsets.topic.replication.factor is 3")
                    .doesNotContain("warning");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"health", "health --broker-only"})
    @Timeout(30)
    void aBrokerThatNeverRespondsIsUnhealthyAfterTheTimeout(String command) throws Exception {
        try (ServerSocket silent = new ServerSocket(TestPorts.next(), 1, InetAddress.getLoopbackAddress())) {
            JsonNode health = new Clients("127.0.0.1:" + silent.getLocalPort())
                    .run(command + " --json --timeout 300ms")
                    .exitsWith(1)
                    .json();

            assertThat(health.get("healthy").asBoolean(true)).isFalse();
            assertThat(health.at("/problems/0").asText()).contains("no response in time");
        }
    }

    /** The first contact also loads the classes for TLS and SASL, which takes seconds on a busy machine. */
    @Test
    void theFirstBrokerGetsMostOfTheTimeout() throws Exception {
        try (ServerSocket silent = new ServerSocket(TestPorts.next(), 1, InetAddress.getLoopbackAddress())) {
            Clients regent = new Clients("127.0.0.1:" + silent.getLocalPort());
            Stopwatch waited = Stopwatch.createStarted();

            regent.run("health --timeout 4s").exitsWith(1);

            assertThat(waited.elapsed()).isGreaterThan(Duration.ofMillis(3_500));
        }
    }

    @Test
    void aLeaderOrIsrMemberThatDoesNotServeDoesNotCount() {
        List<PartitionMetadata> partitions =
                List.of(inSync(0, 3, 1), inSync(1, 1, 3), inSync(2, 1, 2, 3), inSync(3, 1, 2));

        PartitionHealth health = judge(partitions, 2, Set.of(), Set.of());

        assertThat(health.leaderless()).containsExactly(new TopicPartition("t", 0));
        assertThat(health.underMinIsr()).containsExactly(new TopicPartition("t", 1));
        assertThat(health.underReplicated()).containsExactly(new TopicPartition("t", 2));
    }

    @Test
    void aFullIsrBelowTheMinimumRefusesWritesOnlyAtALeaderThatDoesNotCapIt() {
        PartitionHealth health = judge(List.of(inSync(0, 1), inSync(1, 2), inSync(2, 2, 1)), 2, Set.of(2), Set.of());

        assertThat(health.underMinIsr()).containsExactly(new TopicPartition("t", 1));
        assertThat(health.warnings()).isEmpty();
    }

    @Test
    void aReplicaThatIsBeingAddedIsMissingOnlyIfItIsOffline() {
        PartitionHealth health =
                judge(List.of(lackingSecond(0), lackingSecond(1, 2), lackingSecond(2)), 1, Set.of(), Set.of(0, 1));

        assertThat(health.underReplicated())
                .extracting(TopicPartition::partition)
                .containsExactly(1, 2);
    }

    @Test
    void aFailedDirectoryIsAProblemUntilItsReplicasAreReplaced() {
        Map<String, Errors> failed = Map.of("/a", Errors.NONE, "/b", Errors.KAFKA_STORAGE_ERROR);

        assertThat(withDirectories(failed, lackingSecond(0, 2)).problems())
                .map(HealthFinding::sentence)
                .containsExactly("broker 2 has lost its log directory /b, with 1 replica");
        assertThat(withDirectories(Map.of(), lackingSecond(0, 2)).problems())
                .map(HealthFinding::sentence)
                .containsExactly("broker 2 has probably lost a log directory, with 1 replica");
        assertThat(withDirectories(Map.of("/a", Errors.NONE), lackingSecond(0, 2))
                        .problems())
                .isEmpty();
        assertThat(withDirectories(failed, inSync(0, 1)).problems()).isEmpty();
        assertThat(withDirectories(failed, inSync(0, 1)).warnings())
                .map(HealthFinding::sentence)
                .containsExactly("broker 2 has lost its log directory /b");
    }

    private static ClusterHealth withDirectories(Map<String, Errors> ofSecond, PartitionMetadata partition) {
        var directories = ofSecond.entrySet().stream()
                .map(each -> new LogDir(each.getKey(), each.getValue(), Optional.empty(), Map.of(), Map.of()))
                .toList();
        return new ClusterHealth(
                Optional.of(1),
                List.of(1, 2),
                new TreeSet<>(),
                new TreeMap<>(),
                DiskFailure.of(2, directories, List.of(partition)).stream().toList(),
                new PartitionHealth(1, List.of(), List.of(), List.of(), List.of()),
                reports());
    }

    /** Brokers 1 and 2 serve, and a reassignment adds broker 2 to the partitions in {@code growing}. */
    private static PartitionHealth judge(
            List<PartitionMetadata> partitions, int minIsr, Set<Integer> uncapped, Set<Integer> growing) {
        var response = new MetadataResponseData();
        List.of(1, 2).forEach(id -> response.brokers().add(new MetadataResponseBroker().setNodeId(id)));
        MetadataSnapshot now = MetadataSnapshot.of(response, "PLAINTEXT");
        return PartitionHealth.of(partitions.stream()
                .map(state -> Row.of(
                        now,
                        "t",
                        state,
                        OptionalInt.of(minIsr),
                        uncapped.contains(state.leader()),
                        id -> id == 2 && growing.contains(state.partition())))
                .toList());
    }

    private static HealthReports reports(HealthReport... reports) {
        return new HealthReports(
                Stream.of(reports).map(CompletableFuture::completedFuture).toList());
    }

    private static List<String> problems(Optional<Integer> controller, HealthReport... reports) {
        PartitionHealth inSync = new PartitionHealth(1, List.of(), List.of(), List.of(), List.of());
        return new ClusterHealth(
                        controller,
                        List.of(1, 2),
                        new TreeSet<>(),
                        new TreeMap<>(),
                        List.of(),
                        inSync,
                        reports(reports))
                .problems().stream().map(HealthFinding::sentence).toList();
    }

    @Test
    void aStallIsAlwaysNamedAndALeadersOtherReasonsIfNothingElseIsWrong() {
        HealthReport fenced = new HealthReport(false, List.of(SAMPLE.of("broker 1 is fenced")));

        assertThat(problems(Optional.of(1), HealthReport.NONE, fenced)).containsExactly("broker 1 is fenced");
        assertThat(problems(Optional.empty(), fenced, HealthReport.ofStall(2)))
                .containsExactly(
                        "there is no active controller", "the disk of broker 2 has stalled, and has not recovered yet");
    }

    @Test
    void aLackOfSpaceIsNamedBesideOtherProblems() {
        HealthFinding noSpace = new HealthFinding.Kind("writes-lack-space", "no space").of();

        assertThat(problems(Optional.empty(), new HealthReport(false, List.of(noSpace))))
                .containsExactly("there is no active controller", "no space");
    }

    /** A partition on brokers 1 and 2, of which only the first is in sync. */
    private static PartitionMetadata lackingSecond(int number, Integer... offline) {
        return new PartitionMetadata(number, 1, 0, 0, List.of(1, 2), List.of(1), List.of(offline));
    }

    /** A partition whose first replica leads, and whose ISR has all replicas. */
    private static PartitionMetadata inSync(int number, Integer... replicas) {
        return new PartitionMetadata(number, replicas[0], 0, 0, List.of(replicas), List.of(replicas), List.of());
    }

    @Test
    void underReplicationAloneIsNoProblemButAMissingControllerOrAnUnreachableBrokerIs() {
        PartitionHealth catchingUp =
                new PartitionHealth(1, List.of(), List.of(), List.of(new TopicPartition("t", 0)), List.of());

        assertThat(new ClusterHealth(
                                Optional.of(1),
                                List.of(1, 2),
                                new TreeSet<>(),
                                new TreeMap<>(),
                                List.of(),
                                catchingUp,
                                reports())
                        .problems())
                .isEmpty();
        assertThat(new ClusterHealth(
                                Optional.empty(),
                                List.of(1, 2),
                                new TreeSet<>(),
                                new TreeMap<>(Map.of(2, "b:1 (unknown host)")),
                                List.of(),
                                catchingUp,
                                reports())
                        .problems())
                .map(HealthFinding::sentence)
                .containsExactly(
                        "there is no active controller",
                        "cannot reach broker 2 at its advertised address b:1 (unknown host)");
    }
}
