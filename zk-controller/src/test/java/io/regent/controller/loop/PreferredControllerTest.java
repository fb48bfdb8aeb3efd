package io.regent.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.StoredHistory;
import io.regent.controller.election.BrokerReachability;
import io.regent.controller.election.Preference;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.SilenceReports;
import io.regent.controller.port.SilenceReportsTest;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Nodes that take over from others, that wait for an election, and that never run for controller. */
class PreferredControllerTest extends LoopFixture {

    private static final long RESIGNS_AFTER_MS =
            BrokerReachability.FAILED_CHECKS_TO_RESIGN * BrokerReachability.CHECK_MS;

    private static final int NODE = 9;

    private void start(Candidacy candidacy) {
        start(NODE, candidacy, false, term -> new ScriptedCore());
        deliver(new StoreEvent.SessionStarted(), new StoreEvent.BrokersObserved(List.of()));
    }

    private static StoreEvent preferred(Integer... nodes) {
        return new StoreEvent.PreferredControllersObserved(Set.of(nodes));
    }

    private static StoreEvent heldBy(int owner) {
        return new StoreEvent.ControllerObserved(true, OptionalInt.of(owner), false);
    }

    private static StoreEvent lostTo(int owner) {
        return new StoreEvent.ElectionLost(OptionalInt.of(owner));
    }

    @Test
    void aPreferredNodeTakesOverFromOneThatIsNot() {
        start(Candidacy.PREFERRED);
        deliver(preferred(NODE), lostTo(1));
        assertThat(store.takenOverFrom).containsExactly(1);

        deliver(new StoreEvent.Elected(new Term(NODE, 6, 6)));
        assertThat(loop.status().controllerId()).hasValue(NODE);
        assertThat(store.takenOverFrom).hasSize(1);
    }

    @Test
    void itDoesNotTakeOverWhileTheWitnessesReportIt() {
        start(Candidacy.PREFERRED);
        Set<Integer> witnesses = Set.of(1, 2, 3);
        deliver(new StoreEvent.SilenceObserved(
                SilenceReportsTest.reports(new PeerWatch.Silent(NODE, false), witnesses, witnesses)));
        deliver(preferred(NODE), lostTo(1), heldBy(1));
        assertThat(store.takenOverFrom).isEmpty();

        deliver(new StoreEvent.SilenceObserved(SilenceReports.NONE));
        assertThat(store.takenOverFrom).containsExactly(1);
    }

    @Test
    void itDoesNotTakeOverBeforeItsOwnPreferredZnodeIsObserved() {
        start(Candidacy.PREFERRED);
        deliver(lostTo(1), preferred(7));
        assertThat(store.takenOverFrom).isEmpty();

        deliver(preferred(7, NODE));
        assertThat(store.takenOverFrom).containsExactly(1);
    }

    @Test
    void itDoesNotTakeOverFromAnotherPreferredNode() {
        start(Candidacy.PREFERRED);
        deliver(preferred(1, NODE), lostTo(1), heldBy(1));
        assertThat(store.takenOverFrom).isEmpty();

        deliver(heldBy(2));
        assertThat(store.takenOverFrom).containsExactly(2);
    }

    @Test
    void itTakesOverFromANodeThatIsNoLongerPreferred() {
        start(Candidacy.PREFERRED);
        deliver(preferred(1, NODE), lostTo(1), preferred(NODE));
        assertThat(store.takenOverFrom).containsExactly(1);
    }

    @Test
    void itDoesNotTakeOverFromAnUnknownController() {
        start(Candidacy.PREFERRED);
        deliver(preferred(NODE), new StoreEvent.ElectionLost(OptionalInt.empty()));
        assertThat(store.takenOverFrom).isEmpty();
    }

    @Test
    void anOrdinaryNodeTakesOverOnlyWhenItIsTheNominee() {
        start(Candidacy.ORDINARY);
        deliver(lostTo(1), new StoreEvent.PreferredControllersObserved(Set.of(NODE + 1), true));
        assertThat(store.takenOverFrom).isEmpty();

        deliver(new StoreEvent.PreferredControllersObserved(Set.of(NODE), true));
        assertThat(store.takenOverFrom).containsExactly(1);
    }

    @Test
    void aNodeWithoutTheControllerRoleIgnoresItsNomination() {
        start(Candidacy.NEVER);
        deliver(heldBy(1), new StoreEvent.PreferredControllersObserved(Set.of(NODE), true));
        assertThat(store.takenOverFrom).isEmpty();
    }

    @Test
    void anOrdinaryNodeDoesNotTakeOver() {
        start(Candidacy.ORDINARY);
        deliver(preferred(NODE), lostTo(1), heldBy(1));
        assertThat(store.takenOverFrom).isEmpty();
    }

    @Test
    void takeoversPauseWhenTheNodeKeepsLosingTheController() {
        start(Candidacy.PREFERRED);
        deliver(preferred(NODE));
        for (int i = 0; i < 2 * Preference.MAX_TAKEOVERS; i++) {
            deliver(lostTo(1));
        }
        assertThat(store.takenOverFrom).hasSize(Preference.MAX_TAKEOVERS);

        timers.pass(Preference.TAKEOVERS_WINDOW_MS);
        run();
        assertThat(store.takenOverFrom).hasSize(Preference.MAX_TAKEOVERS + 1);
    }

