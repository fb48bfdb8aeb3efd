package io.regent.controller;

import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PlanHead.Risk;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.Optional;
import java.util.Set;

/** Where one move of a plan stands, by the image alone. The executor acts on it, and commands show it. Pure. */
public sealed interface MoveState {

    /** The partition has its planned replicas. */
    record Done() implements MoveState {}

    /** The move is never made. */
    record Skipped(String reason) implements MoveState {}

    /** @param obstacle why it cannot end */
    record Running(Optional<String> obstacle) implements MoveState {}

    /** It cannot begin now, but may later. */
    record Blocked(String reason) implements MoveState {}

    /** It may begin. */
    record Ready() implements MoveState {}

    static MoveState of(Move move, ClusterImage image) {
        return of(move, image, Set.of());
    }

    /** A move from the origin of a {@linkplain #isStuck stuck} reassignment gives it a new target. The copies in that target are kept. */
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
        if (assignment.isReassigning()
                && !(isStuck(partition, image) && assignment.origin().hasSameIds(move.from()))) {
            return takenByOther(assignment);
        }
        Replicas replicas = assignment.origin();
        if (!replicas.hasSameIds(move.from()) && !replicas.hasSameIds(move.to())) {
            return new Skipped("its replicas are now " + replicas + ", not " + move.from());
        }
        Optional<String> unsafe =
                accepted.contains(Risk.REFUSED_WRITES) ? Optional.empty() : whyUnsafe(move, assignment, image);
        return unsafe.<MoveState>map(Skipped::new).orElseGet(() -> beforeStart(move, assignment, image));
    }

    /** Whether the move could give a reassignment a new target, except that the reassignment is copying and not stuck. */
    static boolean meetsRunningCopy(Move move, ClusterImage image) {
        Assignment assignment = image.assignment(move.partition());
        return !assignment.adding().isEmpty()
                && assignment.origin().hasSameIds(move.from())
                && of(move, image).equals(takenByOther(assignment));
    }

    static Skipped takenByOther(Assignment assignment) {
        return new Skipped("another client is reassigning it to " + assignment.target());
    }

    /** Whether the partition has a reassignment that cannot end, because a replica of its target is offline. */
    static boolean isStuck(PartitionId partition, ClusterImage image) {
        Assignment assignment = image.assignment(partition);
        return assignment.isReassigning()
                && !assignment.target().stream().allMatch(id -> image.isReplicaOnline(id, partition));
    }

    /** Why a running reassignment must not get this target: an added replica that is in sync may be what keeps the partition writable. */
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

    /** Whether the znode of the topic or of the state cannot be parsed, so that the image does not show where a move stands. */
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

    /** Why this move would weaken or stop {@code acks=all}. Brokers cap the minimum at the number of replicas, the added ones included. */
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
     * A reassignment ends only when all of its target is in sync. A failed directory counts only for a present replica. A move back into
     * one begins and gets stuck, as in Kafka, because only then do commands and healing see the offline replica and replace it.
     */
    private static Optional<String> obstacle(Move move, ClusterImage image) {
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
