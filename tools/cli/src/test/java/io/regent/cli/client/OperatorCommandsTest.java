package io.regent.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.io.Resources;
import io.regent.admin.connect.Background;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.topics.LogIdentity;
import io.regent.admin.topics.LogRanges;
import io.regent.admin.topics.Selection;
import io.regent.admin.topics.TimeSearch;
import io.regent.broker.client.BlockingSender;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.broker.protocol.RawRequest;
import io.regent.cli.common.Terminal;
import io.regent.cli.operations.CommandCluster;
import io.regent.cli.operations.CommandCluster.Result;
import io.regent.cli.records.Clients;
import io.regent.kafka4.common.message.ConsumerGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData;
import io.regent.kafka4.common.protocol.ApiMessage;
import io.regent.kafka4.common.protocol.MessageUtil;
import io.regent.metadata.TieredTopics;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.testing.TestPorts;
import io.regent.zk.cluster.EntityConfigs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/**
 * The commands that change topics, groups and leaders, and reading while that happens. Only one test stops brokers, and
 * never broker 1.
 */
@Tag("thorough")
class OperatorCommandsTest {
    /** The default of {@code offsets.topic.num.partitions} and of its counterpart for transactions. */
    private static final int OFFSETS_PARTITIONS = 50;

    private static final String PAGE = "127.0.0.1:" + TestPorts.next();

    @TempDir
    private static Path directory;

    private static CommandCluster cluster;
    private static Clients regent;

