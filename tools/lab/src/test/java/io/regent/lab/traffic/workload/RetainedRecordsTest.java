package io.regent.lab.traffic.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RetainedRecordsTest {
    private static final int VALUE_BYTES = 1_000;

    @TempDir
    private Path logDir;

    private Path segment(int baseOffset) throws IOException {
        return Files.createDirectories(logDir.resolve("t-0"))
                .resolve(String.format(Locale.ROOT, "%020d.log", baseOffset));
    }

    private void storeSegment(int... offsets) throws IOException {
        for (long offset : offsets) {
            var batch =
                    MemoryRecords.withRecords(offset, Compression.NONE, new SimpleRecord(0L, new byte[VALUE_BYTES]));
            Files.write(
                    segment(offsets[0]),
                    Utils.toArray(batch.buffer()),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
    }

    /** The retention has room for two records. */
    private Optional<String> faultAfter(long acknowledged) {
        return new RetainedRecords("t", List.of(acknowledged), 2 * VALUE_BYTES).faultIn(logDir);
    }

    @Test
    void aLogBelowItsRetentionPasses() throws IOException {
        storeSegment(0);

        assertThat(faultAfter(1)).isEmpty();
    }

    @Test
    void segmentsBeyondTheRetentionMayBeDeleted() throws IOException {
        storeSegment(5);
        storeSegment(6);

        assertThat(faultAfter(7)).isEmpty();
    }

    @Test
    void aDeletionWithinTheRetentionFails() throws IOException {
        storeSegment(6);

        assertThat(faultAfter(7)).contains("partition 0 has lost records before offset 6");
    }

    @Test
    void aMissingEndFails() throws IOException {
        storeSegment(4, 5);

        assertThat(faultAfter(7)).contains("partition 0 ends after 6 records instead of the 7 acknowledged");
    }

    @Test
    void aGapFailsAlsoBeyondTheRetention() throws IOException {
        storeSegment(2, 4, 5, 6);

        assertThat(faultAfter(7)).contains("partition 0 has lost records before offset 4");
    }

    @Test
    void aDamagedRecordFails() throws IOException {
        storeSegment(4, 5, 6);
        byte[] bytes = Files.readAllBytes(segment(4));
        bytes[VALUE_BYTES / 2] ^= 1;
        Files.write(segment(4), bytes);

        assertThat(faultAfter(7)).contains("partition 0 has lost records before offset 5");
    }
}
