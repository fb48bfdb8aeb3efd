package io.regent.broker.log;

import static io.regent.broker.log.RepairableLog.pair;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.log.tail.RecentAppends;
import io.regent.common.Blocking;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which part of a slice may be sent. The first segment has ten batches of two records. */
class VerifiedFetchTest {
    private static final int VALUE_AT = 80;

    @TempDir
    private Path root;

    @AutoClose
    private RepairableLog own;

    private int batchBytes;

    private void fill(int valueBytes) {
        own = new RepairableLog(root);
        own.fill(offset -> pair(offset, 5, valueBytes));
        own.pass(RecentAppends.RECENT_MS);
        batchBytes = pair(0, 5, valueBytes).sizeInBytes();
    }

    private LogSlice read(long offset, int maxBytes) {
        return (LogSlice) own.log().read(offset, maxBytes, FetchIsolation.HIGH_WATERMARK, true).records;
    }

    private int sentFrom(long offset) {
        return read(offset, Integer.MAX_VALUE).verified().sizeInBytes();
    }

    /** The distances are those of the offset, the length, the format, the checksum, the last offset and a value. */
    @ParameterizedTest
    @ValueSource(ints = {0, 7, 8, 11, 16, 18, 26, VALUE_AT})
    void aSliceEndsBeforeAFlippedBitAndTheNextReadFailsThere(int distance) throws IOException {
        fill(100);
        own.flip(6, distance);

        assertThat(sentFrom(0)).isEqualTo(3 * batchBytes);

        assertThat(own.log().damage().ranges())
                .extracting(DamagedRange::offsets)
                .containsExactly("6-7");
        assertThatThrownBy(() -> sentFrom(6)).isInstanceOf(DamagedRecordsException.class);
        assertThat(sentFrom(8)).isEqualTo(6 * batchBytes);
    }

    @Test
    void aFileThatWasTruncatedBeneathTheBrokerIsSentUpToItsLastWholeBatch() throws IOException {
        fill(100);
        own.cut(6, VALUE_AT);

        assertThat(sentFrom(0)).isEqualTo(3 * batchBytes);
        assertThat(own.log().damage().ranges())
                .extracting(DamagedRange::offsets)
                .containsExactly("6-19");
    }

    @Test
    void aWrongLeaderEpochIsNotedButSent() throws IOException {
        fill(100);
        own.flip(6, 12);

        assertThat(sentFrom(0)).isEqualTo(10 * batchBytes);
        assertThat(own.log().damage().ranges()).extracting(DamagedRange::kind).containsExactly(DamagedRange.Kind.EPOCH);
    }

    @Test
    void soundBatchesThatExceedTheBufferAreSentWholeWithoutCopiesOnTheHeap() throws IOException {
        fill(150_000);
        LogSlice slice = read(2, 3 * batchBytes + 10);
        assertThat(slice.verified().sizeInBytes()).isEqualTo(slice.sizeInBytes());
        assertThat(Costs.allocatedBytes(slice::verified)).isLessThan(20_000);
        assertThat(own.log().damage().isSound()).isTrue();

        own.flip(4, batchBytes - 10);

        assertThat(slice.verified().sizeInBytes()).isEqualTo(batchBytes);
    }

    @Test
    void theGapsOfACompactedLogAreNoDamage() {
        own = new RepairableLog(root, "cleanup.policy", "compact");
        own.fill(offset -> pair(2 * offset, 5, 100));
        own.pass(RecentAppends.RECENT_MS);

        assertThat(sentFrom(0)).isEqualTo(10 * pair(0, 5, 100).sizeInBytes());
        assertThat(own.log().damage().isSound()).isTrue();
    }

    @Test
    void onlyAReaderOfOldRecordsLeavesItsNetworkThread() {
        fill(100);
        own.add(pair(24, 5, 100));
        LogSlice old = read(22, 1);
        LogSlice recent = read(24, 1);
        var _ = Blocking.takeAnnouncement();

        assertThat(recent.verified()).isSameAs(recent);
        assertThat(Blocking.takeAnnouncement()).isFalse();
        assertThat(old.verified().sizeInBytes()).isEqualTo(batchBytes);
        assertThat(Blocking.takeAnnouncement()).isTrue();
    }

    /** A consumer pauses only after an error, so an empty response must not repeat. */
    @Test
    void aReadFailsAtDamageThatTheLogHasNoRoomToNote() throws IOException {
        fill(100);
        PartitionLog log = own.log();
        LogSegment first = log.store().segments().firstSegment().orElseThrow();
        for (long offset = 100; offset < 1_100; offset++) {
            var range = new DamagedRange(DamagedRange.Kind.DOUBTFUL_EPOCH, 0, 0, 1, offset, offset + 1, "is odd");
            log.damage().note(first, log.store().changes().count(), range);
        }
        own.flip(6, VALUE_AT);
        own.flip(22, VALUE_AT);

        assertThat(sentFrom(0)).isEqualTo(3 * batchBytes);

        assertThat(log.damage().ranges()).isEmpty();
        assertThatThrownBy(() -> sentFrom(6)).isInstanceOf(DamagedRecordsException.class);
        assertThatThrownBy(() -> sentFrom(22)).isInstanceOf(DamagedRecordsException.class);
        assertThat(sentFrom(8)).isEqualTo(6 * batchBytes);
    }
}
