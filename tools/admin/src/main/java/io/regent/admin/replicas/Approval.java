package io.regent.admin.replicas;

import com.google.common.collect.Maps;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.operations.ClusterBrokers;
import io.regent.admin.output.Output;
import io.regent.common.Printable;
import io.regent.controller.core.plan.MoveState;
import io.regent.controller.core.planner.Layout;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerDisks;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.MinIsrOverrides;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PlanHead;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The part of a plan file that remains to be done in the current cluster. Pure.
 *
 * <p>A move is stored, but listed as waiting, if the partition has no leader, or if a broker of its target is down,
 * drained, in maintenance or has a failed directory. Nothing is stored if the cluster has never known a broker of a
 * target. A file without moves replaces no plan. Under Kafka's controller, or without any, the plan is stored and waits
 * for a Regent controller.
 *
 * @param moves the moves to store, sorted
 * @param inPlace how many entries have their replicas already
 * @param waiting the moves that cannot begin yet
 * @param staying the partitions that remain on a drained broker after these moves
 */
public record Approval(
        List<Move> moves, int inPlace, List<Obstacle> skipped, List<Obstacle> waiting, List<Obstacle> staying) {
    record Obstacle(PartitionId partition, String reason) {}

    /** @throws CommandFailure with the place, if the file names an unknown broker or contradicts itself */
    static Approval of(Reassignment file, ClusterImage image, Function<Move, Set<PlanHead.Risk>> accepted) {
        Set<Integer> known = ClusterBrokers.known(image);
        file.drain().forEach((id, place) -> requireKnown(id, known, place));
        List<Move> moves = new ArrayList<>();
        List<Obstacle> skipped = new ArrayList<>();
        List<Obstacle> waiting = new ArrayList<>();
        for (Reassignment.Entry entry : file.entries()) {
            entry.replicas().stream().forEach(id -> requireKnown(id, known, entry.place()));
            Assignment present = image.assignment(entry.partition());
            Move move = move(entry, present, image);
            MoveState state = MoveState.of(move, image, accepted.apply(move));
            if (state instanceof MoveState.Skipped skip) {
                skipped.add(new Obstacle(move.partition(), skip.reason()));
            } else if (present.isReassigning() || !present.replicas().equals(move.to())) {
                requireNoCopyToDrained(move, file.drain().keySet(), entry.place());
                moves.add(move);
                if (state instanceof MoveState.Blocked blocked) {
                    waiting.add(new Obstacle(move.partition(), blocked.reason()));
                }
            }
        }
        return new Approval(
                moves,
                file.entries().size() - moves.size() - skipped.size(),
                skipped,
                waiting,
                staying(moves, file.drain().keySet(), image));
    }

    /**
     * Takes over the replaced plan's running moves that the file omits, because they would otherwise copy without a
     * throttle. Stuck moves are reverted and the others continue. A move that cannot be reverted is listed as skipped.
     */
    Approval replacing(List<Move> unsettled, ClusterImage image) {
        SortedMap<PartitionId, Move> all = new TreeMap<>(Maps.uniqueIndex(moves, Move::partition));
        List<Obstacle> left = new ArrayList<>(skipped);
        for (Move old : unsettled) {
            if (!all.containsKey(old.partition()) && MoveState.of(old, image) instanceof MoveState.Running) {
                Move next = MoveState.isStuck(old.partition(), image)
                        ? new Move(old.partition(), old.topicId(), old.from(), old.from(), old.bytes())
                        : old;
                if (MoveState.of(next, image) instanceof MoveState.Skipped skip) {
                    left.add(new Obstacle(
                            old.partition(),
                            "its stuck move to " + old.to() + " needs a new target, and is not reverted: "
                                    + skip.reason()));
                } else {
                    all.put(old.partition(), next);
                }
            }
        }
        return new Approval(List.copyOf(all.values()), inPlace, left, waiting, staying);
    }

    /** Whether the cluster is as the file wants it, once the moves are made. */
    public boolean isComplete() {
        return skipped.isEmpty() && staying.isEmpty();
    }

    /**
     * Guards against unsafe moves when the brokers' {@code min.insync.replicas} is unknown.
     *
     * @param gap what could not be read, and why
     * @throws CommandFailure if a move lowers the number of replicas of a topic that has no such setting of its own
     */
    void requireNoReductionBelowUnknownMinIsr(ClusterImage image, String gap) {
        for (Move move : moves) {
            boolean hasOwnSetting = image.topic(move.partition().topic())
                    .filter(topic -> MinIsrOverrides.in(topic.config()).isPresent())
                    .isPresent();
            if (move.to().size() < move.from().size() && !hasOwnSetting) {
                throw new CommandFailure(Printable.of(move.partition() + " would have fewer replicas, and " + gap
                        + " cannot be read; nothing was stored (--accept refused-writes overrides this)"));
            }
        }
    }

    /** Finds the partitions that would remain on a drained broker, such as those of a topic created after the plan. */
    private static List<Obstacle> staying(List<Move> moves, Set<Integer> drain, ClusterImage image) {
        if (drain.isEmpty()) {
            return List.of();
        }
        Map<PartitionId, Replicas> targets = moves.stream().collect(Collectors.toMap(Move::partition, Move::to));
        List<Obstacle> staying = new ArrayList<>();
        for (Layout.Partition each : Layout.of(image, Map.of()).partitions()) {
            Replicas kept = targets.getOrDefault(each.id(), each.replicas()).filter(drain::contains);
            if (!kept.isEmpty()) {
                staying.add(new Obstacle(each.id(), "it stays on " + Output.brokers(kept.toList())));
            }
        }
        return List.copyOf(staying);
    }

    /** Builds the move for an entry. Fields that Kafka's file format lacks are taken from the cluster. */
    private static Move move(Reassignment.Entry entry, Assignment present, ClusterImage image) {
        TopicId id = entry.topicId().isPresent()
                ? entry.topicId()
                : image.topic(entry.partition().topic()).map(TopicImage::id).orElse(TopicId.NONE);
        return new Move(
                entry.partition(),
                id,
                entry.from().isEmpty() ? present.origin() : entry.from(),
                entry.replicas(),
                entry.bytes());
    }

    private static void requireKnown(int id, Set<Integer> known, Place place) {
        if (!known.contains(id)) {
            throw place.failure(
                    "the cluster has no broker " + id + ", only " + Output.brokers(known) + "; nothing was stored");
        }
    }

    /** Rejects a move to a broker that the same file drains, because that move would wait forever. */
    private static void requireNoCopyToDrained(Move move, Set<Integer> drain, Place place) {
        Replicas drained = move.added().filter(drain::contains);
        if (!drained.isEmpty()) {
            throw place.failure(move.partition() + " is copied to broker " + drained.get(0)
                    + ", which the same file drains; nothing was stored");
        }
    }

    /** Each move with the size of its largest replica, where a broker reports one. */
    List<Move> movesWithSizes(Map<Integer, BrokerDisks> disks) {
        return moves.stream()
                .map(move -> {
                    long bytes = move.from().toList().stream()
                            .filter(disks::containsKey)
                            .map(id -> disks.get(id).logBytes().get(move.partition()))
                            .filter(Objects::nonNull)
                            .max(Long::compare)
                            .orElse(move.bytes());
                    return new Move(move.partition(), move.topicId(), move.from(), move.to(), bytes);
                })
                .toList();
    }
}
