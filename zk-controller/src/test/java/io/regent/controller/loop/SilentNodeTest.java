package io.regent.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.core.event.Event;
import io.regent.controller.election.Replacement;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.SilenceReports;
import io.regent.controller.port.SilenceReportsTest;
import io.regent.controller.port.StoreEvent;
import io.regent.controller.status.Replaceability;
import io.regent.controller.status.Replaceability.ControllerKind;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.RegistrationTag;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** What a node reports about silent ones, and how it acts on what all nodes report. */
class SilentNodeTest extends PeerFixture {

    SilentNodeTest() {
        super(1, 2, 3, 4, 5);
    }

    private void silent(int... nodes) {
        peers.silence(Arrays.stream(nodes).mapToObj(this::registration).collect(Collectors.toSet()));
        run();
    }

    private PeerWatch.Silent registration(int node) {
        return new PeerWatch.Silent(node, true);
    }

    /** All five nodes are witnesses. */
    private void reported(int node, Integer... reporters) {
        deliver(new StoreEvent.SilenceObserved(
                SilenceReportsTest.reports(registration(node), Set.of(1, 2, 3, 4, 5), Set.of(reporters))));
    }

    /** The node's host accepts no connections from the other four. */
    private void cutOff(int node) {
        Set<Integer> all = Set.of(1, 2, 3, 4, 5);
        deliver(new StoreEvent.SilenceObserved(
                SilenceReportsTest.reports(new PeerWatch.Silent(node, false), all, all)));
    }

    private void registerRegentBroker3(long epoch) {
        List<BrokerRegistration> all = new ArrayList<>(brokers(1, 2, 4, 5));
        all.add(2, broker(3, epoch).withTag(new RegistrationTag(RegistrationTag.UNCLEAN)));
        deliver(new StoreEvent.BrokersObserved(all));
    }

    @Test
    void aSilentNodeIsReportedUntilItAnswers() {
        assertThat(store.silent).contains(Set.of());
        silent(3);
        assertThat(store.silent).contains(Set.of(registration(3)));

        silent();
        assertThat(store.silent).contains(Set.of());
    }

    /** Nodes that vanish together are found silent one after another. */
    @Test
    void aNodeThatMissesMostOthersAddsNoReportAndWithdrawsOnlyAfterAResponse() {
        Set<PeerWatch.Silent> first = Set.of(registration(3));
        PeerWatch.Silence before =
                PeerWatch.Silence.NONE.next(first, PeerWatch.Silence.outnumbers(Set.of(1, 2, 5), Set.of(3, 4)));
        assertThat(before.nodes()).isEqualTo(first);
        assertThat(PeerWatch.Silence.NONE
                        .next(first, PeerWatch.Silence.outnumbers(Set.of(1, 2), Set.of(3, 4, 5)))
                        .nodes())
                .isEmpty();
        assertThat(before.next(
                        Set.of(registration(3), registration(4)),
                        PeerWatch.Silence.outnumbers(Set.of(1, 2), Set.of(3, 4, 5))))
                .isEqualTo(before);
        assertThat(before.next(Set.of(registration(4)), PeerWatch.Silence.outnumbers(Set.of(1, 3), Set.of(2, 4, 5)))
                        .nodes())
                .isEmpty();
    }

    @Test
    void ofTwoEqualHalvesOnlyTheOneWithTheLowestIdReports() {
        assertThat(PeerWatch.Silence.NONE
                        .next(
                                Set.of(registration(2), registration(3)),
                                PeerWatch.Silence.outnumbers(Set.of(1, 4), Set.of(2, 3)))
                        .nodes())
                .hasSize(2);
        assertThat(PeerWatch.Silence.NONE
                        .next(
                                Set.of(registration(1), registration(4)),
                                PeerWatch.Silence.outnumbers(Set.of(2, 3), Set.of(1, 4)))
                        .nodes())
                .isEmpty();
    }

    @Test
    void aRegistrationThatIsGoneIsNotReportedAnyMore() {
        silent(3);
        deliver(observed(1, 2, 4, 5));
        assertThat(store.silent).contains(Set.of());
    }

