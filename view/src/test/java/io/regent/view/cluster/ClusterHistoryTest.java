package io.regent.view.cluster;

import static io.regent.view.FakeCluster.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.view.FakeCluster;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.junit.jupiter.api.Test;

class ClusterHistoryTest {
    private final FakeCluster cluster = new FakeCluster();
    private final ClusterHistory history =
            new ClusterHistory(cluster.metadata.current(), () -> cluster.settings, cluster::suspected, () -> 0);

    private void announce(long atMs, List<Integer> live, UpdateMetadataPartitionState... states) {
        cluster.announce(live, List.of(states));
        history.add(atMs, cluster.metadata.current());
    }

    @Test
    void aFailoverLeavesItsMomentsAndThePartitionItsStory() {
        announce(1, List.of(1, 2), state("orders", 0, 2, List.of(1, 2), List.of(1, 2)));
        cluster.elect(1);
        announce(2, List.of(1));
        announce(3, List.of(1), state("orders", 0, 1, List.of(1), List.of(1, 2)));
        announce(4, List.of(1), state("orders", 0, 1, List.of(1), List.of(1, 2)));

        assertThat(history.moments()).extracting(Moment::atMs).containsExactly(1L, 2L, 3L);
        assertThat(history.moments()).extracting(Moment::leaderless).containsExactly(0, 1, 0);
        assertThat(history.changesOf("orders", 0))
                .extracting(Change::reason)
                .containsExactly("broker 2 is down", "new partition");
    }

    @Test
    void onlyTheLastChangesAreKept() {
        List<UpdateMetadataPartitionState> states = new ArrayList<>();
        for (int partition = 0; partition < ClusterHistory.KEPT_CHANGES + 10; partition++) {
            states.add(state("orders", partition, 1, List.of(1), List.of(1)));
        }
        cluster.announce(List.of(1), states);
        history.add(1, cluster.metadata.current());

        assertThat(history.changes(Integer.MAX_VALUE)).hasSize(ClusterHistory.KEPT_CHANGES);
    }
}
