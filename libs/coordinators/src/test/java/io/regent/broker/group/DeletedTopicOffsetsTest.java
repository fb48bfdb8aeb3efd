package io.regent.broker.group;

import static io.regent.broker.group.SteppedGroups.TOPIC;
import static io.regent.broker.group.SteppedGroups.now;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.group.convert.GroupErrors;
import io.regent.broker.group.topics.Incarnation;
import io.regent.kafka4.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import io.regent.kafka4.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A deleted topic loses its offsets whatever its coordinator has missed, and a live topic never does. */
class DeletedTopicOffsetsTest {
    private static final String GROUP = "readers";
    private static final Uuid OLD = new Uuid(7, 1);
    private static final Uuid NEW = new Uuid(7, 2);
    private static final Map<Integer, Long> COMMITTED = Map.of(0, 100L);

    private final Deque<CompletableFuture<Map<String, Uuid>>> reads = new ArrayDeque<>();
    private SteppedGroups groups;

    @BeforeEach
    void commitToTheOldTopic(@TempDir Path dir) {
        groups = new SteppedGroups(dir, Map.of("message.max.bytes", "6000"));
        groups.partitions.replicating = true;
        groups.topics.zooKeeper = names -> {
            reads.add(new CompletableFuture<>());
            return reads.getLast();
        };
        announce(OLD);
        succeeds(groups.commit(GROUP, 0, 100));
    }

    @AfterEach
    void close() throws Exception {
        groups.close();
    }

    @Test
    void theOffsetsOfATopicThatZooKeeperLacksAreHiddenUntilItIsBack() {
        loadWhileZooKeeperLacksTheTopic();

        assertThat(groups.offsets(GROUP)).isEmpty();
        var named = new OffsetFetchRequestTopics().setName(TOPIC).setPartitionIndexes(List.of(0));
        var found = now(groups.partition()
                .offsets(false, new OffsetFetchRequestGroup().setGroupId(GROUP).setTopics(List.of(named)), true));
        assertThat(found.topics().getFirst().partitions().getFirst().committedOffset())
                .isEqualTo(-1);
        assertThat(reads).isEmpty();

        announce(OLD);
        zooKeeperHas(OLD);
        assertOffsetsBeforeAndAfterALoad(COMMITTED);
    }

    @Test
    void hiddenOffsetsAreRemovedAsSoonAsANewTopicHasTheName() {
        loadWhileZooKeeperLacksTheTopic();
        announce(NEW);
        zooKeeperHas(NEW);

        assertThat(groups.states()).isEmpty();
    }

    @Test
    void anEarlierTopicOfTheSameNameInAnOldCopyOfZooKeeperOnlyHidesTheOffsets() {
        groups.topics.areNewer = false;
        announce(NEW);
        groups.reload();
        zooKeeperHas(NEW);
        assertThat(groups.offsets(GROUP)).isEmpty();

        announce(OLD);
        groups.reload();
        assertThat(groups.offsets(GROUP)).isEqualTo(COMMITTED);
    }

    @Test
    void duringAHoldANewTopicOfTheSameNameOnlyHidesTheOldOffsets() {
        groups.partitions.onHold = true;
        announce(NEW);
        succeeds(groups.commit(GROUP, 1, 3));
        groups.reload();
        zooKeeperHas(NEW);
        assertThat(groups.offsets(GROUP)).isEqualTo(Map.of(1, 3L));

        announce(OLD);
        groups.reload();
        zooKeeperHas(OLD);
        assertThat(groups.offsets(GROUP)).isEqualTo(COMMITTED);
    }

    @Test
    void anAnnouncedDeletionRemovesOffsetsOnlyAfterTheHold() {
        groups.partitions.onHold = true;
        announceDeletion(OLD);
        assertThat(groups.offsets(GROUP)).isEmpty();
        assertThat(groups.states()).containsKey(GROUP);

        groups.partitions.onHold = false;
        assertThat(groups.offsets(GROUP)).isEmpty();
        assertThat(groups.states()).isEmpty();
    }

    @Test
    void hiddenOffsetsExpireButNotDuringAHold() {
        loadWhileZooKeeperLacksTheTopic();
        groups.partitions.onHold = true;
        groups.time.sleep(Duration.ofDays(8).toMillis());
        groups.cleanUp();
        assertThat(groups.states()).containsKey(GROUP);

        groups.partitions.onHold = false;
        groups.cleanUp();
        assertThat(groups.states()).isEmpty();
    }

