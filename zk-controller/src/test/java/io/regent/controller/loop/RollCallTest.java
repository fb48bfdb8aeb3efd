package io.regent.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.Event;
import io.regent.controller.membership.DeathReports;
import io.regent.controller.membership.RollCalls;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.RollCall;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** What the core learns about the brokers that are still alive after a verdict, and when. */
class RollCallTest extends PeerFixture {

    RollCallTest() {
        super(1, 2, 3, 4);
    }

    @BeforeEach
    void answerByHand() {
        peers.answersAtOnce = false;
    }

    private void die(int brokerId) {
        peers.die(brokerId, epochOf(brokerId));
        run();
    }

    private void answer(int brokerId) {
        peers.answer(brokerId, epochOf(brokerId), peers.rollCall);
        run();
    }

    @Test
    void aVerdictIsDecidedOnceWhenAllLiveBrokersHaveAnswered() {
        becomeActive();
        core.steps.clear();

        die(4);
        answer(2);
        assertThat(core.steps).isEmpty();
        answer(3);

        assertThat(core.steps)
                .filteredOn(Event.BrokersObserved.class::isInstance)
                .hasSize(1);
        assertThat(lastObserved().rollCall()).isEqualTo(new RollCall(Set.of(4), Set.of(1, 2, 3)));
    }

    @Test
    void aRequestDoesNotOvertakeAVerdictThatWaitsForAnswers() {
        becomeActive();
        core.steps.clear();
        die(4);

        answer(2);
        var _ = loop.submit(new ControllerRequests.Shutdown(2, epochOf(2)));
        answer(3);

        assertThat(core.steps.getFirst()).isInstanceOf(Event.BrokersObserved.class);
        assertThat(core.steps.getLast()).isInstanceOf(ControllerRequests.Shutdown.class);
    }

    @Test
    void aMissingAnswerDelaysTheDecisionOnlyBrieflyAndCountsWhenItArrives() {
        becomeActive();
        die(4);
        answer(2);

        pass(RollCalls.MAX_WAIT_MS);
        assertThat(lastObserved().rollCall().answered()).containsOnly(1, 2);

        answer(3);
        assertThat(lastObserved().rollCall().answered()).containsOnly(1, 2, 3);
    }

    @Test
    void answersToAnEarlierVerdictDoNotCount() {
        becomeActive();
        die(4);
        answer(2);
        long earlier = peers.rollCall;

        die(3);
        peers.answer(2, epochOf(2), earlier);
        pass(RollCalls.MAX_WAIT_MS);

        assertThat(lastObserved().rollCall()).isEqualTo(new RollCall(Set.of(4), Set.of(1)));
    }

    @Test
    void theAnswerOfAnEarlierRegistrationDoesNotCount() {
        becomeActive();
        die(4);
        answer(2);

        deliver(new StoreEvent.BrokersObserved(List.of(broker(1, epochOf(1)), broker(2, 999), broker(4, epochOf(4)))));
        pass(RollCalls.MAX_WAIT_MS);

        assertThat(lastObserved().rollCall().answered()).containsOnly(1);
    }

    @Test
    void missedHeartbeatsProveNoDeath() {
        becomeActive();

        peers.hang(4, epochOf(4));
        run();
        answer(2);
        pass(RollCalls.MAX_WAIT_MS);

        assertThat(suspected()).containsOnly(4);
        assertThat(lastObserved().rollCall().dead()).isEmpty();
    }

    @Test
    void aTakeoverHasTheAnswersFromBeforeAndAfterTheElection() {
        die(4);
        answer(2);
        becomeActive();
        assertThat(core.steps).isEmpty();

        answer(3);

        assertThat(core.steps.getFirst())
                .isInstanceOfSatisfying(
                        Event.ClusterLoaded.class,
                        first -> assertThat(first.loaded().rollCall())
                                .isEqualTo(new RollCall(Set.of(4), Set.of(1, 2, 3))));
    }

    @Test
    void aStandbyReplacesTheControllerOnlyAfterAnotherNodeHasAnswered() {
        deliver(new StoreEvent.ElectionLost(OptionalInt.of(2)));

        die(2);
        pass(DeathReports.RECONNECT_MS - 1);
        assertThat(store.replacedControllers).isEmpty();
        assertThat(store.removedControllers).isEmpty();

        answer(3);
        assertThat(store.replacedControllers).containsExactly(2);
    }

