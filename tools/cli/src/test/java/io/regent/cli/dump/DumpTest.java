package io.regent.cli.dump;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterables;
import io.regent.cli.client.PromisedJson;
import io.regent.cli.operations.CommandCluster;
import io.regent.cli.operations.CommandCluster.Result;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.group.GroupCoordinatorRecordSerde;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupMetadataKey;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupMetadataValue;
import io.regent.kafka4.server.common.ApiMessageAndVersion;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.apache.kafka.storage.internals.log.AbortedTxn;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Kafka's classes write the logs of these tests, and the tests then damage them. */
class DumpTest {
    private static final String FIRST = "00000000000000000000";
    private static final String LAST = "00000000000000000004";
    private static final short V0 = 0;

    @TempDir
    private Path disk;

    private Path log;

    /** Offsets 0 to 3 end with an aborted transaction. The last segment begins one that stays open. */
    @BeforeEach
    void writeLog() throws IOException {
        log = Files.createDirectory(disk.resolve("orders-0"));
        try (LogSegment first = open(log, 0);
                LogSegment last = open(log, 4)) {
            append(first, MemoryRecords.withRecords(0, Compression.NONE, 0, record(0), record(1)));
            append(
                    first,
                    MemoryRecords.withTransactionalRecords(2, Compression.gzip().build(), 7, V0, 0, 0, record(2)));
            append(
                    first,
                    MemoryRecords.withEndTransactionMarker(
                            3, 1003, 0, 7, V0, new EndTransactionMarker(ControlRecordType.ABORT, 9)));
            first.txnIndex().append(new AbortedTxn(7, 2, 3, 4));
            append(last, MemoryRecords.withTransactionalRecords(4, Compression.NONE, 7, V0, 1, 1, record(4)));
            append(last, MemoryRecords.withRecords(5, Compression.NONE, 1, record(5)));
        }
        Files.writeString(log.resolve("leader-epoch-checkpoint"), "0\n2\n0 0\n1 4\n");
        Files.writeString(log.resolve("partition.metadata"), "version: 0\ntopic_id: b3JkZXJzb3JkZXJzb3JkZQ");
        var producers = new ProducerStateManager(
                new TopicPartition("orders", 0),
                log.toFile(),
                1000,
                new ProducerStateManagerConfig(1000, false),
                Time.SYSTEM);
        producers.loadProducerEntry(ProducerStateEntry.empty(7));
        producers.updateMapEndOffset(4);
        producers.takeSnapshot(false);
    }

    @Test
    void showsBatchesMarkersProducersAndEpochsButRecordsOnlyOnRequest() {
        assertThat(dump(disk).exitsWith(0).out())
                .contains(
                        "batch baseOffset=0 lastOffset=1 records=2 position=0",
                        "marker offset=3 outcome=abort producerId=7 coordinatorEpoch=9",
                        "producer producerId=7 producerEpoch=0 lastSequence=1 lastTimestamp=1004 openTransactionOffset=4",
                        "epoch leaderEpoch=1 startOffset=4",
                        "total firstOffset=0 lastOffset=5 batches=5 records=6")
                .doesNotContain("value", "note ");
        assertThat(dump(log + " --records --from 1 --until 3").out())
                .contains("value-1", "value-2")
                .doesNotContain("value-0", "value-4");
        assertThat(dump(log + " --summary").out()).contains("total ").doesNotContain("batch ", "marker ");
    }

    @Test
    void aSummaryInTextListsOnlyProducersWithAnOpenTransaction() throws IOException {
        Path written = writeTransactions("a A b");
        String ended = "producer producerId=" + (int) 'a';
        String open = "producer producerId=" + (int) 'b';

        assertThat(dump(written).out()).contains(ended, open);
        assertThat(dump(written + " --summary").out()).contains(open).doesNotContain(ended);
        assertThat(dump(written + " --summary --json").out()).contains("\"producerId\":" + (int) 'a');
    }

