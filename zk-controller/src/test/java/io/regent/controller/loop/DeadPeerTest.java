package io.regent.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.StoredHistory;
import io.regent.controller.membership.DeathReports;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionState;
import io.regent.metadata.RegistrationTag;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** How a node acts on a report that another node's process is dead, and when it revokes the death. */
class DeadPeerTest extends PeerFixture {

    DeadPeerTest() {
        super(1, 2, 3);
    }

    @Override
    BrokerRegistration broker(int id, long epoch) {
        return super.broker(id, epoch).withTag(new RegistrationTag(RegistrationTag.UNCLEAN));
    }

    private void die(int brokerId) {
        peers.die(brokerId, epochOf(brokerId));
        run();
    }

    private void follow(int owner) {
        deliver(new StoreEvent.ElectionLost(OptionalInt.of(owner)));
    }

    @Test
    void everyRegisteredBrokerIsWatchedByEveryNode() {
        assertThat(peers.watched).containsExactly(1, 2, 3);
        deliver(observed(1, 3));
        assertThat(peers.watched).containsExactly(1, 3);
    }

    @Test
    void aFollowerReplacesADeadController() {
        follow(2);
        die(2);
        assertThat(store.replacedControllers).containsExactly(2);
        assertThat(store.removedControllers).isEmpty();
        assertThat(store.deregistered).isEmpty();
    }

    @Test
    void aFollowerLeavesOtherDeadBrokersToTheController() {
        follow(2);
        die(3);
        assertThat(store.removedControllers).isEmpty();
        assertThat(store.replacedControllers).isEmpty();
        assertThat(store.deregistered).isEmpty();
    }

    @Test
    void theControllerDeregistersADeadBroker() {
        becomeActive();
        die(3);
        assertThat(store.deregistered).containsExactly(3);
        assertThat(store.removedControllers).isEmpty();
    }

    /** Broker 3 shares an ISR with broker 1, and broker 2 has no replica. */
    private void becomeActiveAfterSeeingKafkaBroker4() {
        deliver(new StoreEvent.BrokersObserved(List.of(broker(1, epochOf(1)), GivenBrokers.broker(4, 50))));
        deliver(observed(1, 2, 3));
        Replicas replicas = Replicas.of(1, 3);
        TopicImage topic = TopicImage.of(
                "orders",
                new TopicId(1, 1),
                Map.of(),
                0,
                new Assignment[] {Assignment.of(replicas)},
                new PartitionState[] {PartitionState.first(1, replicas, 0)});
        ClusterImage image = ClusterImage.of(brokers(1, 2, 3), List.of(topic), Set.of());
        deliver(
                new StoreEvent.Elected(TERM),
                new StoreEvent.Loaded(TERM, image, new TreeMap<>(), List.of(), StoredHistory.NONE));
    }

    @Test
    void whereKafkasControllerMayFollowADeadBrokerIsDeregisteredOnlyIfItSharesNoIsr() {
        becomeActiveAfterSeeingKafkaBroker4();

        die(3);
        die(2);

        assertThat(suspected()).containsExactlyInAnyOrder(2, 3);
        assertThat(store.deregistered).containsExactly(2);
    }

    @Test
    void aKafkaBrokerThatRegentHasReplacedDelaysNoDeregistration() {
        becomeActiveAfterSeeingKafkaBroker4();
        deliver(observed(1, 2, 3, 4));

        die(3);

        assertThat(store.deregistered).containsExactly(3);
    }

