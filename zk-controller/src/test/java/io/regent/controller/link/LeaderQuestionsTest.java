package io.regent.controller.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.common.net.HostResolver;
import io.regent.controller.core.decision.Term;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.HandoverTags;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.port.HandoverQuestion;
import io.regent.controller.port.HandoverQuestion.Readiness;
import io.regent.controller.port.HandoverQuestion.Successor;
import io.regent.controller.port.LinkEvent;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.RegistrationTag;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.StopReplicaRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaderQuestionsTest {
    private static final Term TERM = new Term(9, 5, 5);
    private static final BrokerRegistration KAFKA = Fixtures.broker(1, 101, 9092);
    private static final BrokerRegistration BROKER = KAFKA.withTag(new RegistrationTag(100));
    private static final PartitionId A = new PartitionId("a", 0);
    private static final PartitionId B = new PartitionId("b", 3);
    private static final HandoverQuestion QUESTION =
            new HandoverQuestion(new TreeMap<>(Map.of(A, new Successor(4, 2, false), B, new Successor(6, 3, true))));

    private final FakeTransport network = new FakeTransport();
    private final List<Map<PartitionId, Readiness>> reports = new ArrayList<>();

    @AutoClose
    private final BrokerChannels link = new BrokerChannels(
            new LinkSettings(9, "PLAINTEXT", 30_000, 100_000_000, Optional.empty()),
            new Connector("PLAINTEXT", HostResolver.SYSTEM),
            network);

    private void connect() {
        link.start(event -> {
            if (event instanceof LinkEvent.LeaderReported report) {
                reports.add(report.partitions());
            }
        });
        link.setLiveBrokers(TERM, List.of(BROKER));
        network.run();
    }

    private void ask() {
        link.askLeader(TERM, 1, 7, QUESTION);
        network.run();
    }

    private void announce() {
        link.announce(TERM, Fixtures.to1(Fixtures.image(List.of(BROKER)), PartitionSet.EMPTY, PartitionSet.EMPTY));
    }

    @Test
    void aQuestionArrivesWithItsEpochsAndItsReportReturns() {
        connect();
        network.responses = request ->
                HandoverTags.response(QUESTION, (id, successor) -> id.equals(A) ? Readiness.UNFIT : Readiness.BEHIND);
        ask();

        StopReplicaRequest sent = (StopReplicaRequest) network.requests.getLast();
        assertThat(HandoverTags.questionIn(sent)).contains(QUESTION);
        assertThat(sent.controllerEpoch()).isEqualTo(5);
        assertThat(sent.brokerEpoch()).isEqualTo(101);
        assertThat(sent.partitionStates()).isEmpty();
        assertThat(reports).containsExactly(Map.of(A, Readiness.UNFIT, B, Readiness.BEHIND));
    }

    @Test
    void aQuestionFollowsEarlierAnnouncementsAndLaterOnesDoNotWaitForItsResponse() {
        connect();
        network.responses = request -> request instanceof StopReplicaRequest ? null : FakeBroker.obedient(request);
        announce();
        announce();
        ask();
        announce();
        network.run();

        assertThat(network.requests)
                .extracting(AbstractRequest::apiKey)
                .containsExactly(
                        ApiKeys.UPDATE_METADATA,
                        ApiKeys.UPDATE_METADATA,
                        ApiKeys.STOP_REPLICA,
                        ApiKeys.UPDATE_METADATA);
    }

    @Test
    void aBrokerThatDoesNotKnowTheQuestionNeverGetsItAndCountsAsReady() {
        assertThat(link.mayAskLeader(KAFKA)).isFalse();
        assertThat(link.mayAskLeader(BROKER)).isTrue();
        network.knowsHandovers = false;
        connect();
        ask();

        assertThat(network.requests).isEmpty();
        assertThat(reports).containsExactly(Map.of(A, Readiness.READY, B, Readiness.READY));
        assertThat(link.mayAskLeader(BROKER)).isFalse();
        assertThat(link.mayAskLeader(BROKER.withEpoch(102))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theReportOfABrokerThatRefusesOrIsUnreachableIsEmpty(boolean isReachable) {
        network.isReachable = isReachable;
        network.responses = request -> request.getErrorResponse(Errors.CLUSTER_AUTHORIZATION_FAILED.exception());
        connect();
        ask();
        assertThat(reports).containsExactly(Map.of());
    }

    @Test
    void questionsToABrokerThatHangsAreBoundedAndEndWithItsConnection() {
        connect();
        network.responses = request -> null;
        announce();
        for (int i = 0; i <= LeaderQuestions.MAX_OPEN; i++) {
            ask();
        }
        assertThat(reports).hasSize(1);

        network.listeners.getLast().closed("reset");

        assertThat(reports).hasSize(LeaderQuestions.MAX_OPEN + 1).containsOnly(Map.of());
    }
}