    @Test
    void showsTheEntriesOfASingleFile() throws IOException {
        assertThat(dump(log.resolve(FIRST + ".txnindex")).exitsWith(0).out())
                .contains("txnindex producerId=7 firstOffset=2 lastOffset=3 lastStableOffset=4");
        assertThat(dump(log.resolve(LAST + ".timeindex")).exitsWith(0).out())
                .contains("timeindex offset=5 timestamp=1005");
        assertThat(dump(log.resolve(LAST + ".snapshot")).exitsWith(0).out()).contains("producer producerId=7");
        assertThat(dump(Files.copy(log.resolve(FIRST + ".log"), disk.resolve("copy.log")))
                        .exitsWith(0)
                        .out())
                .contains("batches=3");
    }

    @ParameterizedTest
    @CsvSource({
        FIRST + ".log, 70, position 0 (offset 0) has a wrong checksum",
        FIRST + ".log, 6, does not fit between those of its neighbours",
        FIRST + ".log, 8, is truncated",
        FIRST + ".log, 10, is truncated",
        FIRST + ".log, 16, invalid header",
        LAST + ".log, 140, wrong checksum",
        FIRST + ".index, 3, beyond the segment's last offset",
        FIRST + ".index, 7, matches no batch",
        FIRST + ".index, 16, no whole number of entries",
        FIRST + ".timeindex, 7, lacks the segment's largest timestamp",
        LAST + ".timeindex, 11, matches no batch",
        FIRST + ".txnindex, 9, aborted at offset 3",
        FIRST + ".txnindex, 1, unknown version",
        FIRST + ".txnindex, 17, wrong first offset",
        FIRST + ".txnindex, 25, aborted at offset 3",
        FIRST + ".log, 15, has the leader epoch 55 instead of 0",
        LAST + ".snapshot, 12, CRC",
        "leader-epoch-checkpoint, 4, do not ascend",
        "partition.metadata, 0, cannot be parsed"
    })
    void oneWrongByteIsReportedEvenWhileTheBrokerRuns(String file, int position, String message) throws IOException {
        Files.createFile(disk.resolve(".lock"));
        try (RandomAccessFile damaged = edit(file)) {
            damaged.seek(position);
            damaged.write('7');
        }

        assertThat(dump(log).exitsWith(1).out())
                .contains("PROBLEM " + log.resolve(file), message, "Not sound: 1 problem.");
    }

    @ParameterizedTest
    @CsvSource({"5, 0", "40, 0", "10, 4096", "40, 4096"})
    void aHalfWrittenTailIsDamageOnlyAfterACleanShutdown(int writtenBytes, int preallocatedBytes) throws IOException {
        Files.createFile(disk.resolve(".lock"));
        try (RandomAccessFile tail = edit(LAST + ".log")) {
            tail.seek(tail.length());
            tail.write(Utils.toArray(
                    MemoryRecords.withRecords(1L << 30, Compression.NONE, record(6))
                            .buffer(),
                    writtenBytes));
        }
        resize(LAST + ".log", preallocatedBytes);
        assertThat(dump(log).exitsWith(0).out()).contains("is incomplete");

        Files.createFile(disk.resolve(".kafka_cleanshutdown"));
        dump(log).exitsWith(1);
    }

    @Test
    void aMissingSegmentIsDamageUnlessItsDeletionShows() throws IOException {
        Path deleted = Files.move(log.resolve(FIRST + ".log"), log.resolve(FIRST + ".log.deleted"));
        dump(log).exitsWith(0);

        Files.delete(deleted);
        assertBlames(log.resolve(FIRST + ".log"), "its records are lost");

        checkpoint("log-start", 4);
        dump(log).exitsWith(0);

        Files.delete(log.resolve(LAST + ".log"));
        assertThat(dump(log).exitsWith(1).out()).contains(LAST + ".log: It is missing", "the end of the log is lost");
    }

    @ParameterizedTest
    @CsvSource({LAST + ", 'ends at offset 4, but recovery-point'", FIRST + ", begins at offset 4"})
    void theCheckpointsShowASegmentThatIsGoneWithItsIndexes(String segment, String message) throws IOException {
        stopCleanly();
        for (String suffix : List.of(".log", ".index", ".timeindex", ".txnindex")) {
            Files.deleteIfExists(log.resolve(segment + suffix));
        }

        assertBlames(log, message);
    }

    @Test
    void aCheckpointIsBlamedIfTheOtherFilesAgree() throws IOException {
        stopCleanly();

        assertBlames(checkpoint("replication", 7), "which ends at offset 6");
        assertBlames(Files.writeString(checkpoint("replication", 6), "0\n1\norders 0 &\n"), "cannot be parsed");
    }

