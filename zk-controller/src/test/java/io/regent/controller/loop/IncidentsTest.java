package io.regent.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.StoredHistory;
import io.regent.controller.core.incident.IncidentTracker;
import io.regent.controller.core.incident.Sighting;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.SilenceReports;
import io.regent.controller.port.SilenceReportsTest;
import io.regent.controller.port.StoreEvent;
import io.regent.controller.status.Sightings;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Incident;
import io.regent.metadata.Incident.Kind;
import io.regent.metadata.Incident.Stage;
import io.regent.metadata.Incident.Step;
import io.regent.metadata.IncidentLog;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import io.regent.metadata.znode.IncidentsZnode;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What node 1 records, with the real core. Broker 2 leads the only partition. */
class IncidentsTest extends PeerFixture {
    private final IncidentTracker tracker = new IncidentTracker(1);
    private IncidentLog log = IncidentLog.EMPTY;
    private int committed;

    IncidentsTest() {
        super(1, 2, 3);
    }

    private void startNode(boolean onlyObserves) {
        NodeSettings settings = new NodeSettings(
                1, Candidacy.ORDINARY, false, Map.of(), TestSettings.DEFAULTS, false, 300_000, false, onlyObserves);
        history.sightings().open();
        start(settings, term -> Core.of(settings.newController(term), Set::of));
        deliver(new StoreEvent.SessionStarted(), observed(1, 2, 3));
    }

    private void takeOver(Replicas isr, int... registered) {
        TopicImage topic = TopicImage.of(
                "orders",
                new TopicId(1, 2),
                Map.of("unclean.leader.election.enable", "true"),
                0,
                new Assignment[] {Assignment.of(Replicas.of(2, 3))},
                new PartitionState[] {PartitionState.first(2, isr, 1)});
        deliver(
                new StoreEvent.Elected(TERM),
                new StoreEvent.Loaded(
                        TERM,
                        ClusterImage.of(brokers(registered), List.of(topic), Set.of()),
                        new TreeMap<>(),
                        List.of(),
                        StoredHistory.NONE));
    }

    private void startAsController(boolean onlyObserves) {
        startNode(onlyObserves);
        takeOver(Replicas.of(2, 3), 1, 2, 3);
        assertThat(newest()).matches(Incident::hasEnded).returns(Kind.CONTROLLER_CHANGE, Incident::kind);
    }

    private void commit() {
        pass(100);
        while (committed < store.commits.size()) {
            deliver(new StoreEvent.Committed(
                    TERM, store.commits.get(committed++).ticket()));
        }
    }

    private Incident newest() {
        commit();
        history.sightings().acknowledged(timers.nowMs());
        history.sightings().take().forEach(each -> log = log.with(tracker.saw(each.sighting(), each.atMs())));
        return log.incidents().getLast();
    }

    private void observersReport(int node, boolean hangs, Integer... reporters) {
        deliver(new StoreEvent.SilenceObserved(
                SilenceReports.NONE,
                SilenceReportsTest.reports(new PeerWatch.Silent(node, hangs), Set.of(1, 2, 3), Set.of(reporters))));
    }

    @Test
    void theRecordStaysReadableAfterATermWhoseElectionWasNotSeen() throws Exception {
        log = log.with(tracker.saw(new Sighting.Elected(5), 0));
        log = log.with(tracker.saw(new Sighting.TermEnded(), 1));
        log = log.with(tracker.saw(new Sighting.Loaded(), 2));
        log = log.with(tracker.saw(new Sighting.Elected(9), 3));

        assertThat(log.incidents().getLast().steps()).extracting(Step::stage).contains(Stage.LOADED);
        assertThat(IncidentsZnode.decode(IncidentsZnode.encode(log))).isEqualTo(log);
    }

    @Test
    void aDeathIsRecordedOnlyAfterTheBrokersHaveAcknowledged() {
        startAsController(false);
        peers.die(2, epochOf(2));
        pass(2_000);
        assertThat(history.sightings().areDue(timers.nowMs())).isFalse();
        commit();
        pass(2_000);
        assertThat(history.sightings().areDue(timers.nowMs())).isFalse();
        // Broker 2 stays in the ISR, since no broker has reported its min.insync.replicas.
        assertThat(newest().steps())
                .extracting(Step::stage)
                .containsExactly(Stage.VERDICT, Stage.DECIDED, Stage.LEADERS_MOVED, Stage.WAITING, Stage.ANNOUNCED);
        assertThat(history.sightings().areDue(timers.nowMs() + 1_000)).isTrue();
    }

