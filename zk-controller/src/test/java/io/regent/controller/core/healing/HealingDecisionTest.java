package io.regent.controller.core.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.metadata.BrokerMarks;
import io.regent.metadata.HealingReport;
import io.regent.metadata.HealingReport.Verdict;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanProgress;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.HealingZnode;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Seven brokers, of which the test lets some die. */
class HealingDecisionTest {
    private static final long DELAY_MS = 600_000;

    private HealingSettings settings = new HealingSettings(true, DELAY_MS, 2, 1_000);
    private final Set<Integer> live = new TreeSet<>(Set.of(1, 2, 3, 4, 5, 6, 7));
    private final SortedMap<Integer, Damage.Loss> dead = new TreeMap<>();
    private final Set<Integer> abandoned = new TreeSet<>();
    private BrokerMarks marks = BrokerMarks.NONE;
    private Optional<PlanHead> plan = Optional.empty();
    private PlanProgress progress = PlanProgress.NONE;
    private HealingReport stored = HealingReport.NONE;
    private int term = 1;
    private long nowMs = 1_000_000_000;

    private void die(int id, long epoch) {
        live.remove(id);
        dead.put(id, new Damage.Loss(epoch, 10, 0));
    }

    private void comeBack(int id) {
        live.add(id);
        dead.remove(id);
    }

    /** Decides after this time, and stores the report in the format of its znode. */
    private HealingDecision.Outcome after(long ms) throws BadZnodeException {
        nowMs += ms;
        HealingDecision decision = new HealingDecision(
                settings, new Damage(live, live.size(), dead, abandoned), marks, plan, progress, stored, term, nowMs);
        HealingDecision.Outcome outcome = decision.decide();
        if (decision.mustStore(outcome.report())) {
            stored = HealingZnode.decode(HealingZnode.encode(outcome.report()));
            assertThat(stored).isEqualTo(outcome.report());
        }
        return outcome;
    }

    private Verdict verdictAfter(long ms, int id) throws BadZnodeException {
        return after(ms).report().dead().get(id).verdict();
    }

    private void open(PlanHead.Origin origin, int emptied) {
        plan = Optional.of(new PlanHead(
                "p", origin, nowMs, 10, new TreeSet<>(Set.of(emptied)), PlanHead.Command.RUN, OptionalLong.empty(), 5));
    }

    private void end(PlanStatus.Phase phase, int done) {
        PlanStatus status =
                new PlanStatus(phase, done, 0, List.of(), 0, List.of(), List.of(), PlanStatus.Transfer.NONE, List.of());
        progress = new PlanProgress("p", new BitSet(), new TreeSet<>(), new TreeSet<>(), status);
    }

    private void healBroker7() throws BadZnodeException {
        assertThat(verdictAfter(DELAY_MS, 7)).isEqualTo(Verdict.DUE);
        open(PlanHead.Origin.HEALING, 7);
        assertThat(verdictAfter(1, 7)).isEqualTo(Verdict.HEALING);
    }

    @BeforeEach
    void broker7Dies() throws BadZnodeException {
        die(7, 70);
        after(0);
    }

    @Test
    void aBrokerIsDueAfterItsDelayAcrossAFailover() throws Exception {
        term++;
        assertThat(verdictAfter(DELAY_MS - 1, 7)).isEqualTo(Verdict.DELAYED);
        assertThat(verdictAfter(1, 7)).isEqualTo(Verdict.DUE);
    }

    @Test
    void anAbandonedBrokerIsDueAtOnceWhileHealingIsDisabledAndOtherDeadBrokersAreNot() throws Exception {
        settings = new HealingSettings(false, DELAY_MS, 1, 1_000);
        die(6, 60);
        after(0);
        assertThat(after(HealingDecision.SETTLE_MS).isDue()).isFalse();

        abandoned.add(7);
        assertThat(after(1).isDue()).isTrue();
        HealingDecision.Outcome later = after(DELAY_MS);
        assertThat(later.isDue()).isTrue();
        assertThat(later.toPlan()).containsExactly(7);
        assertThat(later.report().dead().get(6).verdict()).isEqualTo(Verdict.DISABLED);
    }

