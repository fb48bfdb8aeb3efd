package io.regent.lab.traffic.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LedgerTest {
    private final Ledger acknowledged = new Ledger(2);

    @TempDir
    private Path logDir;

    /** A megabyte, so that a few of them exceed what is read at once. */
    private static MemoryRecords batch(long offset, int fill) {
        byte[] value = new byte[1_000_000];
        Arrays.fill(value, (byte) fill);
        return MemoryRecords.withRecords(offset, Compression.NONE, new SimpleRecord(0L, value));
    }

    private static byte[] bytes(MemoryRecords batch) {
        return Utils.toArray(batch.buffer());
    }

    private void acknowledge(int... offsets) {
        for (int offset : offsets) {
            acknowledged.add(1, offset, 1, batch(offset, offset).firstBatch().checksum());
        }
    }

    private void store(int... offsets) throws IOException {
        for (int offset : offsets) {
            append(bytes(batch(offset, offset)));
        }
    }

    private void append(byte[] bytes) throws IOException {
        Path segment = Files.createDirectories(logDir.resolve("t-1")).resolve("00000000000000000000.log");
        Files.write(segment, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private Optional<String> difference() {
        return acknowledged.differenceFrom(Ledger.storedIn(logDir, "t", 2));
    }

    @Test
    void aReplicaWithAllBatchesPassesInWhateverOrderTheyWereAcknowledged() throws IOException {
        acknowledge(5, 1, 0, 3, 2, 4);
        store(0, 1, 2, 3, 4, 5);

        assertThat(difference()).isEmpty();
    }

    @Test
    void aMissingRecordFails() throws IOException {
        acknowledge(0, 1, 2);
        store(0, 1);

        assertThat(difference()).contains("partition 1 holds 2 records instead of the 3 acknowledged");
    }

    @Test
    void aMissingReplicaFails() {
        acknowledge(0);

        assertThat(difference()).contains("partition 1 holds 0 records instead of the 1 acknowledged");
    }

    @Test
    void recordsAtEachOthersOffsetsFail() throws IOException {
        acknowledge(0, 1);
        append(bytes(batch(0, 1)));
        append(bytes(batch(1, 0)));

        assertThat(difference()).contains("partition 1 holds 2 records, but not those that were acknowledged");
    }

    @Test
    void aDamagedRecordFails() throws IOException {
        acknowledge(0);
        byte[] damaged = bytes(batch(0, 0));
        damaged[500] ^= 1;
        append(damaged);

        assertThat(difference()).contains("partition 1 holds 0 records instead of the 1 acknowledged");
    }
}
