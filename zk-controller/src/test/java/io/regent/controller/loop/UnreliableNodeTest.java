package io.regent.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.StoredHistory;
import io.regent.controller.election.BrokerReachability;
import io.regent.controller.election.Incumbent;
import io.regent.controller.membership.FlappingNodes;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.SilenceReports;
import io.regent.controller.port.StoreEvent;
import io.regent.controller.status.UnreliablePeers;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.RegistrationTag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Node 1 of three, beside nodes that it does not reach, that do not reach it, or that hang repeatedly. */
class UnreliableNodeTest extends PeerFixture {

    UnreliableNodeTest() {
        super(1, 2, 3);
    }

    @Override
    BrokerRegistration broker(int id, long epoch) {
        return super.broker(id, epoch).withTag(new RegistrationTag(RegistrationTag.UNCLEAN));
    }

    /** @param silentTo the node that each of these witnesses reports */
    private void reports(Map<Integer, Integer> silentTo) {
        Map<Integer, Set<PeerWatch.Silent>> all = new HashMap<>(Map.of(1, Set.of(), 2, Set.of(), 3, Set.of()));
        silentTo.forEach((witness, node) -> all.put(witness, Set.of(new PeerWatch.Silent(node, true))));
        deliver(new StoreEvent.SilenceObserved(new SilenceReports(all)));
    }

    private void hangsAndResumes(int node) {
        reports(Map.of(1, node, 5 - node, node));
        reports(Map.of());
    }

    private UnreliablePeers unreliable() {
        return loop.status().unreliablePeers();
    }

    private List<Set<Integer>> avoided() {
        return core.steps.stream()
                .filter(Event.AvoidedBrokersObserved.class::isInstance)
                .map(event -> ((Event.AvoidedBrokersObserved) event).brokerIds())
                .toList();
    }

    @Test
    void aReportInEitherDirectionIsACut() {
        reports(Map.of(1, 2));
        assertThat(unreliable().cutOff()).containsExactly(2);

        reports(Map.of(3, 1));
        assertThat(unreliable().cutOff()).containsExactly(3);

        reports(Map.of(2, 3));
        assertThat(unreliable().cutOff()).isEmpty();
    }

    @Test
    void aVerdictOnEitherNodeIsNoCut() {
        reports(Map.of(1, 2, 3, 2));
        assertThat(unreliable().cutOff()).isEmpty();

        reports(Map.of(2, 1, 3, 1));
        assertThat(unreliable().cutOff()).isEmpty();
    }

    @Test
    void aControllerThatABrokerCannotReachResignsOnceAndLetsOthersRunFirst() {
        becomeActive();
        int elections = store.elections;

        reports(Map.of(2, 1));
        pass(Incumbent.CUT_CONFIRM_MS);
        assertThat(store.resignations).containsExactly(TERM);
        assertThat(store.elections).isEqualTo(elections);

        pass(BrokerReachability.HEAD_START_MS);
        Term next = new Term(1, 6, 10);
        deliver(
                new StoreEvent.Elected(next),
                new StoreEvent.Loaded(
                        next,
                        ClusterImage.of(brokers(1, 2, 3), List.of(), Set.of()),
                        new TreeMap<>(),
                        List.of(),
                        StoredHistory.NONE));
        pass(10_000);
        assertThat(loop.status().active()).isTrue();
    }

    @Test
    void aCutThatComesAndGoesEndsOnlyAFewTerms() {
        for (int round = 0; round <= Incumbent.MAX_CUT_RESIGNATIONS; round++) {
            Term term = new Term(1, 5 + round, 9 + round);
            deliver(
                    new StoreEvent.Elected(term),
                    new StoreEvent.Loaded(
                            term,
                            ClusterImage.of(brokers(1, 2, 3), List.of(), Set.of()),
                            new TreeMap<>(),
                            List.of(),
                            StoredHistory.NONE));
            reports(Map.of(2, 1));
            pass(Incumbent.CUT_CONFIRM_MS + BrokerReachability.HEAD_START_MS);
            reports(Map.of());
        }

        assertThat(store.resignations).hasSize(Incumbent.MAX_CUT_RESIGNATIONS);
        assertThat(loop.status().active()).isTrue();
    }

    @Test
    void aControllerStaysIfTheReportIsWithdrawnAtOnce() {
        becomeActive();
        reports(Map.of(2, 1));
        reports(Map.of());
        pass(10_000);

        assertThat(store.resignations).isEmpty();
    }

    @Test
    void aControllerStaysIfOnlyItsOwnReportShowsACut() {
        becomeActive();
        reports(Map.of(1, 2));
        pass(10_000);

        assertThat(store.resignations).isEmpty();
    }

    @Test
    void aControllerStaysIfEveryOtherNodeIsCutOffToo() {
        becomeActive();
        reports(Map.of(2, 1, 3, 2));
        pass(10_000);

        assertThat(store.resignations).isEmpty();
    }

