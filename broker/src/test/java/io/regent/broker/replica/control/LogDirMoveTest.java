package io.regent.broker.replica.control;

import static io.regent.broker.replica.control.TestBroker.PARTITION;
import static io.regent.broker.replica.control.TestBroker.state;
import static io.regent.broker.replica.control.TestRecords.append;
import static io.regent.broker.replica.control.TestRecords.fetch;
import static io.regent.broker.replica.control.TestRecords.follow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import io.regent.broker.CapturedLog;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.fetcher.FollowerLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replicas move between the log directories of one broker (KIP-113). */
class LogDirMoveTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final long DELETE_DELAY_MS = 60_000;

    /** Two of them do not fit into one step of a copy. */
    private static final String LONG_VALUE = "x".repeat(600_000);

    @TempDir
    Path temp;

    private TestBroker broker;

    @BeforeEach
    void start() {
        // TestBroker takes log.dirs as one string, in which a comma separates the directories.
        broker = new TestBroker(1, Path.of(temp.resolve("a") + "," + temp.resolve("b")));
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    private void restart() throws Exception {
        var topicId = broker.topicIds.get(TestBroker.TOPIC);
        stop();
        start();
        broker.topicIds.put(TestBroker.TOPIC, topicId);
    }

    private PartitionLog log() {
        return broker.replicas.partitions().log(PARTITION).orElseThrow();
    }

    private PartitionLog copy() {
        return broker.logs.moves().find(PARTITION).orElseThrow().log();
    }

    private Path home() {
        return Path.of(log().logDir());
    }

    private Path elsewhere() {
        return home().equals(temp.resolve("a")) ? temp.resolve("b") : temp.resolve("a");
    }

    private Errors moveTo(Path dir) {
        return move(Map.of(PARTITION, dir.toString())).get(PARTITION);
    }

    private Map<TopicPartition, Errors> move(Map<TopicPartition, String> logDirs) {
        Map<TopicPartition, Errors> results = new HashMap<>();
        broker.replicas.logDirMover().move(logDirs, results::put);
        return results;
    }

    private void awaitHome(Path dir) {
        await().atMost(TIMEOUT).until(() -> home().equals(dir));
    }

    private static List<String> logsIn(Path dir) throws IOException {
        try (var entries = Files.list(dir)) {
            return entries.filter(Files::isDirectory)
                    .map(entry -> entry.getFileName().toString().replaceAll("\\.[0-9a-f]{32}-", ".ID-"))
                    .sorted()
                    .toList();
        }
    }

    /** Leads, with a copy that holds the first of two records, and goes no further until {@link #lift}. */
    private Path stopMidway() {
        broker.lead(1, 1);
        append(broker, LONG_VALUE, LONG_VALUE);
        return beginSlowly();
    }

    private Path beginSlowly() {
        Path target = elsewhere();
        broker.replicas.throttles().limitCopyingTo(1);
        assertThat(moveTo(target)).isEqualTo(Errors.NONE);
        await().atMost(TIMEOUT).until(() -> copy().logEndOffset() == 1);
        return target;
    }

    private void lift() {
        broker.replicas.throttles().limitCopyingTo(Long.MAX_VALUE);
    }

    @Test
    void aLogThatMovedHoldsAllThatItHeldAndGoesOn() throws IOException {
        broker.lead(0, 1);
        append(broker, "a", "b");
        broker.lead(3, 1);
        append(broker, "c");
        broker.lead(4, 1);
        PartitionLog former = log();
        Path target = elsewhere();

        assertThat(moveTo(target)).isEqualTo(Errors.NONE);
        awaitHome(target);

        assertThat(TestRecords.values(log())).containsExactly("a", "b", "c");
        assertThat(log().highWatermark()).isEqualTo(3);
        assertThat(log().topicId()).isEqualTo(former.topicId()).isPresent();
        assertThat(log().endOffsetForEpoch(0)).contains(new OffsetAndEpoch(2, 0));
        assertThat(log().endOffsetForEpoch(3)).contains(new OffsetAndEpoch(3, 3));
        assertThat(log().latestEpoch()).hasValue(4);
        assertThat(broker.logs.moves().copies()).isEmpty();
        append(broker, "d");
        assertThat(fetch(broker, TestRecords.CONSUMER, 0, TestRecords.Wanted.at(3))
                        .join()
                        .records
                        .sizeInBytes())
                .isPositive();
    }

    @Test
    void theFormerLogWaitsForItsDeletion() throws IOException {
        broker.lead(1, 1);
        append(broker, "a");
        Path source = home();
        Path target = elsewhere();
        moveTo(target);
        awaitHome(target);

        assertThat(logsIn(source)).containsExactly("orders-0.ID-delete");
        assertThat(logsIn(target)).containsExactly("orders-0");
        broker.scheduler.advance(DELETE_DELAY_MS);
        assertThat(logsIn(source)).isEmpty();
    }

    @Test
    void aMovedLogIsFoundAgainWithItsHighWatermarkAfterARestart() throws Exception {
        broker.lead(1, 1, 2);
        append(broker, "a", "b", "c");
        follow(broker, 2, 2);
        Path target = elsewhere();
        moveTo(target);
        awaitHome(target);
        assertThat(log().highWatermark()).isEqualTo(2);

        restart();
        broker.lead(2, 1, 2);

        assertThat(home()).isEqualTo(target);
        assertThat(TestRecords.values(log())).containsExactly("a", "b", "c");
        assertThat(log().highWatermark()).isEqualTo(2);
    }

    @Test
    void followersGoOnAcrossAMove() {
        broker.lead(1, 1, 2);
        append(broker, "a", "b");
        follow(broker, 2, 1);
        Path target = elsewhere();
        moveTo(target);
        awaitHome(target);

        append(broker, "c");
        follow(broker, 2, 3);

        assertThat(log().highWatermark()).isEqualTo(3);
    }

    @Test
    void recordsAppendedDuringAMoveAreMovedToo() {
        broker.lead(1, 1);
        append(broker, "0");
        Path target = elsewhere();
        moveTo(target);
        List<String> more = IntStream.range(1, 300).mapToObj(Integer::toString).toList();
        more.forEach(value -> append(broker, value));
        awaitHome(target);

        assertThat(TestRecords.values(log())).hasSize(300).endsWith("299");
    }

    @Test
    void aThrottledMoveWaitsAndIsCalledOffByOrderingTheLogBack() throws IOException {
        Path target = stopMidway();
        assertThat(logsIn(target)).containsExactly("orders-0.ID-future");

        assertThat(moveTo(home())).isEqualTo(Errors.NONE);

        assertThat(broker.logs.moves().copies()).isEmpty();
        assertThat(home()).isNotEqualTo(target);
        assertThat(logsIn(target)).containsExactly("orders-0.ID-delete");
    }

    @Test
    void aMoveGoesOnAfterARestart() throws Exception {
        Path target = stopMidway();

        restart();
        assertThat(copy().logEndOffset()).isEqualTo(1);
        broker.lead(2, 1);

        awaitHome(target);
        assertThat(log().logEndOffset()).isEqualTo(2);
    }

    @Test
    void aTruncationCutsTheCopyToo() {
        Path target = stopMidway();
        broker.leaderAndIsr(state(2, 2, 20, List.of(1, 2)));
        Partition partition = broker.replicas.partitions().find(PARTITION).orElseThrow();

        new FollowerLog(partition, broker.logs, 2, Long.MAX_VALUE).truncateTo(0);
        assertThat(copy().logEndOffset()).isZero();
        lift();

        awaitHome(target);
        assertThat(log().logEndOffset()).isZero();
    }

    @Test
    void theLogStartMovesAlong() {
        Partition partition = broker.lead(1, 1);
        // The start lies within a batch, so the name of the copy's first segment does not show it.
        log().appendAsFollower(
                        MemoryRecords.withRecords(
                                0,
                                Compression.NONE,
                                1,
                                LogFixture.record("k", "a"),
                                LogFixture.record("k", "b"),
                                LogFixture.record("k", "c")),
                        1);
        partition.maybeIncrementHighWatermark();
        broker.aliveBrokers(1);
        var deleted = broker.replicas.recordDeletion().delete(Map.of(PARTITION, 2L), 60_000);
        broker.scheduler.advance(0);
        assertThat(deleted).isCompleted();
        Path target = elsewhere();
        moveTo(target);
        awaitHome(target);

        assertThat(log().logStartOffset()).isEqualTo(2);
        assertThat(TestRecords.values(log())).endsWith("c");
        assertThat(target.resolve("log-start-offset-checkpoint")).content().contains("orders 0 2");
    }

    @Test
    void aDeletionTakesLogAndCopy() throws IOException {
        Path target = stopMidway();
        Path source = home();

        assertThat(broker.stopReplica(2, true)).isEqualTo(Errors.NONE);

        assertThat(broker.logs.moves().copies()).isEmpty();
        assertThat(logsIn(source)).containsExactly("orders-0.ID-delete");
        assertThat(logsIn(target)).containsExactly("orders-0.ID-delete");
    }

    @Test
    void aDirectoryThatFailsTakesTheCopyAndLeavesTheLog() throws IOException {
        Path target = stopMidway();
        Path source = home();
        failDisk(target);
        lift();

        await().atMost(TIMEOUT).until(() -> broker.logs.moves().copies().isEmpty());

        assertThat(home()).isEqualTo(source);
        append(broker, "still writable");
        assertThat(moveTo(target)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    }

    /** The directory is gone while it is in use, so that its checkpoint cannot be written. */
    private void failDisk(Path dir) throws IOException {
        Files.move(dir, temp.resolve("lost"));
        broker.scheduler.advance(DELETE_DELAY_MS);
    }

    @Test
    void aReplicaThatIsNotHereYetIsCreatedWhereItWasOrdered() {
        broker.announce(
                List.of(new Node(2, "127.0.0.1", 1)),
                new UpdateMetadataPartitionState()
                        .setTopicName(TestBroker.TOPIC)
                        .setPartitionIndex(0)
                        .setLeader(2)
                        .setIsr(List.of(2))
                        .setReplicas(List.of(2)));

        assertThat(moveTo(temp.resolve("b"))).isEqualTo(Errors.REPLICA_NOT_AVAILABLE);
        broker.lead(0, 1);

        assertThat(home()).isEqualTo(temp.resolve("b"));
    }

    @Test
    void aMoveThatIsNotPossibleIsRefused() {
        assertThat(moveTo(temp.resolve("a"))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        broker.lead(0, 1);

        assertThat(moveTo(temp.resolve("c"))).isEqualTo(Errors.LOG_DIR_NOT_FOUND);
        assertThat(moveTo(Path.of("a"))).isEqualTo(Errors.LOG_DIR_NOT_FOUND);
        assertThat(moveTo(home())).isEqualTo(Errors.NONE);
        assertThat(broker.logs.moves().copies()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"3, 3", "1000, 1000", "5000, 1001"})
    void everyRefusedMoveGetsItsErrorButOnlyAThousandAreLogged(int partitions, int lines) {
        Map<TopicPartition, String> logDirs = new HashMap<>();
        for (int number = 0; number < partitions; number++) {
            logDirs.put(new TopicPartition("unknown", number), temp.resolve("a").toString());
        }

        try (CapturedLog log = new CapturedLog(LogDirMover.class.getName(), Level.INFO)) {
            assertThat(move(logDirs).values()).hasSize(partitions).containsOnly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
            assertThat(log.lines().size()).isEqualTo(lines);
        }
    }
}