    @Test
    void aLogThatHasVanishedSinceACleanShutdownIsReported() throws IOException {
        stopCleanly();
        Files.move(log, disk.resolve("other-0"));

        assertBlames(log, "It is missing");
    }

    @Test
    void theLastBatchCannotMoveUnnoticed() throws IOException {
        flip(LAST + ".log", Files.size(log.resolve(LAST + ".log")) / 2 + 6);

        assertBlames(log.resolve(LAST + ".log"), "should begin at offset 5");
    }

    @Test
    void anOverlongBatchWithASoundOneBehindItIsNoAppend() throws IOException {
        Files.createFile(disk.resolve(".lock"));
        Files.write(log.resolve(LAST + ".index"), new byte[0]);
        Files.write(log.resolve(LAST + ".timeindex"), new byte[0]);
        flip(LAST + ".log", 9);

        assertBlames(log.resolve(LAST + ".log"), "The offsets 4-4 cannot be read");
    }

    @ParameterizedTest
    @CsvSource({"a A2, 0", "a A2 b, 1"})
    void onlyTheLastBatchOfARunningBrokerMayLackItsAbortEntry(String history, int exitCode) throws IOException {
        Files.createFile(disk.resolve(".lock"));
        Files.delete(writeTransactions(history).resolve(FIRST + ".txnindex"));

        dump(disk).exitsWith(exitCode);
    }

    @Test
    void bytesThatWereSetAsideAreOnlyANote() throws IOException {
        Files.writeString(log.resolve("outdated-bytes-2"), "no batch");

        assertThat(dump(log + " --summary").exitsWith(0).out()).contains("outdated-bytes-2", "has set it aside");
    }

    /** Old versions of Kafka index an abort without records as a transaction that begins at its marker. */
    @ParameterizedTest
    @CsvSource({"false, 0", "true, 1"})
    void onlyAnAbortWithoutRecordsMayBeginAtItsMarker(boolean hasRecords, int exitCode) throws IOException {
        Path written = write(
                "payments-0",
                hasRecords
                        ? MemoryRecords.withTransactionalRecords(0, Compression.NONE, 7, V0, 0, 0, record(0))
                        : MemoryRecords.withRecords(0, Compression.NONE, 0, record(0)),
                MemoryRecords.withEndTransactionMarker(
                        1, 1001, 0, 7, V0, new EndTransactionMarker(ControlRecordType.ABORT, 9)));
        try (LogSegment segment = open(written, 0)) {
            segment.txnIndex().append(new AbortedTxn(7, 1, 1, 2));
        }

        dump(written).exitsWith(exitCode);
    }

    @Test
    void aFallingEpochIsOnlyANote() throws IOException {
        Path restored = write(
                "restored-0",
                MemoryRecords.withRecords(0, Compression.NONE, 1, record(0)),
                MemoryRecords.withRecords(1, Compression.NONE, 5, record(1)),
                MemoryRecords.withRecords(2, Compression.NONE, 2, record(2)));
        Files.writeString(restored.resolve("leader-epoch-checkpoint"), "0\n2\n1 0\n2 2\n");

        assertThat(dump(restored).exitsWith(0).out()).contains("The leader epoch falls to 2 at offset 2");
    }

    @Test
    void anEpochCheckpointMayLagOnlyWhileTheBrokerRuns() throws IOException {
        assertBlames(
                Files.writeString(log.resolve("leader-epoch-checkpoint"), "0\n1\n0 0\n"),
                "offset 4 has the leader epoch 1");

        Files.createFile(disk.resolve(".lock"));
        dump(log).exitsWith(0);
    }

    @Test
    void theEpochCheckpointOfADeletedLogMayLag() throws IOException {
        Files.writeString(log.resolve("leader-epoch-checkpoint"), "0\n1\n0 0\n");

        dump(Files.move(log, log.resolveSibling(log.getFileName() + ".0123456789abcdef0123456789abcdef-delete")))
                .exitsWith(0);
    }

    @Test
    void theTimeIndexMayDateRecordsOfFormatZero() throws IOException {
        Path old = write(
                "old-0",
                MemoryRecords.withRecords((byte) 0, 0, Compression.NONE, TimestampType.CREATE_TIME, record(0)));
        Files.write(
                old.resolve(FIRST + ".timeindex"),
                ByteBuffer.allocate(12).putLong(1000).array());

        dump(old).exitsWith(0);
    }

