package io.regent.broker.replica.serving;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.replica.serving.FetchReader.PartitionRead;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.FetchParams;
import org.apache.kafka.storage.internals.log.FetchPartitionData;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.junit.jupiter.api.Test;

class FetchCompletionTest {
    private static final int MAX_BYTES = 1_000;

    private static FetchParams params(long maxWaitMs, int minBytes) {
        return new FetchParams(
                (short) 16, -1, -1, maxWaitMs, minBytes, MAX_BYTES, FetchIsolation.HIGH_WATERMARK, Optional.empty());
    }

    private static PartitionRead read(int bytes, Errors error) {
        return new PartitionRead(
                new FetchPartitionData(
                        error,
                        0,
                        0,
                        MemoryRecords.readableRecords(ByteBuffer.allocate(bytes)),
                        Optional.empty(),
                        OptionalLong.empty(),
                        Optional.empty(),
                        OptionalInt.empty(),
                        false),
                FetchReader.Position.UNKNOWN);
    }

    @Test
    void waitsWhileAllPartitionsTogetherHaveTooFewBytes() {
        assertThat(FetchCompletion.isDone(params(500, 100), List.of(read(49, Errors.NONE), read(50, Errors.NONE))))
                .isFalse();
        assertThat(FetchCompletion.isDone(params(500, 100), List.of(read(50, Errors.NONE), read(50, Errors.NONE))))
                .isTrue();
    }

    @Test
    void anErrorIsAnsweredWithoutAWait() {
        assertThat(FetchCompletion.isDone(
                        params(500, 100), List.of(read(0, Errors.NONE), read(0, Errors.OFFSET_OUT_OF_RANGE))))
                .isTrue();
    }

    @Test
    void doesNotWaitForNothingOrWithoutAMaxWait() {
        assertThat(FetchCompletion.isDone(params(500, 100), List.of())).isTrue();
        assertThat(FetchCompletion.isDone(params(0, 100), List.of(read(0, Errors.NONE))))
                .isTrue();
    }

    @Test
    void countsTheBytesAppendedSinceTheFirstReadUpToThePartitionsLimit() {
        LogOffsetMetadata position = new LogOffsetMetadata(5, 0, 100);

        assertThat(FetchCompletion.availableBytes(position, new LogOffsetMetadata(5, 0, 100), MAX_BYTES))
                .hasValue(0);
        assertThat(FetchCompletion.availableBytes(position, new LogOffsetMetadata(7, 0, 180), MAX_BYTES))
                .hasValue(80);
        assertThat(FetchCompletion.availableBytes(position, new LogOffsetMetadata(7, 0, 180), 30))
                .hasValue(30);
    }

    @Test
    void aTruncatedOrRolledLogMustBeReadAgain() {
        LogOffsetMetadata position = new LogOffsetMetadata(5, 0, 100);

        assertThat(FetchCompletion.availableBytes(position, new LogOffsetMetadata(3, 0, 60), MAX_BYTES))
                .isEmpty();
        assertThat(FetchCompletion.availableBytes(position, new LogOffsetMetadata(7, 6, 40), MAX_BYTES))
                .isEmpty();
    }
}
