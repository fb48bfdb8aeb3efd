package io.regent.broker.standby;

import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.regent.broker.log.LogFixture;
import io.regent.common.LogSummary;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class StandbyLogsTest {
    private static final int MAX_BYTES = 4_000_000;

    private StandbyFixture replica;

    @BeforeEach
    void keepOneRecord(@TempDir Path dir) {
        replica = new StandbyFixture(dir, "state", MAX_BYTES);
        replica.append(record("a", "1"));
        replica.replicateAndRead();
    }

    @AfterEach
    void close() throws InterruptedException {
        replica.close();
    }

    @Test
    void aFollowedLogIsReadInTheBackground() {
        long ofOne = replica.standby.usedBytes();
        replica.append(record("a", "2"), record("b", "3"));
        replica.log().updateHighWatermark(3);
        replica.standby.follow(replica.log().topicPartition());

        await().until(() -> replica.standby.usedBytes() == 2 * ofOne);
    }

    @Test
    void aStandbyIsBehindUntilItHasReadALongLog() {
        appendUnread("1");
        assertThat(replica.standby.isBehind()).isTrue();
        replica.read();
        assertThat(replica.standby.isBehind()).isFalse();
    }

    @Test
    void aStandbyThatExceedsItsBudgetIsNotWaitedFor() {
        appendUnread("x".repeat(400));
        replica.read();
        assertThat(replica.standby.unreadyPartitions()).isEqualTo(1);
        assertThat(replica.standby.isBehind()).isFalse();
    }

    private void appendUnread(String value) {
        for (int first = 0; first < 11_000; first += 1_000) {
            replica.append(IntStream.range(first, first + 1_000)
                    .mapToObj(key -> record("key" + key, value))
                    .toArray(SimpleRecord[]::new));
        }
        replica.log().updateHighWatermark(replica.log().logEndOffset());
        replica.time.sleep(2_000);
    }

    @Test
    void skippedBatchesAreNotTakenForCompactedOnes() {
        replica.append(record("a", "2"), record("b", "3"));
        replica.append(record("a", "4"), record("b", "5"));

        assertThat(values()).contains(List.of("4", "5"));
    }

    @Test
    void aFirstPassNoticesThatTheCleanerHasOvertakenIt() throws IOException {
        LogFixture.roll(replica.log());
        replica.append(record("a", null));
        LogFollower slow = new LogFollower(replica.log());
        assertThat(slow.read(FetchIsolation.LOG_END)).isTrue();

        replica.compact();
        replica.append(record("b", "2"));
        replica.compact();

        assertThatThrownBy(() -> slow.read(FetchIsolation.LOG_END)).hasMessageContaining("tombstones");
    }

    @Test
    void aTruncationAboveTheHighWatermarkKeepsThePartitionReady() {
        replica.append(record("a", "lost"));
        replica.read();
        replica.truncateTo(1);
        replica.append(record("b", "2"));

        assertThat(values()).contains(List.of("1", "2"));
    }

    @Test
    void aTruncationOfKeptRecordsIsNoticedAndTheLogIsReadAgainLater() {
        replica.truncateTo(0);
        replica.append(record("b", "2"));
        assertThat(values()).isEmpty();

        replica.time.sleep(1_000);
        assertThat(values()).contains(List.of("2"));
    }

    @Test
    void aTombstoneThatWasRemovedBeforeItWasReadIsNoticed() {
        replica.append(record("a", null), record("b", "2"));
        assertThat(replica.compact()).isTrue();
        replica.append(record("c", "3"));
        assertThat(replica.compact()).isTrue();

        assertThat(values()).isEmpty();
    }

    @Test
    void manyTombstonesAreForgottenOnceTheCleanerHasRemovedThem() {
        long ofOne = replica.standby.usedBytes();
        replica.append(IntStream.range(0, 10_001)
                .mapToObj(key -> record("k" + key, null))
                .toArray(SimpleRecord[]::new));
        replica.replicateAndRead();
        replica.compact();
        replica.append(record("a", "2"));
        replica.compact();
        replica.read();

        assertThat(replica.standby.usedBytes()).isEqualTo(ofOne);
    }

    @Test
    void aPartitionBeyondTheLimitIsDroppedAndCounted() {
        assertThat(replica.standby.unreadyPartitions()).isZero();
        for (int key = 0; key < 8; key++) {
            replica.append(record("k" + key, "x".repeat(MAX_BYTES / 8)));
        }
        replica.replicateAndRead();

        assertThat(values()).isEmpty();
        assertThat(replica.standby.usedBytes()).isZero();
        assertThat(replica.standby.unreadyPartitions()).isOne();
    }

    @Test
    void bothCopiesOfAnOverwrittenKeyCountTowardsTheLimit() {
        String key = "k".repeat(10_000);
        replica.append(record(key, "1"), record(key, "2"));
        replica.replicateAndRead();

        assertThat(replica.standby.usedBytes()).isGreaterThan(2L * key.length());
    }

    @Test
    void aDeletedReplicaFreesItsMemory() {
        replica.delete();
        replica.read();

        assertThat(replica.standby.usedBytes()).isZero();
        assertThat(replica.standby.unreadyPartitions()).isZero();
    }

    @Test
    void partitionsThatCannotBeReadShareOneLineInTheLog(@TempDir Path dir) throws InterruptedException {
        Logger logger = (Logger) LoggerFactory.getLogger(StandbyLogs.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        LogSummary.flush();
        logger.addAppender(lines);
        logger.setLevel(Level.INFO);
        try (StandbyFixture other = new StandbyFixture(dir, "other", MAX_BYTES)) {
            for (StandbyFixture each : List.of(replica, other)) {
                each.append(record("b", "2"));
                each.log().updateHighWatermark(each.log().logEndOffset());
                each.failDisk();
            }
            replica.read();
            other.read();
            LogSummary.flush();
        } finally {
            logger.setLevel(null);
            logger.detachAppender(lines);
        }

        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement(STRING)
                .contains("2 partitions (state-0, ...)", "its files cannot be read");
    }

    private Optional<List<String>> values() {
        return replica.standby
                .readToEnd(replica.log())
                .map(log -> log.records().stream()
                        .map(kept -> Utils.utf8(kept.value()))
                        .toList());
    }
}
