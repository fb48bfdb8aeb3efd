package io.regent.controller.core.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.healing.HealingPlans;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionState;
import io.regent.metadata.RegistrationTag;
import io.regent.metadata.Replicas;
import io.regent.metadata.TieredTopics;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Brokers 1 and 2 are Kafka's, broker 3 is Regent's, and broker 4 is dead. */
class TieredPlansTest {
    @ParameterizedTest
    @EnumSource(Goal.Measure.class)
    void balancingGivesRegentsBrokerOnlyOtherTopics(Goal.Measure measure) {
        assertThat(balance(cluster(true, 1), measure)).extracting(Move::to).containsOnly(Replicas.of(2));
        assertThat(balance(cluster(false, 1), measure)).extracting(Move::to).contains(Replicas.of(3));
    }

    @ParameterizedTest
    @EnumSource(Goal.Measure.class)
    void balancingMovesThemOffRegentsBroker(Goal.Measure measure) {
        assertThat(balance(cluster(true, 1, 3), measure))
                .hasSize(6)
                .allMatch(move -> move.to().hasSameIds(Replicas.of(1, 2)));
    }

    @Test
    void healingChoosesKafkasBrokers() {
        assertThat(HealingPlans.propose(cluster(true, 1, 4), Map.of(), Set.of(4), List.of())
                        .moves())
                .extracting(Move::to)
                .hasSize(6)
                .containsOnly(Replicas.of(1, 2));
    }

    @Test
    void aDrainWithoutAnotherBrokerOfKafkaSaysWhyItFails() {
        Proposal proposal =
                Planner.plan(Layout.of(cluster(true, 1, 2), Map.of()).with(Set.of(2), Layout.State.DRAINED), Goal.HEAL);

        assertThat(proposal.moves()).isEmpty();
        assertThat(proposal.problems().getFirst().leavesGoalUnmet()).isTrue();
        assertThat(proposal.problems().getFirst().message()).contains("only 1 can hold it", "Regent's broker 3 lacks");
    }

    private static List<Move> balance(ClusterImage image, Goal.Measure measure) {
        Layout layout = Layout.of(image, Map.of()).withEach(each -> each.withBytes(1L << 30));
        return Planner.plan(
                        new Layout(layout.brokers(), layout.partitions(), true),
                        new Goal(topic -> true, OptionalInt.empty(), measure, false))
                .moves();
    }

    private static ClusterImage cluster(boolean isTiered, int... replicas) {
        TopicImage topic = TopicImage.of(
                "orders",
                new TopicId(1, 1),
                Map.of(TieredTopics.KEY, Boolean.toString(isTiered)),
                0,
                Collections.nCopies(6, Assignment.of(Replicas.of(replicas))).toArray(Assignment[]::new),
                Collections.nCopies(6, PartitionState.first(1, Replicas.of(1), 1))
                        .toArray(PartitionState[]::new));
        return ClusterImage.of(
                List.of(
                        GivenBrokers.broker(1, 1),
                        GivenBrokers.broker(2, 2),
                        GivenBrokers.broker(3, 3).withTag(new RegistrationTag(0))),
                List.of(topic),
                Set.of());
    }
}
