package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.config;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.batch.FetchedRecordsSplitter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower appends everything that its leader has, also when segments are smaller by now. */
class FetchedRecordsSplitterTest {
    @TempDir
    Path temp;

    private PartitionLog leader;

    @BeforeEach
    void fillLeader() {
        leader = new LogFixture(temp.resolve("leader")).open(config());
        for (int i = 0; i < 30; i++) {
            append(leader, "value " + i);
        }
        append(leader, "x".repeat(500));
    }

    private MemoryRecords fetched() throws IOException {
        ByteBuffer bytes = TestSegment.bytesInFile(leader.read(0, 1 << 20, FetchIsolation.LOG_END, true).records);
        return MemoryRecords.readableRecords(bytes);
    }

    private PartitionLog copiedUnder(LogConfig config) throws IOException {
        PartitionLog follower = new LogFixture(temp.resolve("follower")).open(config);
        var info = follower.appendAsFollower(fetched(), Integer.MAX_VALUE);
        assertThat(info.lastOffset()).isEqualTo(30);
        assertThat(LogFixture.values(follower, 0)).isEqualTo(LogFixture.values(leader, 0));
        return follower;
    }

    @Test
    void aFetchMayBeLongerThanASegment() throws IOException { // KAFKA-17375
        PartitionLog follower = copiedUnder(config("segment.bytes", "400"));

        assertThat(follower.numberOfSegments()).isGreaterThan(5);
    }

    @Test
    void aFetchMayHaveMoreBatchesThanAnIndexHasEntries() throws IOException {
        PartitionLog follower = copiedUnder(config("segment.index.bytes", "60", "index.interval.bytes", "0"));

        assertThat(follower.numberOfSegments()).isGreaterThan(3);
    }

    @Test
    void recordsThatFitIntoASegmentAreAppendedInOnePiece() throws IOException {
        assertThat(FetchedRecordsSplitter.of(fetched(), config())).hasSize(1);
    }
}
