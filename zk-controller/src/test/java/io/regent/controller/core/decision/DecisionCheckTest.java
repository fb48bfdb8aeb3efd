package io.regent.controller.core.decision;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicDeletion;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DecisionCheckTest {

    private static final PartitionId PARTITION = new PartitionId("orders", 0);
    private static final TopicId ID = new TopicId(1, 1);
    private static final Replicas REPLICAS = Replicas.of(1, 2, 3);
    private static final PartitionState BEFORE = state(1, 7, 1, 2);

    private static PartitionState state(int leader, int leaderEpoch, int... isr) {
        return new PartitionState(leader, leaderEpoch, Replicas.of(isr), LeaderRecovery.RECOVERED, 5, 9);
    }

    private static TopicImage topic(TopicId id, PartitionState state) {
        return TopicImage.of(
                "orders", id, Map.of(), 0, new Assignment[] {Assignment.of(REPLICAS)}, new PartitionState[] {state});
    }

    private static ClusterImage image(PartitionState state) {
        return ClusterImage.of(List.of(), List.of(topic(ID, state)), Set.of());
    }

    private static Map<PartitionId, String> violations(PartitionState before, PartitionState after) {
        return violations(new DecisionBuilder(image(before), new Term(1, 5, 5)), after);
    }

    private static Map<PartitionId, String> violations(DecisionBuilder draft, PartitionState after) {
        draft.edit().setState(PARTITION, after);
        return DecisionCheck.violations(draft.build());
    }

    @Test
    void soundDecisionsPass() {
        assertThat(violations(BEFORE, state(2, 8, 2))).as("another leader").isEmpty();
        assertThat(violations(BEFORE, state(1, 7, 1, 2, 3))).as("another ISR").isEmpty();
        assertThat(violations(BEFORE, state(PartitionState.NO_LEADER, 8, 1)))
                .as("no leader")
                .isEmpty();
        assertThat(violations(PartitionState.NONE, PartitionState.first(1, REPLICAS, 5)))
                .as("a first leader")
                .isEmpty();
    }

    @Test
    void aLeaderOutsideTheIsrIsAViolation() {
        assertThat(violations(BEFORE, state(3, 8, 1, 2)))
                .containsExactly(Map.entry(PARTITION, "leader 3 is not in the ISR [1, 2]"));
    }

    @Test
    void anEmptyIsrIsAViolation() {
        assertThat(violations(BEFORE, state(PartitionState.NO_LEADER, 8)))
                .containsExactly(Map.entry(PARTITION, "the ISR is empty"));
    }

    @Test
    void anIsrWithABrokerThatIsNoReplicaIsAViolation() {
        assertThat(violations(BEFORE, state(1, 8, 1, 4)))
                .containsExactly(Map.entry(PARTITION, "the ISR [1, 4] is not within the replicas [1, 2, 3]"));
    }

    @Test
    void aReassignmentThatLeavesAFormerReplicaInTheIsrIsAViolation() {
        DecisionBuilder draft = new DecisionBuilder(image(BEFORE), new Term(1, 5, 5));
        draft.edit().setAssignment(PARTITION, Assignment.of(Replicas.of(1, 3)));
        assertThat(violations(draft, state(1, 8, 1, 2))).containsOnlyKeys(PARTITION);
    }

    @Test
    void aLeaderEpochThatFallsOrSkipsOneIsAViolation() {
        assertThat(violations(BEFORE, state(1, 6, 1))).containsOnlyKeys(PARTITION);
        assertThat(violations(BEFORE, state(1, 9, 1))).containsOnlyKeys(PARTITION);
        assertThat(violations(PartitionState.NONE, state(1, 1, 1))).containsOnlyKeys(PARTITION);
    }

    @Test
    void twoLeadersInOneEpochAreAViolation() {
        assertThat(violations(BEFORE, state(2, 7, 1, 2)))
                .containsExactly(Map.entry(PARTITION, "leader epoch 7 of leader 1 is followed by 7 of leader 2"));
    }

    @Test
    void aTopicThatWasCreatedAgainStartsWithTheFirstLeaderEpoch() {
        DecisionBuilder draft = new DecisionBuilder(image(BEFORE), new Term(1, 5, 5));
        draft.edit().removeTopic("orders").putTopic(topic(new TopicId(1, 2), PartitionState.NONE));
        assertThat(violations(draft, PartitionState.first(1, REPLICAS, 5))).isEmpty();
    }

    @Test
    void aStateThatTheControllerDidNotWriteIsNotChecked() {
        PartitionState foreign = state(9, 7, 9);
        DecisionBuilder draft = new DecisionBuilder(image(foreign), new Term(1, 5, 5));
        draft.announceState(PARTITION);
        assertThat(DecisionCheck.violations(draft.build())).isEmpty();
        assertThat(violations(foreign, state(PartitionState.NO_LEADER, 8, 9)))
                .as("its ISR stays until a replica may lead")
                .isEmpty();
    }

    @Test
    void onlyTheTouchedPartitionsAreChecked() {
        ClusterImage wrong = image(state(3, 7, 1, 2));
        Decision decision = new Decision(
                wrong.edit().putDeletion("orders", TopicDeletion.REQUESTED).delta(),
                List.of(),
                Optional.empty(),
                false,
                TestFollowUps.NONE);
        assertThat(DecisionCheck.violations(decision)).isEmpty();
    }
}
