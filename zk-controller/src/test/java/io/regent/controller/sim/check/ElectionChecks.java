package io.regent.controller.sim.check;

import io.regent.controller.sim.SimBroker;
import io.regent.controller.sim.SimController;
import io.regent.controller.sim.SimLog;
import io.regent.controller.sim.SimNode;
import io.regent.controller.sim.SimWorld;
import io.regent.controller.sim.Situation;
import io.regent.controller.sim.zookeeper.SimTree;
import io.regent.controller.sim.zookeeper.SimZooKeeper;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.KnownBrokersZnode;
import io.regent.metadata.znode.PartitionStateZnode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Checks promises (b) and (c) for each state that Regent's controller writes: Kafka's controller could write it with
 * shorter sessions, and a verdict leaves enough members that have answered since. The checks use the world's sessions,
 * logs and messages, and nothing of the controller's image.
 */
public final class ElectionChecks {

    private final SimWorld world;
    private final SafetyChecks znodes;

    /** Each log as it was when its end was last queried. Its broker may have crashed before the election is written. */
    private final Map<Replica, SimLog> queriedLogs = new HashMap<>();

    private final Map<PartitionId, Long> queriedMs = new HashMap<>();
    private KnownBrokers handled = KnownBrokers.NONE;
    /** How many terms had begun when {@link #handled} was written. */
    private int handledAfterTerms;

    private long uncleanRequestedMs = Long.MIN_VALUE;

    private record Replica(PartitionId partition, int broker) {}

    private record Write(SimController by, PartitionId partition, PartitionState before, PartitionState after) {}

    public ElectionChecks(SimWorld world) {
        this.world = world;
        this.znodes = world.safetyChecks();
    }

    public void queried(PartitionId partition, int broker, SimLog log) {
        queriedLogs.put(new Replica(partition, broker), log.copy());
        queriedMs.put(partition, world.clock().nowMs());
    }

    public void uncleanElectionsWereRequested() {
        uncleanRequestedMs = world.clock().nowMs();
    }

    /** A transaction was committed, and {@link SafetyChecks} has seen it. */
    public void agreed(SimZooKeeper.Txn txn) {
        Optional<SimController> writer =
                world.nodeOf(txn.session()).filter(node -> txn.session() != 0).flatMap(SimNode::regentController);
        for (SimTree.Change change : txn.changes()) {
            writer.ifPresent(by -> znodes.transition(change)
                    .filter(each -> !znodes.wasRemovedByHand(each.partition().topic()))
                    .ifPresent(each -> check(new Write(by, each.partition(), each.before(), each.after()))));
        }
        txn.changes().stream()
                .filter(change -> change.path().equals(KnownBrokersZnode.PATH))
                .forEach(change -> registrationsHandled(knownBrokers(change)));
    }

    /** One write may both grant a leader's request and apply the rules to the requested ISR. */
    private void check(Write write) {
        List<Replicas> origins = new ArrayList<>(znodes.requestedIsrs(write.partition(), write.before()));
        origins.add(write.before().isr());
        if (origins.stream().allMatch(isr -> objection(write, isr).isPresent())) {
            world.violate(objection(write, write.before().isr()).orElseThrow() + " in " + write.partition() + ": "
                    + write.before() + ", then " + write.after());
        }
        Replicas removed = write.before().isr().without(write.after().isr());
        removed.filter(znodes.assignment(write.partition()).target()::contains).stream()
                .filter(id -> origins.stream().allMatch(isr -> isr.contains(id)))
                .filter(id -> !hasFailed(write, id) && isSuspected(write, id))
                .forEach(id -> world.diskChecks()
                        .leftEarly(write.partition(), id, write.after().leaderEpoch()));
    }

