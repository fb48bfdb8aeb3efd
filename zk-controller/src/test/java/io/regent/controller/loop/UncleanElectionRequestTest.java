package io.regent.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.controller.core.Controller;
import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.decision.BrokerQuery;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerRequests.ElectionType;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Outcome;
import io.regent.controller.core.event.StoredHistory;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.LinkEvent;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.LogEnd;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An unclean ElectLeaders with the real core. The only in-sync replica is gone, and brokers 2 and 3 are live. */
class UncleanElectionRequestTest extends LoopFixture {

    private static final Term TERM = new Term(2, 5, 50);
    private static final PartitionId PARTITION = new PartitionId("orders", 0);
    private static final ControllerResponse ELECTED =
            new ControllerResponse.LeadersElected(new TreeMap<>(Map.of(PARTITION, Outcome.OK)));

    private CompletableFuture<ControllerResponse> response;
    private int durableCommits;

    @BeforeEach
    void requestElection() {
        start(
                2,
                Candidacy.ORDINARY,
                false,
                term -> Core.of(new Controller(TestSettings.DEFAULTS, term, OptionalInt.empty()), Set::of));
        Assignment[] assignments = {Assignment.of(Replicas.of(1, 2, 3))};
        PartitionState[] states = {
            new PartitionState(PartitionState.NO_LEADER, 1, Replicas.of(1), LeaderRecovery.RECOVERED, 4, 1)
        };
        ClusterImage image = ClusterImage.of(
                List.of(GivenBrokers.broker(2, 12), GivenBrokers.broker(3, 13)),
                List.of(TopicImage.of("orders", new TopicId(1, 1), Map.of(), 0, assignments, states)),
                Set.of());
        deliver(
                new StoreEvent.SessionStarted(),
                new StoreEvent.Elected(TERM),
                new StoreEvent.Loaded(TERM, image, new TreeMap<>(), List.of(), StoredHistory.NONE));
        commitAll();
        response = loop.submit(
                new ControllerRequests.ElectLeaders(ElectionType.UNCLEAN, Optional.empty(), /* timeoutMs= */ 60_000));
        run();
    }

    private void commitAll() {
        while (durableCommits < store.commits.size()) {
            deliver(new StoreEvent.Committed(
                    TERM, store.commits.get(durableCommits++).ticket()));
        }
    }

    private void respond(int brokerId, long offset) {
        BrokerQuery.LogEnds query = link.queries.stream()
                .filter(each -> each instanceof BrokerQuery.LogEnds && each.brokerId() == brokerId)
                .map(BrokerQuery.LogEnds.class::cast)
                .toList()
                .getLast();
        link.deliver(new LinkEvent.ResponseReceived(
                TERM.epoch(),
                new Event.LogEndsReceived(
                        brokerId,
                        query.brokerEpoch(),
                        query.number(),
                        new TreeMap<>(Map.of(PARTITION, new LogEnd(0, offset))))));
        run();
    }

    private int leader() {
        return loop.status().image().state(PARTITION).leader();
    }

    @Test
    void theResponseWaitsUntilTheLeaderIsElectedAndDurable() {
        respond(2, 10);
        respond(3, 11);
        // Both brokers report the batch below offset 10.
        respond(2, 10);
        respond(3, 10);
        assertThat(response).isNotDone();

        commitAll();

        assertThat(response).isCompletedWithValue(ELECTED);
        assertThat(leader()).isEqualTo(3);
    }

    @Test
    void aReplicaThatDoesNotRespondDelaysTheResponseByTheRecoveryTimeout() {
        respond(3, 11);
        timers.pass(TestSettings.DEFAULTS.recoveryTimeoutMs() - 1);
        run();
        commitAll();
        assertThat(response).isNotDone();

        timers.pass(1);
        run();
        commitAll();

        assertThat(response).isCompletedWithValue(ELECTED);
        assertThat(leader()).isEqualTo(3);
    }

    @Test
    void theRequestFailsWhenTheTermEndsDuringTheComparison() {
        deliver(new StoreEvent.SessionExpired());

        assertThatThrownBy(() -> response.getNow(ELECTED)).hasCauseInstanceOf(NotControllerException.class);
    }
}