    @Test
    void aLoadRemovesTheOffsetsOfATopicThatIsBeingDeletedFromTheLog() {
        groups.topics.forget();
        groups.reload();
        groups.topics.areBeingDeleted = true;
        zooKeeperHas(OLD);
        groups.reload();

        assertThat(groups.states()).isEmpty();
        assertThat(reads).isEmpty();
    }

    @Test
    void aLoadAfterTheRecreationRemovesOnlyTheOffsetsOfTheOldTopic() {
        announce(Uuid.ZERO_UUID);
        succeeds(groups.commit(GROUP, 1, 1));
        announce(NEW);
        succeeds(groups.commit(GROUP, 2, 2));
        groups.reload();
        zooKeeperHas(NEW);

        assertOffsetsBeforeAndAfterALoad(Map.of(1, 1L, 2, 2L));
    }

    @Test
    void aCoordinatorThatHasMissedTheDeletionNeverReturnsTheOldOffset() {
        groups.topics.zooKeeper = names -> CompletableFuture.completedFuture(Map.of(TOPIC, NEW));
        announce(NEW);

        assertOffsetsBeforeAndAfterALoad(Map.of());
    }

    @Test
    void aUsualLoadAndAnAnnouncedDeletionDoNotReadZooKeeper() {
        assertOffsetsBeforeAndAfterALoad(COMMITTED);
        announceDeletion(OLD);

        assertOffsetsBeforeAndAfterALoad(Map.of());
        assertThat(reads).isEmpty();
    }

    @Test
    void aTopicThatIsNotAnnouncedYetKeepsItsOffsetsAndIsReadOnce() {
        groups.topics.forget();
        groups.reload();
        zooKeeperHas(OLD);

        assertThat(groups.offsets(GROUP)).isEqualTo(COMMITTED);
        assertThat(reads).isEmpty();
    }

    @Test
    void aTopicWhoseIdMayHaveBeenRewrittenKeepsItsOffsetsUntilItIsDeleted() {
        announce(NEW);
        groups.reload();
        zooKeeperHas(Uuid.ZERO_UUID);
        assertThat(groups.offsets(GROUP)).isEqualTo(COMMITTED);

        announceDeletion(NEW);
        groups.topics.areBeingDeleted = true;
        zooKeeperHas(Uuid.ZERO_UUID);
        assertOffsetsBeforeAndAfterALoad(Map.of());
    }

    @Test
    void aCoordinatorThatLearnsOfTheDeletionLateKeepsTheOffsetsOfTheNewTopic() {
        announce(NEW);
        succeeds(groups.commit(GROUP, 0, 3));
        announce(OLD);
        groups.reload();
        zooKeeperHas(NEW);
        announceDeletion(OLD);
        zooKeeperHas(NEW);
        announce(NEW);

        assertOffsetsBeforeAndAfterALoad(Map.of(0, 3L));
    }

