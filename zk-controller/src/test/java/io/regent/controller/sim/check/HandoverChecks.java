package io.regent.controller.sim.check;

import io.regent.controller.sim.AskedQuestions;
import io.regent.controller.sim.SimBroker;
import io.regent.controller.sim.SimController;
import io.regent.controller.sim.SimNode;
import io.regent.controller.sim.SimProducers;
import io.regent.controller.sim.SimWorld;
import io.regent.controller.sim.Situation;
import io.regent.controller.sim.zookeeper.SimTree;
import io.regent.controller.sim.zookeeper.SimZooKeeper;
import io.regent.metadata.Assignment;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.znode.TopicZnode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * Checks promise (f): a planned change of leader loses no record that was acknowledged with acks=1. Every change by
 * Regent's controller counts as planned unless the leader has failed. The successor must have all such records when the
 * change is committed, and the former leader must acknowledge none afterwards.
 */
public final class HandoverChecks {
    private final SimWorld world;
    private final SafetyChecks znodes;

    /** The changes that the promise covers, by the leadership that they have ended. */
    private final Map<Leadership, Change> promised = new HashMap<>();

    private Map<String, TopicZnode.Content> topicsBefore = Map.of();

    private record Leadership(Uuid topicId, int partition, int leaderEpoch) {}

    /** @param decidedIn the transaction that wrote the state {@code before} */
    private record Change(
            SimController by,
            PartitionId partition,
            PartitionState before,
            long decidedIn,
            SimNode leader,
            SimNode successor) {}

    public HandoverChecks(SimWorld world) {
        this.world = world;
        this.znodes = world.safetyChecks();
    }

    /** A transaction was committed, and {@link SafetyChecks} has seen it. */
    public void agreed(SimZooKeeper.Txn txn) {
        world.nodeOf(txn.session())
                .filter(node -> txn.session() != 0)
                .flatMap(SimNode::regentController)
                .ifPresent(by -> {
                    for (SimTree.Change change : txn.changes()) {
                        znodes.transition(change)
                                .ifPresent(each ->
                                        written(by, each, change.before().mzxid()));
                    }
                });
        topicsBefore = Map.copyOf(znodes.topics());
    }

    private void written(SimController by, SafetyChecks.Transition transition, long decidedIn) {
        PartitionId partition = transition.partition();
        PartitionState before = transition.before();
        PartitionState after = transition.after();
        by.questions().epochBegan(partition, after.leaderEpoch());
        if (before.hasLeader()
                && after.hasLeader()
                && before.leader() != after.leader()
                && !znodes.wasRemovedByHand(partition.topic())) {
            check(new Change(by, partition, before, decidedIn, node(before.leader()), node(after.leader())));
        }
    }

    private void check(Change change) {
        PartitionId partition = change.partition();
        if (!isPromised(change)) {
            return;
        }
        promised.put(
                new Leadership(
                        znodes.uuidOf(partition.topic()),
                        partition.partition(),
                        change.before().leaderEpoch()),
                change);
        List<Integer> written =
                change.leader().usableLog(partition).orElseThrow().records();
        int copied = change.successor().usableLog(partition).orElseThrow().sameAs(written);
        List<Integer> lacking = written.subList(copied, written.size()).stream()
                .filter(SimProducers::hasAcksOne)
                .toList();
        if (lacking.isEmpty()) {
            world.counters().reach(kindOf(change));
        } else {
            lost(change, "the successor lacks " + lacking);
        }
    }

    private boolean isPromised(Change change) {
        return change.leader().knowsHandovers()
                && !hasFailed(change, change.leader())
                && world.suspicions()
                        .earliestVerdictMs(change.by(), change.leader().id())
                        .isEmpty()
                && !hasFailed(change, change.successor())
                && !isCancelledOrRedirected(change)
                && !isStopOfWholeIsr(change);
    }

    private static boolean hasFailed(Change change, SimNode node) {
        return !node.isUp()
                || node.hasLostSessionSince(change.by().informedUntilMs())
                || node.registeredIn() > change.decidedIn()
                || node.usableLog(change.partition()).isEmpty();
    }

    private boolean isCancelledOrRedirected(Change change) {
        PartitionId partition = change.partition();
        Assignment before = topicsBefore.get(partition.topic()).assignments()[partition.partition()];
        Replicas target = znodes.assignment(partition).target();
        return before.isReassigning()
                && !before.target().equals(target)
                && !target.contains(change.leader().id());
    }

    private boolean isStopOfWholeIsr(Change change) {
        return change.before().isr().stream()
                .allMatch(id -> node(id).wasGoneSince(change.by().informedUntilMs()));
    }

    private Situation kindOf(Change change) {
        if (change.leader().isStopping()) {
            return Situation.STOP_WITHOUT_LOSS;
        }
        if (!znodes.isToHold(change.leader().id(), change.partition())) {
            return Situation.REASSIGNMENT_WITHOUT_LOSS;
        }
        return world.storedPlan().marks().isInMaintenance(change.leader().id())
                ? Situation.MAINTENANCE_WITHOUT_LOSS
                : Situation.ELECTION_WITHOUT_LOSS;
    }

    /** A leader has acknowledged a record with acks=1. */
    public void acknowledged(SimNode leader, PartitionId partition, SimBroker.Replica led) {
        Leadership leadership = new Leadership(led.topicId, partition.partition(), led.leaderEpoch);
        Change change = promised.remove(leadership);
        if (change != null && !hasFailed(change, leader)) {
            lost(change, "the former leader acknowledges " + led.log.records().getLast());
        }
        if (led.hasExpiredHold(world.clock().nowMs())) {
            checkNotForgotten(leader, partition);
        }
    }

    /** The limit of a hold is meant for failures. A working controller makes the change or withdraws its question. */
    private void checkNotForgotten(SimNode leader, PartitionId partition) {
        world.activeController()
                .filter(active -> world.canNotify(active, leader)
                        && !znodes.isGoing(partition.topic())
                        && !znodes.wasRemovedByHand(partition.topic()))
                .flatMap(SimNode::regentController)
                .filter(by -> by.questions().isOpenSince(partition, by.informedUntilMs() - 3_000))
                .ifPresent(by -> world.violate("the controller has left the hold of " + partition + " on broker "
                        + leader.id() + " to its limit"));
    }

    private void lost(Change change, String how) {
        SimBroker.Replica led = change.leader().broker().replicas().get(change.partition());
        AskedQuestions questions = change.by().questions();
        if (led != null && led.hasExpiredHold(world.clock().nowMs())) {
            world.counters().reach(Situation.LOSS_AFTER_LIMIT_OF_HOLD);
        } else if (questions.hasWaitedInVainFor(change.leader().id())
                || questions.hasWaitedInVainFor(change.successor().id())) {
            world.counters().reach(Situation.LOSS_WITHOUT_REPORT);
        } else {
            world.violate("the planned change of " + change.partition() + " from " + change.before() + " to leader "
                    + change.successor().id() + " loses records with acks=1: " + how);
        }
    }

    private SimNode node(int id) {
        return world.nodes().get(id);
    }
}
