package io.regent.controller.core.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.GivenBrokers;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LayoutTest {

    @Test
    void aPartitionWhoseLeaderIsNotLiveCannotBeMoved() {
        Assignment[] assignments = {Assignment.of(Replicas.of(2, 1))};
        PartitionState[] states = {new PartitionState(2, 0, Replicas.of(2), LeaderRecovery.RECOVERED, 1, 0)};
        TopicImage topic = TopicImage.of("orders", new TopicId(1, 1), Map.of(), 0, assignments, states);
        ClusterImage image = ClusterImage.of(List.of(GivenBrokers.broker(1, 101)), List.of(topic), Set.of());

        assertThat(Layout.of(image, Map.of()).partitions().getFirst().pinned())
                .contains("it has no leader to copy from");
    }
}
