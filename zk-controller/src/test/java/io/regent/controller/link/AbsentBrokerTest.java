package io.regent.controller.link;

import static io.regent.controller.link.Fixtures.broker;
import static io.regent.controller.link.Fixtures.image;
import static io.regent.controller.link.Fixtures.map;
import static io.regent.controller.link.Fixtures.to1;
import static io.regent.controller.link.Fixtures.topic;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import io.regent.common.net.HostResolver;
import io.regent.controller.core.decision.Announcements;
import io.regent.controller.core.decision.NewReplicas;
import io.regent.controller.core.decision.Term;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.port.LinkEvent;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionSet;
import io.regent.testing.Violates;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.LeaderAndIsrRequest;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the channels send to a broker that is suspected, cannot be reached, or registers again. */
@Tag("thorough")
class AbsentBrokerTest {

    private static final Term TERM = new Term(9, 5, 5);
    private static final BrokerRegistration BROKER = broker(1, 101, 9092);
    private static final BrokerRegistration AGAIN = BROKER.withEpoch(202);
    private static final LinkEvent ALL_ANSWERED = new LinkEvent.AllAcknowledged(5);
    private static final ClusterImage LIVE = image(List.of(BROKER), topic("a", 1, 3));
    private static final ClusterImage SUSPECTED = image(List.of(), topic("a", 1, 4))
            .edit()
            .setSuspected(Set.of(1), List.of())
            .image();

    private final FakeTransport network = new FakeTransport();
    private final List<LinkEvent> events = new ArrayList<>();

    @AutoClose
    private final BrokerChannels link = new BrokerChannels(
            new LinkSettings(9, "PLAINTEXT", 30_000, 100_000_000, Optional.empty()),
            new Connector("PLAINTEXT", HostResolver.SYSTEM),
            network);

    @BeforeEach
    void start() {
        link.start(events::add);
    }

    private void brokers(List<BrokerRegistration> live, List<BrokerRegistration> suspected) {
        link.setSuspectedBrokers(TERM, suspected);
        link.setLiveBrokers(TERM, live);
        network.run();
    }

    private void announceRoles(ClusterImage image) {
        link.announce(TERM, to1(image, PartitionSet.ofAll(image), PartitionSet.EMPTY));
        network.run();
    }

    private void announceAllMetadata(ClusterImage image) {
        link.announce(
                TERM,
                new Announcements(
                        image,
                        new TreeMap<>(),
                        NewReplicas.NONE,
                        new TreeMap<>(),
                        map(PartitionSet.ofAll(image)),
                        new TreeSet<>(Set.of(1))));
        network.run();
    }

    /** Topic "b" with three partitions. */
    private void announceDeletion(int to) {
        ClusterImage image = ClusterImage.of(List.of(BROKER), List.of(topic("b", 3, 0)), Set.of("b"));
        TreeMap<Integer, PartitionSet> metadata = new TreeMap<>(Map.of(to, PartitionSet.ofAll(image)));
        link.announce(TERM, new Announcements(image, new TreeMap<>(), NewReplicas.NONE, new TreeMap<>(), metadata));
        network.run();
    }

    private List<Integer> leaderEpochsSent() {
        List<Integer> epochs = new ArrayList<>();
        for (var request : network.requests) {
            if (request instanceof LeaderAndIsrRequest roles) {
                roles.partitionStates().forEach(state -> epochs.add(state.leaderEpoch()));
            }
        }
        return epochs;
    }

    /** The leaders in each UpdateMetadata that names partitions. */
    private List<List<Integer>> leadersSent() {
        List<List<Integer>> sent = new ArrayList<>();
        for (var request : network.requests) {
            if (request instanceof UpdateMetadataRequest update) {
                List<Integer> leaders = new ArrayList<>();
                update.partitionStates().forEach(state -> leaders.add(state.leader()));
                sent.add(leaders);
            }
        }
        sent.removeIf(List::isEmpty);
        return sent;
    }

    @Test
    void aSuspectedBrokerIsNotWaitedForButGetsWhatWasQueued() {
        network.isReachable = false;
        brokers(List.of(BROKER), List.of());
        announceRoles(LIVE);
        assertThat(events).isEmpty();
        brokers(List.of(), List.of(BROKER));
        assertThat(events).containsExactly(ALL_ANSWERED);

        network.isReachable = true;
        network.passTime();
        assertThat(leaderEpochsSent()).containsExactly(3);
    }

    @Test
    void aTermThatBeginsWithASuspectedBrokerSendsItItsRolesWithoutWaiting() {
        network.responses = request -> request instanceof LeaderAndIsrRequest ? null : FakeBroker.obedient(request);
        brokers(List.of(), List.of(BROKER));
        announceRoles(SUSPECTED);
        assertThat(leaderEpochsSent()).containsExactly(4);
        assertThat(events).containsExactly(ALL_ANSWERED);
    }

    @Test
    void aBrokerThatIsLiveAgainIsConnectedToAtOnceAndWaitedFor() {
        network.isReachable = false;
        brokers(List.of(), List.of(BROKER));
        network.isReachable = true;
        network.responses = request -> null;
        brokers(List.of(BROKER), List.of());
        announceRoles(LIVE);
        assertThat(link.isConnected(1)).isTrue();
        assertThat(events).isEmpty();
    }

    @Test
    void aConnectionWithAnOpenRequestIsReplacedAfterASuspicionButOnlyOnceItsSuccessorIsReady() {
        network.responses = request -> request instanceof LeaderAndIsrRequest ? null : FakeBroker.obedient(request);
        brokers(List.of(), List.of(BROKER));
        announceRoles(SUSPECTED);
        network.isReachable = false;
        brokers(List.of(BROKER), List.of());
        network.passTime();
        assertThat(link.isConnected(1)).isTrue();
        assertThat(network.openConnections()).isOne();
        assertThat(leaderEpochsSent()).containsExactly(4);

        network.isReachable = true;
        network.passTime();
        assertThat(network.openConnections()).isOne();
        assertThat(leaderEpochsSent()).containsExactly(4, 4);
    }

