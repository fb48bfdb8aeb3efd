package io.regent.controller.loop;

import static io.regent.controller.port.GivenSurveys.kafka39;
import static io.regent.controller.port.GivenSurveys.with;
import static io.regent.controller.port.GivenSurveys.withoutSettings;
import static org.assertj.core.api.Assertions.assertThat;

import com.yammer.metrics.core.Gauge;
import com.yammer.metrics.core.MetricName;
import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.core.event.StoredHistory;
import io.regent.controller.election.BrokerReachability;
import io.regent.controller.election.BrokerSurveys;
import io.regent.controller.election.Fitness;
import io.regent.controller.election.NodeFitness;
import io.regent.controller.port.BrokerSurvey;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.GivenSurveys;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.Protection;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Endpoint;
import io.regent.metadata.Finding;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A node stands back from a cluster that it cannot serve. */
class UnfitNodeTest extends LoopFixture {
    private static final int NODE = 9;
    private static final Endpoint DATA = GivenBrokers.plaintext(9092);
    private static final Endpoint CONTROL = new Endpoint("CONTROL", "PLAINTEXT", "127.0.0.1", 9093);
    private static final Endpoint OTHER = new Endpoint("OTHER", "PLAINTEXT", "127.0.0.1", 9094);
    private static final long RESIGNS_WITHIN_MS =
            (NodeFitness.FAILED_CHECKS_TO_RESIGN + 2) * BrokerReachability.CHECK_MS;
    private static final StoreEvent VACANT = new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false);

    /** What the survey of a broker finds, if not Kafka 3.9 in good order. */
    private final Map<Integer, Function<BrokerRegistration, BrokerSurvey>> found = new HashMap<>();
    /** The surveys that end only when the test says so. */
    private final Map<Integer, CompletableFuture<BrokerSurvey>> slow = new HashMap<>();

    private int epoch;
    private Map<Protection, String> protections = Map.of();

    private static BrokerRegistration broker(int id) {
        return GivenBrokers.broker(id, 100 + id, DATA, CONTROL);
    }

    private static BrokerSurvey unreachable(BrokerRegistration broker) {
        return BrokerSurvey.failed(broker, BrokerSurvey.Cause.UNREACHABLE, "refused");
    }

    /** Joins brokers 1 to 3, of which 1 is the controller. */
    private void join(Candidacy candidacy) {
        startNode(candidacy, candidacy != Candidacy.NEVER);
        deliver(new StoreEvent.PreferredControllersObserved(Set.of(NODE)), listeningOn(DATA));
        registered(broker(1), broker(2), broker(3));
        deliver(new StoreEvent.ElectionLost(OptionalInt.of(1)));
    }

    /** Joins as the last of this many brokers. The others have the ids from 1 on, and 1 is the controller. */
    private void joinAsOneOf(int brokers) {
        startNode(Candidacy.ORDINARY, false);
        registered(IntStream.concat(IntStream.range(1, brokers), IntStream.of(NODE))
                .mapToObj(UnfitNodeTest::broker)
                .toArray(BrokerRegistration[]::new));
        deliver(new StoreEvent.ElectionLost(OptionalInt.of(1)));
    }

    private void startNode(Candidacy candidacy, boolean controllerOnly) {
        link.surveyor = broker -> slow.getOrDefault(
                broker.id(),
                CompletableFuture.completedFuture(
                        found.getOrDefault(broker.id(), GivenSurveys::kafka39).apply(broker)));
        start(
                new NodeSettings(
                        NODE,
                        candidacy,
                        controllerOnly,
                        protections,
                        TestSettings.DEFAULTS,
                        false,
                        300_000,
                        false,
                        false),
                term -> new ScriptedCore());
        deliver(new StoreEvent.SessionStarted());
    }

    private static StoreEvent listeningOn(Endpoint... listeners) {
        return new StoreEvent.ControllerOnlyNodesObserved(List.of(GivenBrokers.broker(NODE, 50, listeners)));
    }

    private void registered(BrokerRegistration... brokers) {
        deliver(new StoreEvent.BrokersObserved(List.of(brokers)));
    }

    private void winElection() {
        deliver(VACANT);
        pass(BrokerReachability.HEAD_START_MS);
        epoch++;
        Term term = new Term(NODE, epoch, epoch);
        deliver(
                new StoreEvent.Elected(term),
                new StoreEvent.Loaded(term, ClusterImage.EMPTY, new TreeMap<>(), List.of(), StoredHistory.NONE));
        assertThat(loop.status().active()).isTrue();
    }

    /** In small steps, since the loop sets its next timer only when it runs. */
    private void pass(long ms) {
        for (long passed = 0; passed < ms; passed += BrokerReachability.FIRST_CHECK_MS) {
            timers.pass(BrokerReachability.FIRST_CHECK_MS);
            run();
        }
    }

    private static Object errorsInMetric() {
        MetricName name =
                new KafkaMetricsGroup("kafka.controller", "KafkaController").metricName("FitnessErrorCount", Map.of());
        return ((Gauge<?>) KafkaYammerMetrics.defaultRegistry().allMetrics().get(name)).value();
    }

    private List<String> findings() {
        return loop.status().findings().stream().map(Finding::code).toList();
    }

    @Test
    void aTakeoverWaitsForTheSurveyOfEveryBroker() {
        slow.put(3, new CompletableFuture<>());
        join(Candidacy.PREFERRED);
        pass(10_000);
        assertThat(store.takenOverFrom).isEmpty();

        slow.get(3).complete(kafka39(broker(3)));
        run();
        assertThat(store.takenOverFrom).containsExactly(1);
    }

    @Test
    void aTakeoverDoesNotWaitForABrokerThatMissesItsHeartbeats() {
        slow.put(3, new CompletableFuture<>());
        join(Candidacy.PREFERRED);
        peers.connectionStates.put(3, PeerWatch.ConnectionState.FAILED);
        pass(BrokerReachability.FIRST_CHECK_MS);
        assertThat(store.takenOverFrom).containsExactly(1);
    }

    @Test
    void aBrokerThatIsTooOldPreventsTheTakeoverUntilItIsUpgraded() {
        found.put(2, GivenSurveys::kafka23);
        join(Candidacy.PREFERRED);
        pass(60_000);
        assertThat(store.takenOverFrom).isEmpty();
        assertThat(findings()).containsExactly("broker-too-old");
        assertThat(errorsInMetric()).isEqualTo(1);
        assertThat(link.surveyed).as("once for each registration").containsExactly(1, 2, 3);

        found.clear();
        registered(broker(1), broker(2).withEpoch(200), broker(3));
        assertThat(store.takenOverFrom).containsExactly(1);
        assertThat(findings()).isEmpty();
    }

    @Test
    void aRightThatIsGrantedLaterIsNoticed() {
        found.put(2, GivenSurveys::denying);
        join(Candidacy.PREFERRED);
        pass(60_000);
        assertThat(store.takenOverFrom).isEmpty();
        assertThat(link.surveyed).as("with back-off").hasSizeLessThan(20);

        found.clear();
        pass(BrokerSurveys.MAX_BACKOFF_MS);
        assertThat(store.takenOverFrom).containsExactly(1);
    }

    @Test
    void aNodeWithoutTheControlPlaneListenerStandsBack() {
        found.put(2, broker -> with(kafka39(broker), BrokerSurvey.CONTROL_PLANE_LISTENER, "CONTROL"));
        join(Candidacy.PREFERRED);
        assertThat(store.takenOverFrom).isEmpty();
        assertThat(findings()).containsExactly("listener-missing");

        deliver(listeningOn(DATA, CONTROL));
        assertThat(store.takenOverFrom).containsExactly(1);
    }

    @Test
    void refusedSettingsAreShownAndDoNotPreventTheTakeover() {
        found.put(2, broker -> withoutSettings(kafka39(broker)));
        join(Candidacy.PREFERRED);
        assertThat(store.takenOverFrom).containsExactly(1);
        assertThat(findings()).containsExactly("settings-unknown");
        assertThat(errorsInMetric()).isEqualTo(0);
    }

    @Test
    void failingHeartbeatsAreShownUntilTheySucceed() {
        join(Candidacy.ORDINARY);
        winElection();
        List.of(1, 2).forEach(id -> peers.connectionStates.put(id, PeerWatch.ConnectionState.FAILED));
        pass(60_000);
        assertThat(loop.status().active()).isFalse();
        assertThat(findings()).containsExactly("broker-unreachable");

        peers.connectionStates.clear();
        pass(BrokerReachability.CHECK_MS);
        assertThat(findings()).isEmpty();
    }

    @Test
    void anElectionAfterADeathDoesNotWaitForSurveys() {
        List.of(1, 2, 3).forEach(id -> slow.put(id, new CompletableFuture<>()));
        join(Candidacy.ORDINARY);
        peers.die(1, 101);
        run();
        assertThat(store.replacedControllers).containsExactly(1);
    }

    @Test
    void anUnfitNodeRemovesADeadControllerAndLetsOthersGoFirst() {
        found.put(2, broker -> with(kafka39(broker), BrokerSurvey.MIGRATION, "true"));
        join(Candidacy.ORDINARY);
        int before = store.elections;
        peers.die(1, 101);
        run();
        assertThat(store.replacedControllers).isEmpty();
        assertThat(store.removedControllers).containsExactly(1);

        deliver(VACANT);
        assertThat(store.elections).isEqualTo(before);
        pass(BrokerReachability.HEAD_START_MS);
        assertThat(store.elections).isEqualTo(before + 1);
    }

    @Test
    void aControllerThatBecomesUnfitResignsOnceAndAgainWhenAnotherBrokerRegisters() {
        join(Candidacy.ORDINARY);
        winElection();
        found.put(4, GivenSurveys::kafka23);
        registered(broker(1), broker(4));
        pass(RESIGNS_WITHIN_MS);
        assertThat(store.resignations).hasSize(1);

        winElection();
        pass(60_000);
        assertThat(store.resignations).as("nobody else wanted it").hasSize(1);

        registered(broker(1), broker(2), broker(4));
        pass(RESIGNS_WITHIN_MS);
        assertThat(store.resignations).hasSize(2);
    }

    @Test
    void aControllerResignsWhenItsRightIsRevoked() {
        join(Candidacy.ORDINARY);
        winElection();
        link.refusing = Set.of(1, 2, 3);
        link.refusing.forEach(id -> found.put(id, GivenSurveys::denying));
        pass(RESIGNS_WITHIN_MS);
        assertThat(store.resignations).hasSize(1);
        assertThat(findings()).containsExactly("not-authorized");
    }

    /** The ways in which a misconfigured broker appears to another node. */
    enum Mistake {
        NO_SUPER_USERS,
        OWN_INTER_BROKER_LISTENER,
        NO_COMMON_LISTENER,
        WRONG_PASSWORD,
        WRONG_CERTIFICATE
    }

    private void misconfigure(int id, Mistake mistake) {
        found.put(id, broker -> switch (mistake) {
            case NO_SUPER_USERS -> GivenSurveys.denying(broker);
            case OWN_INTER_BROKER_LISTENER ->
                with(
                        kafka39(GivenBrokers.broker(id, broker.epoch(), DATA, CONTROL, OTHER)),
                        BrokerSurvey.INTER_BROKER_LISTENER,
                        OTHER.listener());
            case NO_COMMON_LISTENER -> BrokerSurvey.failed(broker, BrokerSurvey.Cause.NO_LISTENER, "none");
            case WRONG_PASSWORD -> BrokerSurvey.failed(broker, BrokerSurvey.Cause.LOGIN, "rejected");
            case WRONG_CERTIFICATE -> BrokerSurvey.failed(broker, BrokerSurvey.Cause.TLS, "rejected");
        });
        if (found.get(id).apply(broker(id)).failure().isPresent()) {
            peers.connectionStates.put(id, PeerWatch.ConnectionState.FAILED);
        }
    }

    private void assertKeepsItsTermBeside(Mistake mistake, BrokerRegistration... healthy) {
        winElection();
        misconfigure(4, mistake);
        link.refusing = Set.of(4);
        BrokerRegistration misconfigured = found.get(4).apply(broker(4)).broker();
        registered(Stream.concat(Stream.of(healthy), Stream.of(misconfigured)).toArray(BrokerRegistration[]::new));
        pass(60_000);
        assertThat(findings()).as("the mistake is reported").hasSize(1);
        assertThat(store.resignations).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aControllerKeepsItsTermWhenTheOtherOfTwoBrokersIsMisconfigured(Mistake mistake) {
        joinAsOneOf(2);
        assertKeepsItsTermBeside(mistake, broker(NODE));
    }

    @ParameterizedTest
    @EnumSource
    void aControllerKeepsItsTermWhenOneOfThreeBrokersIsMisconfigured(Mistake mistake) {
        joinAsOneOf(2);
        assertKeepsItsTermBeside(mistake, broker(1), broker(NODE));
    }

    @ParameterizedTest
    @EnumSource
    void aHealthyNodeRunsAtOnceBesideADeadAndAMisconfiguredBroker(Mistake mistake) {
        misconfigure(2, mistake);
        joinAsOneOf(3);
        registered(broker(1), found.get(2).apply(broker(2)).broker(), broker(NODE));
        peers.connectionStates.put(1, PeerWatch.ConnectionState.FAILED);
        int before = store.elections;
        deliver(VACANT);
        assertThat(store.elections).isEqualTo(before + 1);
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_SUPER_USERS", "WRONG_PASSWORD", "WRONG_CERTIFICATE"})
    void aNodeThatItsOwnBrokerRefusesLetsOthersGoFirstAndResigns(Mistake mistake) {
        misconfigure(NODE, mistake);
        joinAsOneOf(3);
        int before = store.elections;
        deliver(VACANT);
        assertThat(store.elections).isEqualTo(before);

        winElection();
        pass(RESIGNS_WITHIN_MS);
        assertThat(store.resignations).hasSize(1);
    }

    @Test
    void aControllerAsksItsOwnBrokerAgainWhenAnotherRefusesIt() {
        joinAsOneOf(3);
        winElection();
        // Its certificate has expired, which only new connections show.
        List.of(2, NODE).forEach(id -> misconfigure(id, Mistake.WRONG_CERTIFICATE));
        link.refusing = Set.of(2);
        pass(RESIGNS_WITHIN_MS);
        assertThat(store.resignations).hasSize(1);
    }

    @Test
    void aControllerSurveysAllBrokersAgainWhenOneRefusesIt() {
        join(Candidacy.ORDINARY);
        winElection();

        // Its certificate has expired. The open connections to brokers 1 and 2 still work.
        List.of(1, 2, 3)
                .forEach(id -> found.put(id, broker -> BrokerSurvey.failed(broker, BrokerSurvey.Cause.TLS, "expired")));
        link.refusing = Set.of(3);
        pass(RESIGNS_WITHIN_MS);

        assertThat(store.resignations).hasSize(1);
    }

    @Test
    void aNodeThatIsAloneStaysTheControllerThoughItsOwnBrokerRefusesIt() {
        misconfigure(NODE, Mistake.NO_SUPER_USERS);
        joinAsOneOf(1);
        winElection();
        link.refusing = Set.of(NODE);
        pass(60_000);
        assertThat(store.resignations).isEmpty();
    }

    @Test
    void aPreferredBrokerTakesOverOnlyOnceItIsReachedAtItsAdvertisedAddress() {
        found.put(NODE, UnfitNodeTest::unreachable);
        startNode(Candidacy.PREFERRED, false);
        deliver(new StoreEvent.PreferredControllersObserved(Set.of(NODE)));
        registered(broker(1), broker(2), broker(NODE));
        deliver(new StoreEvent.ElectionLost(OptionalInt.of(1)));
        pass(60_000);
        assertThat(store.takenOverFrom).isEmpty();

        found.clear();
        pass(BrokerSurveys.MAX_BACKOFF_MS);
        assertThat(store.takenOverFrom).containsExactly(1);
    }

    @Test
    void itsOwnBrokerThatDoesNotAcceptConnectionsYetIsNoFinding() {
        found.put(NODE, UnfitNodeTest::unreachable);
        joinAsOneOf(2);
        assertThat(findings()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aControllerOnlyNodeThatAllBrokersRefuseStaysAway(Mistake mistake) {
        List.of(1, 2, 3).forEach(id -> misconfigure(id, mistake));
        join(Candidacy.ORDINARY);
        registered(Stream.of(1, 2, 3)
                .map(id -> found.get(id).apply(broker(id)).broker())
                .toArray(BrokerRegistration[]::new));
        int before = store.elections;
        deliver(VACANT);
        assertThat(store.elections).isEqualTo(before);

        winElection();
        pass(RESIGNS_WITHIN_MS);
        assertThat(store.resignations).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "AUTHORIZER, '', com.example.Authorizer",
        "CREATE_POLICY, '', com.example.Policy",
        "ALTER_POLICY, '', com.example.Policy",
        "NO_DELETION, true, false",
        "REPLICATION_FACTOR, 2, 3"
    })
    void aNodeThatLacksAProtectionOfAllBrokersStaysAwayUntilOneBrokerHasItsValue(
            Protection protection, String own, String ofBrokers) {
        protections = Map.of(protection, own);
        for (int id : List.of(1, 2, 3)) {
            found.put(id, broker -> GivenSurveys.with(GivenSurveys.kafka39(broker), protection.key(), ofBrokers));
        }
        found.put(4, broker -> GivenSurveys.with(GivenSurveys.kafka39(broker), protection.key(), own));
        join(Candidacy.PREFERRED);
        pass(BrokerReachability.CHECK_MS);
        assertThat(store.takenOverFrom).isEmpty();

        winElection();
        pass(RESIGNS_WITHIN_MS);
        assertThat(store.resignations).hasSize(1);

        registered();
        assertThat(findings()).as("while all brokers are down").containsExactly(Fitness.SETTING_DIFFERS);

        registered(broker(1), broker(2), broker(4));
        assertThat(findings()).isEmpty();
    }

    @Test
    void anUnfitControllerResignsOnlyOnceAnotherNodeHasTheControllerRole() {
        protections = Map.of(Protection.NO_DELETION, "true");
        for (int id : List.of(1, 2, 3, 4)) {
            String roles = id < 4 ? "broker" : "broker,controller";
            found.put(
                    id,
                    broker -> GivenSurveys.with(
                            GivenSurveys.with(GivenSurveys.kafka39(broker), "delete.topic.enable", "false"),
                            "regent.node.roles",
                            roles));
        }
        join(Candidacy.PREFERRED);
        winElection();

        pass(RESIGNS_WITHIN_MS);
        assertThat(store.resignations).isEmpty();

        registered(broker(1), broker(2), broker(3), broker(4));
        pass(RESIGNS_WITHIN_MS);
        assertThat(store.resignations).hasSize(1);
    }

    @Test
    void aNodeThatDiffersOnlyInAutoCreationTakesOverAndStays() {
        protections = Map.of(Protection.NO_AUTO_CREATION, "true");
        for (int id : List.of(1, 2, 3)) {
            found.put(
                    id,
                    broker -> GivenSurveys.with(GivenSurveys.kafka39(broker), "auto.create.topics.enable", "false"));
        }
        join(Candidacy.PREFERRED);
        pass(BrokerReachability.CHECK_MS);
        assertThat(store.takenOverFrom).isNotEmpty();

        winElection();
        pass(RESIGNS_WITHIN_MS);
        assertThat(store.resignations).isEmpty();
    }

    @Test
    void aNodeThatProtectsMoreThanTheBrokersTakesOver() {
        protections = Map.of(Protection.REPLICATION_FACTOR, "3", Protection.NO_DELETION, "false");
        for (int id : List.of(1, 2, 3)) {
            found.put(id, broker -> GivenSurveys.with(GivenSurveys.kafka39(broker), "default.replication.factor", "2"));
        }
        join(Candidacy.PREFERRED);
        pass(BrokerReachability.CHECK_MS);

        assertThat(store.takenOverFrom).isNotEmpty();
    }

    @Test
    void oneBrokerThatIsUnreachableOrDeniesForAMomentIsNoReasonToResign() {
        join(Candidacy.ORDINARY);
        winElection();
        found.put(4, UnfitNodeTest::unreachable);
        found.put(5, GivenSurveys::denying);
        registered(broker(1), broker(4), broker(5));
        pass(2 * BrokerReachability.CHECK_MS);
        found.remove(5);
        pass(60_000);
        assertThat(store.resignations).isEmpty();
    }

    @Test
    void aNodeThatIsOnlyABrokerReportsOldKafkaBesideIt() {
        found.put(2, GivenSurveys::kafka28);
        join(Candidacy.NEVER);
        assertThat(findings()).containsExactly("too-old-for-broker-role");
    }

    @Test
    void evenAPlainBrokerKnowsWhichOfKafkasBrokersDoNotCapTheMinimumIsr() {
        Map.of(1, 11, 2, 9, 3, 10)
                .forEach((id, produceVersion) -> found.put(
                        id,
                        broker -> new BrokerSurvey(
                                broker,
                                Optional.empty(),
                                Map.of(ApiKeys.PRODUCE, new BrokerSurvey.VersionRange(0, produceVersion)),
                                BrokerSurvey.Permission.ALLOWED,
                                Map.of())));
        join(Candidacy.NEVER);
        assertThat(loop.status().withUncappedMinIsr()).containsExactly(2);

        registered(broker(1), broker(3));
        assertThat(loop.status().withUncappedMinIsr()).isEmpty();
    }
}
