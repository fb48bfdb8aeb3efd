package io.regent.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.CharMatcher;
import io.regent.admin.connect.Background;
import io.regent.cli.operations.CommandCluster;
import io.regent.cli.operations.CommandCluster.Result;
import io.regent.cli.records.Clients;
import io.regent.testing.TestPorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands against a healthy cluster. Each test has topics and groups of its own. */
@Tag("thorough")
class ClientCommandsTest {
    @TempDir
    private static Path directory;

    private static CommandCluster cluster;
    private static Clients regent;

    @BeforeAll
    static void start() throws Exception {
        cluster = new CommandCluster(directory, 3);
        regent = Clients.of(cluster);
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    private static void create(String words) {
        regent.run("topic create " + words).exitsWith(0);
    }

    private static JsonNode group(String name) throws IOException {
        return regent.run("group describe --json " + name).exitsWith(0).json().at("/groups/0");
    }

    private static long committed(String group) throws IOException {
        return group(group).findValues("committedOffset").stream()
                .mapToLong(JsonNode::asLong)
                .sum();
    }

    private static String numbers(int count, String padding) {
        return IntStream.range(0, count)
                .mapToObj(number -> number + padding + "\n")
                .collect(Collectors.joining());
    }

    @Test
    void aTopicIsCreatedDescribedListedAndDeleted() throws Exception {
        assertThat(regent.run(
                                "topic create life1 life2 -p 2 -r 3 -c retention.ms=2d -c cleanup.policy=compact,delete -c segment.bytes=16MiB")
                        .exitsWith(0)
                        .out())
                .contains("Created topic life1: 2 partitions, replication factor 3.", "Created topic life2");
        regent.produce("a\nb\n", "life1 -k k -p 1").exitsWith(0);

        JsonNode topic =
                regent.run("topic describe life1 --json").exitsWith(0).json().at("/topics/0");
        assertThat(topic.at("/settings/segment.bytes/value").asInt()).isEqualTo(16 << 20);
        assertThat(topic.at("/settings/cleanup.policy/value").asText()).isEqualTo("compact,delete");
        assertThat(topic.findValuesAsText("endOffset")).containsExactly("0", "2");
        assertThat(topic.at("/partitions/1/isr")).hasSize(3);
        assertThat(regent.run("topic describe life1").out())
                .containsPattern("(?m)^Id: [\\w-]{22}$")
                .contains("Id: " + topic.get("id").asText())
                .containsPattern("retention.ms +172800000 \\(2 d\\) +topic")
                .doesNotContain("flush.ms");
        assertThat(regent.run("topic list").out()).containsPattern("life2 +2 +3");

        regent.run("topic delete life1 life2").exitsWith(0);
        assertThat(regent.run("topic list").out()).doesNotContain("life");
        assertThat(regent.run("topic delete life1 --if-exists --json")
                        .exitsWith(0)
                        .json()
                        .at("/topics/0/status")
                        .asText())
                .isEqualTo("absent");
    }

    @Test
    void aTopicThatCannotBeCreatedSaysWhyAndDoesNotHideTheOthers() throws Exception {
        create("taken");

        assertThat(regent.run("topic create taken free --json")
                        .exitsWith(1)
                        .json()
                        .findValuesAsText("status"))
                .containsExactly("failed", "created");
        assertThat(regent.run("topic create taken --if-not-exists").exitsWith(0).out())
                .contains("exists already");
        assertThat(regent.run("topic create wide -r 4").exitsWith(1).err()).contains("--replication-factor 3");
        assertThat(regent.run("topic create odd -c retension.ms=1").exitsWith(1).err())
                .contains("did you mean retention.ms?");
        assertThat(regent.run("topic create a/b").exitsWith(1).err()).contains("cannot name a topic");
    }

    @Test
    void aMisspelledNameGetsTheNearestOneAndChangesNothing() {
        create("payments");
        regent.consume("payments -e -g accounting").exitsWith(0);

        assertThat(List.of(
                        regent.run("topic describe paymnets"),
                        regent.run("topic delete payments paymnets"),
                        regent.produce("a\n", "paymnets"),
                        regent.consume("paymnets")))
                .allSatisfy(result -> assertThat(result.exitsWith(1).err())
                        .contains("there is no topic 'paymnets'; did you mean 'payments'?"));
        assertThat(regent.run("group describe acounting").exitsWith(1).err()).contains("did you mean 'accounting'?");
        assertThat(regent.run("topic list").out()).contains("payments").doesNotContain("paymnets");
    }

    @Test
    void internalTopicsAreHiddenOrLastAndCannotBeDeleted() {
        create("zebra");
        regent.consume("zebra -e -g zoo").exitsWith(0);

        assertThat(regent.run("topic list").out()).doesNotContain("__consumer_offsets");
        assertThat(regent.run("topic list --internal").out()).containsSubsequence("zebra", "__consumer_offsets");
        assertThat(regent.run("topic delete __consumer_offsets").exitsWith(1).err())
                .contains("internal topic");
    }

    @Test
    void linesAreBytesWhateverTheirEncodingLengthAndEnding() {
        create("bytes");
        String longLine = "x".repeat(900_000);

        assertThat(regent.produce("\u00ef\u00bb\u00bffirst\r\n\n\u00ff\0\033[2J\rx\n" + longLine + "\nlast", "bytes")
                        .exitsWith(0)
                        .out())
                .contains("Wrote 5 records");
        regent.produce("\u00ef\u00bb\u00bfraw\r\n", "bytes --raw").exitsWith(0);

        assertThat(regent.consume("bytes -e").exitsWith(0).out())
                .isEqualTo("first\n\n\u00ff\0\033[2J\rx\n" + longLine + "\nlast\n\u00ef\u00bb\u00bfraw\r\n");
    }

    @Test
    void utf16IsRefusedUnlessItsBytesAreWanted() {
        create("utf16");
        for (String text : List.of("\u00ff\u00fea\0\n\0b\0", "\u00fe\u00ff\0a\0\n", "\u00ff\u00fe\n\0b\0")) {
            assertThat(regent.produce(text, "utf16").exitsWith(1).err()).contains("iconv -f UTF-16", "--raw");
        }
        regent.produce("\u00ff\u00fea\0", "utf16 --raw").exitsWith(0);
        regent.produce("\u00ff\u00febinary", "utf16").exitsWith(0);

        assertThat(regent.consume("utf16 -e").exitsWith(0).out()).isEqualTo("\u00ff\u00fea\0\n\u00ff\u00febinary\n");
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void inputThatNoRequestCanCarryIsRefusedWithItsCause() throws IOException {
        create("oversized");
        Path password = Files.writeString(directory.resolve("oversized-password"), "secret");
        List<String> commands = List.of(
                "topic alter oversized --config cleanup.policy=TEXT --execute",
                "consume oversized -e --group TEXT",
                "group reset TEXT --topic oversized --to end --execute",
                "user add TEXT --password-file " + password,
                "config set --all-brokers log.cleanup.policy=TEXT --execute",
                "config describe --group TEXT",
                "quota list --user TEXT");

        assertThat(commands).allSatisfy(words -> {
            Result result = regent.run(words.replace("TEXT", "x".repeat(32_768)));
            assertThat(result.exitsWith(1).out() + result.err()).contains("more than 32,767 bytes");
        });
    }

    @Test
    void carriageReturnsAndZeroBytesInsideALineAreWrittenAsTheyAre() {
        create("unusual");
        List<String> texts = List.of("a\rb\rc\r", "a\0\n\0b\0\n\0", "\0a\0\n\0b");
        for (String text : texts) {
            regent.produce(text, "unusual").exitsWith(0);
        }

        assertThat(regent.consume("unusual -e").exitsWith(0).out()).isEqualTo(String.join("\n", texts) + "\n");
    }

    @Test
    void aLineIsWrittenWhileTheInputStaysOpen() throws Exception {
        create("stream");
        Pipe pipe = Pipe.open();
        CompletableFuture<Result> producing =
                Background.start(() -> regent.produce(Channels.newInputStream(pipe.source()), "stream"));

        try (Pipe.SinkChannel input = pipe.sink()) {
            input.write(UTF_8.encode("early\n"));
            assertThat(regent.consume("stream -n 1 --timeout 60s").out()).isEqualTo("early\n");
        }
        producing.join().exitsWith(0);
    }

    @Test
    void unfitLinesAreNamedAndCountedAndTheOthersWritten() {
        create("small -c max.message.bytes=1000");
        String fitting = ("k:" + "v".repeat(500) + "\n").repeat(10);

        Result result = regent.produce("no key\nk:" + "v".repeat(2_000) + "\n" + fitting, "small -K :")
                .exitsWith(1);

        assertThat(result.err())
                .contains("line 1 has no ':' after its key", "line 2 is too large", "2 of 12 lines were not written");
        assertThat(regent.consume("small -e -K :").out()).isEqualTo(fitting);
    }

    @Test
    void aRecordThatTheBrokerRefusesEndsTheCommandThoughTheInputStaysOpen() throws Exception {
        create("compacted -c cleanup.policy=compact");
        Pipe pipe = Pipe.open();

        try (Pipe.SinkChannel input = pipe.sink()) {
            input.write(UTF_8.encode("without a key\n"));
            assertThat(regent.produce(Channels.newInputStream(pipe.source()), "compacted")
                            .exitsWith(1)
                            .err())
                    .contains("1 of 1 line was not written", "without key");
        }
    }

    @Test
    void keysHeadersAndTombstonesSurviveAPipeFromConsumeToProduce() throws Exception {
        create("source byText byJson");
        regent.produce("k\u00ff:\u00fe:v\n:no key\ngone:\n", "source -K : -Z -H trace=a,b=c%\t+ -H trace=")
                .exitsWith(0);
        String json = regent.consume("source -e --json").out();

        regent.produce(
                        regent.consume("source -e --print-key --print-headers").out(),
                        "byText --parse-key --parse-headers -Z")
                .exitsWith(0);
        regent.produce(json, "byJson --from-json").exitsWith(0);

        String headers =
                ",\"headers\":[{\"key\":\"trace\",\"value\":\"a,b=c%\\t+\"},{\"key\":\"trace\",\"value\":\"\"}]}";
        assertThat(List.of(
                        json,
                        regent.consume("byText -e --json").out(),
                        regent.consume("byJson -e --json").out()))
                .allSatisfy(records -> assertThat(
                                records.lines().map(line -> line.replaceFirst(".*\"timestamp\":\\d+,", "")))
                        .containsExactly(
                                "\"keyBase64\":\"a/8=\",\"valueBase64\":\"/jp2\"" + headers,
                                "\"key\":null,\"value\":\"no key\"" + headers,
                                "\"key\":\"gone\",\"value\":null" + headers));
    }

    @Test
    void readingStartsAndEndsWhereTheOptionsSay() {
        create("offsets -p 2");
        regent.produce(numbers(5, ""), "offsets -p 1").exitsWith(0);

        assertThat(regent.consume("offsets --from-beginning -n 2").exitsWith(0).out())
                .isEqualTo("0\n1\n");
        assertThat(regent.consume("offsets -o 3 -e").exitsWith(0).out()).isEqualTo("3\n4\n");
        assertThat(regent.consume("offsets -o -1 -e").exitsWith(0).out()).isEqualTo("4\n");
        assertThat(regent.consume("offsets -o end --timeout 200ms").exitsWith(0).out())
                .isEmpty();
        regent.consume("offsets -o end --timeout 1ms").exitsWith(0);
        assertThat(regent.consume("offsets -p 0 -e").exitsWith(0).out()).isEmpty();
        assertThat(regent.consume("offsets -o 6").exitsWith(1).err()).contains("beyond the end, which is at 5");
        assertThat(regent.consume("offsets -p 2").exitsWith(1).err()).contains("it has partitions 0 to 1");
    }

    @Test
    void aGroupCommitsWhatWasPrintedAndItsLagIsTheRest() throws Exception {
        create("work -p 2");
        regent.produce("a\nb\nc\n", "work -p 0").exitsWith(0);
        regent.produce("d\ne\nf\n", "work -p 1").exitsWith(0);

        String first = regent.consume("work -g workers -n 2").exitsWith(0).out();
        assertThat(committed("workers")).isEqualTo(2);
        assertThat(group("workers").get("lag").asLong()).isEqualTo(4);
        assertThat(regent.run("group list").out()).containsPattern("workers +Empty +0 +4 +work");

        assertThat((first + regent.consume("work -g workers -e").exitsWith(0).out()).lines())
                .containsExactlyInAnyOrder("a", "b", "c", "d", "e", "f");
        assertThat(group("workers").get("lag").asText()).isEqualTo("0");
    }

    @Test
    void theMarkersOfTransactionsAreNeitherWaitedForNorLeftAsLag() throws Exception {
        create("marked");
        Map<String, Object> config = new HashMap<>(cluster.clientSettings());
        config.put("transactional.id", "marker");
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("marked", new byte[] {'a'})).get();
            producer.commitTransaction();
        }
        await().atMost(CommandCluster.TIMEOUT)
                .until(() -> regent.run("topic describe marked --json")
                                .json()
                                .findValue("endOffset")
                                .asInt()
                        == 2);

        assertThat(regent.consume("marked -e -g marks").exitsWith(0).out()).isEqualTo("a\n");
        assertThat(committed("marks")).isEqualTo(2);
    }

