package io.regent.controller.core.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.Controller;
import io.regent.controller.core.GivenCluster;
import io.regent.controller.core.Scenario;
import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.PlanReadings;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.Move;
import io.regent.metadata.Operations;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanProgress;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Plans with more moves than one step examines. */
class LargePlanTest {

    private static final int PARTITIONS = 100;
    private static final int MOVES = 3 * PlanStep.MAX_EXAMINED;
    private static final int BROKERS = 110;
    private static final int DEAD = 5_000;

    private final Controller controller = new Controller(TestSettings.DEFAULTS, Scenario.TERM, OptionalInt.empty());
    private final List<Move> moves = new ArrayList<>();
    private ClusterImage image;

    @Test
    void blockedMovesDoNotHideTheOthers() {
        given(MOVES, index -> index == MOVES - 1 ? BROKERS : DEAD, -1);

        assertThat(step(0).prepared()).isEmpty();
        assertThat(step(1).status().waiting())
                .extracting(PlanStatus.Waiting::moves)
                .containsExactly(2 * PlanStep.MAX_EXAMINED, PlanStep.MAX_EXAMINED);
        PlanProgress third = step(2);

        assertThat(third.prepared()).containsExactly(MOVES - 1);
        assertThat(third.status().transfer().bytesTotal()).isEqualTo(MOVES * 10L);
    }

    @Test
    void anEndangeredPartitionIsFoundInTheFirstStep() {
        given(MOVES, index -> BROKERS, MOVES - 1);

        assertThat(step(0).prepared()).contains(MOVES - 1).hasSize(PlanHead.DEFAULT_MOVES_PER_BROKER);
    }

    private PlanProgress step(long number) {
        image = controller
                .step(
                        image,
                        new Event.PlanStepDue(
                                "p",
                                moves,
                                new PlanReadings(Map.of(), Set.of(), new TreeMap<>(), Set.of(), Set.of(), 0),
                                number))
                .image();
        return image.operations().progress();
    }

    private void given(int count, IntUnaryOperator target, int endangered) {
        List<TopicImage> topics = new ArrayList<>();
        while (moves.size() < count) {
            String name = "topic-" + topics.size();
            Assignment[] assignments = new Assignment[PARTITIONS];
            PartitionState[] states = new PartitionState[PARTITIONS];
            for (int number = 0; number < PARTITIONS; number++) {
                int first = 1 + number % 98;
                Replicas from = Replicas.of(first, first + 1, first + 2);
                assignments[number] = Assignment.of(from);
                states[number] = new PartitionState(
                        first,
                        0,
                        moves.size() == endangered ? Replicas.of(first) : from,
                        LeaderRecovery.RECOVERED,
                        1,
                        0);
                moves.add(new Move(
                        new PartitionId(name, number),
                        TopicId.NONE,
                        from,
                        Replicas.of(first, first + 1, target.applyAsInt(moves.size())),
                        10));
            }
            topics.add(TopicImage.of(name, new TopicId(topics.size(), 7), Map.of(), 0, assignments, states));
        }
        PlanHead head = new PlanHead(
                "p",
                PlanHead.Origin.OPERATOR,
                0,
                count,
                new TreeSet<>(),
                PlanHead.Command.RUN,
                OptionalLong.of(1_000),
                PlanHead.DEFAULT_MOVES_PER_BROKER);
        List<BrokerRegistration> brokers = IntStream.rangeClosed(1, BROKERS)
                .mapToObj(id -> GivenCluster.broker(id, id, Optional.empty()))
                .toList();
        image = ClusterImage.of(brokers, topics, Set.of())
                .edit()
                .setOperations(Operations.NONE.withHead(Optional.of(head)))
                .image();
    }
}
