package io.regent.lab.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoredLogsTest {
    private static final TopicPartition PARTITION = new TopicPartition("a-topic", 1);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"0, 5", "6, 8", "9, 9", "10, 10"})
    void halfOfWhatFollowsTheRecoveryPointIsLost(int recoveryPoint, int kept) throws IOException {
        segment(PARTITION, 0, 10);
        Files.writeString(
                directory.resolve("recovery-point-offset-checkpoint"), "0\n1\na-topic 1 " + recoveryPoint + "\n");

        assertThat(new StoredLogs(directory).cutUnflushedTails(Map.of()) > 0).isEqualTo(kept < 10);
        assertThat(values(PARTITION)).hasSize(kept).isSorted().startsWith(0);
    }

    @ParameterizedTest
    @CsvSource({"6, 8", "10, 10", "12, 10"})
    void whatWasFlushedBeyondTheRecoveryPointStays(int flushedBatches, int kept) throws IOException {
        Path segment = segment(PARTITION, 0, 10);

        new StoredLogs(directory).cutUnflushedTails(Map.of(segment, Files.size(segment) / 10 * flushedBatches));

        assertThat(values(PARTITION)).hasSize(kept);
    }

    @Test
    void rolledSegmentsAndTheMetadataLogOfKRaftStayWhole() throws IOException {
        TopicPartition metadata = new TopicPartition("__cluster_metadata", 0);
        segment(metadata, 0, 4);
        segment(PARTITION, 0, 4);
        segment(PARTITION, 4, 6);

        new StoredLogs(directory).cutUnflushedTails(Map.of());

        assertThat(values(PARTITION)).containsExactly(0, 1, 2, 3, 4);
        assertThat(values(metadata)).hasSize(4);
    }

    @Test
    void theZerosOfAPreallocatedSegmentAreNoData() throws IOException {
        Files.write(segment(PARTITION, 0, 4), new byte[4_096], StandardOpenOption.APPEND);

        new StoredLogs(directory).cutUnflushedTails(Map.of());

        assertThat(values(PARTITION)).containsExactly(0, 1);
    }

    /** A batch for each offset, with the offset as its value. */
    private Path segment(TopicPartition partition, int from, int until) throws IOException {
        Path file = Files.createDirectories(directory.resolve(partition.toString()))
                .resolve("0".repeat(19) + from + ".log");
        for (int offset = from; offset < until; offset++) {
            MemoryRecords batch =
                    MemoryRecords.withRecords(offset, Compression.NONE, new SimpleRecord(new byte[] {(byte) offset}));
            Files.write(file, Utils.toArray(batch.buffer()), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
        return file;
    }

    private List<Integer> values(TopicPartition partition) {
        List<Integer> values = new ArrayList<>();
        new StoredLogs(directory).readValues(partition, value -> values.add((int) value[0]));
        return values;
    }
}