    @Test
    void aNewControllerDeregistersDeadBrokersBeforeTheClusterIsLoaded() {
        follow(2);
        die(2);
        die(3);
        deliver(new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        deliver(new StoreEvent.Elected(TERM));
        assertThat(store.deregistered).containsExactlyInAnyOrder(2, 3);
    }

    @Test
    void aNewControllerElectsLeadersWithoutDeadBrokersThatAreStillRegistered() {
        follow(2);
        die(2);
        deliver(new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        becomeActive();
        assertThat(core.steps.getFirst())
                .isInstanceOfSatisfying(
                        Event.ClusterLoaded.class,
                        elected -> assertThat(elected.loaded().brokers()).containsOnlyKeys(1, 3));
    }

    @Test
    void aBrokerThatHasRegisteredAgainIsNotDeregistered() {
        follow(2);
        die(3);
        deliver(new StoreEvent.BrokersObserved(List.of(broker(1, epochOf(1)), broker(3, epochOf(3) + 1))));
        deliver(new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        becomeActive();
        assertThat(store.deregistered).isEmpty();
    }

    @Test
    void aControllerThatWasReportedDeadBeforeItsElectionIsObservedIsRemoved() {
        follow(3);
        die(2);
        assertThat(store.removedControllers).isEmpty();
        deliver(new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        follow(2);
        assertThat(store.removedControllers).containsExactly(2);
    }

    @Test
    void aControllerThatIsElectedAgainAfterItsRemovalCountsAsAlive() {
        deliver(new StoreEvent.EpochObserved(5));
        follow(2);
        die(2);
        deliver(new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        deliver(new StoreEvent.EpochObserved(6));
        follow(2);
        deliver(new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        follow(2);
        assertThat(store.replacedControllers).containsExactly(2);
        assertThat(store.removedControllers).isEmpty();
    }

    @Test
    void aDeadControllerThatCouldNotBeReplacedIsRemoved() {
        deliver(new StoreEvent.EpochObserved(5));
        follow(2);
        die(2);
        follow(2);
        assertThat(store.replacedControllers).containsExactly(2);
        assertThat(store.removedControllers).containsExactly(2);
    }

    @Test
    void aBrokerThatWasOnlyPausedIsNotDeregistered() {
        follow(2);
        die(3);
        peers.revive(3, epochOf(3));
        deliver(new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        becomeActive();
        assertThat(store.deregistered).isEmpty();
    }

    @Test
    void aRevivalReportForAnEarlierRegistrationDoesNotRevokeADeath() {
        follow(2);
        die(3);
        peers.revive(3, epochOf(3) - 1);
        deliver(new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        becomeActive();
        assertThat(store.deregistered).containsExactly(3);
    }

    @Test
    void aDeadBrokerIsNotLiveWhileItsRegistrationRemains() {
        becomeActive();
        die(3);
        assertThat(live()).containsExactly(1, 2);
        deliver(observed(1, 2, 3));
        assertThat(live()).as("after the registrations were read again").containsExactly(1, 2);
    }

    @Test
    void aBrokerThatAnswersAgainUnderTheSameRegistrationIsLive() {
        becomeActive();
        die(3);
        peers.revive(3, epochOf(3));
        run();
        assertThat(live()).containsExactly(1, 2, 3);
    }

    @Test
    void noTimerEndsASuspicion() {
        becomeActive();
        die(3);
        pass(120_000);
        assertThat(live()).containsExactly(1, 2);
        assertThat(suspected()).containsExactly(3);
    }

    @Test
    void aDeathIsNotConfirmedWhileTheControllersOwnConnectionIsOpen() {
        becomeActive();
        link.connected = Set.of(3);
        die(3);
        pass(500);
        assertThat(core.steps).noneMatch(Event.BrokersObserved.class::isInstance);
        assertThat(store.deregistered).isEmpty();
        link.connected = Set.of();
        pass(DeathReports.RECHECK_MS);
        assertThat(live()).containsExactly(1, 2);
    }

    @Test
    void aHungProcessCountsAsDeadDespiteItsOpenConnections() {
        becomeActive();
        link.connected = Set.of(3);
        peers.hang(3, epochOf(3));
        run();
        assertThat(live()).containsExactly(1, 2);
    }

    @Test
    void aReportThatTheOpenConnectionContradictsHoldsUntilTheNodeResponds() {
        becomeActive();
        link.connected = Set.of(2, 3);
        die(2);
        die(3);
        pass(120_000);
        peers.revive(2, epochOf(2));
        run();
        link.connected = Set.of();
        pass(1_000);
        assertThat(store.deregistered).containsExactly(3);
    }

    private void deregister3() {
        deliver(new StoreEvent.BrokersObserved(brokers(1, 2), Set.of(3)));
    }

    private void register3Again() {
        deliver(new StoreEvent.BrokersObserved(List.of(broker(1, epochOf(1)), broker(2, epochOf(2)), broker(3, 500))));
    }

    @Test
    void aSuspicionOutlastsTheRegistrationUntilTheNextOneResponds() {
        becomeActive();
        die(3);
        deregister3();
        assertThat(suspected()).containsExactly(3);
        assertThat(peers.watched).contains(3);
        register3Again();
        assertThat(suspected()).containsExactly(3);

        peers.revive(3, 500);
        run();
        assertThat(live()).containsExactly(1, 2, 3);
        assertThat(suspected()).isEmpty();
    }

    @Test
    void aBrokerThatIsGoneIsNotSuspectedAndALateReportDoesNotStrandIt() {
        becomeActive();
        die(3);
        deliver(observed(1, 2));
        assertThat(suspected()).isEmpty();
        register3Again();
        die(3);
        assertThat(live()).containsExactly(1, 2, 3);
    }

    @Test
    void aRestartedNodeThatWinsAnElectionBeforeItRespondsIsNotRemoved() {
        follow(2);
        die(3);
        register3Again();
        deliver(new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        follow(3);
        assertThat(store.removedControllers).isEmpty();
    }

    @Test
    void aNewTermKnowsTheBrokersThatAreDeadOrDeregistered() {
        follow(2);
        deliver(new StoreEvent.BrokersObserved(brokers(1, 2, 3), Set.of(7)));
        die(2);
        becomeActive();
        assertThat(core.steps.getFirst())
                .isInstanceOfSatisfying(
                        Event.ClusterLoaded.class,
                        elected -> assertThat(elected.loaded().suspected()).containsOnly(2, 7));
    }
}
