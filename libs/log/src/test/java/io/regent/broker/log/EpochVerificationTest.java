package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.config;
import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.power.InMemory;
import io.regent.broker.log.recovery.LogLoader;
import io.regent.common.Blocking;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Leader epochs from a file without checksums. A log is written as one character for each two offsets: the epoch of
 * their batch, {@code o} for an old format, or a dot for a gap. A slash begins a segment.
 */
class EpochVerificationTest {
    @TempDir(factory = InMemory.class)
    Path logDir;

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a lower start            | 1111/3333     | 1 0;3 2       | 1 0;3 8
            a higher start           | 11/113333     | 1 0;3 14      | 1 0;3 8
            a start within a batch   | 1133          | 1 0;3 5       | 1 0;3 4
            a start beyond the end   | 1133          | 1 0;3 84      | 1 0;3 4
            a higher first start     | 111133        | 1 4;3 8       | 1 0;3 8
            another epoch            | 113355        | 1 0;2 4;5 8   | 1 0;3 4;5 8
            an epoch out of order    | 113355        | 1 0;7 4;5 8   | 1 0;3 4;5 8
            no entries               | 1/23/5        |               | 1 0;2 2;3 4;5 6
            an odd batch's epoch     | 1191111       | 1 0;9 4       | 1 0
            a fall                   | 1133888/33    |               | 1 0;3 14
            an old format            | 11oo33        |               | 3 8
            entries in gaps          | 11../..44.66  | 1 0;2 6;4 8;7 18 | 1 0;2 6;4 8;6 18
            """)
    void wrongEpochsAreCorrected(String name, String batches, String stored, String right) throws IOException {
        assertThat(verified(open(batches, stored))).isEqualTo(right);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            single batches           | 1/23/5        | 1 0;2 2;3 4;5 6
            an odd first batch       | 11933         | 1 0;3 4
            an odd last batch        | 11339         | 1 0;3 4
            an odd only batch        | 11455         | 1 0;3 4;5 6
            a fall                   | 118833        | 1 0;3 8
            an old format            | 11oo33        | 3 8
            compaction               | ..11../..44   | 0 0;1 2;2 8;3 10;4 12
            """)
    void rightEpochsStay(String name, String batches, String stored) throws IOException {
        assertThat(verified(open(batches, stored))).isEqualTo(stored);
    }

    @Test
    void aCorrectionKeepsTheLeadersEpochWithoutRecords() throws IOException {
        PartitionLog log = open("1133", "1 0;2 4");
        log.assignEpochStartOffset(6, 8);

        assertThat(log.endOffsetForEpoch(3)).contains(new OffsetAndEpoch(8, 3));
        assertThat(log.latestEpoch()).hasValue(6);
        assertThat(verified(log)).isEqualTo("1 0;3 4");
    }

    @Test
    void onlyTheFirstQueryForAStoredBoundaryWaitsForTheDisk() throws IOException {
        PartitionLog log = open("1133", "1 0;3 4");
        log.assignEpochStartOffset(6, 8);
        Blocking.takeAnnouncement();

        assertThat(Stream.of(3, 6, 1, 1)
                        .map(epoch -> log.endOffsetForEpoch(epoch).isPresent() && Blocking.takeAnnouncement()))
                .containsExactly(false, false, true, false);
        log.close();
    }

    private PartitionLog open(String batches, String stored) throws IOException {
        LogFixture fixture = new LogFixture(logDir);
        LogConfig config = config("segment.index.bytes", "1024", "index.interval.bytes", "100");
        PartitionLog log = fixture.open(config);
        long offset = 0;
        for (int at = 0; at < batches.length(); at++) {
            char kind = batches.charAt(at);
            if (kind == '/') {
                LogFixture.roll(log);
                continue;
            }
            if (kind != '.') {
                log.appendAsFollower(batch(kind, offset), Integer.MAX_VALUE);
            }
            offset += 2;
        }
        log.close();
        Files.writeString(
                file(),
                stored == null ? "" : "0\n" + stored.split(";", -1).length + "\n" + stored.replace(';', '\n') + "\n");
        return fixture.open(config, new LogLoader.Checkpoints(true, 0, offset));
    }

    private static MemoryRecords batch(char kind, long offset) {
        SimpleRecord[] records = {record("a", "1"), record("b", "2")};
        return kind == 'o'
                ? MemoryRecords.withRecords(
                        RecordBatch.MAGIC_VALUE_V1, offset, Compression.NONE, TimestampType.CREATE_TIME, records)
                : MemoryRecords.withRecords(offset, Compression.NONE, kind - '0', records);
    }

    private String verified(PartitionLog log) throws IOException {
        log.verifyEpochs();
        log.close();
        return Files.readAllLines(file()).stream().skip(2).map(String::strip).collect(Collectors.joining(";"));
    }

    private Path file() {
        return logDir.resolve("orders-0/leader-epoch-checkpoint");
    }
}
