package io.regent.metadata;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Which brokers are dead since when, and what healing does about them. Times are wall-clock milliseconds. Immutable.
 *
 * @param enabled whether the controller that wrote it heals, or only reports
 * @param controllerEpoch the term in which it was written
 * @param checkedMs when it was written
 * @param dead the brokers that have offline replicas, and the dead ones that the plan waits for, by id
 * @param estimate empty if there is nothing to plan, or it is not planned yet
 */
public record HealingReport(
        boolean enabled,
        int controllerEpoch,
        long checkedMs,
        SortedMap<Integer, DeadBroker> dead,
        Optional<Estimate> estimate) {
    /** Healing is disabled and no broker is dead. */
    public static final HealingReport NONE = new HealingReport(false, 0, 0, new TreeMap<>(), Optional.empty());

    /** What happens to the replicas of a dead broker. */
    public enum Verdict {
        MAINTENANCE("it is in maintenance"),
        TOO_MANY_DEAD("at least half of the brokers are dead, or more than healing may replace"),
        DELAYED("its delay has not passed"),
        POSTPONED("its last healing plan was cancelled or moved nothing"),
        PLAN_OPEN("another plan has not ended"),
        DISABLED("healing is disabled"),
        DUE("its plan is being computed"),
        IMPOSSIBLE("none of its replicas can be created elsewhere"),
        HEALING("its replicas are being created on other brokers");

        private final String reason;

        Verdict(String reason) {
            this.reason = reason;
        }

        /** A clause about the broker, for logs and pages. */
        public String reason() {
            return reason;
        }
    }

    /**
     * @param epoch of its last registration; with another one, it has been back since
     * @param sinceMs when a controller first found it dead
     * @param delayFromMs from when its delay counts
     * @param dueMs when its delay ends
     * @param replicas how many of its replicas are offline
     * @param isDirectory whether the broker is live, and only a log directory has failed
     */
    public record DeadBroker(
            long epoch,
            long sinceMs,
            long delayFromMs,
            long dueMs,
            int replicas,
            Verdict verdict,
            boolean isDirectory) {

        public DeadBroker with(Verdict next) {
            return new DeadBroker(epoch, sinceMs, delayFromMs, dueMs, replicas, next, isDirectory);
        }
    }

    /**
     * The summary of a plan that empties these brokers.
     *
     * @param partitions how many it moves
     * @param problems what it does not achieve, and why
     */
    public record Estimate(SortedSet<Integer> brokers, int partitions, long copies, long bytes, List<String> problems) {
        public Estimate {
            brokers = Collections.unmodifiableSortedSet(new TreeSet<>(brokers));
            problems = List.copyOf(problems);
        }
    }

    public HealingReport {
        dead = Collections.unmodifiableSortedMap(new TreeMap<>(dead));
    }

    /** The dead brokers with one of these verdicts. */
    public SortedSet<Integer> brokers(Verdict first, Verdict... others) {
        Set<Verdict> wanted = EnumSet.of(first, others);
        return dead.keySet().stream()
                .filter(id -> wanted.contains(dead.get(id).verdict()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Says what healing does about the broker. Its limit on dead brokers is no reason while it is disabled. */
    public String reason(DeadBroker broker) {
        return (!enabled && broker.verdict() == Verdict.TOO_MANY_DEAD ? Verdict.DISABLED : broker.verdict()).reason();
    }

    /**
     * As {@link #reason}, but while healing is disabled, that is the only reason. The exceptions are a plan that still
     * runs, and an abandoned broker.
     */
    public String mainReason(DeadBroker broker) {
        boolean isActive = enabled
                || EnumSet.of(Verdict.DUE, Verdict.IMPOSSIBLE, Verdict.HEALING).contains(broker.verdict());
        return isActive ? reason(broker) : Verdict.DISABLED.reason();
    }

    /** The same report, with one verdict replaced by another. */
    public HealingReport replace(Verdict before, Verdict after) {
        SortedMap<Integer, DeadBroker> next = new TreeMap<>(dead);
        next.replaceAll((id, broker) -> broker.verdict() == before ? broker.with(after) : broker);
        return new HealingReport(enabled, controllerEpoch, checkedMs, next, estimate);
    }

    public HealingReport withEstimate(Optional<Estimate> next) {
        return new HealingReport(enabled, controllerEpoch, checkedMs, dead, next);
    }
}
