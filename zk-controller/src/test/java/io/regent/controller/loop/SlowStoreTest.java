package io.regent.controller.loop;

import static io.regent.controller.core.GivenBrokers.broker;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.controller.core.Controller;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.core.event.StoredHistory;
import io.regent.controller.election.BrokerReachability;
import io.regent.controller.election.Candidate;
import io.regent.controller.election.Incumbent;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.EpochFloors;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.Operations;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Takeovers over a store that is slow, or fails. Brokers 1 and 2 are live, and broker 3 is dead. */
class SlowStoreTest extends LoopFixture {

    private static final Term FIRST = new Term(1, 5, 5);
    private static final Term SECOND = new Term(1, 6, 6);
    private static final PartitionId STORED = new PartitionId("t", 0);
    private static final PartitionId OF_DEAD_LEADER = new PartitionId("t", 1);

    private boolean coreCannotBeMade;

    @BeforeEach
    void start() {
        start(1, Candidacy.ORDINARY, false, term -> {
            if (coreCannotBeMade) {
                throw new IllegalStateException("no core");
            }
            return Core.of(new Controller(TestSettings.DEFAULTS, term, OptionalInt.empty()), Set::of);
        });
        deliver(new StoreEvent.SessionStarted());
    }

    /** Loads a topic with a partition for each of these leaders. */
    private void becomeActive(Term term, Integer... leaders) {
        List<Replicas> replicas =
                Stream.of(leaders).map(leader -> Replicas.of(leader, 2)).toList();
        TopicImage topic = TopicImage.of(
                "t",
                new TopicId(5, 5),
                Map.of(),
                0,
                replicas.stream().map(Assignment::of).toArray(Assignment[]::new),
                replicas.stream()
                        .map(isr -> new PartitionState(isr.get(0), 0, isr, LeaderRecovery.RECOVERED, 4, 0))
                        .toArray(PartitionState[]::new));
        ClusterImage image = ClusterImage.of(List.of(broker(1, 101), broker(2, 102)), List.of(topic), Set.of());
        StoredHistory history = new StoredHistory(KnownBrokers.NONE, Operations.NONE, EpochFloors.NONE, true);
        deliver(new StoreEvent.Elected(term), new StoreEvent.Loaded(term, image, new TreeMap<>(), List.of(), history));
    }

    private void pass(long ms) {
        timers.pass(ms);
        run();
    }

    private void completeWrites() {
        for (int i = 0; i < store.commits.size(); i++) {
            deliver(new StoreEvent.Committed(
                    store.commits.get(i).term(), store.commits.get(i).ticket()));
        }
    }

    private PartitionSet rolesSentToBroker2() {
        return link.announced.stream()
                .map(each -> each.leaderAndIsr().getOrDefault(2, PartitionSet.EMPTY))
                .reduce(PartitionSet.EMPTY, PartitionSet::plus);
    }

    @Test
    void aPromptTakeoverAnnouncesTheNewLeadersFirstAndNothingTwice() {
        becomeActive(FIRST, 1, 3);
        pass(StoredStates.STALLED_MS - 1);
        assertThat(rolesSentToBroker2()).isEqualTo(PartitionSet.EMPTY);

        completeWrites();
        pass(2 * StoredStates.STALLED_MS);

        assertThat(link.announced.stream()
                        .map(each -> each.leaderAndIsr().getOrDefault(2, PartitionSet.EMPTY))
                        .filter(roles -> !roles.isEmpty()))
                .containsExactly(PartitionSet.of(OF_DEAD_LEADER), PartitionSet.of(STORED));
    }

    @Test
    void whileWritesStallOnlyTheUnchangedPartitionsAreAnnounced() {
        becomeActive(FIRST, 1, 3);

        pass(StoredStates.STALLED_MS);

        assertThat(rolesSentToBroker2()).isEqualTo(PartitionSet.of(STORED));
        assertThat(link.announced.getLast().updateMetadata().get(1)).isEqualTo(PartitionSet.of(STORED));
        assertThat(link.announced.getLast().complete()).isEmpty();

        completeWrites();
        assertThat(rolesSentToBroker2()).isEqualTo(PartitionSet.of(STORED, OF_DEAD_LEADER));
    }

    @Test
    void afterAFailedTakeoverTheCompleteStoredStateDoesNotWaitForAWrite() {
        becomeActive(FIRST, 1);
        deliver(new StoreEvent.CommitFailed(FIRST, store.commits.getFirst().ticket(), "its outcome is unknown"));
        pass(Candidate.FIRST_BACKOFF_MS);
        assertThat(rolesSentToBroker2()).isEqualTo(PartitionSet.EMPTY);

        becomeActive(SECOND, 1);

        assertThat(rolesSentToBroker2()).isEqualTo(PartitionSet.of(STORED));
        assertThat(link.announced).anyMatch(each -> each.complete().equals(Set.of(1, 2)));
    }

    @Test
    void aNodeThatCannotLoadTheClusterResignsAndAllowsItsNextTermTwiceTheTime() {
        deliver(new StoreEvent.Elected(FIRST));
        pass(Incumbent.FIRST_LOAD_TIMEOUT_MS);
        assertThat(store.resignations).containsExactly(FIRST);

        pass(BrokerReachability.HEAD_START_MS);
        deliver(new StoreEvent.Elected(SECOND));
        pass(2 * Incumbent.FIRST_LOAD_TIMEOUT_MS - 1);
        assertThat(store.resignations).containsExactly(FIRST);
        pass(1);
        assertThat(store.resignations).containsExactly(FIRST, SECOND);
    }

    @Test
    void aNodeWhoseTermFailsToBeginRunsAgain() {
        coreCannotBeMade = true;
        assertThatThrownBy(() -> deliver(new StoreEvent.Elected(FIRST))).hasMessage("no core");

        loop.failed(new IllegalStateException("no core"));
        pass(Candidate.FIRST_BACKOFF_MS);

        assertThat(store.elections).isEqualTo(2);
    }
}