    @Test
    void aNodeAtOneEndOfACutLetsOthersRunFirst() {
        deliver(new StoreEvent.ElectionLost(OptionalInt.of(2)));
        reports(Map.of(1, 2));
        int elections = store.elections;

        deliver(new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        assertThat(store.elections).isEqualTo(elections);

        pass(BrokerReachability.HEAD_START_MS);
        assertThat(store.elections).isEqualTo(elections + 1);
    }

    @Test
    void aNodeThatResumesRunsForAVacantRoleOnceTheLastReportIsWithdrawn() {
        deliver(new StoreEvent.ElectionLost(OptionalInt.of(2)));
        reports(Map.of(2, 1, 3, 1));
        deliver(new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        int elections = store.elections;

        reports(Map.of(3, 1));
        reports(Map.of());

        assertThat(store.elections).isEqualTo(elections + 1);
    }

    @Test
    void aControllerBehindACutResignsWhenAThirdNodeReturns() {
        becomeActive();
        peers.die(3, epochOf(3));
        reports(Map.of(2, 1));
        pass(5_000);
        assertThat(store.resignations).isEmpty();

        peers.revive(3, epochOf(3));
        pass(5_000);

        assertThat(store.resignations).containsExactly(TERM);
    }

    @Test
    void theWaitOfANodeThatHangsRepeatedlyDoublesUpToALimit() {
        List<Long> waitsS = new ArrayList<>();
        for (int hang = 0; hang < 7; hang++) {
            hangsAndResumes(2);
            long waitS = 0;
            for (; unreliable().flapping().contains(2); waitS++) {
                pass(1_000);
            }
            waitsS.add(waitS);
        }

        assertThat(waitsS).containsExactly(0L, 5L, 10L, 20L, 40L, 60L, 60L);
    }

    @Test
    void hangsThatLieFarApartCauseNoWait() {
        hangsAndResumes(2);
        pass(FlappingNodes.FORGET_MS + 1);
        hangsAndResumes(2);

        assertThat(unreliable().flapping()).isEmpty();
    }

    @Test
    void theDeathsOfDifferentProcessesCauseNoWait() {
        for (int death = 1; death <= 3; death++) {
            long epoch = epochOf(2) + death;
            peers.die(2, epoch - 1);
            run();
            BrokerRegistration restarted = new BrokerRegistration(
                    2, epoch, broker(2, epoch).endpoints(), Optional.empty(), -1, Map.of(), epoch, 5);
            deliver(new StoreEvent.BrokersObserved(List.of(broker(1, epochOf(1)), restarted, broker(3, epochOf(3)))));
            peers.revive(2, epoch);
            run();
        }

        assertThat(unreliable().flapping()).isEmpty();
    }

    @Test
    void aProcessThatIsWronglyFoundDeadTwiceHasToWait() {
        for (int death = 0; death < 2; death++) {
            peers.die(2, epochOf(2));
            run();
            peers.revive(2, epochOf(2));
            run();
        }

        assertThat(unreliable().flapping()).containsExactly(2);
    }

    @Test
    void aRestartEndsTheWait() {
        hangsAndResumes(2);
        hangsAndResumes(2);
        assertThat(unreliable().flapping()).containsExactly(2);

        deliver(observed(1, 3), observed(1, 2, 3));

        assertThat(unreliable().flapping()).isEmpty();
    }

    @Test
    void aControllerOnlyNodeThatIsGoneDuringAVerdictStartsOver() {
        deliver(observed(1, 3), new StoreEvent.ControllerOnlyNodesObserved(List.of(broker(2, epochOf(2)))));
        hangsAndResumes(2);
        reports(Map.of(1, 2, 3, 2));
        assertThat(unreliable().flapping()).containsExactly(2);

        deliver(new StoreEvent.ControllerOnlyNodesObserved(List.of()));

        assertThat(unreliable().flapping()).isEmpty();
    }

    @Test
    void aNewControllerAvoidsANodeThatHasHungRepeatedlyUntilItsWaitEnds() {
        hangsAndResumes(2);
        hangsAndResumes(2);

        becomeActive();
        assertThat(((Event.ClusterLoaded) core.steps.getFirst()).loaded().avoided())
                .containsExactly(2);

        pass(FlappingNodes.FIRST_WAIT_MS + BrokerReachability.CHECK_MS);
        assertThat(avoided()).containsExactly(Set.of());
    }

    @Test
    void aBrokerIsAvoidedUntilTheTermHasReachedIt() {
        link.unreached = Set.of(3);
        becomeActive();
        assertThat(((Event.ClusterLoaded) core.steps.getFirst()).loaded().avoided())
                .isEmpty();

        pass(AvoidedBrokers.CONNECTING_MS);
        assertThat(avoided()).containsExactly(Set.of(3));

        link.unreached = Set.of();
        deliver(new StoreEvent.Observed(new Event.RebalanceDue()));
        assertThat(core.steps).endsWith(new Event.AvoidedBrokersObserved(Set.of()), new Event.RebalanceDue());
    }
}
