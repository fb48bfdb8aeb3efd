package io.regent.controller.core.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.planner.Layout.State;
import io.regent.controller.core.planner.Proposal.Problem;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlannerTest {

    private static final Goal BY_SIZE = new Goal(topic -> true, OptionalInt.empty(), Goal.Measure.SIZE, false);

    private static Goal factor(int factor) {
        return new Goal(topic -> true, OptionalInt.of(factor), Goal.Measure.COUNT, false);
    }

    private static List<Replicas> targets(TestLayouts layouts, Goal goal) {
        return Planner.plan(layouts.build(), goal).moves().stream()
                .map(Move::to)
                .toList();
    }

    private static void assertUnmet(TestLayouts layouts, Goal goal, String words) {
        Proposal proposal = Planner.plan(layouts.build(), goal);
        assertThat(proposal.moves()).isEmpty();
        assertThat(proposal.problems())
                .filteredOn(Problem::leavesGoalUnmet)
                .singleElement()
                .extracting(Problem::message)
                .asString()
                .contains(words);
    }

    @Test
    void anEvenOrEmptyClusterNeedsNoMove() {
        assertThat(targets(
                        new TestLayouts("abc")
                                .add("t", 0, 0, 1)
                                .add("t", 0, 1, 2)
                                .add("t", 0, 2, 0),
                        TestGoals.BALANCE))
                .isEmpty();
        assertThat(targets(new TestLayouts(""), TestGoals.BALANCE)).isEmpty();
        assertThat(targets(new TestLayouts("--"), BY_SIZE)).isEmpty();
    }

    @Test
    void aReplacementTakesThePositionAndTheRackOfTheDrainedReplica() {
        assertThat(targets(new TestLayouts("abcab").state(1, State.DRAINED).add("t", 0, 0, 1, 2), TestGoals.BALANCE))
                .containsExactly(Replicas.of(0, 4, 2));
    }

    @Test
    void newBrokersGetTheirShareOfEachTopic() {

        TestLayouts layouts = new TestLayouts("abcabcabc");
        for (int p = 0; p < 8 * 12; p++) {
            layouts.add("t" + p / 12, 0, p % 2 * 3, 1 + p / 2 % 2 * 3, 2 + p / 3 % 2 * 3);
        }
        Layout layout = layouts.build();
        Proposal proposal = Planner.plan(layout, TestGoals.BALANCE);

        assertThat(proposal.copies()).isEqualTo(96);
        assertThat(TestLayouts.after(layout, proposal).partitions().stream()
                        .flatMap(partition -> partition.replicas().stream()
                                .mapToObj(id -> partition.id().topic() + " " + id))
                        .collect(Collectors.groupingBy(key -> key, Collectors.counting()))
                        .values())
                .containsOnly(4L);
    }

    @Test
    void aLowerFactorKeepsTheLeaderAndDropsTheLaggingReplica() {
        TestLayouts layouts =
                new TestLayouts("---").add("t", 0, Replicas.of(2, 0, 1), Replicas.of(2, 1), 1, Optional.empty());

        assertThat(targets(layouts, factor(2))).containsExactly(Replicas.of(2, 1));
    }

    @Test
    void aHigherFactorAddsReplicasInOtherRacks() {
        assertThat(targets(new TestLayouts("aab").add("t", 0, 1), factor(2))).containsExactly(Replicas.of(1, 2));
    }

    @Test
    void whatCannotBeDoneIsReportedOnceAndNotPlanned() {
        Replicas both = Replicas.of(0, 1);
        assertUnmet(
                new TestLayouts("--").add("t", 0, 0).add("t", 0, 1),
                factor(3),
                "2 partitions cannot get replication factor 3");
        assertUnmet(
                new TestLayouts("--").state(1, State.DRAINED).add("t", 0, 0, 1), TestGoals.BALANCE, "needs 2 brokers");
        assertUnmet(new TestLayouts("--").state(0, State.DEAD).add("t", 0, 0), Goal.HEAL, "no live replica");
        assertUnmet(
                new TestLayouts("--").add("t", 0, both, both, 2, Optional.empty()),
                factor(1),
                "min.insync.replicas (2)");
        assertUnmet(
                new TestLayouts("--").state(0, State.DRAINED).room(1, 9).add("t", 10, 0), TestGoals.BALANCE, "room");
        assertUnmet(
                new TestLayouts("---")
                        .state(1, State.DEAD)
                        .state(0, State.ABSENT)
                        .add("t", 0, 0, 1),
                Goal.HEAL,
                "maintenance");
        assertUnmet(
                new TestLayouts("---")
                        .state(1, State.DRAINED)
                        .add("t", 0, both, both, 1, Optional.of("it is being reassigned")),
                TestGoals.BALANCE,
                "being reassigned");
    }

    @Test
    void brokersWithoutARackAreNamedAndTheKnownRacksAreRespected() {
        Proposal proposal =
                Planner.plan(new TestLayouts("aa-").add("t", 0, 0, 1).build(), TestGoals.BALANCE);

        assertThat(proposal.moves()).extracting(Move::to).containsExactly(Replicas.of(0, 2));
        assertThat(proposal.problems())
                .singleElement()
                .extracting(Problem::message)
                .asString()
                .contains("[2]", "broker.rack");
    }

    @Test
    void bytesAreEvenedOutByASwapWhereNoMoveHelps() {
        Layout layout = new TestLayouts("--")
                .add("t", 60, 0)
                .add("t", 60, 0)
                .add("t", 40, 1)
                .add("t", 40, 1)
                .build();

        assertThat(Planner.plan(layout, BY_SIZE).brokers().values())
                .allMatch(change -> change.after().bytes() == 100);
    }

    @Test
    void aPartitionTooLargeForEvenBytesIsReported() {
        Proposal proposal = Planner.plan(
                new TestLayouts("--").add("t", 90, 0).add("t", 10, 1).build(), BY_SIZE);

        assertThat(proposal.moves()).isEmpty();
        assertThat(proposal.problems())
                .singleElement()
                .extracting(Problem::message)
                .asString()
                .contains("80 %");
    }

    @Test
    void emptyPartitionsOfADrainedBrokerAreSpreadByCount() {
        TestLayouts layouts =
                new TestLayouts("---").state(2, State.DRAINED).add("t", 101, 0).add("t", 100, 1);
        IntStream.range(0, 6).forEach(p -> layouts.add("u", 0, 2));

        assertThat(Planner.plan(layouts.build(), BY_SIZE).brokers().values())
                .extracting(change -> change.after().replicas())
                .containsExactly(4, 4, 0);
    }

    @Test
    void ofEquallyLargeReplicasAPlanBySizeMovesThoseThatEvenOutTheirTopics() {
        TestLayouts layouts = new TestLayouts("--");
        IntStream.range(0, 40).forEach(p -> layouts.add("t" + p % 5, 100, 0));

        assertThat(Planner.plan(layouts.build(), BY_SIZE).moves().stream()
                        .collect(Collectors.groupingBy(move -> move.partition().topic(), Collectors.counting()))
                        .values())
                .containsExactly(4L, 4L, 4L, 4L, 4L);
    }

    @Test
    void aReplicaInAFailedDirectoryIsReplacedUnlessItIsExpectedBack() {
        Layout layout =
                new TestLayouts("---").add("t", 0, 0, 1).build().withEach(each -> each.withOffline(Replicas.of(1)));
        assertThat(Planner.plan(layout, Goal.HEAL).moves()).extracting(Move::to).containsExactly(Replicas.of(0, 2));
        assertThat(Planner.plan(layout, TestGoals.BALANCE).moves())
                .extracting(Move::to)
                .containsExactly(Replicas.of(0, 2));
        assertThat(Planner.plan(layout.keepingOffline(Set.of(1)), Goal.HEAL).moves())
                .isEmpty();
    }

    @Test
    void anIntendedMoveToADeadBrokerGetsAnotherTarget() {
        Layout layout =
                new TestLayouts("--").state(0, State.FROZEN).add("t", 5, 0).build();
        PartitionId id = layout.partitions().getFirst().id();
        Move toDead = new Move(id, TopicId.NONE, Replicas.of(0), Replicas.of(9), 5);
        assertThat(Planner.plan(layout.intending(List.of(toDead)), Goal.HEAL).moves())
                .containsExactly(new Move(id, TopicId.NONE, Replicas.of(0), Replicas.of(1), 5));
    }

    @Test
    void ofBrokersThatAreEqualForAChosenTopicTheLeastLoadedGetsTheCopy() {
        TestLayouts layouts = new TestLayouts("----").add("old", 9, 1, 2).add("small", 1, 0);

        for (Goal.Measure measure : Goal.Measure.values()) {
            assertThat(targets(layouts, new Goal("small"::equals, OptionalInt.of(2), measure, true, false, Map.of())))
                    .containsExactly(Replicas.of(0, 3));
        }
    }

    @Test
    void balancingKeepsTheCompleteCopyOfAStuckMove() {
        TestLayouts layouts = new TestLayouts("-----")
                .state(1, State.DEAD)
                .add("t", 0, Replicas.of(0, 1), Replicas.of(0, 2), 2, Optional.empty());
        IntStream.range(0, 3).forEach(p -> layouts.add("u", 0, 2));
        Move stuck = new Move(new PartitionId("t", 0), TopicId.NONE, Replicas.of(0, 1), Replicas.of(2, 1), 0);

        Proposal proposal = Planner.plan(
                layouts.build().intending(List.of(stuck)),
                new Goal("t"::equals, OptionalInt.empty(), Goal.Measure.COUNT, false));

        assertThat(proposal.moves().getFirst().to().toList()).contains(2).doesNotContain(1);
    }

    @Test
    void aStuckMoveThatReturnsToItsOriginCopiesNothing() {
        Move stuck = new Move(new PartitionId("t", 0), TopicId.NONE, Replicas.of(0, 1), Replicas.of(0, 9), 5);

        Proposal proposal =
                Planner.plan(new TestLayouts("--").add("t", 5, 0, 1).build().intending(List.of(stuck)), Goal.HEAL);

        assertThat(proposal.moves()).extracting(Move::to).containsExactly(stuck.from());
        assertThat(List.of(proposal.copies(), proposal.copiesBound(), proposal.bytesBound(), proposal.seconds(1)))
                .containsOnly(0L);
    }

    @Test
    void evennessNeverBringsBackALaggingReplicaThatALowerFactorDrops() {
        TestLayouts layouts = new TestLayouts("---");
        IntStream.range(0, 6)
                .forEach(p -> layouts.add("t", 100, Replicas.of(0, 1, 2), Replicas.of(0, 1), 1, Optional.empty()));

        for (Goal.Measure measure : Goal.Measure.values()) {
            assertThat(targets(layouts, new Goal(topic -> true, OptionalInt.of(2), measure, true)))
                    .containsOnly(Replicas.of(0, 1));
        }
    }

    @Test
    void aSuccessorOfTwoReplicasOfOnePartitionIsReported() {
        Layout layout = new TestLayouts("----")
                .state(0, State.DRAINED)
                .state(1, State.DRAINED)
                .add("t", 0, 0, 1)
                .build();
        Goal goal = new Goal(topic -> true, OptionalInt.empty(), Goal.Measure.COUNT, true, true, Map.of(0, 3, 1, 3));

        assertThat(Planner.plan(layout, goal).problems())
                .singleElement()
                .extracting(Problem::message)
                .asString()
                .contains("only one replica to broker 3");
    }
}
