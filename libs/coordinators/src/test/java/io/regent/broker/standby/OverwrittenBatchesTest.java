package io.regent.broker.standby;

import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Set;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.junit.jupiter.api.Test;

class OverwrittenBatchesTest {
    private final ByteBuffer log = ByteBuffer.allocate(4096);

    @Test
    void ofBatchesWithEqualKeysOnlyTheLastIsNeeded() {
        append(0, record("a", "1"), record("b", "1"));
        append(2, record("other", "1"));
        append(3, record("a", "22"), record("b", ""));
        append(5, record("a", "3"), record("b", "3"));

        assertThat(overwritten()).containsExactlyInAnyOrder(0L, 3L);
    }

    @Test
    void theSameBytesInOtherKeysOverwriteNothing() {
        append(0, record("ab", "1"), record("c", "1"));
        append(2, record("a", "2"), record("bc", "2"));

        assertThat(overwritten()).isEmpty();
    }

    @Test
    void aTombstoneIsAlwaysNeeded() {
        append(0, record("a", null));
        append(1, record("a", "2"));

        assertThat(overwritten()).isEmpty();
    }

    @Test
    void aTransactionOverwritesNothingBecauseItMayAbort() {
        append(0, record("a", "1"));
        log.put(MemoryRecords.withTransactionalRecords(1, Compression.NONE, 7, (short) 0, 0, 0, record("a", "2"))
                .buffer());

        assertThat(overwritten()).isEmpty();
    }

    @Test
    void aBatchThatWasReadInPartOverwritesNothing() {
        append(0, record("a", "1"));
        append(1, record("a", "2"));
        log.position(log.position() - 1);

        assertThat(overwritten()).isEmpty();
    }

    @Test
    void aBatchWhoseDamagedCountHidesItsRecordsOverwritesNothing() {
        append(0, record("a", "1"));
        int damaged = log.position();
        append(1, record("a", "2"));
        log.putInt(damaged + DefaultRecordBatch.RECORDS_COUNT_OFFSET, 0);

        assertThat(overwritten()).isEmpty();
    }

    private void append(long offset, SimpleRecord... records) {
        log.put(MemoryRecords.withRecords(offset, Compression.NONE, records).buffer());
    }

    private Set<Long> overwritten() {
        return OverwrittenBatches.in(MemoryRecords.readableRecords(log.flip()));
    }
}