    @Test
    void aNodeWithoutTheControllerRoleNeverRunsForController() {
        start(Candidacy.NEVER);
        deliver(heldBy(1), new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        timers.pass(60_000);
        run();
        assertThat(store.elections).isZero();
        assertThat(loop.status().controllerId()).isEmpty();

        deliver(heldBy(2));
        assertThat(loop.status().controllerId()).hasValue(2);
    }

    @Test
    void theDeathOfAControllerOnlyNodeIsDetectedByEveryNode() {
        start(Candidacy.NEVER);
        deliver(
                new StoreEvent.BrokersObserved(List.of(node(1))),
                new StoreEvent.ControllerOnlyNodesObserved(List.of(node(5))),
                heldBy(5));
        assertThat(peers.watched).containsExactly(1, 5);

        peers.die(5, 105);
        run();
        assertThat(store.removedControllers).containsExactly(5);
    }

    private void registered(int... ids) {
        deliver(new StoreEvent.BrokersObserved(
                Arrays.stream(ids).mapToObj(PreferredControllerTest::node).toList()));
    }

    private void connections(PeerWatch.ConnectionState contact, int... ids) {
        Arrays.stream(ids).forEach(id -> peers.connectionStates.put(id, contact));
    }

    /** In small steps, since the loop sets its next timer only when it runs. */
    private void pass(long ms) {
        for (long passed = 0; passed < ms; passed += BrokerReachability.FIRST_CHECK_MS) {
            timers.pass(BrokerReachability.FIRST_CHECK_MS);
            run();
        }
    }

    @Test
    void aPreferredNodeTakesOverOnlyWhenItReachesEnoughBrokers() {
        start(Candidacy.PREFERRED);
        connections(PeerWatch.ConnectionState.FAILED, 1, 2);
        registered(1, 2, 3);
        deliver(preferred(NODE), lostTo(1), heldBy(1));
        pass(60_000);
        assertThat(store.takenOverFrom).isEmpty();

        connections(PeerWatch.ConnectionState.CONNECTED, 2);
        pass(BrokerReachability.FIRST_CHECK_MS);
        assertThat(store.takenOverFrom).containsExactly(1);
    }

    @Test
    void aPreferredNodeWithoutAUsableListenerOnTheBrokersDoesNotTakeOver() {
        start(Candidacy.PREFERRED);
        link.withoutListener = Set.of(1, 2, 3);
        registered(1, 2, 3);
        deliver(preferred(NODE), lostTo(1));
        pass(60_000);
        assertThat(store.takenOverFrom).isEmpty();
    }

    @Test
    void aKafkaBrokerGetsAHeadStartOnlyWhileItIsNominated() {
        start(Candidacy.ORDINARY);
        connections(PeerWatch.ConnectionState.CONNECTED, 1, 2);
        registered(1, 2);
        StoreEvent vacant = new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false);
        int before = store.elections;
        deliver(lostTo(1), new StoreEvent.PreferredControllersObserved(Set.of(2), true), vacant);
        assertThat(store.elections).isEqualTo(before);
        pass(BrokerReachability.HEAD_START_MS);
        assertThat(store.elections).isEqualTo(before + 1);

        deliver(lostTo(2), preferred(), vacant);
        assertThat(store.elections).isEqualTo(before + 2);
    }

    @Test
    void aNodeThatReachesFewBrokersRunsForControllerAfterTheOthers() {
        start(Candidacy.ORDINARY);
        deliver(lostTo(1));
        connections(PeerWatch.ConnectionState.FAILED, 1, 2);
        registered(1, 2, 3);
        int before = store.elections;
        deliver(new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        assertThat(store.elections).isEqualTo(before);
        pass(BrokerReachability.HEAD_START_MS);
        assertThat(store.elections).isEqualTo(before + 1);
    }

    @Test
    void aControllerThatCannotReachMostBrokersResignsOnce() {
        start(Candidacy.ORDINARY);
        registered(1, 2, 3);
        becomeActive(new Term(NODE, 6, 6));
        connections(PeerWatch.ConnectionState.FAILED, 1, 2);
        pass(RESIGNS_AFTER_MS - BrokerReachability.CHECK_MS);
        assertThat(store.resignations)
                .as("brokers that start may refuse connections")
                .isEmpty();
        pass(2 * BrokerReachability.CHECK_MS);
        assertThat(store.resignations).hasSize(1);
        assertThat(loop.status().active()).isFalse();

        pass(BrokerReachability.HEAD_START_MS);
        becomeActive(new Term(NODE, 7, 7));
        pass(60_000);
        assertThat(store.resignations).as("nobody else wanted it").hasSize(1);

        connections(PeerWatch.ConnectionState.CONNECTED, 1, 2);
        pass(BrokerReachability.CHECK_MS);
        connections(PeerWatch.ConnectionState.FAILED, 1, 2);
        pass(RESIGNS_AFTER_MS + BrokerReachability.CHECK_MS);
        assertThat(store.resignations).hasSize(2);
    }

    private void becomeActive(Term term) {
        deliver(
                new StoreEvent.Elected(term),
                new StoreEvent.Loaded(term, ClusterImage.EMPTY, new TreeMap<>(), List.of(), StoredHistory.NONE));
    }

    @Test
    void aNodeThatReachesFewBrokersDoesNotReplaceADeadController() {
        start(Candidacy.ORDINARY);
        registered(1, 2, 3);
        connections(PeerWatch.ConnectionState.FAILED, 1, 2, 3);
        peers.die(1, 101);
        run();
        deliver(lostTo(1));
        assertThat(store.removedControllers).isEmpty();
    }

    private static BrokerRegistration node(int id) {
        return GivenBrokers.broker(id, 100 + id);
    }
}
