package io.regent.controller.core.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.planner.Proposal;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Move;
import io.regent.metadata.Operations;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Plan;
import io.regent.metadata.PlanHead;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealingPlansTest {
    @Test
    void healingInheritsOnlyTheOverrideOfRefusedWrites() {
        PlanHead forced = new PlanHead(
                        "forced",
                        PlanHead.Origin.OPERATOR,
                        0,
                        1,
                        new TreeSet<>(),
                        PlanHead.Command.RUN,
                        OptionalLong.empty(),
                        1)
                .withAccepted(Set.of(PlanHead.Risk.values()));
        ClusterImage image = ClusterImage.of(List.of(GivenBrokers.broker(1, 1)), List.of(), Set.of())
                .edit()
                .setOperations(Operations.NONE.withHead(Optional.of(forced)))
                .image();
        Proposal proposal = HealingPlans.propose(image, Map.of(), Set.of(), List.of());

        Plan plan = HealingPlans.plan(
                image, proposal, List.of(), new TreeSet<>(), new HealingSettings(true, 0, 2, 1_000), 1);

        assertThat(plan.head().accepted()).containsExactly(PlanHead.Risk.REFUSED_WRITES);
    }

    @ParameterizedTest
    @CsvSource({"3, 4", "4, 3"})
    void aPartitionDoesNotReturnToTheBrokerThatHadItInAFailedDirectory(int damaged, int intact) {
        Assignment[] assignments = {Assignment.of(Replicas.of(1, 2))};
        PartitionState[] states = {PartitionState.first(1, Replicas.of(1), 1)};
        TopicImage topic = TopicImage.of("orders", new TopicId(1, 1), Map.of(), 0, assignments, states);
        ClusterImage image = ClusterImage.of(
                        Stream.of(1, 3, 4)
                                .map(id -> GivenBrokers.broker(id, id))
                                .toList(),
                        List.of(topic),
                        Set.of())
                .edit()
                .putOfflineReplicas(damaged, Set.of(new PartitionId("orders", 0)))
                .image();

        assertThat(HealingPlans.propose(image, Map.of(), Set.of(2), List.of()).moves())
                .extracting(Move::to)
                .containsExactly(Replicas.of(1, intact));
    }
}