    @Test
    void requestsUseTheOldConnectionWhileABrokersNewAddressCannotBeReached() {
        brokers(List.of(BROKER), List.of());
        network.isReachable = false;
        brokers(List.of(broker(1, 101, 9093)), List.of());
        announceRoles(LIVE);
        assertThat(leaderEpochsSent()).containsExactly(3);
    }

    @Test
    void whatWasDecidedForASuspectedRegistrationIsNotSentToTheNext() {
        brokers(List.of(), List.of(BROKER));
        brokers(List.of(AGAIN), List.of());
        announceRoles(SUSPECTED);
        announceAllMetadata(image(List.of(AGAIN), topic("a", 1, 5)));
        assertThat(leadersSent()).isNotEmpty();
        assertThat(leaderEpochsSent()).isEmpty();
    }

    @Test
    void aWaitingDeletionArrivesWholeBeforeASmallerTopicOfThatName() {
        network.isReachable = false;
        brokers(List.of(BROKER), List.of());
        announceDeletion(1);
        announceAllMetadata(image(List.of(BROKER), topic("b", 1, 0)));
        network.isReachable = true;
        network.passTime();
        assertThat(leadersSent()).containsExactly(List.of(-2, -2, -2), List.of(1));
    }

    @Test
    void anUnansweredDeletionIsSentToTheNextRegistration() {
        network.responses = request -> leadersSent().isEmpty() ? FakeBroker.obedient(request) : null;
        brokers(List.of(BROKER), List.of());
        announceDeletion(1);
        network.requests.clear();
        network.responses = FakeBroker::obedient;
        brokers(List.of(AGAIN), List.of());
        announceAllMetadata(image(List.of(AGAIN), topic("b", 1, 0)));
        assertThat(leadersSent()).containsExactly(List.of(-2, -2, -2), List.of(1));
    }

    @Test
    void aDeletionWhileABrokerWasGoneIsSentWhenItReturns() {
        brokers(List.of(BROKER), List.of());
        brokers(List.of(), List.of());
        announceDeletion(2);
        brokers(List.of(AGAIN), List.of());
        announceAllMetadata(image(List.of(AGAIN)));
        assertThat(leadersSent()).containsExactly(List.of(-2, -2, -2));
    }

    /** The broker would delete the committed offsets of the new topic. */
    @Test
    void anAnsweredDeletionIsNotSentAgain() {
        brokers(List.of(BROKER), List.of());
        announceDeletion(1);
        network.requests.clear();
        brokers(List.of(AGAIN), List.of());
        announceAllMetadata(image(List.of(AGAIN), topic("b", 1, 0)));
        assertThat(leadersSent()).containsExactly(List.of(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLastMetadataIsSentOnceMoreOnlyAfterARepeatedRequest(boolean isRepeated) {
        brokers(List.of(BROKER), List.of());
        if (isRepeated) {
            network.responses =
                    request -> ((UpdateMetadataRequest) request).topicStates().isEmpty()
                            ? FakeBroker.obedient(request)
                            : request.getErrorResponse(Errors.STALE_BROKER_EPOCH.exception());
        }
        announceAllMetadata(LIVE);
        network.responses = FakeBroker::obedient;
        network.passTime();
        announceAllMetadata(image(List.of(BROKER), topic("a", 1, 4)));
        network.requests.clear();

        network.passTime();

        assertThat(network.requests.stream()
                        .flatMap(request -> Streams.stream(((UpdateMetadataRequest) request).partitionStates()))
                        .map(state -> state.leaderEpoch()))
                .isEqualTo(isRepeated ? List.of(4) : List.of());
    }

    @Test
    void aRequestWithAStaleBrokerEpochIsRepeatedOnANewConnectionAfterABackOff() {
        network.responses = request -> request instanceof LeaderAndIsrRequest
                ? request.getErrorResponse(Errors.STALE_BROKER_EPOCH.exception())
                : FakeBroker.obedient(request);
        brokers(List.of(BROKER), List.of());
        announceRoles(LIVE);
        assertThat(events).isEmpty();
        assertThat(network.openConnections()).isZero();

        network.responses = FakeBroker::obedient;
        network.passTime();
        assertThat(leaderEpochsSent()).containsExactly(3, 3);
        assertThat(events).endsWith(ALL_ANSWERED);
    }

    @Test
    @Violates("becomes ready, and only once")
    void aViolationReplacesTheConnectionWithoutAGapAndRepeatsTheRequest() {
        network.responses = request -> request instanceof LeaderAndIsrRequest ? null : FakeBroker.obedient(request);
        brokers(List.of(BROKER), List.of());
        announceRoles(LIVE);
        network.isReachable = false;

        network.listeners.getFirst().ready();
        network.passTime();
        assertThat(link.isConnected(1)).isTrue();
        assertThat(leaderEpochsSent()).containsExactly(3);

        network.isReachable = true;
        network.responses = FakeBroker::obedient;
        network.passTime();
        assertThat(network.openConnections()).isOne();
        assertThat(leaderEpochsSent()).containsExactly(3, 3);
        assertThat(events).endsWith(ALL_ANSWERED);
    }

    @Test
    void aChannelThatIsClosedDuringItsBackOffMakesNoFurtherAttempt() {
        network.isReachable = false;
        brokers(List.of(BROKER), List.of());
        brokers(List.of(), List.of());
        network.passTime();
        assertThat(network.connections).hasSize(1);
    }
}
