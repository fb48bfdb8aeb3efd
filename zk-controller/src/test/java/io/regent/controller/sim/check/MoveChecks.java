package io.regent.controller.sim.check;

import io.regent.controller.sim.PlanEvent;
import io.regent.controller.sim.SimWorld;
import io.regent.controller.sim.zookeeper.SimTree;
import io.regent.controller.sim.zookeeper.SimZooKeeper;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.Replicas;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.KnownBrokersZnode;
import io.regent.metadata.znode.ReassignPartitionsZnode;
import io.regent.metadata.znode.TopicZnode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.helpers.MessageFormatter;

/**
 * Checks each change of an assignment against the approved plan, the requests of clients and the marks. It knows
 * nothing of the executor.
 */
public final class MoveChecks {
    private final SimWorld world;
    private final SafetyChecks znodes;

    /** As they were before the transaction that is being checked. */
    private Map<String, TopicZnode.Content> topics = Map.of();

    private final Map<PartitionId, Replicas> isrs = new HashMap<>();

    private final SortedMap<PartitionId, Running> running = new TreeMap<>();

    /** The replicas before the running reassignment, whichever client has begun it. */
    private final Map<PartitionId, Replicas> formerOrders = new HashMap<>();

    /** What a tool last wrote into {@code /admin/reassign_partitions}. */
    private Map<PartitionId, Replicas> ordered = Map.of();

    /**
     * Until a broker has reported {@code min.insync.replicas}, the controller moves replicas without regard to it, as
     * Kafka's does.
     */
    private int minIsr = 1;

    /** A move that the plan has begun, and whose removed replicas are still in the topic's znode. */
    private static final class Running {
        final Move move;

        /** Whether a controller has seen it unable to advance, so that it may have begun another in its place. */
        boolean hasStalled;

        boolean targetHadMinIsr;

        /** The replicas that have been in sync. One that falls behind later is an ordinary follower. */
        Replicas copied = Replicas.NONE;

        Running(Move move) {
            this.move = move;
        }
    }

    /** A move with the head of its plan. */
    private record Approved(PlanHead head, Move move) {}

    public MoveChecks(SimWorld world) {
        this.world = world;
        this.znodes = world.safetyChecks();
    }

    public List<PartitionId> moving() {
        return List.copyOf(running.keySet());
    }

    /** Whether this broker copies the partition for the plan. */
    public boolean isCopying(PartitionId partition, int broker) {
        Running each = running.get(partition);
        return each != null
                && znodes.assignment(partition).adding().contains(broker)
                && !each.copied.union(isr(partition)).contains(broker);
    }

    private Replicas isr(PartitionId partition) {
        PartitionState state = znodes.states().get(partition);
        return state == null ? Replicas.NONE : state.isr();
    }

    /** The event loop of an active controller has run once. */
    public void turned(ClusterImage image) {
        world.maintenanceChecks().turned(image, minIsr);
        noteStalled(image);
    }

    private void noteStalled(ClusterImage image) {
        running.forEach((partition, each) ->
                each.hasStalled |= !image.state(partition).hasLeader()
                        || each.move.to().stream().anyMatch(id -> !image.isReplicaEligible(id, partition)));
    }

    /** A transaction was committed, and {@link SafetyChecks} has seen it. */
    public void agreed(SimZooKeeper.Txn txn) {
        boolean isOfTopics = false;
        for (SimTree.Change change : txn.changes()) {
            isOfTopics |= change.path().startsWith(TopicZnode.PARENT);
            if (change.isCreation() && change.path().equals(ReassignPartitionsZnode.PATH)) {
                noteOrders(change.after().data());
            } else if (change.isOfData() && change.path().equals(KnownBrokersZnode.PATH)) {
                noteMinIsr(change.after().data());
            }
        }
        world.counters()
                .countIf(znodes.termBegan() == txn.zxid() && !running.isEmpty(), PlanEvent.TAKEOVER_DURING_MOVE);
        if (!isOfTopics) {
            return;
        }
        topics.keySet().stream().filter(name -> znodes.topic(name).isEmpty()).forEach(this::forget);
        znodes.topics().forEach((name, content) -> topicChanged(name, content, txn.session() == 0));
        running.forEach((partition, each) -> {
            each.targetHadMinIsr |= hasMinIsr(isr(partition), each.move.to());
            each.copied = each.copied.union(isr(partition));
        });
        topics = new TreeMap<>(znodes.topics());
        isrs.clear();
        znodes.states().forEach((partition, state) -> isrs.put(partition, state.isr()));
    }

    private void noteOrders(byte[] data) {
        try {
            ordered = ReassignPartitionsZnode.decode(data);
        } catch (BadZnodeException e) {
            world.violate(e.getMessage());
        }
    }

    private void noteMinIsr(byte[] data) {
        try {
            boolean isKnown = KnownBrokersZnode.decode(data).brokers().values().stream()
                    .anyMatch(broker -> broker.minIsr() != KnownBrokers.UNKNOWN_MIN_ISR);
            minIsr = isKnown ? world.minIsr() : 1;
        } catch (BadZnodeException e) {
            world.violate(e.getMessage());
        }
    }