    @Test
    void aCancelledPlanForAnAbandonedBrokerIsPostponed() throws Exception {
        abandoned.add(7);
        healBroker7();
        plan = plan.map(head -> head.withCommand(PlanHead.Command.CANCEL));
        end(PlanStatus.Phase.CANCELLED, 0);

        assertThat(verdictAfter(1, 7)).isEqualTo(Verdict.POSTPONED);
        assertThat(verdictAfter(HealingDecision.RETRY_MS - 1, 7)).isEqualTo(Verdict.POSTPONED);
        assertThat(verdictAfter(1, 7)).isEqualTo(Verdict.DUE);
    }

    @Test
    void nothingIsPlannedInTheFirstSecondsEvenWithoutADelay() throws Exception {
        settings = new HealingSettings(true, 0, 2, 1_000);
        assertThat(after(HealingDecision.SETTLE_MS - 1).toPlan()).isEmpty();
        assertThat(after(1).toPlan()).containsExactly(7);
    }

    @Test
    void aBrokerThatWasBackBetweenTwoChecksStartsItsDelayAgain() throws Exception {
        die(7, 71);
        assertThat(verdictAfter(DELAY_MS, 7)).isEqualTo(Verdict.DELAYED);
    }

    @Test
    void shortTermsKeepTheDelayAndALongUnwatchedOneRestartsIt() throws Exception {
        long sinceMs = nowMs;
        term += 3;
        assertThat(after(2_000).report().dead().get(7).sinceMs()).isEqualTo(sinceMs);
        term += 2;
        assertThat(verdictAfter(DELAY_MS, 7)).isEqualTo(Verdict.DELAYED);
    }

    @Test
    void theDelayStartsWhenADeadBrokerLeavesMaintenance() throws Exception {
        marks = marks.withMaintenance(Set.of(7), nowMs);
        assertThat(verdictAfter(DELAY_MS, 7)).isEqualTo(Verdict.MAINTENANCE);
        assertThat(after(1).toPlan()).isEmpty();
        marks = BrokerMarks.NONE;
        assertThat(verdictAfter(1, 7)).isEqualTo(Verdict.DELAYED);
        assertThat(verdictAfter(DELAY_MS, 7)).isEqualTo(Verdict.DUE);
    }

    @Test
    void manyDeadBrokersStopHealingAndTheLastOnesGetTimeToStart() throws Exception {
        die(6, 60);
        die(5, 50);
        assertThat(verdictAfter(DELAY_MS, 7)).isEqualTo(Verdict.TOO_MANY_DEAD);
        assertThat(after(DELAY_MS).toPlan()).isEmpty();
        comeBack(5);
        assertThat(verdictAfter(1, 7)).isEqualTo(Verdict.DELAYED);
        assertThat(verdictAfter(HealingDecision.OUTAGE_GRACE_MS, 7)).isEqualTo(Verdict.DUE);
    }

    @Test
    void disabledHealingDoesNotBlameTheNumberOfDeadBrokers() {
        HealingReport.DeadBroker dead = new HealingReport.DeadBroker(1, 0, 0, 0, 3, Verdict.TOO_MANY_DEAD, false);
        assertThat(HealingReport.NONE.reason(dead)).isEqualTo("healing is disabled");
    }

    @Test
    void halfOfTheBrokersAreTooManyWhateverTheLimit() throws Exception {
        live.retainAll(Set.of(1));
        assertThat(verdictAfter(DELAY_MS, 7)).isEqualTo(Verdict.TOO_MANY_DEAD);
    }

    @Test
    void disabledHealingPlansOnlyToReport() throws Exception {
        settings = new HealingSettings(false, DELAY_MS, 2, 1_000);
        assertThat(after(HealingDecision.SETTLE_MS).toPlan()).containsExactly(7);
        assertThat(verdictAfter(DELAY_MS, 7)).isEqualTo(Verdict.DISABLED);
    }

    @Test
    void anOperatorsPlanComesFirst() throws Exception {
        open(PlanHead.Origin.OPERATOR, 1);
        assertThat(verdictAfter(DELAY_MS, 7)).isEqualTo(Verdict.PLAN_OPEN);
        assertThat(after(1).cancelReason()).isEmpty();
        end(PlanStatus.Phase.FINISHED, 10);
        assertThat(verdictAfter(1, 7)).isEqualTo(Verdict.DUE);
    }

