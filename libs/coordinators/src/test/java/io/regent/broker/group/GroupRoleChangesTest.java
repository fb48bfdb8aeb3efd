package io.regent.broker.group;

import static io.regent.broker.group.SteppedGroups.ID;
import static io.regent.broker.group.SteppedGroups.now;
import static org.apache.kafka.common.protocol.Errors.COORDINATOR_LOAD_IN_PROGRESS;
import static org.apache.kafka.common.protocol.Errors.NOT_COORDINATOR;
import static org.apache.kafka.common.protocol.Errors.NOT_LEADER_OR_FOLLOWER;
import static org.apache.kafka.common.protocol.Errors.REBALANCE_IN_PROGRESS;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.kafka4.common.Uuid;
import io.regent.kafka4.common.message.JoinGroupResponseData;
import io.regent.kafka4.coordinator.group.GroupCoordinatorRecordHelpers;
import io.regent.kafka4.coordinator.group.OffsetAndMetadata;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each request of groups that waits, with each change of leadership meanwhile. */
class GroupRoleChangesTest {
    private static final String WITH_MEMBER = "with-member";
    private static final String COMMITTING = "committing";

    enum Request {
        OFFSET_COMMIT(NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS),
        TXN_OFFSET_COMMIT(NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS),
        MARKER(NOT_LEADER_OR_FOLLOWER, NOT_LEADER_OR_FOLLOWER),
        SYNC(NOT_COORDINATOR, REBALANCE_IN_PROGRESS),
        JOIN_OF_A_RETURNING_STATIC_MEMBER(NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS),
        JOIN_OF_A_SECOND_MEMBER(NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS);

        final Errors afterResignation;
        final Errors duringLoad;

        Request(Errors afterResignation, Errors duringLoad) {
            this.afterResignation = afterResignation;
            this.duringLoad = duringLoad;
        }
    }

    private SteppedGroups groups;
    private JoinGroupResponseData unsynced;

    @BeforeEach
    void start(@TempDir Path dir) {
        groups = new SteppedGroups(dir);
        var synced = groups.sync(WITH_MEMBER, now(groups.join(WITH_MEMBER, "first")));
        unsynced = now(groups.join("syncing", "first"));
        groups.replicate();
        assertThat(now(synced)).isEqualTo(Errors.NONE);
    }

    @AfterEach
    void stop() throws Exception {
        groups.close();
    }

    private CompletableFuture<Errors> send(Request request) {
        return switch (request) {
            case OFFSET_COMMIT -> groups.commit(COMMITTING, 0, 1);
            case TXN_OFFSET_COMMIT -> groups.commitInTransaction(7, COMMITTING, 0, 1);
            case MARKER -> groups.end(7, TransactionResult.COMMIT);
            case SYNC -> groups.sync("syncing", unsynced);
            case JOIN_OF_A_RETURNING_STATIC_MEMBER -> join("first");
            case JOIN_OF_A_SECOND_MEMBER -> join("second");
        };
    }

    private CompletableFuture<Errors> join(String instance) {
        return groups.join(WITH_MEMBER, instance).thenApply(response -> Errors.forCode(response.errorCode()));
    }

    /** The other leader's record replaces what was not replicated. This broker has to load the groups again. */
    private void followAndLeadAgain() {
        groups.resign();
        groups.log().truncateTo(groups.log().highWatermark());
        groups.elect();
        OffsetAndMetadata offset = new OffsetAndMetadata(
                99, OptionalInt.empty(), "", groups.time.milliseconds(), OptionalLong.empty(), Uuid.ZERO_UUID);
        groups.write(GroupCoordinatorRecordHelpers.newOffsetCommitRecord(COMMITTING, SteppedGroups.TOPIC, 0, offset));
        groups.replicate();
    }

    @ParameterizedTest
    @EnumSource
    void aWaitingRequestIsRefusedWhenLeadershipIsLost(Request request) {
        var response = send(request);
        assertThat(response).isNotDone();

        groups.resign();

        assertThat(now(response)).isEqualTo(request.afterResignation);
    }

    @ParameterizedTest
    @EnumSource
    void aTruncatedWriteIsNotAcknowledgedWhenLeadershipReturns(Request request) {
        var response = send(request);

        groups.whileEventsWait(() -> {
            groups.partitions.replicate(ID, groups.log().highWatermark());
            followAndLeadAgain();
        });
        groups.load();

        assertThat(now(response)).isEqualTo(request.afterResignation);
        assertThat(groups.offsets(COMMITTING)).isEqualTo(Map.of(0, 99L));
    }

    @ParameterizedTest
    @EnumSource
    void aRequestThatWasQueuedInAnEarlierLeadershipWritesNothing(Request request) {
        long end = groups.log().logEndOffset();
        List<CompletableFuture<Errors>> responses = new ArrayList<>();

        groups.whileEventsWait(() -> {
            responses.add(send(request));
            followAndLeadAgain();
        });

        assertThat(now(responses.getFirst())).isEqualTo(request.afterResignation);
        assertThat(groups.log().logEndOffset()).isEqualTo(end + 1);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "JOIN_OF_A_SECOND_MEMBER")
    void aWaitingRequestSucceedsWhenTheLeaderIsElectedAgainOrATopicIsDeleted(Request request) {
        var response = send(request);

        groups.partitions.lead(ID, 2);
        groups.deletePartition(0);
        assertThat(response).isNotDone();
        groups.replicate();

        assertThat(now(response)).isEqualTo(Errors.NONE);
        assertThat(groups.offsets(COMMITTING)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aRequestDuringALoadGetsAnErrorThatClientsRetry(Request request) {
        groups.resign();
        groups.elect();

        assertThat(now(send(request))).isEqualTo(request.duringLoad);
    }

    @Test
    void aCleanUpThatStalledWhileAnotherBrokerLedDeletesNothing() {
        var _ = groups.commit(COMMITTING, 0, 1);
        groups.replicate();
        groups.time.sleep(SteppedGroups.RETENTION_MS);
        groups.partitions.beforeAppend = () -> {
            groups.partitions.beforeAppend = () -> {};
            followAndLeadAgain();
        };

        groups.cleanUp();
        groups.load();

        assertThat(groups.offsets(COMMITTING)).isEqualTo(Map.of(0, 99L));
    }

    @Test
    void commitsAreRefusedWhileTooManyOffsetsWaitForReplication() {
        var large = groups.commit(COMMITTING, IntStream.range(0, UnreplicatedWrites.MAX_OFFSETS), 1);
        groups.expire(SteppedGroups.COMMIT_TIMEOUT_MS);
        assertThat(now(large)).isEqualTo(Errors.REQUEST_TIMED_OUT);

        assertThat(now(groups.commit(COMMITTING, 0, 2))).isEqualTo(Errors.REQUEST_TIMED_OUT);

        groups.replicate();
        var later = groups.commit(COMMITTING, 0, 3);
        groups.replicate();
        assertThat(now(later)).isEqualTo(Errors.NONE);
    }

    @Test
    void commitsAreRefusedWhileTooManyWritesWaitForReplication() {
        for (int write = 0; write < UnreplicatedWrites.MAX_WRITES; write++) {
            assertThat(groups.commit(COMMITTING, 0, write)).isNotDone();
        }

        assertThat(now(groups.commit(COMMITTING, 0, 0))).isEqualTo(Errors.REQUEST_TIMED_OUT);
    }
}
