package io.regent.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.record.MemoryRecords;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefusedBatchTest {
    @ParameterizedTest
    @CsvSource({
        "LogAppendTime, none, producer",
        "LogAppendTime, gzip, producer",
        "LogAppendTime, none, gzip",
        "CreateTime, none, producer"
    })
    void anEarlyBatchKeepsItsBytesAndIsAppendedInItsTurn(
            String timestamps, String sent, String stored, @TempDir Path dir) {
        PartitionLog log = new LogFixture(dir)
                .open(LogFixture.config("message.timestamp.type", timestamps, "compression.type", stored));
        try {
            LogFixture.append(log, batch(sent, 0));
            MemoryRecords early = batch(sent, 2);

            assertThatThrownBy(() -> LogFixture.append(log, early)).isInstanceOf(OutOfOrderSequenceException.class);
            assertThat(early.buffer()).isEqualTo(batch(sent, 2).buffer());

            LogFixture.append(log, batch(sent, 1));
            LogFixture.append(log, early);
            assertThat(LogFixture.values(log, 0)).containsExactly("0", "1", "2");
        } finally {
            log.closeHandlers();
        }
    }

    private static MemoryRecords batch(String codec, int sequence) {
        return MemoryRecords.withIdempotentRecords(
                Compression.of(codec).build(),
                7,
                (short) 0,
                sequence,
                LogFixture.record("key", Integer.toString(sequence)));
    }
}
