package io.regent.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.incident.IncidentTracker;
import io.regent.controller.port.LinkEvent;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.Incident;
import io.regent.metadata.IncidentEntry;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Planned moves over time. */
class HandoverTest extends HandoverFixture {
    @Test
    void aShutdownMovesWholeTopicsStepByStepAndEndsWhenTheSuccessorsLead() {
        given(Map.of("a", STEP - 10, "b", 40, "c", 10));
        var response = stop(2);
        brokersRespond();
        pass(1_000);
        assertThat(ledBy(1)).isEqualTo(STEP - 10);

        brokersRespond();
        assertThat(ledBy(1)).isEqualTo(STEP + 40);
        assertThat(response).isNotDone();

        brokersRespond();
        assertThat(remaining(response)).isZero();
    }

    @Test
    void aFollowerLeavesItsIsrsInStepsAndFollowsNewLeadersUntilThen() {
        given(Map.of("a", STEP, "b", 1));
        var response = stop(3);
        brokersRespond();
        assertThat(link.announced.getLast().stopReplicas().get(3)).hasSize(STEP);

        var _ = submit(new ControllerRequests.ElectLeaders(
                ControllerRequests.ElectionType.PREFERRED,
                Optional.of(new TreeSet<>(Set.of(new PartitionId("b", 0)))),
                /* timeoutMs= */ 60_000));
        assertThat(link.announced.getLast().leaderAndIsr()).containsKey(3);
        assertThat(response).isNotDone();
    }

    @Test
    void coordinatorsMoveLast() {
        given(Map.of(OFFSETS, 5, "a", 7));
        var _ = stop(2);
        brokersRespond();
        assertThat(ledBy(1)).isEqualTo(7);

        respondFor(3, 1);
        assertThat(ledBy(1)).isEqualTo(12);
    }

    @Test
    void coordinatorsWaitForTheStandbyEvenAfterTheRequestHasTimedOut() {
        given(Map.of(OFFSETS, 5, "a", 7));
        behind = Set.of(1);
        var response = elect(1_000);
        respondFor(950, 50);
        assertThat(ledBy(1)).isEqualTo(7);
        assertThat(errors(response)).containsExactly(ErrorCode.REQUEST_TIMED_OUT, ErrorCode.NONE);

        behind = Set.of();
        respondFor(200, 50);
        assertThat(ledBy(1)).isEqualTo(12);
    }

    @Test
    void aShutdownPrefersASuccessorThatIsReady() {
        given(Map.of(OFFSETS, 5));
        behind = Set.of(1);
        var response = stop(2);
        respondFor(3, 1);
        assertThat(ledBy(3)).isEqualTo(5);
        assertThat(remaining(response)).isZero();
    }

    @Test
    void maintenancePrefersASuccessorThatIsReady() {
        given(Map.of(OFFSETS, 5));
        behind = Set.of(1);
        deliver(new StoreEvent.Observed(new Event.MarksObserved(BrokerMarks.NONE.withMaintenance(Set.of(2), 0))));
        respondFor(3, 1);
        assertThat(ledBy(3)).isEqualTo(5);
    }

    @Test
    void aShutdownWithoutAReadySuccessorEndsWithinThreeRequests() {
        areRegents = true;
        given(Map.of(OFFSETS, 5));
        behind = Set.of(1, 3);
        for (int expected : List.of(5, 5, 0)) {
            var response = stop(2);
            respondFor(HandoverLimits.SHUTDOWN.responseMs(), 500);
            assertThat(remaining(response)).isEqualTo(expected);
        }
    }

    @Test
    void aKafkaBrokerNeedsOnlyOneRequest() {
        given(Map.of(OFFSETS, 5));
        behind = Set.of(1, 3);
        var response = stop(2);
        respondFor(29_000, 500);
        assertThat(remaining(response)).isZero();
    }

    @Test
    void aLateReceiverGetsNoMoreLeadersUntilItResponds() {
        given(Map.of("a", 5 * STEP));
        var response = elect(30_000);
        brokersRespond();
        hung = Set.of(1);
        respondFor(2 * Receivers.TIMEOUT_MS, 100);
        assertThat(ledBy(1)).isEqualTo(STEP);

        hung = Set.of();
        link.deliver(new LinkEvent.CaughtUp(TERM.epoch(), 1, false));
        respondFor(1_000, 100);
        assertThat(errors(response)).containsExactly(ErrorCode.NONE);
    }

    @Test
    void aShutdownPassesOverALateSuccessor() {
        given(Map.of("a", 5 * STEP));
        hung = Set.of(1);
        var response = stop(2);
        respondFor(Receivers.TIMEOUT_MS + 1_000, 100);
        assertThat(remaining(response)).isZero();
        assertThat(ledBy(3)).isEqualTo(5 * STEP);
    }