    @Test
    void thePlanIsCancelledWhenItsBrokerReturnsOrEntersMaintenance() throws Exception {
        healBroker7();
        assertThat(after(1).cancelReason()).isEmpty();
        marks = marks.withMaintenance(Set.of(7), nowMs);
        assertThat(after(1).cancelReason()).contains("broker 7 is in maintenance");
        marks = BrokerMarks.NONE;
        comeBack(7);
        assertThat(after(1).cancelReason()).contains("broker 7 has returned");
    }

    @Test
    void aSecondBrokerThatIsDueJoinsTheNextPlanAtOnce() throws Exception {
        healBroker7();
        die(6, 60);
        assertThat(after(1).cancelReason()).isEmpty();
        assertThat(after(DELAY_MS).toPlan()).containsExactly(6, 7);
        assertThat(after(1).isDue()).isTrue();
        assertThat(after(1).cancelReason()).isEmpty();
    }

    @Test
    void aStuckPlanGivesWayUnlessItIsPaused() throws Exception {
        open(PlanHead.Origin.OPERATOR, 1);
        PlanStatus stuck = new PlanStatus(
                PlanStatus.Phase.RUNNING,
                0,
                0,
                List.of(),
                0,
                List.of(),
                List.of(),
                PlanStatus.Transfer.NONE,
                List.of(),
                true,
                new TreeSet<>(Set.of(7)));
        progress = new PlanProgress("p", new BitSet(), new TreeSet<>(), new TreeSet<>(), stuck);
        assertThat(after(DELAY_MS - 1).isDue()).isFalse();
        assertThat(after(1).isDue()).isTrue();
        plan = plan.map(head -> head.withCommand(PlanHead.Command.PAUSE));
        assertThat(verdictAfter(1, 7)).isEqualTo(Verdict.PLAN_OPEN);

        plan = plan.map(head -> head.withCommand(PlanHead.Command.RUN));
        settings = new HealingSettings(false, DELAY_MS, 2, 1_000);
        assertThat(after(1).isDue()).as("while healing is disabled").isFalse();
        abandoned.add(7);
        assertThat(after(1).isDue()).as("for an abandoned broker").isTrue();
    }

    @Test
    void failedDirectoriesAreDueAfterTheDelayAndDoNotCountAsDeadBrokers() throws Exception {
        dead.put(1, new Damage.Loss(10, 4, 0));
        dead.put(2, new Damage.Loss(20, 4, 0));
        assertThat(after(1).report().dead().get(1).isDirectory()).isTrue();
        assertThat(after(DELAY_MS).toPlan()).containsExactly(1, 2, 7);
        open(PlanHead.Origin.HEALING, 7);
        stored = stored.replace(Verdict.DUE, Verdict.HEALING);
        assertThat(verdictAfter(1, 1)).isEqualTo(Verdict.HEALING);
        assertThat(after(1).cancelReason()).isEmpty();
    }

    @Test
    void aPlanThatAnOperatorCancelsIsPostponed() throws Exception {
        healBroker7();
        plan = plan.map(head -> head.withCommand(PlanHead.Command.CANCEL));
        end(PlanStatus.Phase.CANCELLED, 3);
        assertThat(verdictAfter(1, 7)).isEqualTo(Verdict.POSTPONED);
        assertThat(verdictAfter(HealingDecision.RETRY_MS - 1, 7)).isEqualTo(Verdict.POSTPONED);
        assertThat(verdictAfter(1, 7)).isEqualTo(Verdict.DUE);
    }

    @ParameterizedTest
    @CsvSource({"0, POSTPONED", "4, DUE"})
    void whatAPlanLeavesIsPlannedAtOnceOnlyIfItMadeProgress(int done, Verdict verdict) throws Exception {
        healBroker7();
        end(PlanStatus.Phase.FINISHED, done);
        assertThat(verdictAfter(1, 7)).isEqualTo(verdict);
    }
}