    @ParameterizedTest
    @CsvSource({"b a A3, 0", "a b c b A2, 1", "b | a A1, 0"})
    void aStableOffsetThatHidesAnOpenTransactionIsDamage(String history, int hidden) throws IOException {
        assertThat(dump(writeTransactions(history)).exitsWith(1).out())
                .contains("hides the transaction at offset " + hidden);
    }

    @Test
    void aTailThatTheIndexKnowsIsNotHalfWritten() throws IOException {
        Files.createFile(disk.resolve(".lock"));
        resize(LAST + ".log", -3);

        assertBlames(log.resolve(LAST + ".log"), "is truncated");
    }

    @Test
    void preallocatedAndMissingFilesAreSoundAndStayAsTheyAre() throws IOException {
        for (String suffix : List.of(".log", ".index", ".timeindex")) {
            resize(LAST + suffix, 2400);
        }
        Files.delete(log.resolve(FIRST + ".index"));
        Files.delete(log.resolve("leader-epoch-checkpoint"));
        List<String> before = files();

        dump(log + " --records").exitsWith(0);

        assertThat(files()).isEqualTo(before);
    }

    @Test
    void zerosInTheIndexOfAClosedSegmentAreDamage() throws IOException {
        resize(FIRST + ".index", 80);

        assertThat(dump(log).exitsWith(1).out()).contains("Entry 3 consists of zeros");
    }

    @ParameterizedTest
    @CsvSource({
        "the other transaction begins after the marker, a A3 a b, 1, 3, 2",
        "only the first wrong entry is named, a A4 a A9 b, 1, 4, 2",
        "the log is compacted, - a - A5 - b, 3, 5, 4"
    })
    void tooHighAStableOffsetIsNotedInASoundLog(String situation, String history, int marker, int stored, int right)
            throws IOException {
        assertThat(dump(writeTransactions(history) + " --summary").exitsWith(0).out())
                .as(situation)
                .containsOnlyOnce("stable offset")
                .containsPattern(
                        "note .*txnindex.* at offset %d has too high a stable offset, %d instead of at most %d\\."
                                .formatted(marker, stored, right))
                .contains("Sound");
    }

    @ParameterizedTest
    @CsvSource({
        "no other transaction is open, a A2 a A4 b",
        "another transaction is open, a b A1 B4",
        "the other transaction was committed, b a B A4",
        "the other producer has begun its next transaction, b B a b A3",
        "the stable offset is too low, b B a A0",
        "retention has deleted the start of the other transaction, - | a b A0",
        "retention has deleted the aborted records, - | A2",
        "compaction has removed the other transaction, a - A1 -",
        "the segment with the other marker is missing, b - | a A4",
        "the other marker is missing just before the abort, b a - | A4"
    })
    void aStableOffsetThatCanBeRightOrIsTooLowIsNotNoted(String situation, String history) throws IOException {
        assertThat(dump(writeTransactions(history)).exitsWith(0).out())
                .as(situation)
                .contains("outcome=abort")
                .doesNotContain("stable offset");
    }

    @Test
    void readsTheOldFormats() throws IOException {
        Path old = write(
                "old-0",
                MemoryRecords.withRecords((byte) 0, 0, Compression.NONE, TimestampType.CREATE_TIME, record(0)),
                MemoryRecords.withRecords(
                        (byte) 0, 1, Compression.gzip().build(), TimestampType.CREATE_TIME, record(1), record(2)),
                MemoryRecords.withRecords(
                        (byte) 1, 3, Compression.gzip().build(), TimestampType.CREATE_TIME, record(3), record(4)),
                MemoryRecords.withRecords(
                        (byte) 1, 5, Compression.NONE, TimestampType.CREATE_TIME, record(5), record(6)));

        assertThat(dump(old + " --records").exitsWith(0).out())
                .contains("baseOffset=3 lastOffset=4 records=2", "value-2", "value-4", "batches=5 records=7");
    }

