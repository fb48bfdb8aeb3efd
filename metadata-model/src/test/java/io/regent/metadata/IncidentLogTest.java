package io.regent.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.metadata.Incident.Kind;
import io.regent.metadata.Incident.Stage;
import io.regent.metadata.Incident.Step;
import io.regent.metadata.IncidentEntry.LostContact;
import io.regent.metadata.IncidentEntry.Outage;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.IncidentsZnode;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class IncidentLogTest {
    private IncidentLog log = IncidentLog.EMPTY;
    private long nowMs;

    /** Two seconds apart. */
    private void add(int node, long epoch, Stage... stages) {
        for (Stage stage : stages) {
            nowMs += 2_000;
            log = log.with(List.of(new Step(nowMs, stage, node, epoch, stage == Stage.LEADERS_MOVED ? 3 : 0, "")));
        }
    }

    private Incident only() {
        assertThat(log.incidents()).hasSize(1);
        return log.incidents().getFirst();
    }

    @Test
    void overlappingFaultsAreOneIncidentThatOnlyTheNewestControllerEnds() {
        add(2, 20, Stage.VERDICT);
        add(1, 10, Stage.SESSION_ENDED);
        add(3, 6, Stage.ELECTED);
        add(1, 5, Stage.IN_SYNC);
        assertThat(only().hasEnded()).isFalse();
        nowMs = 0;
        add(3, 6, Stage.IN_SYNC);
        assertThat(only().hasEnded()).as("even with a clock that is behind").isTrue();
        assertThat(only().nodes()).containsExactly(2, 1);
    }

    @Test
    void stepsThatAreRepeatedOrSeenByAnotherNodeChangeNothing() {
        add(2, 20, Stage.VERDICT, Stage.RESPONDS, Stage.SESSION_ENDED);
        add(1, 5, Stage.LEADERS_MOVED);
        IncidentLog before = log;
        assertThat(log.with(only().steps())).isEqualTo(before);
        nowMs = 30;
        add(2, 20, Stage.VERDICT, Stage.RESPONDS, Stage.SESSION_ENDED);
        assertThat(log).isEqualTo(before);
    }

    @Test
    void aRollingRestartIsOneIncidentAndNoFailure() {
        for (int node = 1; node <= 3; node++) {
            add(node, 10, Stage.STOPPING, Stage.VERDICT, Stage.SESSION_ENDED);
            add(node, 11, Stage.REGISTERED, Stage.IN_SYNC);
        }
        assertThat(only().kind()).isEqualTo(Kind.CONTROLLED_RESTART);
        add(1, 11, Stage.VERDICT);
        assertThat(log.incidents()).extracting(Incident::kind).containsExactly(Kind.CONTROLLED_RESTART, Kind.FAILURE);
    }

    @Test
    void aNewProcessThatRespondsBeforeItsRegistrationIsSeenProvesNoVerdictWrong() {
        add(2, 20, Stage.VERDICT, Stage.RESPONDS);
        assertThat(only().hasWrongVerdict()).isTrue();
        log = log.with(List.of(new Step(nowMs + 5, Stage.UNCLEAN_START, 2, 21)));
        assertThat(only().hasWrongVerdict()).isFalse();
    }

    @Test
    void aBrokerThatStaysAwayDoesNotMergeAllLaterFaults() {
        add(2, 20, Stage.SESSION_ENDED);
        nowMs += IncidentLog.QUIET_MS;
        add(3, 30, Stage.SESSION_ENDED, Stage.IN_SYNC);
        assertThat(log.incidents()).hasSize(2).allMatch(Incident::hasEnded);
    }

    @Test
    void aFlappingBrokerPushesOutOnlyItsOwnIncidents() {
        add(1, 10, Stage.SESSION_ENDED, Stage.IN_SYNC);
        IntStream.range(0, 99).forEach(round -> add(2, 20, Stage.VERDICT, Stage.RESPONDS, Stage.IN_SYNC));
        assertThat(log.incidents())
                .hasSize(IncidentLog.MAX_INCIDENTS)
                .extracting(Incident::number)
                .startsWith(1, 52)
                .endsWith(100);
    }

    @Test
    void aLongIncidentKeepsItsTotalsAndTheFaultsOfOtherBrokers() {
        for (int round = 0; round < 100; round++) {
            add(round == 20 ? 3 : 2, 20, Stage.VERDICT, Stage.LEADERS_MOVED, Stage.RESPONDS);
        }
        assertThat(only().steps()).hasSize(Incident.MAX_STEPS);
        assertThat(only().omitted()).isEqualTo(300 - Incident.MAX_STEPS);
        assertThat(only().nodes()).containsExactly(2, 3);
        assertThat(only().partitions(Stage.LEADERS_MOVED)).isEqualTo(300);
    }

    @Test
    void theLargestLogFitsIntoItsZnodeAndIsReadBack() throws BadZnodeException {
        for (int node = 0; node < 13; node++) {
            add(node, 1, Stage.SESSION_ENDED);
            log = log.with(IntStream.range(0, 98)
                    .mapToObj(each -> new Step(nowMs + each, Stage.UNCLEAN_ELECTION, 1, 1, 1, "x\0€".repeat(333)))
                    .toList());
            add(1, 1, Stage.IN_SYNC);
        }
        byte[] data = IncidentsZnode.encode(log);
        assertThat(data.length).isBetween(300_000, 500_000);
        assertThat(IncidentsZnode.decode(data)).isEqualTo(log);
    }

    @Test
    void stepsWithoutMeasurementsGiveAnEstimateFromTheStopThatMovedTheLeaders() {
        add(1, 10, Stage.STOPPING, Stage.STOPPED);
        add(2, 20, Stage.STOPPING);
        add(3, 5, Stage.LEADERS_MOVED, Stage.ANNOUNCED, Stage.LEADERLESS);
        assertThat(only().failoverMs()).contains(4_000L);
        assertThat(only().longestOutage(nowMs).orElseThrow().lasts()).isTrue();
        add(2, 21, Stage.REGISTERED);
        add(3, 5, Stage.LEADERS_MOVED, Stage.ANNOUNCED, Stage.IN_SYNC);

        assertThat(only().longestOutage(nowMs).orElseThrow())
                .matches(Outage::isEstimated)
                .returns(12_000L, outage -> outage.lengthMs(nowMs));
    }

    @Test
    void theFailoverOfAHangCountsFromTheFaultEvenIfSomePartitionsStayWithoutALeader() {
        add(2, 20, Stage.VERDICT);
        log = log.with(List.of(new Outage(2, 100, OptionalLong.empty(), 3, 5)));
        add(1, 5, Stage.LEADERS_MOVED, Stage.ANNOUNCED);

        assertThat(only().failoverMs()).contains(5_900L);
    }

    @Test
    void theFailoverOfTwoNodesCountsFromTheFirstFaultThatItRepaired() {
        add(4, 40, Stage.VERDICT);
        add(2, 20, Stage.VERDICT);
        add(3, 30, Stage.VERDICT);
        add(1, 5, Stage.LEADERS_MOVED, Stage.ANNOUNCED);
        log = log.with(List.of(
                new Outage(4, 100, OptionalLong.empty(), 1, 5),
                new Outage(2, 3_000, OptionalLong.of(10_000), 1, 5),
                new Outage(3, 3_500, OptionalLong.of(10_000), 2, 5)));

        assertThat(only().failoverMs()).contains(7_000L);
    }

    @Test
    void aShortOutageOfUnknownAgeMakesTheLongestALowerBoundEvenAmongMany() throws BadZnodeException {
        add(1, 10, Stage.STOPPING);
        log = log.with(IntStream.range(0, 20)
                .mapToObj(each -> new Outage(1, 2_000 + each, OptionalLong.of(2_583), 1, 5))
                .toList());
        Outage handover = only().longestOutage(nowMs).orElseThrow();
        assertThat(only().isLowerBound(handover)).isFalse();

        log = log.with(List.of(new Outage(2, 22_000, OptionalLong.of(22_100), 1, 6, true)));
        log = IncidentsZnode.decode(IncidentsZnode.encode(log));

        assertThat(only().longestOutage(nowMs)).contains(handover);
        assertThat(only().isLowerBound(handover)).isTrue();
    }

    @Test
    void anOutageFoundAtAStartCountsFromItsNodesStopUnlessTheNodeHadReturned() {
        add(1, 10, Stage.STOPPING);
        add(1, 11, Stage.REGISTERED);
        add(2, 20, Stage.STOPPING);
        log = log.with(List.of(
                new Outage(1, 22_000, OptionalLong.of(22_100), 1, 6, true),
                new Outage(2, 22_000, OptionalLong.of(22_100), 1, 6, true)));

        assertThat(only().outages()).extracting(Outage::fromMs).containsExactly(22_000L, 6_000L);
        assertThat(only().outages()).extracting(Outage::isEstimated).containsExactly(false, true);
    }

    private void loseContact(int node, long fromMs, long toMs) {
        log = log.with(List.of(new LostContact(node, fromMs, toMs, 2)));
    }

    @Test
    void zooKeeperIsBlamedOnceAndOnlyIfMostNodesLostItAtTheSameTime() {
        loseContact(1, 0, 5_000);
        loseContact(1, 0, 5_000);
        loseContact(2, 6_000, 30_000);
        assertThat(log.incidents()).isEmpty();
        loseContact(3, 20_000, 31_000);
        IncidentLog confirmed = log;
        loseContact(1, 20_500, 30_500);

        assertThat(log).isEqualTo(confirmed);
        assertThat(only())
                .matches(Incident::hasEnded)
                .returns(20_000L, Incident::beganMs)
                .returns(30_000L, Incident::lastMs);
    }

    @Test
    void sessionsThatEndAfterAnOutageOfZooKeeperJoinItWhicheverIsStoredFirst() {
        nowMs = 26_000;
        add(1, 10, Stage.SESSION_ENDED, Stage.IN_SYNC);
        loseContact(1, 0, 26_000);
        loseContact(2, 0, 26_000);
        add(2, 20, Stage.SESSION_ENDED, Stage.IN_SYNC);

        assertThat(only()).matches(Incident::hasEnded).returns(Kind.ZOOKEEPER_OUTAGE, Incident::kind);
    }

    @Test
    void allStagesAreStoredInPlainArrays() throws BadZnodeException {
        loseContact(1, 0, 100);
        loseContact(2, 0, 100);
        loseContact(2, 200, 300);
        add(2, 20, Stage.VERDICT, Stage.LEADERS_BACK, Stage.ANNOUNCED);
        log = log.with(List.of(new Outage(2, 1_000, OptionalLong.empty(), 3, 5)));
        byte[] data = IncidentsZnode.encode(log);
        assertThat(IncidentsZnode.decode(data)).isEqualTo(log);
        assertThat(data).asString(UTF_8).doesNotContain("_2");
    }

    @Test
    void storedArraysThatAreSplitAreJoinedInTheirOrder() throws BadZnodeException {
        String stored = """
                {"version":1,"incidents":[{"number":1,"omitted":0,
                  "totals":[],"totals_2":[{"index":0,"stage":"leaders_back","partitions":4}],
                  "steps":[{"at":1,"stage":"verdict","node":2,"epoch":20,"partitions":0},
                           {"at":3,"stage":"announced","node":2,"epoch":20,"partitions":0}],
                  "steps_2":[{"index":1,"at":2,"stage":"leaders_back","node":2,"epoch":20,"partitions":4}]}],
                 "incidents_2":[]}
                """;

        log = IncidentsZnode.decode(stored.getBytes(UTF_8));

        assertThat(only().steps())
                .extracting(Step::stage)
                .containsExactly(Stage.VERDICT, Stage.LEADERS_BACK, Stage.ANNOUNCED);
        assertThat(only().partitions(Stage.LEADERS_BACK)).isEqualTo(4);
    }

    @Test
    void aLateReturnJoinsTheIncidentThatWaitsForIt() {
        add(2, 20, Stage.SESSION_ENDED);
        nowMs += IncidentLog.QUIET_MS;
        add(3, 30, Stage.WOULD_ACT, Stage.RESPONDS);
        add(2, 21, Stage.UNCLEAN_START);
        add(1, 5, Stage.LEADERS_MOVED, Stage.IN_SYNC);

        assertThat(log.incidents()).extracting(Incident::kind).containsExactly(Kind.FAILURE, Kind.FALSE_ALARM);
        assertThat(log.incidents().getFirst().steps()).hasSize(4);
    }

    @Test
    void leadersThatFollowAReturnAreNoOutageOfALaterIncident() {
        add(1, 10, Stage.STOPPING, Stage.STOPPED);
        add(3, 30, Stage.VERDICT);
        add(1, 11, Stage.REGISTERED);
        add(2, 5, Stage.DECIDED, Stage.LEADERS_BACK, Stage.ANNOUNCED);

        assertThat(log.incidents().getLast().outages()).isEmpty();
        assertThat(log.incidents().getLast().failoverMs()).isEmpty();
    }

    @Test
    void theEndOfASessionJoinsItsVerdictAcrossAnOutageOfZooKeeper() {
        add(3, 30, Stage.VERDICT);
        loseContact(1, 4_000, 7_000);
        loseContact(2, 4_000, 7_000);
        nowMs = 20_000;
        add(3, 30, Stage.SESSION_ENDED);

        assertThat(log.incidents()).extracting(Incident::kind).containsExactly(Kind.FAILURE, Kind.ZOOKEEPER_OUTAGE);
    }

    @Test
    void theReturnOfABrokerWithoutReplicasIsNoSecondFailure() {
        add(2, 20, Stage.SESSION_ENDED, Stage.IN_SYNC);
        add(2, 21, Stage.UNCLEAN_START);

        assertThat(only().hasEnded()).isTrue();
    }

    @Test
    void aStopIsTheCauseOfARestartEvenIfTheSuccessorsClockIsBehind() {
        add(2, 20, Stage.STOPPING);
        nowMs -= 60_000;
        add(1, 5, Stage.ELECTED, Stage.IN_SYNC);

        assertThat(only().cause().stage()).isEqualTo(Stage.STOPPING);
    }

    @Test
    void anEarlierOutageThatIsReportedLateDoesNotSplitAFailover() {
        nowMs = 20_000;
        add(3, 30, Stage.VERDICT);
        loseContact(1, 4_000, 7_000);
        loseContact(2, 4_000, 7_000);
        add(1, 5, Stage.ELECTED);

        assertThat(log.incidents()).extracting(Incident::kind).containsExactly(Kind.FAILURE, Kind.ZOOKEEPER_OUTAGE);
    }
}
