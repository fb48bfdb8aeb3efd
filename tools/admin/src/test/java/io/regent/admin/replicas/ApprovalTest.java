package io.regent.admin.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A plan has left [1, 4] to [3, 4] unsettled, broker 4 is dead, and the file that replaces the plan does not name the
 * partition.
 */
class ApprovalTest {
    private static final Move OLD =
            new Move(new PartitionId("t", 0), TopicId.NONE, Replicas.of(1, 4), Replicas.of(3, 4), 0);

    @Test
    void aStuckMoveIsReverted() {
        assertThat(replacing(3, Replicas.of(1)).moves()).extracting(Move::to).containsExactly(OLD.from());
    }

    @Test
    void aStuckMoveWhoseCopyIsNeededIsListedAndNotReverted() {
        Approval approval = replacing(3, Replicas.of(1, 3));

        assertThat(approval.moves()).isEmpty();
        assertThat(approval.skipped()).singleElement().asString().contains("needs a new target");
    }

    @Test
    void theReassignmentOfAnotherClientIsLeftAlone() {
        Approval approval = replacing(2, Replicas.of(1));

        assertThat(approval.moves()).isEmpty();
        assertThat(approval.skipped()).isEmpty();
    }

    private static Approval replacing(int added, Replicas isr) {
        List<BrokerRegistration> brokers = Stream.of(1, 2, 3)
                .map(id -> new BrokerRegistration(id, id, List.of(), Optional.empty(), -1, Map.of(), 0, 5))
                .toList();
        TopicImage topic = TopicImage.of(
                "t",
                TopicId.NONE,
                Map.of("min.insync.replicas", "2"),
                0,
                new Assignment[] {Assignment.of(Replicas.of(added, 4, 1), Replicas.of(added), Replicas.of(1))},
                new PartitionState[] {PartitionState.first(1, isr, 1)});
        return new Approval(List.of(), 0, List.of(), List.of(), List.of())
                .replacing(List.of(OLD), ClusterImage.of(brokers, List.of(topic), Set.of()));
    }
}