    @Test
    void aRecordCannotSteerTheTerminal() throws IOException {
        Header[] headers = {new RecordHeader("\033[2J", null)};
        Path odd = write(
                "odd-0", batch(new SimpleRecord(1, new byte[] {-1}, Utils.utf8("\033[2J\n\u009b\u202e"), headers)));

        assertThat(dump(odd + " --records").out()).matches("[ -~\n]*").contains("keyBase64=\"/w==\"", "[2J\\n");
        assertThat(dump(odd + " --records --json").out()).matches("[ -~\n]*");
    }

    @Test
    void decodesTheGroupsOfBothProtocols() throws IOException {
        var member = new GroupMetadataValue.MemberMetadata()
                .setSubscription(
                        Utils.toArray(ConsumerProtocol.serializeSubscription(new Subscription(List.of("orders")))));
        var serde = new GroupCoordinatorRecordSerde();
        var modern = CoordinatorRecord.record(
                new ConsumerGroupMetadataKey().setGroupId("modern"),
                new ApiMessageAndVersion(new ConsumerGroupMetadataValue().setEpoch(5), V0));
        Path offsets = write(
                "__consumer_offsets-3",
                batch(
                        new SimpleRecord(
                                MessageUtil.toVersionPrefixedBytes(
                                        (short) 2, new GroupMetadataKey().setGroup("classic")),
                                MessageUtil.toVersionPrefixedBytes(
                                        V0,
                                        new GroupMetadataValue()
                                                .setProtocolType("consumer")
                                                .setMembers(List.of(member)))),
                        new SimpleRecord(
                                MessageUtil.toVersionPrefixedBytes(
                                        (short) 1,
                                        new OffsetCommitKey().setGroup("g").setTopic("t")),
                                null),
                        new SimpleRecord(serde.serializeKey(modern), serde.serializeValue(modern)),
                        new SimpleRecord(Utils.utf8("newer"), null)));

        assertThat(dump(offsets + " --records").exitsWith(0).out().replace("\"", ""))
                .contains(
                        "subscription:{topics:[orders]",
                        "schema=OffsetCommit key={group:g,topic:t,partition:0} value=null",
                        "schema=ConsumerGroupMetadata key={groupId:modern} value={epoch:5",
                        "schema=unknown key=newer");
    }

    @Test
    void decodesTransactionsByTheDirectorysNameOrOnRequest() throws IOException {
        MemoryRecords state = batch(new SimpleRecord(
                MessageUtil.toVersionPrefixedBytes(V0, new TransactionLogKey().setTransactionalId("pay")),
                MessageUtil.toVersionPrefixedBytes(V0, new TransactionLogValue().setTransactionStatus((byte) 2))));

        assertThat(dump(write("__transaction_state-1.0af3-future", state) + " --records")
                        .out())
                .contains("PrepareCommit");
        assertThat(dump(write("copy", state) + " --decode transactions").out()).contains("PrepareCommit");
    }

    @Test
    void namesMistakes() throws IOException {
        assertThat(dump(disk.resolve("ordres-0")).exitsWith(1).err()).contains("ordres-0: no such file");
        assertThat(dump(Files.createDirectory(disk.resolve("empty")))
                        .exitsWith(1)
                        .err())
                .contains("holds no log");
        assertThat(dump(Files.createFile(disk.resolve("notes.txt")))
                        .exitsWith(1)
                        .out())
                .contains("it is no .log");
        assertThat(dump(log + " --from 3 --until 3").exitsWith(1).err()).contains("greater than --from");
        assertThat(dump(log + " --summary --records").exitsWith(1).err()).contains("prints no records");
    }

    @Test
    void eachTypeOfLineKeepsItsPromisedFields() throws IOException {
        resize(LAST + ".log", 80);
        resize(FIRST + ".index", 80);
        Path first = log.resolve(FIRST);
        Result result =
                dump("%s %s.index %s.timeindex %s.txnindex --records --json".formatted(log, first, first, first));

        ObjectMapper mapper = new ObjectMapper();
        ObjectNode byType = mapper.createObjectNode();
        for (String line : result.out().lines().toList()) {
            ObjectNode item = (ObjectNode) mapper.readTree(line);
            byType.withObjectProperty(item.get("type").asText()).setAll(item);
        }
        PromisedJson.check("dump, lines by type", new Result(result.exitCode(), byType.toString(), result.err()));
    }