    @Test
    void abortedRecordsAreSkippedOnRequest() throws Exception {
        create("aborted");
        Map<String, Object> config = new HashMap<>(cluster.clientSettings());
        config.put("transactional.id", "aborter");
        try (var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("aborted", new byte[] {'a'})).get();
            producer.abortTransaction();
        }
        regent.produce("b\n", "aborted").exitsWith(0);

        assertThat(regent.consume("aborted -e").out()).isEqualTo("a\nb\n");
        assertThat(regent.consume("aborted --committed -n 1 --timeout 60s").out())
                .isEqualTo("b\n");
    }

    @Test
    void aFullDiskIsAFailureAndCommitsOnlyTheLinesBeforeIt() throws Exception {
        create("full");
        regent.produce(numbers(5, ""), "full").exitsWith(0);
        OutputStream disk = new OutputStream() {
            private int freeBytes = 5;

            @Override
            public void write(int each) throws IOException {
                if (--freeBytes < 0) {
                    throw new IOException("No space left on device");
                }
            }
        };

        assertThat(regent.consume(disk, "full -g disks").exitsWith(1).err()).contains("No space left on device");
        assertThat(committed("disks")).isEqualTo(2);
    }

    @Test
    void sigtermCommitsExactlyThePrintedLinesThoughThePipeIsFull() throws Exception {
        create("signal");
        int count = 2_000;
        regent.produce(numbers(count, " ".repeat(1_000)), "signal").exitsWith(0);
        Process consumer = regent.start(List.of(), "consume signal -g signalled");
        try {
            await().atMost(CommandCluster.TIMEOUT)
                    .until(() -> consumer.getInputStream().available() > 0);
            assertThat(group("signalled").at("/members/0/clientId").asText()).isEqualTo("regent");
            consumer.toHandle().destroy();
            assertThat(consumer.waitFor(CommandCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();

            long printed = CharMatcher.is('\n')
                    .countIn(new String(consumer.getInputStream().readAllBytes(), UTF_8));
            assertThat(committed("signalled")).isEqualTo(printed).isLessThan(count);
            assertThat(group("signalled").get("members")).isEmpty();
        } finally {
            consumer.destroyForcibly();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aTerminalGetsEscapesAndTheEndOfItsReaderEndsAnIdleConsumer() throws Exception {
        create("idle");
        regent.produce("\033[2J\u00ff\u00c3\u00a4\n", "idle").exitsWith(0);
        Process consumer = regent.start(List.of("-Dregent.stdout.terminal=true"), "consume idle");
        try {
            try (BufferedReader head = consumer.inputReader(UTF_8)) {
                assertThat(head.readLine()).isEqualTo("\\u001b[2J\\xFF\u00e4");
            }
            assertThat(consumer.waitFor(CommandCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(consumer.exitValue()).isZero();
        } finally {
            consumer.destroyForcibly();
        }
    }

    @Test
    void aWriteToAClosedPipeEndsTheConsumerQuietlyAndCommitsNothingUnprinted() throws Exception {
        create("closed");
        regent.produce("a\n", "closed").exitsWith(0);
        Pipe pipe = Pipe.open();
        pipe.source().close();

        assertThat(regent.consume(Channels.newOutputStream(pipe.sink()), "closed -g unread")
                        .exitsWith(0)
                        .err())
                .isEmpty();
        assertThat(committed("unread")).isZero();
    }

    @Test
    void aMissingCommitIsNotZeroAndAGroupsNameStaysText() throws Exception {
        create("half -p 2");
        String name = "<b>\033[2J\n";
        cluster.admin()
                .alterConsumerGroupOffsets(name, Map.of(new TopicPartition("half", 0), new OffsetAndMetadata(0)))
                .all()
                .get();

        assertThat(group(name).get("partitions").findValuesAsText("lag")).containsExactly("0", "null");
        assertThat(regent.run("group describe " + name).out())
                .containsPattern("half +1 +no commit +0 +-")
                .doesNotContain("\033");
        assertThat(regent.run("group list").out()).contains("<b>\\u001b[2J\\u000a  ");
    }

    @Test
    void theAddressCanComeFromTheCommandConfig() throws Exception {
        Path file =
                Files.writeString(directory.resolve("client.properties"), "bootstrap.servers=" + regent.bootstrap());

        assertThat(CommandCluster.runAsTyped("health --command-config " + file)
                        .exitsWith(0)
                        .out())
                .startsWith("Healthy: 3 live brokers, controller");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "topic list --dir DIR/none                     | start one with: regent cluster up --dir DIR/none",
                "topic list --dir DIR -b 127.0.0.1:PORT        | only one of",
                "topic list -b localhost                       | must be HOST:PORT",
                "group list -b 127.0.0.1:PORT                  | cannot reach a broker at 127.0.0.1:PORT (Connection refused)",
                "produce t -b 127.0.0.1:PORT                   | cannot reach a broker",
                "produce t --dir DIR -H name                   | --header must be NAME=VALUE",
                "produce t --dir DIR -k k -K :                 | not both",
                "produce t --dir DIR -k \ufffd                 | locale",
                "consume t --dir DIR -g g -p 0                 | omit --partition or --group",
                "consume t --dir DIR -g g -o 5                 | a group starts at its committed offsets",
                "consume t --dir DIR -o first                  | is not beginning, end, an offset",
                "consume t --dir DIR -n 0                      | at least 1",
                "consume t --dir DIR --from 1h --until 2h      | which is after --until",
                "group reset g --dir DIR                       | give either --to",
                "topic trim t: --dir DIR --before end          | such as orders:0,2",
                "topic alter t --dir DIR                       | give --config",
                "topic create t --dir DIR -p 0                 | --partitions must be between 1",
                "health --broker-only -b 127.0.0.1:PORT,localhost:PORT | the address of one broker"
            })
    void aMistakeGetsOneSentence(String words, String expected) {
        String port = Integer.toString(TestPorts.next());
        UnaryOperator<String> filled = text -> text.replace("DIR", directory.toString())
                .replace(":PORT", text.contains("HOST") ? ":PORT" : ":" + port);

        assertThat(CommandCluster.runAsTyped(filled.apply(words)).exitsWith(1).err())
                .contains(filled.apply(expected))
                .hasLineCount(1);
    }

    @Test
    void aFeatureIsListedEnabledAndDisabled() throws Exception {
        assertThat(regent.run("feature enable group.versoin").exitsWith(1).err())
                .contains("did you mean 'group.version'");
        assertThat(regent.run("feature enable streams.version --dry-run")
                        .exitsWith(0)
                        .out())
                .contains("can be enabled");
        assertThat(regent.run("feature list").out()).containsPattern("streams.version +disabled +0");

        assertThat(regent.run("feature enable streams.version --json")
                        .exitsWith(0)
                        .json()
                        .at("/features/0/status")
                        .asText())
                .isEqualTo("enabled");
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() ->
                        assertThat(regent.run("feature list").out()).containsPattern("streams.version +enabled +1"));

        assertThat(regent.run("feature disable streams.version").exitsWith(0).out())
                .contains("streams.version is disabled", "All offsets are kept");
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(regent.run("feature disable group.version")
                                .exitsWith(0)
                                .out())
                        .contains("converted no groups of what was already off: group.version")
                        .doesNotContain("return"));
    }
}
