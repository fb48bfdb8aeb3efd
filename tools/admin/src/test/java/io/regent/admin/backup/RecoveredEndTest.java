package io.regent.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import io.regent.admin.disk.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoveredEndTest {
    @TempDir
    private Path log;

    @Test
    void aLogEndsBeforeItsFirstDamagedBatchAndIsNotChanged() throws IOException {
        byte[] flipped = batch(1, 4);
        flipped[flipped.length - 1] ^= 1;
        for (byte[] damaged : List.of(flipped, new byte[100], Arrays.copyOf(batch(1, 4), 30))) {
            byte[] content = Bytes.concat(batch(0, 3), damaged);
            List<Path> segments = List.of(segment(0, content), segment(2, batch(2, 5)));
            assertThat(RecoveredEnd.read(segments, 0)).isEqualTo(new RecoveredEnd(1, 3, 7));
            assertThat(segments.getFirst()).hasBinaryContent(content);
        }
    }

    @Test
    void anEmptyLastSegmentEndsAtItsBaseOffset() throws IOException {
        assertThat(RecoveredEnd.read(List.of(segment(40, new byte[0])), 0).endOffset())
                .isEqualTo(40);
    }

    @Test
    void anEpochThatBeginsBeyondTheEndDoesNotCount() throws IOException {
        Files.writeString(log.resolve("leader-epoch-checkpoint"), "0\n3\n1 0\n2 5\n3 6\n");
        assertThat(LogFiles.lastEpoch(log, 5)).isEqualTo(2);
    }

    @Test
    void onlyEpochsBeforeTheFirstSegmentOnATieredBrokerShowOffloadedRecords() throws IOException {
        segment(40, batch(40, 2));
        Files.writeString(log.resolve("leader-epoch-checkpoint"), "0\n2\n1 3\n2 5\n");
        assertThat(listed(0, true).offloaded()).isTrue();
        assertThat(listed(0, true).startOffset()).isEqualTo(3);
        assertThat(listed(40, true).offloaded()).isFalse();
        assertThat(listed(0, false).offloaded()).isFalse();

        Files.writeString(log.resolve("leader-epoch-checkpoint"), "0\n1\n2 40\n");
        assertThat(listed(0, true).offloaded()).isFalse();
    }

    private Listing.Log listed(long storedStart, boolean hasTieredStorage) {
        return LogLister.read(log, new TopicPartition("t", 0), storedStart, 0, 0, false, hasTieredStorage);
    }

    private Path segment(long baseOffset, byte[] content) throws IOException {
        return Files.write(log.resolve("%020d.log".formatted(baseOffset)), content);
    }

    private static byte[] batch(long offset, int epoch) {
        return Utils.toArray(
                MemoryRecords.withRecords(offset, Compression.NONE, epoch, new SimpleRecord(7, new byte[1]))
                        .buffer());
    }
}