    private void assertBlames(Path file, String message) {
        assertThat(dump(disk).exitsWith(1).out()).contains("PROBLEM " + file + ": ", message, "Not sound: 1 problem.");
    }

    private void stopCleanly() throws IOException {
        Files.createFile(disk.resolve(".kafka_cleanshutdown"));
        checkpoint("log-start", 1);
        checkpoint("recovery-point", 6);
        checkpoint("replication", 6);
        dump(disk).exitsWith(0);
    }

    private Path checkpoint(String kind, long offset) throws IOException {
        return Files.writeString(disk.resolve(kind + "-offset-checkpoint"), "0\n1\norders 0 " + offset + "\n");
    }

    private void flip(String file, long position) throws IOException {
        byte[] bytes = Files.readAllBytes(log.resolve(file));
        bytes[(int) position] ^= 1;
        Files.write(log.resolve(file), bytes);
    }

    private static Result dump(Object arguments) {
        return CommandCluster.runAsTyped("dump " + arguments);
    }

    private static SimpleRecord record(int number) {
        return new SimpleRecord(1000 + number, Utils.utf8("key"), Utils.utf8("value-" + number));
    }

    private static MemoryRecords batch(SimpleRecord... records) {
        return MemoryRecords.withRecords(Compression.NONE, records);
    }

    private Path write(String name, MemoryRecords... appends) throws IOException {
        Path directory = Files.createDirectory(disk.resolve(name));
        try (LogSegment segment = open(directory, 0)) {
            for (MemoryRecords records : appends) {
                append(segment, records);
            }
        }
        return directory;
    }

    /**
     * Writes a log with one offset for each word. "a" is a record of producer a, "A" is its commit, and "A3" is its
     * abort with the stable offset 3. A dash is a missing offset, and a bar separates segments.
     */
    private Path writeTransactions(String history) throws IOException {
        Path directory = Files.createDirectory(disk.resolve("payments-0"));
        int offset = 0;
        Map<Long, Integer> firstOffsets = new HashMap<>();
        for (String words : history.split(" \\| ", -1)) {
            try (LogSegment segment = open(directory, offset)) {
                for (String word : words.split(" ", -1)) {
                    appendWord(segment, offset++, word, firstOffsets);
                }
            }
        }
        return directory;
    }

    private static void appendWord(LogSegment segment, int offset, String word, Map<Long, Integer> firstOffsets)
            throws IOException {
        char letter = word.charAt(0);
        long producer = Character.toLowerCase(letter);
        if (Character.isLowerCase(letter)) {
            firstOffsets.putIfAbsent(producer, offset);
            append(
                    segment,
                    MemoryRecords.withTransactionalRecords(
                            offset, Compression.NONE, producer, V0, 0, 0, record(offset)));
        } else if (Character.isUpperCase(letter)) {
            int first = Objects.requireNonNullElse(firstOffsets.remove(producer), 0);
            boolean aborts = word.length() > 1;
            var marker = new EndTransactionMarker(aborts ? ControlRecordType.ABORT : ControlRecordType.COMMIT, 0);
            append(segment, MemoryRecords.withEndTransactionMarker(offset, 1000L + offset, 0, producer, V0, marker));
            if (aborts) {
                segment.txnIndex().append(new AbortedTxn(producer, first, offset, Long.parseLong(word.substring(1))));
            }
        }
    }

    private static LogSegment open(Path directory, long baseOffset) throws IOException {
        LogConfig config = new LogConfig(Map.of("index.interval.bytes", 1, "segment.index.bytes", 240));
        return LogSegment.open(directory.toFile(), baseOffset, config, Time.SYSTEM, 0, false);
    }

    private static void append(LogSegment segment, MemoryRecords records) throws IOException {
        RecordBatch last = Iterables.getLast(records.batches());
        segment.append(last.lastOffset(), records);
    }

    private RandomAccessFile edit(String file) throws IOException {
        return new RandomAccessFile(log.resolve(file).toFile(), "rw");
    }

    private void resize(String name, int byBytes) throws IOException {
        try (RandomAccessFile file = edit(name)) {
            file.setLength(file.length() + byBytes);
        }
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.walk(disk)) {
            return all.map(Path::toFile)
                    .map(file -> file + " " + file.length() + " " + file.lastModified())
                    .sorted()
                    .toList();
        }
    }
}
