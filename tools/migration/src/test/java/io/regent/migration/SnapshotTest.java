package io.regent.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.junit.jupiter.api.Test;

class SnapshotTest {
    @Test
    void aLargeSnapshotHasSmallBatchesWithConsecutiveOffsetsBetweenHeaderAndFooter() {
        Snapshot snapshot = new Snapshot(IntStream.range(0, 100)
                .<ApiMessage>mapToObj(
                        number -> new ConfigRecord().setName("key" + number).setValue("x".repeat(20_000)))
                .toList());

        byte[] file = snapshot.encode();

        MemoryRecords stored = MemoryRecords.readableRecords(ByteBuffer.wrap(file));
        assertThat(stored.batches())
                .extracting(RecordBatch::isControlBatch)
                .containsExactly(true, false, false, false, false, true);
        assertThat(stored.records())
                .extracting(record -> record.offset())
                .isEqualTo(LongStream.range(0, 102).boxed().toList());
        assertThat(Snapshot.decode(file)).isEqualTo(snapshot);
    }
}