    @BeforeAll
    static void start() throws Exception {
        cluster = new CommandCluster(
                directory,
                3,
                "",
                Map.of(
                        1,
                        Map.of("regent.admin.listener", PAGE),
                        2,
                        Map.of("log.initial.task.delay.ms", "0", "log.retention.check.interval.ms", "200")));
        regent = Clients.of(cluster);
        create(
                Topic.GROUP_METADATA_TOPIC_NAME,
                Map.of("cleanup.policy", "compact"),
                Collections.nCopies(OFFSETS_PARTITIONS, List.of(1)));
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    private static void create(String topic, Map<String, String> settings, List<List<Integer>> replicas)
            throws Exception {
        cluster.createTopic(topic, settings, replicas);
        awaitEverywhere("topic describe " + topic, "(?s)^(?!.*unknown).*PARTITION");
    }

    private static void awaitEverywhere(String words, String pattern) {
        for (int id : cluster.operated().image().brokers().keySet()) {
            Clients broker =
                    new Clients(Splitter.on(',').splitToList(regent.bootstrap()).get(id - 1));
            await().atMost(CommandCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(broker.run(words).out()).containsPattern(pattern));
        }
    }

    /** Creates two partitions. The first has the records 0 to 4, of those hours of 1 January 2020. */
    private static void createHourly(String topic) throws Exception {
        create(topic, Map.of("retention.ms", "-1"), List.of(List.of(1), List.of(1)));
        try (var producer =
                new KafkaProducer<>(cluster.clientSettings(), new StringSerializer(), new StringSerializer())) {
            for (int hour = 0; hour < 5; hour++) {
                long timestamp =
                        Instant.parse("2020-01-01T0" + hour + ":00:00Z").toEpochMilli();
                producer.send(new ProducerRecord<>(topic, 0, timestamp, "key", Integer.toString(hour)))
                        .get();
            }
        }
    }

    private static String out(String words) {
        return regent.run(words).exitsWith(0).out();
    }

    private static String refusal(String words) {
        return regent.run(words).exitsWith(1).err();
    }

    private static List<String> values(String field, String words) throws IOException {
        return regent.run(words + " --json").exitsWith(0).json().findValuesAsText(field);
    }

    private static List<String> commits(String group) throws IOException {
        return values("committedOffset", "group describe " + group);
    }

    @Test
    void aResetMovesAGroupToEachKindOfPositionButOnlyWithExecute() throws Exception {
        createHourly("reset");
        assertThat(out("group reset movers -t reset --to end --execute")).contains("The group is new");
        assertThat(out("group reset movers --to start"))
                .containsPattern("reset +0 +5 +0 +5 +planned")
                .contains("--execute");
        assertThat(commits("movers")).containsExactly("5", "0");

        for (var step : ImmutableMap.of(
                        "--to start",
                        "0",
                        "--to 2020-01-01T01:30Z",
                        "2",
                        "--by -1",
                        "1",
                        "--by 99",
                        "5",
                        "--to 3",
                        "3",
                        "--to -1",
                        "4",
                        "--to 1h",
                        "5")
                .entrySet()) {
            out("group reset movers --execute " + step.getKey());
            assertThat(commits("movers")).as(step.getKey()).containsExactly(step.getValue(), "0");
        }
        assertThat(refusal("group reset movers --to 6")).contains("beyond the end");
        assertThat(refusal("group reset mover --to end")).contains("did you mean 'movers'?");
    }

    @Test
    void savedOffsetsAreRestoredFromBothFormsOrNotAtAll() throws Exception {
        createHourly("saved");
        out("group reset savers -t saved --to 2 --execute");
        Path one = directory.resolve("one.csv");
        out("group save savers --output " + one);
        assertThat(one).hasContent("saved,0,2\nsaved,1,0\n");
        assertThat(refusal("group save savers --output " + one)).contains("exists");
        assertThat(refusal("group restore " + one)).contains("--group");
        out("group restore -g copiers -t saved:0 --execute " + one);
        String both = out("group save savers copiers");
        assertThat(both).isEqualTo("savers,saved,0,2\nsavers,saved,1,0\ncopiers,saved,0,2\n");

        out("group reset savers --to end --execute");
        Path all = Files.writeString(directory.resolve("all.csv"), both + "writers,saved,7,0");
        assertThat(refusal("group restore --execute " + all)).contains("no partition 7");
        Files.writeString(all, both + "copiers,saved,1,9");
        assertThat(out("group restore " + all)).contains("9 is beyond the end of saved-1");
        assertThat(commits("savers")).containsExactly("5", "0");
        assertThat(values("status", "group restore --execute " + all))
                .containsExactly("unchanged", "reset", "reset", "unchanged");
        assertThat(commits("savers")).containsExactly("2", "0");
    }

    @Test
    void aDeletedTopicDoesNotKeepTheOthersFromBeingRestored() throws Exception {
        createHourly("remaining");
        Path file = Files.writeString(
                directory.resolve("old.csv"), "mixed,vanished,0,1\nmixed,remaining,0,3\nbereft,vanished,0,1");
        assertThat(refusal("group restore -g bereft " + file))
                .contains("no topic 'vanished'")
                .doesNotContain("create");
        assertThat(refusal("group restore --execute " + file)).contains("no topic 'vanished'");
        assertThat(out("group save mixed")).isEqualTo("remaining,0,3\n");
    }

    @Test
    void theCommandsThatAResetPrintsUndoIt() throws Exception {
        createHourly("undone");
        out("group reset doubters -t undone:0 --to 2 --execute");

        var commands = Pattern.compile("(?m)^  (?:printf \\S+ (.*) \\| )?regent (.*)")
                .matcher(out("group reset doubters --to end --execute"));
        assertThat(commits("doubters")).containsExactly("5", "0");
        while (commands.find()) {
            Terminal.answering(
                            Objects.toString(commands.group(1), ""), () -> CommandCluster.runAsTyped(commands.group(2)))
                    .exitsWith(0);
        }

        assertThat(commits("doubters")).containsExactly("2", "null");
    }

    @Test
    void onATerminalATopicIsDeletedOnlyAfterAYesOrWithExecute() throws Exception {
        createHourly("asked");
        createHourly("unasked");

        for (String answer : List.of("", "\n", "no\n")) {
            assertThat(Terminal.answering(answer, () -> refusal("topic delete asked")))
                    .contains("topic asked with 5 records in 2 partitions", "nothing was deleted");
        }
        assertThat(Terminal.answering("Y\n", () -> out("topic delete asked"))).contains("Deleted topic asked");
        assertThat(Terminal.answering("", () -> out("topic delete unasked --execute")))
                .containsSubsequence("5 records", "Deleted");
    }

    @Test
    void aGroupOrItsOffsetsAreDeletedOnlyWithExecute() throws Exception {
        createHourly("left");
        out("group reset leavers -t left --to end --execute");

        assertThat(out("group delete leavers"))
                .contains("Would delete group leavers with 2 committed offsets", "left-0 at 5");
        assertThat(refusal("group delete leavers nobody --execute")).contains("there is no group 'nobody'");
        out("group delete leavers -t left:1 --execute");
        assertThat(commits("leavers")).containsExactly("5", "null");
        assertThat(values("status", "group delete leavers nobody --if-exists --execute"))
                .containsExactly("deleted", "absent");
        assertThat(out("group list")).doesNotContain("leavers");
    }

    @Test
    void aGroupWithAMemberIsNeitherResetNorDeleted() throws Exception {
        createHourly("busy");
        CompletableFuture<Result> member = Background.start(() -> regent.consume("busy -g active -n 6 --timeout 60s"));
        awaitEverywhere("group describe active", "busy +0 +5 +5");

        assertThat(List.of("reset active --to start", "delete active", "delete active -t busy"))
                .allSatisfy(words -> assertThat(refusal("group " + words + " --execute"))
                        .contains("has 1 member", "stop its consumers"));
        regent.produce("last\n", "busy").exitsWith(0);
        member.join().exitsWith(0);
    }

    @Test
    void theTotalLagNamesTheRecordsOfPartitionsWithoutACommit() throws Exception {
        createHourly("partly");
        out("topic trim partly:0 --before 1 --execute");
        out("group reset starters -t partly:1 --to end --execute");

        assertThat(out("group describe starters")).contains("lag 0 + 4 without a commit");
        assertThat(values("uncommitted", "group describe starters")).containsExactly("4");
    }

    @Test
    void healthNamesATimestampThatBlocksRetentionAndItsRemedyWorks() throws Exception {
        create("future", Map.of("retention.ms", "1"), List.of(List.of(2, 1)));
        String remedy = "topic trim future:0 --before 1";
        try (var producer =
                new KafkaProducer<>(cluster.clientSettings(), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("future", 0, System.currentTimeMillis() * 1000, "key", "microseconds"))
                    .get();
            await().atMost(CommandCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(regent.run("health").out())
                            .contains("warning: retention of future-0 is blocked", remedy));
            producer.send(new ProducerRecord<>("future", "ordinary")).get();
        }

        out(remedy + " --execute");

        assertThat(regent.run("health").out()).doesNotContain("retention of future-0");
        await().atMost(CommandCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(values("oldStart", "topic trim future --before end"))
                        .containsExactly("2"));
        out("topic delete future --execute");
    }

    @Test
    void aTrimDeletesWhatItsPreviewShows() throws Exception {
        createHourly("trim");
        create("table", Map.of("cleanup.policy", "compact"), List.of(List.of(1)));

        assertThat(values("deleted", "topic trim trim --before 2020-01-01T03:00Z"))
                .containsExactly("3", "0");
        assertThat(refusal("topic trim trim --before 2999-01-01 --execute")).contains("in the future");
        assertThat(refusal("topic trim trim --before 4 --execute")).contains("beyond the end of trim-1");
        assertThat(refusal("topic trim trim table --before end --execute")).contains("cleanup.policy is compact");
        assertThat(refusal("topic trim __consumer_offsets --before end")).contains("internal topic");
        assertThat(values("status", "topic trim trim --before 2020-01-01T03:00Z --execute"))
                .containsExactly("trimmed", "unchanged");
        assertThat(regent.consume("trim -e").out()).isEqualTo("3\n4\n");
    }

    @Test
    void anAlterationIsValidatedAndPreviewedAndKeepsOtherSettings() throws Exception {
        create("altered", Map.of("segment.ms", "99999", "flush.ms", "77777"), List.of(List.of(1)));
        String words = "topic alter altered -p 2 -c retention.ms=1d --delete-config flush.ms";

        assertThat(out(words))
                .contains("partitions: 1 -> 2", "(7 d) -> 86400000 (1 d)", "may delete records", "--execute");
        assertThat(refusal(words + " -c retension.bytes=1 --execute")).contains("did you mean retention.bytes?");
        assertThat(out("topic describe altered")).contains("1 partition,", "77777");
        out(words + " --execute");
        await().atMost(CommandCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(out("topic describe altered"))
                        .contains("2 partitions", "(1 d)", "99999")
                        .doesNotContain("77777"));
        assertThat(refusal("topic alter altered -p 1")).contains("none can be removed");
        assertThat(refusal("topic alter __consumer_offsets -p 99")).contains("internal topic");
    }

    @Test
    void aLoweredRetentionSaysHowManyRecordsWouldGo() throws Exception {
        createHourly("kept");
        regent.produce("new\n", "kept -p 0").exitsWith(0);

        assertThat(out("topic alter kept -c retention.ms=2w")).contains("up to 5 of 6 records (those older than 14 d)");
        assertThat(out("topic alter kept --delete-config retention.ms"))
                .contains("-1 -> the brokers' default, 604800000 (7 d)", "up to 5 of 6 records");
        // Each record takes about 72 bytes.
        assertThat(values("recordsAtRisk", "topic alter kept -c retention.bytes=180"))
                .containsExactly("4");
        assertThat(out("topic alter kept -c cleanup.policy=[compact,delete]"))
                .contains("delete -> compact,delete", "up to 6 of 6 records", "same key");
        assertThat(out("topic alter kept -c segment.ms=1d")).doesNotContain("warning");
        assertThat(refusal("topic alter kept -c retention.ms=6M --execute")).contains("months or minutes");
        assertThat(refusal("topic create brief -c retention.ms=6M")).contains("months or minutes");
    }

    @Test
    void retentionOnTheOffsetsTopicWarnsOfLostCommitsOnlyIfItsPolicyDeletes() {
        assertThat(out("topic alter __consumer_offsets -c cleanup.policy=delete"))
                .contains("older than 7 d", "groups lose their committed offsets");
        assertThat(out("topic alter __consumer_offsets -c retention.ms=1d")).doesNotContain("warning");
    }

    @Test
    void aNumberThatLooksLikeATimeIsNotTakenForAnOffsetBeyondTheEnd() throws Exception {
        createHourly("numbers");

        assertThat(regent.consume("numbers --until 1796014691000").exitsWith(1).err())
                .contains("an offset", "@1796014691000");
        assertThat(refusal("group reset counters -t numbers --to 1796014691")).contains("@1796014691");
        assertThat(refusal("topic trim numbers --before 20200101")).contains("2020-01-01");
        assertThat(regent.consume("numbers --until 9999999999").exitsWith(0).out())
                .hasLineCount(5);
    }

    @Test
    void readingUntilATimeNamesTheRecordThatHidesOlderOnes() throws Exception {
        create("unordered", Map.of("retention.ms", "-1"), List.of(List.of(1)));
        try (var producer =
                new KafkaProducer<>(cluster.clientSettings(), new StringSerializer(), new StringSerializer())) {
            for (int year : List.of(2022, 2020, 2200)) {
                long timestamp = Instant.parse(year + "-01-01T00:00:00Z").toEpochMilli();
                producer.send(new ProducerRecord<>("unordered", 0, timestamp, "key", "value"))
                        .get();
            }
        }

        assertThat(regent.consume("unordered --until 2021-01-01").exitsWith(0).err())
                .contains("offset 0 of unordered-0 is dated 2022", "this machine's time zone");
        assertThat(regent.consume("unordered --until now").exitsWith(0).err())
                .contains("offset 2 of unordered-0 is dated 2200");
    }

    @Test
    void aTimePassesMarkersAndStopsAtANewerRecordOfAnOpenOrAbortedTransaction() throws Exception {
        create(
                Topic.TRANSACTION_STATE_TOPIC_NAME,
                Map.of("min.insync.replicas", "1"),
                Collections.nCopies(OFFSETS_PARTITIONS, List.of(1)));
        create("atomic", Map.of("retention.ms", "-1"), List.of(List.of(1)));
        Map<String, Object> settings = new HashMap<>(cluster.clientSettings());
        settings.put("transactional.id", "atomic");
        Path file = Files.writeString(directory.resolve("application.properties"), "isolation.level=read_committed");
        String trim = "topic trim atomic --before 1d --command-config " + file;
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("atomic", 0, 1L, "key", "committed"))
                    .get();
            producer.commitTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("atomic", 0, 2L, "key", "old")).get();
            producer.send(new ProducerRecord<>("atomic", "new")).get();
            assertThat(values("newStart", trim)).containsExactly("3");
            producer.abortTransaction();
        }

        assertThat(regent.consume("atomic --until 1d").out()).isEqualTo("committed\nold\n");
        assertThat(values("newStart", trim + " --execute")).containsExactly("3");
    }

    @Test
    void tieredTopicsAndTheirIndexAreProtected() throws Exception {
        create(TieredTopics.METADATA_TOPIC, Map.of("retention.ms", "-1"), List.of(List.of(1)));
        for (String words : List.of("topic delete ", "topic trim --before end ", "topic alter -p 2 ")) {
            assertThat(regent.run(words + TieredTopics.METADATA_TOPIC)
                            .exitsWith(1)
                            .err())
                    .contains("internal topic");
        }
        assertThat(out("topic alter -c retention.ms=1d " + TieredTopics.METADATA_TOPIC))
                .contains("index of tiered storage");

        create("tiered", Map.of(), List.of(List.of(1)));
        String compacting = "config set --all-brokers log.cleanup.policy=compact";
        cluster.run(compacting).exitsWith(0);
        EntityConfigs stored = new EntityConfigs(cluster.operated().session());
        stored.change(ConfigZnode.EntityType.TOPICS, "tiered", old -> Map.of(TieredTopics.KEY, "true"))
                .get();
        await().atMost(CommandCluster.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(cluster.run(compacting).exitsWith(1).err())
                                .contains("would end the tiered storage of tiered"));
        out("topic alter tiered --delete-config " + TieredTopics.KEY + " --execute");
        out("topic delete tiered");
    }

    @Test
    void aProofOfAgeCoversNeitherLaterRecordsNorATopicThatIsCreatedAgain() throws Exception {
        createHourly("proven");
        TopicPartition first = new TopicPartition("proven", 0);
        List<Selection> selected = List.of(new Selection("proven", List.of(0)));
        ClientOptions options = CommandLine.populateCommand(new Connecting(), "-b", regent.bootstrap()).options;
        try (ClusterClient client = options.connect(CommandCluster.TIMEOUT)) {
            var identities = LogIdentity.read(client, selected);
            LogRanges logs = LogRanges.read(client, List.of(first));
            regent.produce("late\n", "proven -p 0").exitsWith(0);
            assertThat(new TimeSearch(client, CommandCluster.TIMEOUT, line -> {}).proveOlder(logs, Instant.now()))
                    .containsEntry(first, 5L);

            out("topic delete proven");
            await().atMost(CommandCluster.TIMEOUT).untilAsserted(() -> out("topic create proven -r 1"));
            assertThatThrownBy(() -> LogIdentity.requireSame(identities, LogIdentity.read(client, selected)))
                    .hasMessageContaining("created again");
        }
    }

    @CommandLine.Command
    private static final class Connecting {
        @CommandLine.Mixin
        private ClientOptions options;
    }

    @Test
    void readingBetweenTimesIncludesTheFirstAndCommitsNothingAfterTheSecond() throws Exception {
        createHourly("timed");

        assertThat(regent.consume("timed --from 2020-01-01T01:00Z --until 2020-01-01T03:00Z")
                        .exitsWith(0)
                        .out())
                .isEqualTo("1\n2\n");
        assertThat(regent.consume("timed -g timers --until 2020-01-01T02:00Z")
                        .exitsWith(0)
                        .out())
                .isEqualTo("0\n1\n");
        assertThat(commits("timers")).containsExactly("2", "0");

        Instant soon = Instant.ofEpochMilli(System.currentTimeMillis() + 1_000);
        assertThat(regent.consume("timed --from 4 --until " + soon).exitsWith(0).out())
                .isEqualTo("4\n");
        assertThat(Instant.now()).isAfterOrEqualTo(soon);
    }

    @Test
    void aConsumerReadsAnAddedPartitionAndFailsWhenItsTopicIsDeleted() throws Exception {
        createHourly("growing");
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        CompletableFuture<Result> reader = Background.start(() -> regent.consume(printed, "growing --timeout 60s"));
        await().atMost(CommandCluster.TIMEOUT).until(() -> printed.size() > 0);

        assertThat(out("topic alter growing -p 3 --execute"))
                .containsSubsequence("partitions cannot be removed", "Altered topic growing")
                .containsOnlyOnce("partitions cannot be removed");
        regent.produce("added\n", "growing -p 2").exitsWith(0);
        await().atMost(CommandCluster.TIMEOUT)
                .until(() -> printed.toString(UTF_8).equals("0\n1\n2\n3\n4\nadded\n"));
        out("topic delete growing");
        assertThat(reader.join().exitsWith(1).err()).contains("topic growing has been deleted");
    }

    @Test
    void aCopyKeepsPartitionsAndTakesARecordThatFitsOnlyCompressed() throws Exception {
        create("copy", Map.of("max.message.bytes", "1000"), List.of(List.of(1), List.of(1)));
        String line = "{\"partition\":%d,\"key\":\"same\",\"value\":\"%s\"}\n";
        String large = "x".repeat(20_000);
        String tooLarge = new Random(1).ints(2_000).mapToObj(Integer::toString).collect(Collectors.joining());

        Result result = regent.produce(
                line.formatted(0, large)
                        + line.formatted(2, "a")
                        + line.formatted(1, tooLarge)
                        + line.formatted(1, "b"),
                "copy --from-json --keep-partitions -z GZIP");

        assertThat(result.exitsWith(1).err())
                .contains("line 2 needs a \"partition\" from 0 to 1", "line 3 is too large", "2 of 4 lines");
        assertThat(regent.consume("copy -e -p 0").out()).isEqualTo(large + "\n");
        assertThat(regent.consume("copy -e -p 1").out()).isEqualTo("b\n");
    }

    @Test
    void theAdvisedReplicationFactorLeavesOutADrainedBroker() {
        var operated = cluster.operated();
        operated.update(stored -> Optional.of(operated.await(
                operated.znodes().setMarks(stored, stored.marks().withDrained(new TreeSet<>(Set.of(3)))))));
        try {
            await().atMost(CommandCluster.TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(refusal("topic create wide -r 4")).contains("give --replication-factor 2"));
        } finally {
            cluster.run("replicas release 3").exitsWith(0);
        }
    }

    @Test
    void anUncleanElectionLosesWhatItsPreviewSaysAndAPreferredOneRestoresTheLeader() throws Exception {
        create("lossy", Map.of("min.insync.replicas", "1"), List.of(List.of(2, 3)));
        regent.produce("a\nb\n", "lossy").exitsWith(0);
        cluster.stop(3);
        awaitSameTopic("lossy", "underReplicated");
        regent.produce("c\nd\ne\n", "lossy").exitsWith(0);
        out("group reset witnesses -t lossy --to 4 --execute");
        cluster.stop(2);
        awaitEverywhere("replicas elect --unclean lossy --json", "no replica of lossy-0 is online");
        assertThat(refusal("topic trim lossy --before end")).contains("lossy-0 has no leader");
        awaitSameTopic("lossy", "leaderless");
        assertThat(out("topic delete lossy --dry-run")).contains("an unknown number of records");
        cluster.start(3);

        awaitEverywhere(
                "replicas elect --unclean lossy:0",
                "With broker 3 as leader, lossy-0 loses every record from offset 2 on: at least 2.* need a reset: witnesses");
        assertThat(refusal("replicas elect --unclean --execute")).contains("name its partitions");
        Result elected =
                regent.run("replicas elect --unclean lossy:0 --execute --json").exitsWith(0);
        assertThat(elected.out()).containsPattern("\"status\" *: *\"elected\"");
        assertThat(elected.err()).contains("lossy-0 loses every record from offset 2 on");
        assertThat(regent.consume("lossy -e").out()).isEqualTo("a\nb\n");
        assertThat(refusal("replicas elect lossy")).contains("on broker 2, is offline");

        cluster.start(2);
        awaitEverywhere("replicas elect lossy", "lossy +0 +3 +2 +planned");
        assertThat(values("status", "replicas elect lossy --execute")).containsExactly("elected");
        assertThat(values("leader", "topic describe lossy")).containsExactly("2");
    }

    /** Joins or leaves the group that is named like its type and its topic, and returns the error code. */
    private static short heartbeat(String type, String member, int epoch) throws IOException {
        var part = new StreamsGroupHeartbeatRequestData.Subtopology()
                .setSubtopologyId("0")
                .setSourceTopics(List.of(type));
        var topology = new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies(List.of(part));
        ApiMessage request = type.equals("consumer")
                ? new ConsumerGroupHeartbeatRequestData()
                        .setGroupId(type)
                        .setMemberId(member)
                        .setMemberEpoch(epoch)
                        .setRebalanceTimeoutMs(300_000)
                        .setSubscribedTopicNames(List.of(type))
                        .setTopicPartitions(List.of())
                : new StreamsGroupHeartbeatRequestData()
                        .setGroupId(type)
                        .setMemberId(member)
                        .setMemberEpoch(epoch)
                        .setRebalanceTimeoutMs(300_000)
                        .setProcessId(member)
                        .setTopology(epoch == 0 ? topology : null)
                        .setActiveTasks(List.of())
                        .setStandbyTasks(List.of())
                        .setWarmupTasks(List.of());
        String address = Splitter.on(',').splitToList(regent.bootstrap()).getFirst();
        short version = 0;
        try (var sender = new BlockingSender(
                "test",
                OutgoingSecurity.plaintext(new ListenerName("PLAINTEXT")),
                (int) CommandCluster.TIMEOUT.toMillis(),
                Time.SYSTEM)) {
            ByteBuffer response = sender.send(
                    new Node(1, Utils.getHost(address), Utils.getPort(address)),
                    new RawRequest(
                            request.apiKey(),
                            version,
                            MessageUtil.toByteBufferAccessor(request, version).buffer()));
            // The error follows the throttle time.
            return response.getShort(response.position() + Integer.BYTES);
        }
    }

    private static void joinUntil(String type, String member, String pattern) {
        await().atMost(CommandCluster.TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> {
                    assertThat(heartbeat(type, member, 0)).isZero();
                    assertThat(out("group describe " + type)).containsPattern(pattern);
                });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "consumer | group.version | consumer:0,1 | consumer:[01]",
                "streams | streams.version | active:0_0,0_1 | active:0_[01]"
            })
    void aGroupOfANewerTypeShowsBothAssignmentsAndIsResetAndDeletedOnceEmpty(
            String type, String feature, String all, String half) throws Exception {
        createHourly(type);
        cluster.admin()
                .updateFeatures(
                        Map.of(feature, new FeatureUpdate((short) 1, FeatureUpdate.UpgradeType.UPGRADE)),
                        new UpdateFeaturesOptions())
                .all()
                .get();

        joinUntil(type, "first", all + " +reached");
        joinUntil(type, "second", "nothing +" + half);
        JsonNode group = regent.run("group describe --json " + type).json().at("/groups/0");
        assertThat(group.findValuesAsText("member")).containsExactly("first", "first");
        assertThat(group.at("/members/0/assignment/topics/0/partitions")).hasSize(2);
        assertThat(group.at("/members/0/targetAssignment/topics/0/partitions")).hasSize(1);
        assertThat(out("group list")).containsPattern("Reconciling +2 .* " + type + " +" + type);
        assertThat(refusal("group reset --to end --execute " + type)).contains("has 2 members");

        assertThat(heartbeat(type, "first", -1)).isZero();
        assertThat(heartbeat(type, "second", -1)).isZero();
        out("group reset --to end --execute -t " + type + " " + type);
        assertThat(commits(type)).containsExactly("5", "0");
        assertThat(values("type", "group describe " + type)).containsExactly(type);
        out("group delete --execute " + type);
        assertThat(out("group list")).doesNotContain(type);
    }

    @Test
    void commandPageAndMetricsAgreeOnACommitBeyondTheLogEnd() throws Exception {
        createHourly("truncated");
        var beyond = Map.of(new TopicPartition("truncated", 0), new OffsetAndMetadata(100));
        cluster.admin().alterConsumerGroupOffsets("ahead", beyond).all().get();

        // The sum comes first, in which a negative lag counts as 0. Only the command shows the unread partition.
        assertThat(values("lag", "group describe ahead")).containsExactly("0", "-95", "null");
        assertThat(regent.run("group list").err()).contains("group ahead has committed beyond the end of truncated-0");
        await().atMost(CommandCluster.TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> {
                    JsonNode group = new ObjectMapper().readTree(page("/cluster/group?id=ahead"));
                    assertThat(group.findValuesAsText("lag")).containsExactly("0", "-95");
                    assertThat(page("/metrics"))
                            .containsPattern("kafka_consumergroup_lag\\{consumergroup=\"ahead\".* -95");
                });
    }

    @Test
    void commandsAndPageAgreeOnATopicsSizeOffsetsAndHealth() throws Exception {
        create("measured", Map.of("min.insync.replicas", "1"), List.of(List.of(3)));
        regent.produce("a\nb\nc\n", "measured").exitsWith(0);
        out("topic trim measured --before 1 --execute");

        assertThat(values("startOffset", "topic describe measured")).containsExactly("1");
        assertThat(values("endOffset", "topic describe measured")).containsExactly("3");
        awaitSameTopic("measured", "none");
        JsonNode plan =
                cluster.run("replicas plan --drain 3 --topic measured --json").json();
        assertThat(plan.get("moves").asInt()).as(plan.toString()).isEqualTo(1);
        await().atMost(CommandCluster.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(topicPage("measured").get("bytes").asLong())
                                .isPositive()
                                .isEqualTo(plan.get("bytes").asLong()));
        // Its only replica would delay the shutdown of broker 3 in another test.
        cluster.admin().deleteTopics(List.of("measured")).all().get();
    }

    /** @param trouble the list of {@code health} that must have the topic's only partition */
    private static void awaitSameTopic(String topic, String trouble) {
        await().atMost(CommandCluster.TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> {
                    JsonNode page = topicPage(topic);
                    JsonNode described = regent.run("topic describe --json " + topic)
                            .exitsWith(0)
                            .json();
                    for (String field :
                            List.of("replicationFactor", "leader", "replicas", "isr", "startOffset", "endOffset")) {
                        assertThat(page.findValue(field)).as(field).isNotNull().isEqualTo(described.findValue(field));
                    }
                    JsonNode health = regent.run("health --json").json().path("partitions");
                    for (String list : List.of("leaderless", "underReplicated")) {
                        assertThat(health.path(list).toString().contains(topic))
                                .as(list)
                                .isEqualTo(page.get(list).asInt() == 1)
                                .isEqualTo(list.equals(trouble));
                    }
                });
    }

    private static JsonNode topicPage(String topic) throws IOException {
        return new ObjectMapper().readTree(page("/cluster/topic?name=" + topic));
    }

    private static String page(String path) throws IOException {
        return Resources.toString(URI.create("http://" + PAGE + path).toURL(), UTF_8);
    }
}