    @Test
    void theRestartOfTheOnlyBrokerIsAControlledRestart() {
        log = log.with(tracker.saw(new Sighting.Nodes(List.copyOf(brokers(1))), 0));
        log = log.with(tracker.saw(new Sighting.Leaves(false), 1));
        log = log.with(new IncidentTracker(1).saw(new Sighting.Elected(2), 5_000));

        assertThat(log.incidents()).extracting(Incident::kind).containsExactly(Kind.CONTROLLED_RESTART);
    }

    @Test
    void anUncleanElectionIsNamed() {
        startNode(false);
        deliver(observed(1, 3));
        takeOver(Replicas.of(2), 1, 3);
        assertThat(newest().first(Stage.UNCLEAN_ELECTION).map(Step::detail)).contains("orders-0 is led by broker 3");
    }

    @Test
    void aFailedDiskBeginsAnIncident() {
        startAsController(false);
        deliver(new StoreEvent.Observed(new Event.LeaderAndIsrResponseReceived(
                2, epochOf(2), PartitionSet.EMPTY, PartitionSet.of(new PartitionId("orders", 0)), PartitionSet.EMPTY)));
        assertThat(newest().cause()).returns(Stage.REPLICAS_FAILED, Step::stage).returns(2, Step::node);
    }

    @Test
    void anObservingControllerWritesNothingForAnyVerdictAndKeepsItsTerm() {
        startAsController(true);
        int before = store.commits.size();
        observersReport(1, true, 2, 3);
        observersReport(2, true, 1, 3);
        pass(3_000);
        observersReport(2, true);
        assertThat(newest().kind()).isEqualTo(Kind.FALSE_ALARM);
        assertThat(newest().partitions(Stage.WAITING)).isOne();
        peers.die(2, epochOf(2));
        peers.hang(3, epochOf(3));
        pass(3_000);

        assertThat(store.commits).hasSize(before);
        assertThat(store.deregistered).isEmpty();
        assertThat(store.resignations).isEmpty();
        assertThat(loop.status().suspected()).isEmpty();
    }

    @Test
    void noTimeCountsAsSavedWhereRegentWouldHaveWaitedToo() {
        startAsController(true);
        observersReport(2, false, 1, 3);
        pass(3_000);
        deliver(observed(1, 3));
        assertThat(newest().cause().stage()).isEqualTo(Stage.UNREACHABLE);
        assertThat(newest().savedMs()).isEmpty();
    }

    @Test
    void anObservingStandbyRecordsThePauseAndTheDeathOfTheControllerWithoutReplacingIt() {
        startNode(true);
        deliver(new StoreEvent.ElectionLost(OptionalInt.of(2)));
        observersReport(2, true, 1, 3);
        pass(3_000);
        observersReport(2, true);
        assertThat(newest().kind()).isEqualTo(Kind.FALSE_ALARM);

        peers.die(2, epochOf(2));
        run();
        pass(18_000);
        assertThat(store.replacedControllers).isEmpty();
        assertThat(store.removedControllers).isEmpty();
        deliver(observed(1, 3), new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        takeOver(Replicas.of(2, 3), 1, 3);
        assertThat(newest().savedMs()).contains(18_000L);
    }

    @Test
    void anAcknowledgementThatPrecedesTheLastCommitEndsTheAnnouncement() {
        startAsController(false);
        peers.die(2, epochOf(2));
        commit();
        Decision decision = history.sightings().take().stream()
                .flatMap(each -> each.sighting() instanceof Sighting.Stored stored
                        ? Stream.of(stored.decision())
                        : Stream.empty())
                .filter(each -> !each.changes().isEmpty())
                .findFirst()
                .orElseThrow();
        Sightings sightings = new Sightings();
        sightings.open();

        sightings.decided();
        sightings.sent();
        sightings.acknowledged(10);
        sightings.durable(decision, 0, 20);

        assertThat(sightings.take()).endsWith(new Sightings.Timed(new Sighting.Acknowledged(), 20));
    }

    @Test
    void theThirdControllerRecordsTheDeathsOfBothPredecessors() {
        startNode(false);
        for (int controller : List.of(2, 3)) {
            deliver(new StoreEvent.ElectionLost(OptionalInt.of(controller)));
            peers.die(controller, epochOf(controller));
            pass(100);
        }
        deliver(observed(1), new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        takeOver(Replicas.of(2, 3), 1);

        assertThat(newest().steps())
                .filteredOn(step -> step.stage() == Stage.VERDICT)
                .extracting(Step::node)
                .containsExactly(2, 3);
        assertThat(newest().partitions(Stage.LEADERLESS)).isOne();
        assertThat(log.incidents()).singleElement().returns(false, Incident::hasEnded);
    }
}
