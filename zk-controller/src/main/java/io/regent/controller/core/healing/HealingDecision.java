package io.regent.controller.core.healing;

import com.google.common.math.LongMath;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.HealingReport;
import io.regent.metadata.HealingReport.DeadBroker;
import io.regent.metadata.HealingReport.Verdict;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanProgress;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides which brokers are dead and since when, which of them are due for healing now, and why the others are not.
 * Pure.
 *
 * <p>A broker in maintenance that is down counts towards the limit of dead brokers. The delay restarts if the broker
 * has registered again, however briefly, and after Kafka's controller was active for about 15 s or more. If another
 * broker becomes due while a healing plan runs, that plan is replaced by one that covers both. A plan for a failed
 * directory continues even if the directory is repaired or its broker enters maintenance. While healing is disabled,
 * even a stuck plan of an operator causes the verdict {@code PLAN_OPEN}.
 *
 * <p>A broker that an operator has abandoned is due without a delay, even while healing is disabled. It does not count
 * towards the limit of dead brokers.
 *
 * @param lastPlan the cluster's last plan, whether or not it has ended
 * @param before the stored report
 * @param nowMs wall-clock time
 */
public record HealingDecision(
        HealingSettings settings,
        Damage damage,
        BrokerMarks marks,
        Optional<PlanHead> lastPlan,
        PlanProgress progress,
        HealingReport before,
        int controllerEpoch,
        long nowMs) {
    /**
     * How long after a death or an election nothing is planned, so that planning does not compete with the failover for
     * CPU.
     */
    public static final long SETTLE_MS = 3_000;

    /**
     * The least time until a plan that was cancelled, or moved nothing, is tried again: enough for an operator to act.
     */
    static final long RETRY_MS = 30 * 60_000;

    /**
     * After an outage of many brokers, how long the remaining brokers get to start before they are healed. The healing
     * delay applies instead if it is shorter.
     */
    static final long OUTAGE_GRACE_MS = 5 * 60_000;

    /** How often the report is written while a broker is dead, as proof that a controller is watching that broker. */
    static final long CONFIRM_MS = 5_000;

    /**
     * The age up to which a stored report is trusted although other terms have passed since. It is longer than a quick
     * series of elections.
     */
    static final long MAX_UNWATCHED_MS = 3 * CONFIRM_MS;

    /**
     * @param report the new report, without an estimate. The brokers that are {@link Verdict#DUE} get a plan
     * @param toPlan the brokers for which a plan should be computed, to run or to report
     * @param cancelReason why the open healing plan must be cancelled
     */
    public record Outcome(HealingReport report, SortedSet<Integer> toPlan, Optional<String> cancelReason) {
        /** Whether the plan for {@link #toPlan} is to run, and to replace any open plan. */
        public boolean isDue() {
            return !toPlan.isEmpty()
                    && report.brokers(Verdict.DUE, Verdict.HEALING).containsAll(toPlan);
        }
    }

    public Outcome decide() {
        SortedMap<Integer, DeadBroker> dead = new TreeMap<>();
        damage.dead().forEach((id, loss) -> dead.put(id, judge(id, loss)));
        HealingReport report = new HealingReport(settings.enabled(), controllerEpoch, nowMs, dead, Optional.empty());
        // A plan that has taken over an operator's moves runs to its end.
        Optional<String> cancelReason =
                runningHealing().filter(plan -> plan.continues().isEmpty()).flatMap(this::cancelReason);
        // A plan that healing cancels itself does not postpone the next one.
        return new Outcome(
                cancelReason.isPresent() ? report.replace(Verdict.HEALING, Verdict.PLAN_OPEN) : report,
                toPlan(report),
                cancelReason);
    }

    /**
     * Whether a new term must wait {@link #SETTLE_MS} before it decides: it learns of failed directories only from the
     * brokers' responses.
     */
    public static boolean needsSettledTerm(HealingReport stored) {
        return stored.dead().values().stream().anyMatch(DeadBroker::isDirectory);
    }

    /** Whether this report must replace the stored one. */
    public boolean mustStore(HealingReport next) {
        boolean differs = next.enabled() != before.enabled()
                || !next.dead().equals(before.dead())
                || !next.estimate().equals(before.estimate());
        boolean isOld =
                controllerEpoch != before.controllerEpoch() || Math.abs(nowMs - before.checkedMs()) >= CONFIRM_MS;
        return differs || (isOld && !next.dead().isEmpty());
    }

    private DeadBroker judge(int id, Damage.Loss loss) {
        boolean isDirectory = damage.live().contains(id);
        Optional<DeadBroker> known = Optional.ofNullable(before.dead().get(id))
                .filter(broker ->
                        broker.epoch() == loss.epoch() && broker.isDirectory() == isDirectory && wasWatched());
        boolean wasHealing =
                known.filter(broker -> broker.verdict() == Verdict.HEALING).isPresent();
        boolean hasFailed = wasHealing && hasPlanFailed();
        long sinceMs = known.map(DeadBroker::sinceMs).orElse(nowMs);
        long delayMs = damage.abandoned().contains(id) ? 0 : settings.delayMs();
        long delayFromMs = hasFailed
                ? nowMs + Math.max(0, RETRY_MS - delayMs)
                : known.map(broker -> delayFromMs(id, broker)).orElse(nowMs);
        long dueMs = Math.max(sinceMs + SETTLE_MS, LongMath.saturatedAdd(delayFromMs, delayMs));
        boolean isPostponed = hasFailed
                || known.filter(broker -> broker.verdict() == Verdict.POSTPONED).isPresent();
        // A plan does not list a broker with a failed directory as emptied, so only the report shows that the plan
        // covers that broker.
        boolean isInPlan = runningHealing()
                .filter(plan -> isDirectory ? wasHealing : plan.emptied().contains(id))
                .isPresent();
        return new DeadBroker(
                loss.epoch(),
                sinceMs,
                delayFromMs,
                dueMs,
                loss.replicas(),
                verdict(id, dueMs, isPostponed, isInPlan),
                isDirectory);
    }

    /**
     * Whether Regent's controllers have watched the brokers since the stored report. Apache Kafka's controller records
     * no broker epochs, so a broker may have been back unnoticed during its term.
     */
    private boolean wasWatched() {
        return controllerEpoch <= before.controllerEpoch() + 1 || nowMs - before.checkedMs() <= MAX_UNWATCHED_MS;
    }

    private long delayFromMs(int id, DeadBroker known) {
        if (known.verdict() == Verdict.MAINTENANCE && !marks.isInMaintenance(id)) {
            return nowMs;
        }
        if (known.verdict() == Verdict.TOO_MANY_DEAD && !areTooManyDead() && known.dueMs() <= nowMs) {
            return Math.max(known.delayFromMs(), nowMs - Math.max(0, settings.delayMs() - OUTAGE_GRACE_MS));
        }
        return known.delayFromMs();
    }

    /**
     * Whether the healing plan was cancelled, has ended without moving anything, or was replaced by an operator's plan.
     */
    private boolean hasPlanFailed() {
        return lastPlan.filter(
                        plan -> plan.origin() == PlanHead.Origin.HEALING && plan.command() != PlanHead.Command.CANCEL)
                .filter(plan -> !progress.hasEnded(plan) || progress.status().done() > 0)
                .isEmpty();
    }

    private Verdict verdict(int id, long dueMs, boolean isPostponed, boolean isInPlan) {
        if (marks.isInMaintenance(id)) {
            return Verdict.MAINTENANCE;
        }
        if (isInPlan) {
            return Verdict.HEALING;
        }
        boolean isAbandoned = damage.abandoned().contains(id);
        if (!isAbandoned && areTooManyDead()) {
            return Verdict.TOO_MANY_DEAD;
        }
        if (nowMs < dueMs) {
            return isPostponed ? Verdict.POSTPONED : Verdict.DELAYED;
        }
        if (openPlan().filter(plan -> !givesWay(plan)).isPresent()) {
            return Verdict.PLAN_OPEN;
        }
        return settings.enabled() || isAbandoned ? Verdict.DUE : Verdict.DISABLED;
    }

    /**
     * Whether too many brokers are dead to heal them. The limit guards against an outage or a network partition. A
     * failed directory does not count, since its own broker reports it.
     */
    private boolean areTooManyDead() {
        long dead = damage.dead().keySet().stream()
                .filter(id -> !damage.live().contains(id) && !damage.abandoned().contains(id))
                .count();
        return dead > settings.maxDeadBrokers() || dead >= damage.liveHosts();
    }

    /** Healing may replace its own plan, and any plan that is stuck. An operator's pause is respected. */
    private boolean givesWay(PlanHead plan) {
        return (settings.enabled() || !damage.abandoned().isEmpty())
                && plan.command() != PlanHead.Command.PAUSE
                && (runningHealing().isPresent() || isStuck(plan));
    }

    private boolean isStuck(PlanHead plan) {
        return progress.of(plan).status().isStuck();
    }

    private Optional<PlanHead> openPlan() {
        return lastPlan.filter(plan -> !progress.hasEnded(plan));
    }

    private Optional<PlanHead> runningHealing() {
        return openPlan()
                .filter(plan -> plan.origin() == PlanHead.Origin.HEALING && plan.command() != PlanHead.Command.CANCEL);
    }

    private Optional<String> cancelReason(PlanHead plan) {
        for (int id : plan.emptied()) {
            if (marks.isInMaintenance(id)) {
                return Optional.of("broker " + id + " is in maintenance");
            }
            if (damage.live().contains(id) || hasBeenBack(id)) {
                return Optional.of("broker " + id + " has returned");
            }
        }
        return Optional.empty();
    }

    private boolean hasBeenBack(int id) {
        return damage.dead().containsKey(id)
                && before.dead().containsKey(id)
                && damage.dead().get(id).epoch() != before.dead().get(id).epoch();
    }

    /** The brokers to plan for: those that are due, or if none is due yet, those that will become due. */
    private SortedSet<Integer> toPlan(HealingReport report) {
        if (report.dead().values().stream().anyMatch(broker -> nowMs < broker.sinceMs() + SETTLE_MS)) {
            return new TreeSet<>();
        }
        if (openPlan().isPresent()) {
            // A stuck healing plan may lack partitions that have got a leader since it was made.
            boolean mayGain =
                    !report.brokers(Verdict.DUE).isEmpty() || isStuck(openPlan().get());
            return mayGain && givesWay(openPlan().get()) && !areTooManyDead()
                    ? report.brokers(Verdict.DUE, Verdict.HEALING)
                    : new TreeSet<>();
        }
        SortedSet<Integer> due = report.brokers(report.brokers(Verdict.DUE).isEmpty() ? Verdict.DISABLED : Verdict.DUE);
        return due.isEmpty() ? report.brokers(Verdict.DELAYED, Verdict.POSTPONED) : due;
    }
}