    @Test
    void aControllerThatLosesAllPeersSuspectsNoneAlsoWhileTheyReturnOneByOne() {
        becomeActive();
        List.of(2, 3, 4).forEach(this::die);
        pass(5_000);

        for (int broker : List.of(2, 3, 4)) {
            peers.revive(broker, epochOf(broker));
            answer(broker);
            pass(1_000);
            assertThat(loop.status().suspected()).isEmpty();
        }
    }

    @Test
    void aPeerThatStaysAwayWhenTheOthersReturnIsSuspected() {
        becomeActive();
        List.of(2, 3, 4).forEach(this::die);
        peers.revive(2, epochOf(2));
        peers.revive(3, epochOf(3));
        answer(2);

        pass(DeathReports.RECONNECT_MS);
        answer(2);

        assertThat(loop.status().suspected()).containsOnly(4);
    }

    /** The peer that answers was not reported, for example because it started while this node reached nobody. */
    @Test
    void theFirstAnswerAfterALongIsolationGivesTheReportedPeersTimeToRespond() {
        becomeActive();
        List.of(3, 4).forEach(this::die);
        pass(60_000);

        answer(2);
        pass(1_000);
        assertThat(loop.status().suspected()).isEmpty();

        peers.revive(3, epochOf(3));
        run();
        pass(DeathReports.RECONNECT_MS);
        answer(2);
        assertThat(loop.status().suspected()).containsOnly(4);
    }

    @ParameterizedTest
    @CsvSource({"2, false, false", "2, true, true", "3, true, false"})
    void aNodeActsOnAKillAtOnceOnlyIfItHasOnePeerAndMayDecideAlone(int nodes, boolean decidesAlone, boolean acts) {
        peers.decidesAlone = decidesAlone;
        // The loop reads this setting when it is created.
        start();
        deliver(observed(IntStream.rangeClosed(1, nodes).toArray()), new StoreEvent.ElectionLost(OptionalInt.of(2)));

        die(2);

        assertThat(store.replacedControllers.contains(2)).isEqualTo(acts);
    }

    @ParameterizedTest
    @CsvSource({"2, true", "3, false"})
    void aNodeActsOnAHangWithoutAnAnswerOnlyIfItHasOnePeer(int nodes, boolean acts) {
        deliver(observed(IntStream.rangeClosed(1, nodes).toArray()), new StoreEvent.ElectionLost(OptionalInt.of(2)));

        peers.hang(2, epochOf(2));
        run();

        assertThat(store.replacedControllers.contains(2)).isEqualTo(acts);
    }

    @Test
    void aDeathThatARollCallConfirmsNeedsNoAccusation() {
        die(4);
        answer(2);
        pass(RollCalls.MAX_WAIT_MS);

        assertThat(store.accused).isEmpty();
    }

    @Test
    void theLogNamesOnlyTheVerdictsThatRestOnAnAccusation() {
        Logger logger = (Logger) LoggerFactory.getLogger(DeathReports.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.WARN);
        try {
            die(4);
            answer(2);
            die(3);
            pass(RollCalls.MAX_WAIT_MS);
            deliver(new StoreEvent.Unopposed(store.accused));

            assertThat(loop.status().suspected()).containsOnly(3, 4);
            assertThat(log.list)
                    .map(ILoggingEvent::getFormattedMessage)
                    .singleElement()
                    .asString()
                    .contains("node 3 rests on an accusation");
        } finally {
            logger.detachAppender(log);
            logger.setLevel(null);
        }
    }

    @Test
    void anAccusationCountsOnlyIfItCoversAllUnconfirmedDeaths() {
        die(4);
        pass(RollCalls.MAX_WAIT_MS);
        die(3);
        deliver(new StoreEvent.Unopposed(store.accused));
        assertThat(loop.status().suspected()).isEmpty();

        pass(RollCalls.MAX_WAIT_MS);
        deliver(new StoreEvent.Unopposed(store.accused));
        assertThat(loop.status().suspected()).containsOnly(3, 4);
    }
}
