package io.regent.controller.core.plan;

import io.regent.controller.core.leadership.MinIsr;
import io.regent.controller.core.leadership.RestartCheck;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PlanHead.Risk;
import io.regent.metadata.Replicas;
import io.regent.metadata.TieredPlacement;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.Optional;
import java.util.Set;

/**
 * The state of one move of a plan. The executor acts on it, and commands show it. Pure.
 *
 * <p>The state is not stored. It is derived from the image each time, so a new term finds the same state, and changes
 * by other clients are noticed. The first rule that applies decides:
 *
 * <ol>
 *   <li>{@link Blocked} if the znode of the topic or of the partition's state cannot be parsed.
 *   <li>{@link Skipped} if the partition does not exist, or its topic is being deleted or was created again.
 *   <li>If the partition already has the move's target: {@link Running} until the reassignment has completed and the
 *       removed replicas have stopped, and then {@link Done}.
 *   <li>Skipped if the target has an abandoned broker, which healing cannot replace for lack of a spare one.
 *   <li>Skipped if the partition is being reassigned to another target, or has neither the old nor the planned
 *       replicas. The exception is a {@linkplain #isStuck stuck} reassignment from the same old replicas, to which the
 *       move may give a new target.
 *   <li>Skipped if the move would add a replica of a tiered topic to one of Regent's brokers.
 *   <li>Skipped if the move would violate {@code min.insync.replicas}, unless the plan accepts that risk.
 *   <li>{@link Ready} if the move only changes the order of the replicas.
 *   <li>Blocked while there is an obstacle that may go away: for example, a target broker is dead, drained or in
 *       maintenance, or the partition has no leader.
 *   <li>Ready otherwise.
 * </ol>
 *
 * <p>The plan's progress stores how far the executor has taken each move. {@link PlanStep} makes these transitions:
 *
 * <pre>
 * Pending to
 *   Prepared  when the move is Ready, copies data, and MoveSlots admits it; its throttle is set
 *   Started   when it is Ready and copies nothing, or is found Running
 *   Settled   when it is Done or Skipped
 *
 * Prepared to
 *   Started   in a later step, if it is still Ready and admitted, or is found Running
 *   Pending   when it is Blocked or no longer admitted, or the plan is paused or cancelled
 *   Settled   when it is Done or Skipped
 *
 * Started to
 *   Settled   when it is Done or Skipped, or another client cancels or redirects it
 *   Pending   when the plan is cancelled and MoveCancellation ends the move
 * </pre>
 *
 * <p>A waiting move counts as prepared while its partition has an earlier reassignment that may still copy, so that the
 * copy stays throttled. For the same reason, a prepared or started move keeps its stage while its znode cannot be
 * parsed.
 *
 * <p>These invariants hold:
 *
 * <ul>
 *   <li>A settled move stays settled, whatever happens to its partition later.
 *   <li>If the plan has a rate, a copy begins only after an earlier step of the same term has set its throttle.
 *   <li>No move begins while the plan is paused or cancelled. A pause does not stop the moves that have started.
 *   <li>The progress is written after the reassignments and throttles that it reports, so it may lag behind them but is
 *       never ahead.
 * </ul>
 */
public sealed interface MoveState {

    /** The partition has its planned replicas. */
    record Done() implements MoveState {}

    /** The plan will not make this move. */
    record Skipped(String reason) implements MoveState {}

    /** @param obstacle why the reassignment cannot complete at present */
    record Running(Optional<String> obstacle) implements MoveState {}

    /** The move cannot begin now, but may begin later. */
    record Blocked(String reason) implements MoveState {}

    /** The move may begin. */
    record Ready() implements MoveState {}

    static MoveState of(Move move, ClusterImage image) {
        return of(move, image, Set.of());
    }