    @Test
    void aShutdownEndsAlthoughAllSuccessorsAreLate() {
        given(Map.of("a", 5 * STEP));
        hung = Set.of(1, 3);
        var response = stop(2);
        respondFor(21_000, 100);
        assertThat(remaining(response)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"1,2,3,0", "2,3,1,0", "3,1,2,0", "1,2,3,1", "2,1,3,1", "3,2,1,2", "2,3,1,20"})
    void whenAllBrokersStopNoneHasToRetryAndTheLastIsInEveryIsr(int first, int second, int last, int stepsApart) {
        given(Map.of("a", 3 * STEP, OFFSETS, 5));

        List<CompletableFuture<ControllerResponse>> responses = new ArrayList<>();
        for (int id : List.of(first, second, last)) {
            responses.add(stop(id));
            respondFor(stepsApart, 1);
        }
        respondFor(20, 1);

        assertThat(responses).map(HandoverTest::remaining).containsOnly(0);
        assertThat(ledBy(last)).isEqualTo(3 * STEP + 5);
        assertThat(loop.status().image().state(new PartitionId(OFFSETS, 0)).isr())
                .isEqualTo(Replicas.of(last));
        assertThat(link.announced).noneMatch(each -> each.stopReplicas().containsKey(last));
        assertThat(link.announced)
                .filteredOn(each -> !each.leaderAndIsr().isEmpty())
                .allMatch(each -> each.leaderAndIsr().containsKey(last));
    }

    @Test
    void aStoppingFollowerIsStoppedAlsoWhereItsLeaderHasRemovedIt() {
        given(Map.of("a", STEP, "b", 1));
        var response = stop(3);
        brokersRespond();
        PartitionState state = loop.status().image().state(new PartitionId("b", 0));
        var change = new ControllerRequests.PartitionChange(
                ControllerRequests.TopicRef.of("b"),
                0,
                state.leaderEpoch(),
                state.version(),
                Replicas.of(1, 2),
                LeaderRecovery.RECOVERED,
                Map.of());
        var _ = submit(new ControllerRequests.AlterPartition(2, 102, List.of(change)));
        brokersRespond();
        assertThat(link.announced.getLast().stopReplicas().get(3)).hasSize(1);
        brokersRespond();
        assertThat(remaining(response)).isZero();
    }

    @Test
    void theStepsOfAShutdownAreRecordedAsOneDecision() {
        history.sightings().open();
        given(Map.of("a", 3 * STEP));
        var _ = stop(2);
        respondFor(10, 1);
        IncidentTracker tracker = new IncidentTracker(1);
        List<IncidentEntry> steps = new ArrayList<>();
        history.sightings().take().forEach(each -> steps.addAll(tracker.saw(each.sighting(), each.atMs())));
        assertThat(Iterables.filter(steps, Incident.Step.class))
                .filteredOn(step -> step.stage() == Incident.Stage.LEADERS_MOVED)
                .extracting(Incident.Step::partitions)
                .containsExactly(3 * STEP);
    }

    @Test
    void aHungBrokerIsWaitedForOnlyOnce() {
        given(Map.of("a", 5 * STEP));
        hung = Set.of(3);
        var response = stop(2);
        respondFor(Receivers.TIMEOUT_MS + 1_000, 100);
        assertThat(remaining(response)).isZero();
    }

    @Test
    void stepsGrowIfSmallOnesWouldMissTheTimeout() {
        given(Map.of("a", 40 * STEP));
        var response = elect(10_000);
        respondFor(4_000, 500);
        assertThat(ledBy(1)).isEqualTo(8 * STEP);
        respondFor(5_000, 500);
        assertThat(errors(response)).containsExactly(ErrorCode.NONE);
    }

    @Test
    void aFailureIsHandledBetweenTwoStepsAndShowsInTheResults() {
        given(Map.of("a", 3 * STEP));
        var response = elect(30_000);
        brokersRespond();
        deliver(new StoreEvent.BrokersObserved(brokers().subList(1, 3)));
        pass(0);
        assertThat(ledBy(2)).isEqualTo(3 * STEP);

        respondFor(5, 1);
        assertThat(errors(response)).containsExactly(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "3, false"})
    void aControllerDecidesOnEveryStoppedBrokersDepartureButItsOwn(int stopped, boolean staysInImage) {
        given(Map.of("a", 1));
        var _ = stop(stopped);
        respondFor(5, 1);

        deliver(new StoreEvent.BrokersObserved(
                brokers().stream().filter(broker -> broker.id() != stopped).toList()));
        pass(0);

        assertThat(loop.status().image().isLive(stopped)).isEqualTo(staysInImage);
    }

    @Test
    void twoBrokersStopAtOnce() {
        given(Map.of("a", 3 * STEP));
        var first = stop(2);
        var second = stop(1);
        respondFor(10, 1);
        assertThat(remaining(first) + remaining(second)).isZero();
        assertThat(ledBy(3)).isEqualTo(3 * STEP);
    }

    @Test
    void theEndOfTheTermSendsTheRequestToTheNextController() {
        given(Map.of("a", 3 * STEP));
        var response = stop(2);
        brokersRespond();
        deliver(new StoreEvent.SessionExpired());
        assertThat(response.exceptionNow()).isInstanceOf(NotControllerException.class);
    }
}
