package io.regent.broker.log.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scan runs on the test's thread, and its pauses move the clock. */
class DirectoryScrubberTest {
    private static final int MIB = 1 << 20;

    @TempDir
    Path root;

    private final FakeTime time = new FakeTime(LogFixture.START_MS);
    private final NavigableMap<Long, Runnable> eventsBySecond = new TreeMap<>();
    private DirectoryScrubber.Rate rate = new DirectoryScrubber.Rate(MIB, 0);
    private ManagedLogs logs;
    private DirectoryScrubber scan;

    @BeforeEach
    void start() {
        logs = new ManagedLogs(root, time);
        logs.brokerConfig.put("log.dirs", logs.dir("a"));
        logs.start();
    }

    @AfterEach
    void close() {
        logs.close();
    }

    @Test
    void aPassKeepsItsRateContinuesAfterARestartAndIsRepeatedAfterThreeWeeks() throws IOException {
        PartitionLog first = flushed("first", 18);
        PartitionLog second = damage(flushed("second", 5));

        runFor(26);
        assertThat(second.damage().ranges()).isEmpty();

        damage(first);
        runFor(12);
        assertThat(second.damage().ranges()).hasSize(1);

        runFor(Duration.ofDays(20).toSeconds());
        assertThat(first.damage().ranges()).isEmpty();

        runFor(Duration.ofDays(2).toSeconds());
        assertThat(first.damage().ranges()).hasSize(1);
    }

    @Test
    void aSmallPassIsRepeatedAtTheNextStartAndReadsOnlyFlushedRecords() throws IOException {
        PartitionLog log = flushed("orders", 0);
        LogFixture.append(log, "unflushed");
        damage(log);

        runFor(60);
        assertThat(log.damage().ranges()).isEmpty();

        log.flush();
        runFor(6);
        assertThat(log.damage().ranges()).hasSize(1);
    }

    @Test
    void tinyLogsAreChargedAMinimum() throws IOException {
        rate = new DirectoryScrubber.Rate(DirectoryScrubber.SEGMENT_BYTES / 10, 0);
        PartitionLog first = damage(flushed("first", 0));
        PartitionLog second = damage(flushed("second", 0));

        runFor(14);

        assertThat(first.damage().ranges()).hasSize(1);
        assertThat(second.damage().ranges()).isEmpty();
    }

    @Test
    void zeroStopsThePassAndANewRateBeginsOne() throws IOException {
        rate = new DirectoryScrubber.Rate(0, 0);
        PartitionLog log = damage(flushed("orders", 0));
        eventsBySecond.put(100L, () -> {
            assertThat(log.damage().ranges()).isEmpty();
            rate = new DirectoryScrubber.Rate(MIB, 1);
        });

        runFor(101);

        assertThat(log.damage().ranges()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aRequestIsServedAtOnceWhateverThePassDoes(int bytesPerSecond) throws IOException {
        rate = new DirectoryScrubber.Rate(bytesPerSecond, 0);
        PartitionLog log = damage(flushed("orders", 2));
        eventsBySecond.put(10L, () -> {
            log.damage().requestScan(0, 1);
            scan.lookForRequests();
        });

        runFor(11);

        assertThat(log.damage().ranges()).hasSize(1);
    }

    @Test
    void aRequestThatKeepsFailingIsServedEverMoreRarely() {
        PartitionLog log = flushed("orders", 0);
        AtomicInteger attempts = new AtomicInteger();
        ScrubRequests requests = new ScrubRequests(time, (any, request) -> attempts.incrementAndGet() < 0);
        log.damage().requestScan(0, 1);

        for (int second = 0; second < 60; second++) {
            requests.serve(log);
            time.sleep(1000);
        }

        assertThat(attempts).hasValue(6);
    }

    @Test
    void theThreadsTakeANewRate() throws IOException {
        PartitionLog log = damage(flushed("orders", 0));
        try (BackgroundScrubber threads = new BackgroundScrubber()) {
            threads.setRate(0);
            threads.start(logs.manager);
            threads.setRate(MIB);

            await().atMost(Duration.ofSeconds(60)).until(() -> !log.damage().isSound());
        }
    }

    /** Runs a new scan, as a broker does that has just started. */
    private void runFor(long seconds) {
        long startMs = time.hiResClockMs();
        scan = new DirectoryScrubber(logs.manager, logs.dir("a"), time, () -> rate, pauseMs -> {
            long untilEventMs = startMs + 1000 * eventsBySecond.firstKey() - time.hiResClockMs();
            time.sleep(Math.min(pauseMs, untilEventMs));
            if (untilEventMs <= pauseMs) {
                eventsBySecond.pollFirstEntry().getValue().run();
            }
        });
        eventsBySecond.put(seconds, scan::stop);
        scan.run();
    }

    private PartitionLog flushed(String topic, int mebibytes) {
        PartitionLog log = logs.log(new TopicPartition(topic, 0));
        for (int i = 0; i <= 128 * mebibytes; i++) {
            LogFixture.append(log, "v".repeat(8000));
        }
        log.flush();
        return log;
    }

    private static PartitionLog damage(PartitionLog log) throws IOException {
        log.store().active().log().channel().write(ByteBuffer.wrap(new byte[] {7}), log.sizeInBytes() - 2);
        return log;
    }
}