    /** Why the written state cannot follow from this ISR; empty if it can. */
    private Optional<String> objection(Write write, Replicas isr) {
        PartitionState after = write.after();
        // A replica that a reassignment has removed stays in the znode until its broker has stopped it.
        Replicas target = znodes.assignment(write.partition()).target();
        Replicas assigned = target.containsAll(after.isr()) ? isr.filter(target::contains) : isr;
        if (!write.before().hasLeader() && after.hasLeader() && skipsComparison(write)) {
            return Optional.of(
                    "crashed broker " + after.leader() + " leads with a shorter log, without a comparison or a wait");
        }
        Replicas survivors = assigned.filter(id -> !hasFailed(write, id));
        if (!isr.containsAll(after.isr())) {
            return after.isr().equals(Replicas.of(after.leader()))
                    ? objectionToOutsider(write, survivors)
                    : Optional.of("the controller adds a member to the ISR");
        }
        if (!after.hasLeader() && survivors.stream().anyMatch(id -> !isSuspected(write, id))) {
            return Optional.of("none of the healthy members " + survivors + " leads");
        }
        if (after.hasLeader() && after.isr().stream().anyMatch(id -> isKnownToBeGone(write, id))) {
            return Optional.of("a broker without a session stays in the ISR");
        }
        return survivors.without(after.isr()).stream()
                .mapToObj(id -> objectionToVerdict(write, id))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /**
     * Rules 4 and 5: whether a crashed broker is elected at once and without any query, although another replica has
     * more.
     */
    private boolean skipsComparison(Write write) {
        SimNode leader = world.nodes().get(write.after().leader());
        SimBroker.Replica replica = leader.broker().replicas().get(write.partition());
        long nowMs = world.clock().nowMs();
        boolean isKnownAsCrashed = !leader.role().isKafka()
                && leader.isRunning()
                && leader.hadCrashTagSince(nowMs)
                && replica != null
                && !replica.hasCaughtUp;
        return isKnownAsCrashed
                && !isUncleanRequested(write)
                && nowMs - leader.startedMs() < SimController.RECOVERY_TIMEOUT_MS
                && queriedMs.getOrDefault(write.partition(), Long.MIN_VALUE) < leader.startedMs()
                && znodes.assignment(write.partition()).replicas().toList().stream()
                        .flatMap(id -> world.nodes().get(id).usableLog(write.partition()).stream())
                        .anyMatch(log -> log.hasMoreThan(replica.log));
    }

    private boolean isUncleanRequested(Write write) {
        return uncleanRequestedMs >= write.by().informedUntilMs() - SimController.UNSEEN_MS;
    }

    /** Whether Kafka's rule takes this member out of the ISR, as far as the controller can know. */
    private boolean hasFailed(Write write, int id) {
        SimNode node = world.nodes().get(id);
        return node.wasGoneSince(write.by().informedUntilMs())
                || !handled.has(id, node.registeredIn())
                || node.usableLog(write.partition()).isEmpty()
                || (!write.before().hasLeader() && hasCrashTag(write, id));
    }

    private boolean hasCrashTag(Write write, int id) {
        return world.nodes().get(id).hadCrashTagSince(write.by().informedUntilMs())
                || handled.entry(id).flatMap(KnownBrokers.Entry::crashed).orElse(false);
    }

    /** Whether the broker has rebooted or got a new disk, and ZooKeeper still has the note of that. */
    boolean isNotedAsLost(int id) {
        return handled.entry(id)
                        .filter(entry -> entry.storageId().equals(KnownBrokers.LOST_STORAGE))
                        .isPresent()
                && world.nodes().get(id).disk().storageId() > 0;
    }

    private boolean isKnownToBeGone(Write write, int id) {
        return world.nodes().get(id).hasHadNoSessionSince(write.by().informedUntilMs());
    }

    private boolean isSuspected(Write write, int id) {
        return world.suspicions().earliestVerdictMs(write.by(), id).isPresent();
    }

    private Optional<String> objectionToVerdict(Write write, int removed) {
        OptionalLong verdictMs = world.suspicions().earliestVerdictMs(write.by(), removed);
        if (verdictMs.isEmpty()) {
            return Optional.of("broker " + removed + " leaves the ISR without a failure or a verdict");
        }
        if (world.suspicions().isUnconfirmed(write.by(), removed)) {
            return Optional.of("broker " + removed + " leaves the ISR although no other node has answered since");
        }
        boolean isDead = world.suspicions().isDeathProven(write.by(), removed);
        Replicas answered =
                write.after().isr().filter(id -> write.by().peers().hasAnsweredSince(id, verdictMs.getAsLong()));
        if (answered.size() < Math.max(world.minIsr(), isDead ? 1 : 2)) {
            return Optional.of("only " + answered + " have answered since the " + (isDead ? "death" : "silence")
                    + " of broker " + removed);
        }
        world.counters().reach(isDead ? Situation.ISR_SHRUNK_AFTER_DEATH : Situation.ISR_SHRUNK_AFTER_SILENCE);
        return Optional.empty();
    }

    private Optional<String> objectionToOutsider(Write write, Replicas survivors) {
        // A requested election may wait for logs, and does not wait for the sessions of suspected members.
        boolean isRequested = isUncleanRequested(write);
        if (survivors.stream().anyMatch(id -> !isRequested || !isSuspected(write, id))) {
            return Optional.of("a replica outside the ISR leads while the sessions of " + survivors + " last");
        }
        if (world.isUncleanElection(write.after())) {
            return Optional.empty();
        }
        if (write.after().recovery() == LeaderRecovery.RECOVERING) {
            return Optional.of("an election is unclean although that is not allowed");
        }
        return write.before().isr().stream().anyMatch(id -> hasCrashTag(write, id) && leaderHasMoreThan(write, id))
                ? Optional.empty()
                : Optional.of("a replica outside the ISR leads without containing the log of a crashed member");
    }

    private boolean leaderHasMoreThan(Write write, int member) {
        int leader = write.after().leader();
        SimLog replaced = world.nodes().get(member).usableLog(write.partition()).orElseGet(SimLog::new);
        return Stream.concat(
                        world.nodes().get(leader).usableLog(write.partition()).stream(),
                        Stream.ofNullable(queriedLogs.get(new Replica(write.partition(), leader))))
                .anyMatch(log -> log.hasMoreThan(replaced));
    }

    private static KnownBrokers knownBrokers(SimTree.Change change) {
        try {
            return change.isDeletion()
                    ? KnownBrokers.NONE
                    : KnownBrokersZnode.decode(change.after().data());
        } catch (BadZnodeException e) {
            return KnownBrokers.NONE;
        }
    }

    /** Kafka's controller misses a restart between two terms, and so does Regent's after a term of Kafka's. */
    private void registrationsHandled(KnownBrokers now) {
        int epochs = now.controllerEpoch() - handled.controllerEpoch();
        // After an operator has restored an older epoch, several terms have the same one, and the record is void.
        boolean isSameOrNextTerm = (epochs == 0 || epochs == 1) && znodes.terms() - handledAfterTerms <= epochs;
        for (SimNode node : world.nodes().values()) {
            boolean handlesCrash = now.has(node.id(), node.registeredAfterCrashIn())
                    && handled.entry(node.id()).isPresent()
                    && !handled.has(node.id(), node.registeredAfterCrashIn());
            if (handlesCrash && isSameOrNextTerm) {
                znodes.states().forEach((partition, state) -> checkDecidedSinceCrash(node, partition, state));
            }
        }
        handled = now;
        handledAfterTerms = znodes.terms();
    }

    private void checkDecidedSinceCrash(SimNode node, PartitionId partition, PartitionState state) {
        boolean isManaged = !znodes.isGoing(partition.topic()) && !znodes.wasRemovedByHand(partition.topic());
        boolean isUnchanged = world.zooKeeper()
                .agreed()
                .get(PartitionStateZnode.path(partition))
                .filter(znode -> znode.mzxid() < node.registeredAfterCrashIn())
                .isPresent();
        // As in Kafka, a crash is not handled again after the repair of a znode that has hidden the replica.
        boolean isVisible = isManaged && !znodes.wasUnreadable(partition);
        if (isVisible && isUnchanged && state.hasLeader() && state.isr().contains(node.id())) {
            world.violate("broker " + node.id() + " keeps its role in " + partition + " after a crash: " + state);
        }
    }
}