    @Test
    void aNodeThatOnlyThisOneDoesNotHearStaysAlive() {
        becomeActive();
        silent(3);
        reported(3, 1, 2);
        assertThat(core.steps).noneMatch(Event.BrokersObserved.class::isInstance);
    }

    @Test
    void theControllerReplacesANodeThatIsSilentToMostEvenIfItHearsTheNodeItself() {
        becomeActive();
        link.connected = Set.of(3);
        reported(3, 2, 4, 5);
        assertThat(live()).containsExactly(1, 2, 4, 5);
        assertThat(suspected()).containsExactly(3);
        assertThat(store.deregistered).isEmpty();
    }

    @Test
    void aFollowerReplacesAControllerThatIsSilentToMost() {
        deliver(new StoreEvent.ElectionLost(OptionalInt.of(2)));
        reported(2, 1, 3, 4);
        assertThat(store.replacedControllers).containsExactly(2);
    }

    @Test
    void aNodeThatAnswersMostAgainIsLive() {
        becomeActive();
        reported(3, 2, 4, 5);
        reported(3, 2, 4);
        assertThat(live()).containsExactly(1, 2, 3, 4, 5);
    }

    /** Its session may last, as it may still reach ZooKeeper. */
    @Test
    void noTimerEndsSilence() {
        becomeActive();
        reported(3, 2, 4, 5);
        pass(60_000);
        assertThat(live()).containsExactly(1, 2, 4, 5);
    }

    private List<Replaceability> recordReplaceability() {
        List<Replaceability> changes = new ArrayList<>();
        loop.onReplaceabilityChanged(changes::add);
        return changes;
    }

    private void controllerIs(int node) {
        deliver(new StoreEvent.ControllerObserved(true, OptionalInt.of(node), node == 1));
    }

    @Test
    void aNodeLearnsWhenTheVerdictAgainstItBeginsAndEnds() {
        List<Replaceability> changes = recordReplaceability();
        reported(1, 2, 3);
        assertThat(changes).isEmpty();
        reported(1, 2, 3, 4);
        reported(1, 2, 3, 4, 5);
        reported(1, 2);
        assertThat(changes).extracting(Replaceability::reported).containsExactly(true, false);
    }

