package io.regent.broker.log;

import static io.regent.broker.log.RepairableLog.pair;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.log.repair.RangeRepair;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The first of a log's two segments is leased. */
class SegmentLeaseTest {
    enum Change {
        TRUNCATION,
        COMPACTION,
        RETENTION,
        REPAIR,
        NEW_INDEXES,
        MOVE,
        DELETION,
        CLOSING
    }

    @AutoClose
    private RepairableLog own;

    private PartitionLog log;
    private SegmentLease lease;

    @BeforeEach
    void lease(@TempDir Path root) throws IOException {
        own = new RepairableLog(root);
        own.fill(offset -> pair(offset, 5, 10));
        log = own.log();
        lease = log.lease(6);
    }

    private void apply(Change change) throws IOException {
        LogSegment first = lease.segment();
        switch (change) {
            case TRUNCATION -> log.truncateTo(22);
            case COMPACTION ->
                log.maintenance()
                        .replace(List.of(SegmentFiles.createCleaned(log.dir(), log.config(), 0, 0)), List.of(first));
            case RETENTION -> {
                log.maybeIncrementLogStartOffset(20, LogStartOffsetIncrementReason.ClientRecordDeletion);
                assertThat(log.deleteOldSegments()).isOne();
            }
            case REPAIR -> {
                own.flip(6, 40);
                RangeRepair.attempt(
                        log, own.findDamage().getFirst(), (offset, maxBytes) -> pair(offset, 5, 10), () -> {});
            }
            case NEW_INDEXES -> log.lease(0).commit(() -> log.maintenance().replaceIndexes(first, first::txnIndex));
            case MOVE -> log.maintenance().moveDir("orders-0.0123456789abcdef0123456789abcdef-future");
            case DELETION -> log.renameForDeletion();
            case CLOSING -> log.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aChangeEndsTheLeaseAndNothingIsCommitted(Change change) throws IOException {
        AtomicBoolean hasRun = new AtomicBoolean();

        apply(change);

        assertThat(lease.isUnchanged()).isFalse();
        assertThat(lease.tryCommit(() -> hasRun.set(true))).isFalse();
        assertThatThrownBy(() -> lease.overwrite(() -> hasRun.set(true))).isInstanceOf(SegmentLease.Ended.class);
        assertThat(hasRun).isFalse();
    }

    @Test
    void appendsRollsAndFlushesEndNoLease() throws IOException {
        SegmentLease ofActive = log.lease(20);

        own.add(pair(24, 5, 10));
        LogFixture.roll(log);
        log.flush();

        assertThat(lease.isUnchanged()).isTrue();
        assertThat(ofActive.isUnchanged()).isTrue();
        assertThat(ofActive.isActive()).isFalse();
        assertThat(ofActive.extent().endOffset()).isEqualTo(26);
    }

    @Test
    void aCommitHoldsTheLock() throws IOException {
        AtomicBoolean wasLocked = new AtomicBoolean();

        lease.commit(() -> wasLocked.set(Thread.holdsLock(log.store().lock())));

        assertThat(wasLocked).isTrue();
    }

    @Test
    void aWriteEndsAllLeasesButItsOwn() throws IOException {
        SegmentLease other = log.lease(20);

        lease.overwrite(() -> {});

        assertThat(lease.isUnchanged()).isTrue();
        assertThat(other.isUnchanged()).isFalse();
    }

    @Test
    void aContinuedLeaseOutlastsTheRetentionOfTheFirstSegmentButNoEarlierTruncation() throws IOException {
        apply(Change.RETENTION);
        assertThat(lease.continuedAt(20).isUnchanged()).isTrue();

        log.truncateTo(22);

        assertThat(lease.continuedAt(20).isUnchanged()).isFalse();
    }
}