    private void forget(String topic) {
        world.maintenanceChecks().forget(topic);
        world.counters()
                .countIf(
                        running.keySet().removeIf(partition -> partition.topic().equals(topic)),
                        PlanEvent.TOPIC_DELETED_DURING_MOVE);
        formerOrders.keySet().removeIf(partition -> partition.topic().equals(topic));
    }

    private void topicChanged(String name, TopicZnode.Content after, boolean byHand) {
        TopicZnode.Content before = topics.get(name);
        if (before != null && !before.id().equals(after.id())) {
            // A write for a topic that was removed by hand has reached the next one of its name.
            forget(name);
            return;
        }
        for (int number = 0; !byHand && number < after.assignments().length; number++) {
            PartitionId partition = new PartitionId(name, number);
            if (before == null || number >= before.assignments().length) {
                placed(partition, after.assignments()[number].replicas());
            } else if (!before.assignments()[number].equals(after.assignments()[number])) {
                assignmentChanged(partition, before.assignments()[number], after.assignments()[number]);
            }
        }
    }

    private void placed(PartitionId partition, Replicas replicas) {
        List<Set<Integer>> barred = world.openRequests().barredFrom(partition.topic());
        if (!barred.isEmpty() && barred.stream().noneMatch(Set::isEmpty)) {
            world.counters().count(PlanEvent.PLACED_BESIDE_DRAINED_BROKER);
            check(
                    barred.stream().anyMatch(drained -> replicas.stream().noneMatch(drained::contains)),
                    "{} is placed on {}, although {} are drained",
                    partition,
                    replicas,
                    barred);
        }
    }

    private void assignmentChanged(PartitionId partition, Assignment before, Assignment after) {
        world.maintenanceChecks().assignmentChanged(partition, after);
        Replicas target = after.target();
        if (target.equals(before.target())) {
            advanced(partition, before, after);
            return;
        }
        Optional<Running> replaced = Optional.ofNullable(running.remove(partition));
        Optional<Replicas> former = Optional.ofNullable(formerOrders.remove(partition));
        boolean isBack =
                before.isReassigning() && after.adding().isEmpty() && target.hasSameIds(former.orElse(before.origin()));
        List<Approved> approved = world.storedPlan().executable().stream()
                .flatMap(plan -> plan.moves().stream()
                        .filter(move -> move.partition().equals(partition))
                        .map(move -> new Approved(plan.head(), move)))
                .toList();
        Optional<Approved> toTarget = approved.stream()
                .filter(each -> each.move().to().equals(target))
                .findFirst();
        Optional<Move> cancelled = approved.stream()
                .filter(each -> each.head().command() == PlanHead.Command.CANCEL)
                .map(Approved::move)
                .findFirst();
        if (target.equals(ordered.get(partition)) || world.openRequests().reassigns(partition, Optional.of(target))) {
            world.counters().countIf(replaced.isPresent(), PlanEvent.MOVE_CHANGED_BY_CLIENT);
        } else if (isBack && world.openRequests().reassigns(partition, Optional.empty())) {
            world.counters().countIf(replaced.isPresent(), PlanEvent.MOVE_CHANGED_BY_CLIENT);
            checkOrder(partition, former, before, target);
        } else if (isCorrection(partition, before, after)) {
            world.counters().count(PlanEvent.PLACEMENT_CORRECTED);
        } else if (isBack && cancelled.isPresent() && (toTarget.isEmpty() || former.equals(Optional.of(target)))) {
            cancelled(cancelled.get(), before, target);
            checkOrder(partition, former, before, target);
        } else if (toTarget.isPresent()) {
            begun(toTarget.get().head(), toTarget.get().move(), before, after);
        } else if (cancelled.isPresent() && SafetyChecks.keepsCopies(before, after)) {
            check(
                    isr(partition).containsAll(target),
                    "the cancel of {} keeps {}, which are not all in sync",
                    cancelled.get(),
                    target);
            cancelled(cancelled.get(), before, target);
        } else {
            check(
                    false,
                    "{} goes from {} to {}, which neither a client nor the plan asks for: {}",
                    partition,
                    before,
                    after,
                    approved);
        }
        // With replicas to remove and none to add, the znode does not show whether a reassignment still runs.
        if (after.isReassigning() && !isBack) {
            (before.isReassigning() ? former.filter(any -> !before.adding().isEmpty()) : Optional.of(before.replicas()))
                    .ifPresent(order -> formerOrders.put(partition, order));
        }
    }

    /** Whether drained brokers are replaced in a partition that a tool has created, before it has a state. */
    private boolean isCorrection(PartitionId partition, Assignment before, Assignment after) {
        Replicas replaced = before.replicas().without(after.replicas());
        return !isrs.containsKey(partition)
                && !after.isReassigning()
                && after.replicas().size() == before.replicas().size()
                && !replaced.isEmpty()
                && replaced.stream().allMatch(world.storedPlan()::wasDrainedRecently);
    }