    @Test
    void aNodeLearnsWhatKindOfNodeTheControllerIs() {
        registerRegentBroker3(epochOf(3));
        List<Replaceability> changes = recordReplaceability();
        controllerIs(2);
        controllerIs(3);
        controllerIs(9);
        deliver(new StoreEvent.ControllerOnlyNodesObserved(List.of(broker(9, 900))));
        deliver(new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        controllerIs(1);
        assertThat(changes)
                .extracting(Replaceability::controller)
                .containsExactly(
                        ControllerKind.KAFKA,
                        ControllerKind.OTHER_REGENT_NODE,
                        ControllerKind.UNKNOWN,
                        ControllerKind.OTHER_REGENT_NODE,
                        ControllerKind.UNKNOWN,
                        ControllerKind.THIS_NODE);
    }

    @Test
    void aNodeLearnsWhichOtherBrokersAreRegisteredAndNotSilent() {
        List<Replaceability> changes = recordReplaceability();
        reported(3, 2, 4, 5);
        deliver(observed(1, 2, 3, 4));
        reported(3);
        assertThat(changes)
                .extracting(Replaceability::otherLiveBrokers)
                .containsExactly(Set.of(2, 4, 5), Set.of(2, 4), Set.of(2, 3, 4));
    }

    @Test
    void aSilentControllerResignsAndRunsAgainOnlyWhenItIsHeard() {
        becomeActive();
        int elections = store.elections;
        reported(1, 2, 3, 4, 5);
        assertThat(store.resignations).containsExactly(TERM);
        deliver(new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        pass(60_000);
        assertThat(store.elections).isEqualTo(elections);

        reported(1);
        assertThat(store.elections).isEqualTo(elections + 1);
    }

    @Test
    void aNodeThatIsReportedDuringItsElectionGivesTheTermUp() {
        reported(1, 2, 3, 4, 5);
        deliver(new StoreEvent.Elected(TERM));
        assertThat(store.resignations).containsExactly(TERM);
        assertThat(loop.status().active()).isFalse();
    }

    @Test
    void winningAnElectionDoesNotEndSilence() {
        deliver(new StoreEvent.EpochObserved(5), new StoreEvent.ElectionLost(OptionalInt.of(2)));
        reported(2, 1, 3, 4);
        deliver(new StoreEvent.EpochObserved(6), new StoreEvent.ElectionLost(OptionalInt.of(2)));
        pass(Replacement.SILENT_WINNER_MS);
        assertThat(store.replacedControllers).containsExactly(2, 2);
    }

    @Test
    void aRegentBrokerBehindACutIsSuspectedAlsoUnderANewRegistration() {
        becomeActive();
        registerRegentBroker3(epochOf(3));
        cutOff(3);
        assertThat(suspected()).containsExactly(3);
        registerRegentBroker3(500);
        assertThat(suspected()).containsExactly(3);
        reported(3);
        assertThat(live()).containsExactly(1, 2, 3, 4, 5);
    }

    @Test
    void aKafkaBrokerBehindACutIsSuspectedOnlyWhenMostFindThatItHangs() {
        becomeActive();
        cutOff(3);
        deliver(observed(1, 2, 3, 4, 5));
        assertThat(live()).contains(3);
        reported(3, 2, 4, 5);
        assertThat(suspected()).containsExactly(3);
    }

    @Test
    void theCoreLearnsWhichSilentKafkaBrokerHangsAndWhichIsUnreachable() {
        becomeActive();
        Set<PeerWatch.Silent> both = Set.of(new PeerWatch.Silent(2, true), new PeerWatch.Silent(3, false));
        deliver(new StoreEvent.SilenceObserved(new SilenceReports(Map.of(1, both, 4, both, 5, both))));
        deliver(observed(1, 2, 3, 4, 5));
        assertThat(suspected()).containsExactly(2);
        assertThat(lastObserved().unreachable()).containsExactly(3);

        deliver(new StoreEvent.SilenceObserved(new SilenceReports(Map.of(1, Set.of(), 4, Set.of(), 5, Set.of()))));
        assertThat(lastObserved().unreachable()).isEmpty();
    }

    @Test
    void aKafkaBrokerThatHangsKeepsItsLeadersUntilItIsKilled() {
        becomeActive();
        reported(3, 2, 4, 5);
        assertThat(lastObserved().rollCall().keepLeaders()).containsExactly(3);

        peers.die(3, epochOf(3));
        run();
        assertThat(lastObserved().rollCall().dead()).containsExactly(3);
        assertThat(lastObserved().rollCall().keepLeaders()).isEmpty();
    }

    @Test
    void aKafkaBrokerThatMissesTheHeartbeatsOfThisNodeKeepsItsLeaders() {
        becomeActive();
        peers.hang(3, epochOf(3));
        run();
        assertThat(suspected()).containsExactly(3);
        assertThat(lastObserved().rollCall().keepLeaders()).containsExactly(3);
    }

    @Test
    void aSilentRegentBrokerLosesItsLeaders() {
        becomeActive();
        registerRegentBroker3(epochOf(3));
        reported(3, 2, 4, 5);
        assertThat(suspected()).containsExactly(3);
        assertThat(lastObserved().rollCall().keepLeaders()).isEmpty();
    }

    @Test
    void withUnsafeFailoverAKafkaBrokerBehindACutLosesItsLeaders() {
        start(
                new NodeSettings(
                        1, Candidacy.ORDINARY, false, Map.of(), TestSettings.DEFAULTS, false, 300_000, true, false),
                term -> core);
        deliver(new StoreEvent.SessionStarted(), observed(1, 2, 3, 4, 5));
        becomeActive();
        cutOff(3);
        assertThat(suspected()).containsExactly(3);
        assertThat(lastObserved().rollCall().keepLeaders()).isEmpty();
    }

    @Test
    void aKafkaControllerBehindACutIsReplaced() {
        deliver(new StoreEvent.ElectionLost(OptionalInt.of(2)));
        cutOff(2);
        assertThat(store.replacedControllers).containsExactly(2);
    }

    @Test
    void aResponseToThisNodeAloneDoesNotEndTheWitnessesVerdict() {
        becomeActive();
        reported(3, 2, 4, 5);
        peers.revive(3, epochOf(3));
        run();
        assertThat(suspected()).containsExactly(3);
    }
}
