package io.regent.broker.group;

import static io.regent.broker.group.SteppedGroups.RETENTION_MS;
import static io.regent.broker.group.SteppedGroups.now;
import static io.regent.kafka4.coordinator.group.GroupCoordinatorRecordHelpers.newGroupMetadataTombstoneRecord;
import static org.apache.kafka.common.requests.TransactionResult.ABORT;
import static org.apache.kafka.common.requests.TransactionResult.COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Deletions of offsets and groups while writes to them wait for a follower. */
class GroupDeletionsTest {
    private static final String GROUP = "readers";
    private static final long PRODUCER = 7;

    private SteppedGroups groups;

    @BeforeEach
    void start(@TempDir Path dir) {
        groups = new SteppedGroups(dir, Map.of("message.max.bytes", "2000"));
    }

    @AfterEach
    void stop() throws Exception {
        groups.close();
    }

    private void assertOffsetsBeforeAndAfterALoad(Map<Integer, Long> expected) {
        groups.replicate();
        assertThat(groups.offsets(GROUP)).isEqualTo(expected);
        assertThat(groups.states().containsKey(GROUP)).isEqualTo(!expected.isEmpty());
        groups.reload();
        assertThat(groups.offsets(GROUP)).isEqualTo(expected);
        assertThat(groups.states().containsKey(GROUP)).isEqualTo(!expected.isEmpty());
    }

    private void commitAndLetExpire() {
        var first = groups.commit(GROUP, IntStream.of(0, 1), 1);
        groups.replicate();
        assertThat(now(first)).isEqualTo(Errors.NONE);
        groups.time.sleep(RETENTION_MS);
    }

    @Test
    void anOffsetGetsTheLaterTimeAndExpiresByTheEarlier() {
        groups.clockGapMs = RETENTION_MS;
        commitAndLetExpire();
        groups.cleanUp();
        assertOffsetsBeforeAndAfterALoad(Map.of(0, 1L, 1, 1L));

        groups.time.sleep(RETENTION_MS);
        groups.cleanUp();
        assertOffsetsBeforeAndAfterALoad(Map.of());
    }

    @Test
    void aGroupDoesNotExpireDuringItsFirstCommit() {
        var commit = groups.commit(GROUP, 0, 1);

        groups.cleanUp();

        assertThat(groups.log().logEndOffset()).isOne();
        assertOffsetsBeforeAndAfterALoad(Map.of(0, 1L));
        assertThat(now(commit)).isEqualTo(Errors.NONE);
    }

    @Test
    void anOffsetDoesNotExpireWhileItIsRenewedButItsNeighborDoes() {
        commitAndLetExpire();
        var commit = groups.commit(GROUP, 0, 2);

        groups.cleanUp();

        assertOffsetsBeforeAndAfterALoad(Map.of(0, 2L));
        assertThat(now(commit)).isEqualTo(Errors.NONE);
    }

    @Test
    void anOffsetDoesNotExpireWhileItIsRenewedInATransaction() {
        commitAndLetExpire();
        var commit = groups.commitInTransaction(PRODUCER, GROUP, 0, 2);

        groups.cleanUp();
        groups.replicate();
        var end = groups.end(PRODUCER, COMMIT);
        groups.cleanUp();

        assertOffsetsBeforeAndAfterALoad(Map.of(0, 2L));
        assertThat(now(commit)).isEqualTo(Errors.NONE);
        assertThat(now(end)).isEqualTo(Errors.NONE);
    }

    @Test
    void aLateMarkerDoesNotLetTheGroupOfTheNextTransactionExpire() {
        var unused = groups.end(PRODUCER, ABORT);
        unused = groups.commitInTransaction(PRODUCER, GROUP, 0, 2);
        groups.replicate();

        groups.cleanUp();
        unused = groups.end(PRODUCER, COMMIT);

        assertOffsetsBeforeAndAfterALoad(Map.of(0, 2L));
    }