    /** Derives the state of the move from the image, given the risks that the operator has accepted. */
    static MoveState of(Move move, ClusterImage image, Set<Risk> accepted) {
        PartitionId partition = move.partition();
        Optional<TopicImage> topic = image.topic(partition.topic());
        if (isUnreadable(partition, image)) {
            return new Blocked("its znode cannot be parsed");
        }
        Assignment assignment = image.assignment(partition);
        if (!assignment.exists() || image.isBeingDeleted(partition.topic())) {
            return new Skipped(
                    topic.isEmpty() || assignment.exists()
                            ? "the topic does not exist or is being deleted"
                            : "the partition does not exist");
        }
        TopicId id = topic.orElseThrow().id();
        if (move.topicId().isPresent() && id.isPresent() && !id.equals(move.topicId())) {
            return new Skipped("the topic was deleted and created again");
        }
        if (assignment.target().equals(move.to())) {
            return assignment.isReassigning() ? new Running(obstacle(move, image)) : arrived(assignment);
        }
        if (image.lacksSpareFor(move.to())) {
            return new Skipped("broker " + move.to().filter(image::isAbandoned).get(0)
                    + " was abandoned, and no other can replace it");
        }
        if (assignment.isReassigning()
                && !(isStuck(partition, image) && assignment.origin().hasSameIds(move.from()))) {
            return takenByOther(assignment);
        }
        Replicas replicas = assignment.origin();
        if (!replicas.hasSameIds(move.from()) && !replicas.hasSameIds(move.to())) {
            return new Skipped("its replicas are now " + replicas + ", not " + move.from());
        }
        Replicas unfit = TieredPlacement.unfitBrokers(image, partition)
                .filter(move.to()::contains)
                .without(replicas);
        if (!unfit.isEmpty()) {
            return new Skipped(TieredPlacement.reason(unfit));
        }
        Optional<String> unsafe =
                accepted.contains(Risk.REFUSED_WRITES) ? Optional.empty() : whyUnsafe(move, assignment, image);
        return unsafe.<MoveState>map(Skipped::new).orElseGet(() -> beforeStart(move, assignment, image));
    }

    /**
     * Whether the move is skipped only because the partition's current reassignment is still copying. If that
     * reassignment were stuck, the move would give it a new target.
     */
    static boolean meetsRunningCopy(Move move, ClusterImage image) {
        Assignment assignment = image.assignment(move.partition());
        return !assignment.adding().isEmpty()
                && assignment.origin().hasSameIds(move.from())
                && of(move, image).equals(takenByOther(assignment));
    }

    static Skipped takenByOther(Assignment assignment) {
        return new Skipped("another client is reassigning it to " + assignment.target());
    }

    /**
     * Whether the partition has a reassignment that cannot end, because a replica of its target is offline, or on an
     * unfit broker.
     */
    static boolean isStuck(PartitionId partition, ClusterImage image) {
        Assignment assignment = image.assignment(partition);
        return assignment.isReassigning()
                && (!assignment.target().stream().allMatch(id -> image.isReplicaOnline(id, partition))
                        || TieredPlacement.unfitBrokers(image, partition).stream()
                                .anyMatch(assignment.target()::contains));
    }

    /**
     * Why a running reassignment must not get this target: an added replica that is in sync may be what keeps the
     * partition writable.
     */
    static Optional<String> dropsNeededCopy(PartitionId partition, Replicas target, ClusterImage image) {
        Assignment assignment = image.assignment(partition);
        Replicas isr = image.state(partition).isr();
        int left = isr.without(assignment.adding().without(target)).size();
        int minIsr =
                Math.min(assignment.origin().size(), MinIsr.highest(assignment.replicas(), partition.topic(), image));
        return left < isr.size() && left < minIsr
                ? Optional.of("it would leave fewer replicas in sync (" + left + ") than min.insync.replicas (" + minIsr
                        + ")")
                : Optional.empty();
    }

