package io.regent.broker.replica.serving;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.junit.jupiter.api.Test;

class FetchCompletionTest {
    private static final int MAX_BYTES = 1_000;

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