    private void checkOrder(PartitionId partition, Optional<Replicas> former, Assignment before, Replicas target) {
        former.ifPresent(order -> {
            check(target.equals(order), "{} had the replicas {}, and has {} after a cancel", partition, order, target);
            world.counters().countIf(!order.equals(before.origin()), PlanEvent.ORDER_RESTORED);
        });
    }

    private void begun(PlanHead head, Move move, Assignment before, Assignment after) {
        PartitionId partition = move.partition();
        boolean hasNewTarget = before.isReassigning() && before.origin().hasSameIds(move.from());
        Replicas old = hasNewTarget ? before.origin() : before.target();
        boolean reorders = old.hasSameIds(move.to());
        check(
                hasNewTarget || (before.adding().isEmpty() && (reorders || old.hasSameIds(move.from()))),
                "{} begins at {}",
                move,
                before);
        world.counters().countIf(hasNewTarget, PlanEvent.MOVE_GETS_NEW_TARGET);
        check(
                move.topicId().equals(topics.get(partition.topic()).id()),
                "{} is made in a later topic of that name",
                move);
        check(
                !world.storedPlan().isHaltKnown(),
                "{} begins although the controller knows of the command {}",
                move,
                head.command());
        check(
                move.to().size() >= Math.min(minIsr, old.size()),
                "{} leaves fewer replicas than min.insync.replicas",
                move);
        Replicas isr = isrs.getOrDefault(partition, Replicas.NONE);
        check(
                !hasMinIsr(isr, old.union(before.adding())) || hasMinIsr(isr, old.union(move.to())),
                "the start of {} takes the ISR {} below min.insync.replicas",
                move,
                isr);
        world.counters().count(reorders ? PlanEvent.MOVE_OF_ORDER_ONLY : PlanEvent.MOVE_BEGUN);
        world.counters().countIf(old.size() != move.to().size(), PlanEvent.MOVE_TO_OTHER_REPLICATION_FACTOR);
        if (reorders) {
            return;
        }
        Running begun = new Running(move);
        begun.targetHadMinIsr = hasMinIsr(isr, move.to());
        running.put(partition, begun);
        world.activeController()
                .ifPresent(active -> noteStalled(active.loop().status().image()));
        after.adding().without(before.adding()).stream().forEach(broker -> checkCopies(head, broker));
        if (head.bytesPerSecond().isPresent() && !after.adding().isEmpty()) {
            world.throttleChecks().moveBegins(move);
        }
    }

    private void checkCopies(PlanHead head, int broker) {
        // The replicas of a topic that is being deleted are stopped, although their assignment stays for a while.
        List<PartitionId> copies = running.keySet().stream()
                .filter(partition -> !world.safetyChecks().isGoing(partition.topic()))
                .filter(partition -> !running.get(partition).hasStalled && isCopying(partition, broker))
                .toList();
        check(
                copies.size() <= head.movesPerBroker(),
                "broker {} copies {} at once, and the plan allows {}",
                broker,
                copies,
                head.movesPerBroker());
        world.counters().countIf(copies.size() == head.movesPerBroker(), PlanEvent.MOVE_AT_LIMIT_OF_BROKER);
    }

    private void advanced(PartitionId partition, Assignment before, Assignment after) {
        Running each = running.get(partition);
        if (each != null) {
            boolean hasMinIsr = hasMinIsr(isr(partition), each.move.to());
            boolean endsCopy = !before.adding().isEmpty() && after.adding().isEmpty();
            check(
                    hasMinIsr || (!endsCopy && (after.isReassigning() || each.targetHadMinIsr)),
                    "{} ends with the ISR {}",
                    each.move,
                    isr(partition));
        }
        if (!after.isReassigning()) {
            formerOrders.remove(partition);
            world.counters().countIf(running.remove(partition) != null, PlanEvent.MOVE_ENDED);
        }
    }

    private void cancelled(Move move, Assignment before, Replicas target) {
        Replicas isr = isrs.getOrDefault(move.partition(), Replicas.NONE);
        check(
                !hasMinIsr(isr, before.replicas()) || hasMinIsr(isr.union(isr(move.partition())), target),
                "the cancel of {} takes the ISR {} below min.insync.replicas",
                move,
                isr);
        world.counters().count(PlanEvent.MOVE_CANCELLED);
    }

    /**
     * Nothing may be copied without its throttle. A cancellation may leave a move that is stuck, if the status names
     * it.
     */
    public void planEnded(PlanStatus status) {
        running.keySet()
                .forEach(partition -> check(
                        znodes.assignment(partition).adding().isEmpty()
                                || znodes.isGoing(partition.topic())
                                || (running.get(partition).hasStalled
                                        && status.notes().stream()
                                                .anyMatch(note -> note.startsWith(partition + " cannot return"))),
                        "the plan ends while {} is being copied",
                        partition));
        running.clear();
    }

    /** Whether a leader with these replicas accepts acks=all. */
    private boolean hasMinIsr(Replicas isr, Replicas replicas) {
        return isr.filter(replicas::contains).size() >= Math.min(minIsr, replicas.size());
    }

    private void check(boolean holds, String what, Object... about) {
        if (!holds) {
            world.violate(MessageFormatter.arrayFormat(what, about).getMessage());
        }
    }
}
