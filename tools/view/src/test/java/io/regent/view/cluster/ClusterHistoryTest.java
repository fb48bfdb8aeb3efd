package io.regent.view.cluster;

import static io.regent.view.FakeCluster.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.health.AddedReplicas;
import io.regent.admin.health.Change;
import io.regent.admin.health.Condition;
import io.regent.admin.health.HealthCriteria;
import io.regent.broker.cluster.insight.BrokerInsight.Reassignment;
import io.regent.view.FakeCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.junit.jupiter.api.Test;

class ClusterHistoryTest {
    private final FakeCluster cluster = new FakeCluster();
    private final ClusterHistory history = new ClusterHistory(
            cluster.metadata.current(),
            () -> new HealthCriteria(
                    cluster.settings,
                    cluster.withUncappedMinIsr,
                    cluster.defaultMinIsr,
                    AddedReplicas.of(cluster.reassignments)),
            cluster::suspected,
            () -> 0);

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

    private Condition conditionAfter(List<Integer> live, List<Integer> isr, List<Integer> replicas) {
        announce(1, live, state("orders", 0, 1, isr, replicas));
        return history.overview().page("", false, 0, 1).rows().getFirst().condition();
    }

    @Test
    void aTopicThatReplacesAnotherIsNoReassignment() {
        List<Integer> both = List.of(1, 2);
        conditionAfter(both, List.of(1), List.of(1));
        cluster.topicIds.clear();

        assertThat(conditionAfter(both, List.of(1), both)).isEqualTo(Condition.UNDER_REPLICATED);
    }

    @Test
    void anAddedReplicaIsNoFaultUntilItHasBeenInSync() {
        List<Integer> both = List.of(1, 2);
        assertThat(conditionAfter(both, List.of(1), List.of(1))).isEqualTo(Condition.IN_SYNC);
        assertThat(conditionAfter(both, List.of(1), both)).isEqualTo(Condition.COPYING);
        assertThat(conditionAfter(both, both, both)).isEqualTo(Condition.IN_SYNC);
        assertThat(conditionAfter(both, List.of(1), both)).isEqualTo(Condition.UNDER_REPLICATED);
    }

    @Test
    void aCopyHidesNeitherADeadTargetNorALaggingOldReplicaNorRefusedWrites() {
        List<Integer> all = List.of(1, 2, 3);
        List<Integer> old = List.of(1, 2);
        cluster.reassignments = List.of(new Reassignment("orders", 0, List.of(3), List.of(), 0, 1, List.of()));
        assertThat(conditionAfter(all, old, all)).isEqualTo(Condition.COPYING);

        assertThat(conditionAfter(old, old, all)).isEqualTo(Condition.UNDER_REPLICATED);
        assertThat(conditionAfter(all, List.of(1), all)).isEqualTo(Condition.UNDER_REPLICATED);
        cluster.configure("orders", Map.of("min.insync.replicas", "3"));
        assertThat(conditionAfter(all, old, all)).isEqualTo(Condition.BELOW_MIN_ISR);
    }

    @Test
    void tooFewReplicasRefuseWritesOnlyUnderALeaderThatDoesNotCapTheMinimum() {
        cluster.withUncappedMinIsr = Set.of(2);
        announce(
                1,
                List.of(1, 2),
                state("orders", 0, 1, List.of(1), List.of(1)),
                state("orders", 1, 2, List.of(2), List.of(2)));
        assertThat(history.overview().belowMinIsr()).isEmpty();

        cluster.configure("orders", Map.of("min.insync.replicas", "2"));

        assertThat(history.overview().belowMinIsr()).hasValue(1);
        assertThat(history.overview().troubled().getFirst().state().leader()).isEqualTo(2);
    }

    @Test
    void theDefaultOfTheLeaderDecidesWhetherWritesAreRefused() {
        cluster.defaultMinIsr = Map.of(2, 2);
        cluster.configure("orders", Map.of());
        announce(
                1,
                List.of(1, 2),
                state("orders", 0, 1, List.of(1), List.of(1, 2)),
                state("orders", 1, 2, List.of(2), List.of(2, 1)));

        assertThat(history.overview().belowMinIsr()).hasValue(1);
    }
}