    @Test
    void anUnreplicatedCommitForTheNewTopicSurvivesTheLookup() {
        groups.topics.forget();
        groups.reload();
        announce(NEW);
        groups.partitions.replicating = false;
        var commit = groups.commit(GROUP, 0, 3);
        zooKeeperHas(NEW);
        assertThatAFetchMustBeRetried();
        groups.replicate();

        succeeds(commit);
        assertOffsetsBeforeAndAfterALoad(Map.of(0, 3L));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aHiddenOffsetWithoutAnIdIsRemovedOnlyIfANewerTopicAppears(boolean isNewer) {
        loadWithoutIdAndTopic();
        reads.remove().complete(Map.of());
        assertThat(groups.offsets(GROUP)).isEmpty();

        groups.topics.areNewer = isNewer;
        announce(NEW);
        zooKeeperHas(NEW);

        assertOffsetsBeforeAndAfterALoad(isNewer ? Map.of() : COMMITTED);
    }

    @Test
    void aTopicWithoutAnIdThatAppearsDuringTheLookupKeepsItsOffsets() {
        loadWithoutIdAndTopic();
        announce(Uuid.ZERO_UUID);
        succeeds(groups.commit(GROUP, 0, 3));
        reads.remove().complete(Map.of());

        assertOffsetsBeforeAndAfterALoad(Map.of(0, 3L));
    }

    @Test
    void aCommitThatTheDeletionHasOvertakenIsRemoved() {
        announceDeletion(OLD);
        succeeds(groups.commit(GROUP, 0, 101));
        reads.remove().complete(Map.of());
        announce(NEW);
        zooKeeperHas(NEW);

        assertOffsetsBeforeAndAfterALoad(Map.of());
    }

    @Test
    void anOpenTransactionLosesItsOffsetsOfTheOldTopic() {
        succeeds(groups.commitInTransaction(1, GROUP, 1, 100));
        announce(NEW);
        groups.reload();
        zooKeeperHas(NEW);
        succeeds(groups.end(1, TransactionResult.COMMIT));

        assertOffsetsBeforeAndAfterALoad(Map.of());
    }

    @ParameterizedTest
    @EnumSource
    void anOpenTransactionKeepsItsOffsetOfTheNewTopic(TransactionResult result) {
        announce(NEW);
        succeeds(groups.commitInTransaction(1, GROUP, 0, 3));
        groups.reload();
        zooKeeperHas(NEW);
        assertThatAFetchMustBeRetried();
        succeeds(groups.end(1, result));

        assertOffsetsBeforeAndAfterALoad(result == TransactionResult.COMMIT ? Map.of(0, 3L) : Map.of());
    }

    @Test
    void withoutZooKeeperOnlyFetchesOfDoubtfulOffsetsAreRefusedUntilARetrySucceeds() {
        groups.topics.forget();
        groups.reload();
        reads.remove().completeExceptionally(new IllegalStateException("unreachable"));

        assertThat(groups.offsets("another group")).isEmpty();
        assertThatAFetchMustBeRetried();
        groups.expire(DeletedTopicOffsets.RETRY_MS);
        zooKeeperHas(OLD);
        assertThat(groups.offsets(GROUP)).isEqualTo(COMMITTED);
    }

    @Test
    void aDoubtfulOffsetDoesNotHideTheLiveOffsetOfAnotherGroup() {
        announce(NEW);
        succeeds(groups.commit("another group", 0, 3));
        groups.reload();

        assertThat(reads).hasSize(1);
        assertThat(groups.offsets("another group")).isEqualTo(Map.of(0, 3L));
    }

    @Test
    void zooKeeperIsGivenTheTimeOfTheLastCommitToTheOldTopic() {
        groups.time.sleep(10);
        succeeds(groups.commit(GROUP, 1, 100));
        long lastMs = groups.time.milliseconds();
        groups.time.sleep(10);
        announce(NEW);
        succeeds(groups.commit(GROUP, 2, 2));
        groups.topics.zooKeeper = asked ->
                CompletableFuture.completedFuture(Map.of(TOPIC, asked.get(TOPIC) == lastMs ? NEW : Uuid.ZERO_UUID));
        groups.reload();

        assertOffsetsBeforeAndAfterALoad(Map.of(2, 2L));
    }

    @Test
    void aCommitThatFitsOnlyWithoutTopicIdsSucceeds() {
        succeeds(groups.commit(GROUP, IntStream.range(0, 100), 1));
        assertThat(now(groups.commit(GROUP, IntStream.range(0, 120), 1))).isEqualTo(Errors.INVALID_COMMIT_OFFSET_SIZE);
    }

    private void assertThatAFetchMustBeRetried() {
        assertThat(groups.partition()
                        .offsets(
                                false,
                                new OffsetFetchRequestGroup().setGroupId(GROUP).setTopics(null),
                                false)
                        .handle((found, failure) -> GroupErrors.of("OffsetFetch", failure)))
                .succeedsWithin(Duration.ofMinutes(1))
                .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
    }

    private void loadWhileZooKeeperLacksTheTopic() {
        groups.topics.forget();
        groups.reload();
        reads.remove().complete(Map.of());
    }

    private void loadWithoutIdAndTopic() {
        announce(Uuid.ZERO_UUID);
        succeeds(groups.commit(GROUP, 0, 100));
        groups.topics.forget();
        groups.reload();
    }

    private void announce(Uuid id) {
        groups.topics.announce(TOPIC, id, 3, 1, 2);
    }

    private void announceDeletion(Uuid id) {
        groups.topics.forget();
        groups.partition().partitionsDeleted(Set.of(new DeletedTopicOffsets.Deletion(Incarnation.of(TOPIC, id), 0)));
    }

    private void zooKeeperHas(Uuid id) {
        reads.remove().complete(Map.of(TOPIC, id));
    }

    private static void succeeds(CompletableFuture<Errors> response) {
        assertThat(now(response)).isEqualTo(Errors.NONE);
    }

    private void assertOffsetsBeforeAndAfterALoad(Map<Integer, Long> expected) {
        assertThat(groups.offsets(GROUP)).isEqualTo(expected);
        groups.reload();
        assertThat(groups.offsets(GROUP)).isEqualTo(expected);
    }
}