    @Test
    void whatACleanUpSparedExpiresLater() {
        var _ = groups.commit(GROUP, 0, 1);
        groups.time.sleep(RETENTION_MS);
        groups.cleanUp();
        groups.replicate();
        assertThat(groups.offsets(GROUP)).hasSize(1);

        groups.cleanUp();

        assertOffsetsBeforeAndAfterALoad(Map.of());
    }

    enum Deletion {
        GROUP_DELETED,
        OFFSET_DELETED,
        TOPIC_DELETED;

        void run(SteppedGroups groups) {
            switch (this) {
                case GROUP_DELETED -> assertThat(groups.deleteGroup(GROUP)).isEqualTo(Errors.NONE);
                case OFFSET_DELETED -> assertThat(groups.deleteOffset(GROUP, 0)).isEqualTo(Errors.NONE);
                case TOPIC_DELETED -> groups.deletePartition(0);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void anExplicitDeletionRemovesAPendingFirstCommit(Deletion deletion) {
        var _ = groups.commit(GROUP, 0, 1);

        deletion.run(groups);

        assertOffsetsBeforeAndAfterALoad(Map.of());
    }

    @ParameterizedTest
    @EnumSource
    void anExplicitDeletionRemovesAPendingOffsetOfATransaction(Deletion deletion) {
        var unused = groups.commitInTransaction(PRODUCER, GROUP, 0, 1);

        deletion.run(groups);
        unused = groups.end(PRODUCER, COMMIT);

        assertOffsetsBeforeAndAfterALoad(Map.of());
    }

    @ParameterizedTest
    @EnumSource
    void aCommitAfterAnExplicitDeletionStays(Deletion deletion) {
        var unused = groups.commit(GROUP, 0, 1);
        deletion.run(groups);

        unused = groups.commit(GROUP, 0, 2);

        assertOffsetsBeforeAndAfterALoad(Map.of(0, 2L));
    }

    @Test
    void aTopicThatIsDeletedDuringALoadLosesItsOffsets() {
        var _ = groups.commit(GROUP, IntStream.of(0, 1), 1);
        groups.resign();
        groups.elect();

        groups.deletePartition(0);
        groups.load();

        assertOffsetsBeforeAndAfterALoad(Map.of(1, 1L));
    }

    @Test
    void aDeletionThatFailsHalfwayLeavesWhatALoadGives() {
        IntStream.range(0, 100)
                .forEach(partition ->
                        assertThat(groups.commit(GROUP, partition, 1)).isNotDone());
        groups.replicate();
        groups.time.sleep(RETENTION_MS);
        AtomicInteger batches = new AtomicInteger();
        groups.partitions.beforeAppend = () -> {
            if (batches.incrementAndGet() == 2) {
                throw Errors.NOT_LEADER_OR_FOLLOWER.exception();
            }
        };

        groups.cleanUp();

        assertThat(groups.offsets(GROUP)).hasSizeBetween(1, 99);
        assertOffsetsBeforeAndAfterALoad(groups.offsets(GROUP));
    }

    /** Earlier versions wrote this order when a clean-up met a first commit. */
    @Test
    void aLoadKeepsOffsetsThatOnlyTheTombstoneOfTheirGroupFollows() {
        var _ = groups.commit(GROUP, 0, 1);
        groups.write(newGroupMetadataTombstoneRecord(GROUP));

        groups.reload();

        assertThat(groups.offsets(GROUP)).isEqualTo(Map.of(0, 1L));
        groups.cleanUp();
        assertOffsetsBeforeAndAfterALoad(Map.of(0, 1L));
        groups.time.sleep(RETENTION_MS);
        groups.cleanUp();
        assertOffsetsBeforeAndAfterALoad(Map.of());
    }

    @Test
    void aLoadKeepsOffsetsOfATransactionThatOnlyTheTombstoneOfTheirGroupFollows() {
        var unused = groups.commitInTransaction(PRODUCER, GROUP, 0, 1);
        groups.write(newGroupMetadataTombstoneRecord(GROUP));

        groups.reload();
        unused = groups.end(PRODUCER, COMMIT);

        assertOffsetsBeforeAndAfterALoad(Map.of(0, 1L));
    }
}
