package io.regent.broker.log.manager;

import static io.regent.broker.log.LogFixture.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.broker.log.FailedDirs;
import io.regent.broker.log.FailingSegment;
import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.FakeScheduler;
import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** However a log directory fails, it is offline at once, is reported once, and the others go on. */
class FailingLogDirsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition BILLS = new TopicPartition("bills", 0);
    private static final TopicPartition NEW = new TopicPartition("new", 0);
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    @TempDir
    Path temp;

    private final FakeTime time = new FakeTime(LogFixture.START_MS);
    private final FakeScheduler scheduler = new FakeScheduler(time);
    private final FailedDirs failed = new FailedDirs();
    private LogManager manager;

    private void start() {
        Map<String, String> properties = new HashMap<>();
        properties.put("log.dirs", temp.resolve("a") + "," + temp.resolve("b"));
        properties.put("log.cleaner.enable", "false");
        AbstractConfig config = new AbstractConfig(AbstractKafkaConfig.CONFIG_DEF, properties, false);
        manager = new LogManager(
                LogManagerSettings.from(config),
                time,
                FakeClocks.of(time::milliseconds),
                scheduler,
                LogFixture.silent());
        manager.claim(1, "cluster-a");
        manager.startup(topic -> new Properties(), _ -> false, failed);
    }

    @AfterEach
    void stop() {
        manager.close();
    }

    /** Work of a broker that needs its directory. */
    enum Work {
        ROLL {
            @Override
            void run(LogManager manager, PartitionLog log) {
                LogFixture.roll(log);
            }
        },
        WATERMARKS {
            @Override
            void run(LogManager manager, PartitionLog log) {
                manager.writeHighWatermarks(each -> 1L);
            }
        },
        TRUNCATION {
            @Override
            void run(LogManager manager, PartitionLog log) {
                log.flush();
                manager.truncateTo(Map.of(ORDERS, 1L));
            }
        },
        DELETION {
            @Override
            void run(LogManager manager, PartitionLog log) {
                manager.deleteAsync(List.of(ORDERS, BILLS));
            }
        },
        CREATION {
            @Override
            void run(LogManager manager, PartitionLog log) {
                manager.moves().prefer(NEW, log.logDir());
                PartitionLog _ = manager.getOrCreate(NEW, Optional.empty(), true);
            }
        },
        MOVE {
            @Override
            void run(LogManager manager, PartitionLog log) {
                Optional<FutureLog> _ = manager.moves().begin(BILLS, log.logDir());
            }
        },
        MAPPED_INDEX {
            @Override
            void run(LogManager manager, PartitionLog log) {
                FailingSegment.takePlaceIn(log).failAfter(0, new InternalError("a fault occurred"));
                append(log, "3");
            }
        },
        FORCED_INDEX {
            @Override
            void run(LogManager manager, PartitionLog log) {
                FailingSegment.takePlaceIn(log).failAfter(0, new UncheckedIOException(new IOException("I/O error")));
                log.flush();
            }
        };

        abstract void run(LogManager manager, PartitionLog log);
    }

    @ParameterizedTest
    @EnumSource
    void aFailedDirectoryIsReportedOnceWhicheverWorkFindsIt(Work work) throws IOException {
        start();
        PartitionLog lost = manager.getOrCreate(ORDERS, Optional.empty(), true);
        PartitionLog other = manager.getOrCreate(BILLS, Optional.empty(), true);
        append(lost, "1", "2");
        append(other, "1");
        Path dir = Path.of(lost.logDir());
        Files.move(dir, temp.resolve("gone"));
        Files.createFile(dir);

        try {
            work.run(manager, lost);
        } catch (KafkaStorageException e) {
            assertThat(e).hasMessageContaining(lost.logDir());
        }

        assertThat(manager.liveLogDirs()).containsExactly(other.logDir());
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(failed.lost).containsOnlyKeys(lost.logDir()));
        assertThat(failed.noneLeft).hasValue(0);
        assertThatThrownBy(() -> append(lost, "3")).isInstanceOf(KafkaStorageException.class);
        assertThat(manager.getLog(BILLS).isPresent()).isEqualTo(work != Work.DELETION);
    }

    @Test
    void aDirectoryWhoseLogsCannotBeOpenedIsLeftOutAndReported() throws IOException {
        start();
        Path broken =
                Path.of(manager.getOrCreate(ORDERS, Optional.empty(), true).logDir());
        append(manager.getOrCreate(BILLS, Optional.empty(), true), "1");
        manager.close();
        Path index = broken.resolve("orders-0/00000000000000000000.index");
        Files.delete(index);
        Files.createDirectory(index);

        start();

        await().atMost(PATIENCE).untilAsserted(() -> assertThat(failed.lost).containsOnlyKeys(broken.toString()));
        assertThat(LogFixture.values(manager.getLog(BILLS).orElseThrow(), 0)).containsExactly("1");
        assertThat(manager.getLog(ORDERS)).isEmpty();
    }

    @Test
    void aStartThatLosesTheLastDirectoryReportsIt() throws IOException {
        start();
        List<PartitionLog> logs = List.of(
                manager.getOrCreate(ORDERS, Optional.empty(), true),
                manager.getOrCreate(BILLS, Optional.empty(), true));
        manager.close();
        for (PartitionLog log : logs) {
            Path index = log.dir().toPath().resolve("00000000000000000000.index");
            Files.delete(index);
            Files.createDirectory(index);
        }

        start();

        await().atMost(PATIENCE).untilAsserted(() -> assertThat(failed.noneLeft).hasValue(1));
        assertThat(failed.lost).hasSize(2);
    }

    @Test
    void anInterruptedThreadClosesNoFile() {
        start();
        PartitionLog log = manager.getOrCreate(ORDERS, Optional.empty(), true);

        Thread.currentThread().interrupt();
        append(log, "1");
        assertThat(Thread.interrupted()).isTrue();

        append(log, "2");
        assertThat(LogFixture.values(log, 0)).containsExactly("1", "2");
    }
}