    /**
     * Whether the znode of the topic or of the state cannot be parsed, so that the image does not show where a move
     * stands.
     */
    static boolean isUnreadable(PartitionId partition, ClusterImage image) {
        return image.topic(partition.topic()).filter(TopicImage::isUnreadable).isPresent()
                || image.state(partition).isUnreadable();
    }

    private static MoveState arrived(Assignment assignment) {
        return assignment.stopping().isEmpty() ? new Done() : new Running(Optional.empty());
    }

    private static Optional<String> whyUnsafe(Move move, Assignment assignment, ClusterImage image) {
        int minIsr = MinIsr.highest(
                assignment.replicas().union(move.to()), move.partition().topic(), image);
        return violatesMinIsr(assignment.origin(), move.to(), minIsr)
                .or(() -> assignment.isReassigning()
                        ? dropsNeededCopy(move.partition(), move.to(), image)
                        : Optional.empty());
    }

    private static MoveState beforeStart(Move move, Assignment assignment, ClusterImage image) {
        if (assignment.origin().hasSameIds(move.to())) {
            return new Ready();
        }
        Replicas added = move.to().without(assignment.replicas());
        Replicas lagging = move.to().without(image.state(move.partition()).isr());
        Optional<String> reason = added.stream()
                .filter(image.marks()::isDrained)
                .mapToObj(id -> "broker " + id + " is drained")
                .findFirst()
                .or(() -> added.stream()
                        .filter(image.marks()::isInMaintenance)
                        .mapToObj(id -> "broker " + id + " is in maintenance")
                        .findFirst())
                .or(() -> obstacle(move, image))
                .or(() -> RestartCheck.whyNotReassign(move.partition(), move.to(), image))
                .or(() -> assignment.origin().containsAll(move.to()) && !lagging.isEmpty()
                        ? Optional.of("the replica on broker " + lagging.get(0) + " is not in sync")
                        : Optional.empty());
        return reason.<MoveState>map(Blocked::new).orElseGet(Ready::new);
    }

    /**
     * Why this move would weaken or stop {@code acks=all}. Brokers cap the minimum at the number of replicas, the added
     * ones included.
     */
    static Optional<String> violatesMinIsr(Replicas from, Replicas to, int minIsr) {
        if (to.size() < Math.min(minIsr, from.size())) {
            return Optional.of("it would have fewer replicas (" + to.size() + ") than min.insync.replicas (" + minIsr
                    + "); --accept refused-writes overrides this");
        }
        return from.size() < minIsr && !from.containsAll(to)
                ? Optional.of(
                        "it has fewer replicas (" + from.size() + ") than min.insync.replicas (" + minIsr
                                + "), so it would refuse acks=all during the copy; lower the topic's setting first (regent topic alter), or give --accept refused-writes")
                : Optional.empty();
    }

    /**
     * Why the target replicas cannot all get in sync, which a reassignment needs to complete. A failed log directory
     * counts only for a current replica. A move back into a failed directory begins and gets stuck, as in Kafka,
     * because only then do commands and healing see the offline replica and replace it.
     */
    private static Optional<String> obstacle(Move move, ClusterImage image) {
        Replicas unfit = TieredPlacement.unfitBrokers(image, move.partition()).filter(move.to()::contains);
        if (!unfit.isEmpty()) {
            return Optional.of(TieredPlacement.reason(unfit));
        }
        for (int i = 0; i < move.to().size(); i++) {
            int id = move.to().get(i);
            if (!image.isLive(id)) {
                return Optional.of("broker " + id + " is not live");
            }
            boolean isOnline = image.isReplicaOnline(id, move.partition());
            if (isOnline && !image.isReplicaEligible(id, move.partition())) {
                return Optional.of("broker " + id + " is shutting down");
            }
            if (!isOnline && image.assignment(move.partition()).replicas().contains(id)) {
                return Optional.of("the log directory on broker " + id + " has failed");
            }
        }
        return image.state(move.partition()).hasLeader()
                ? Optional.empty()
                : Optional.of("the partition has no leader to copy from");
    }
}
