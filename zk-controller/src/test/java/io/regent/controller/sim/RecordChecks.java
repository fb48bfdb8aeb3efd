package io.regent.controller.sim;

import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.metadata.znode.TopicZnode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * Checks that a committed record survives: one that was acknowledged with acks=all, or that a consumer has read. It may be lost if
 * no replica has it any more, where {@link DamagedLogs} excuses it, or by an unclean election that follows the real end of the ISR's
 * sessions.
 */
final class RecordChecks {

    /** The longest time for which a controller may not have seen that a broker is back: it may be paused, or without ZooKeeper. */
    static final long UNSEEN_MS = 30_000;

    private final SimWorld world;
    private final SafetyChecks znodes;
    private final DamagedLogs damagedLogs;
    private final Map<Key, List<Integer>> committed = new HashMap<>();

    /** The leader epoch of the last unclean election. What older leaders still acknowledge is lost by it. */
    private final Map<Key, Integer> uncleanEpochs = new HashMap<>();

    /** When a state with a leader was last written. */
    private final Map<PartitionId, Long> ledMs = new HashMap<>();

    private record Key(Uuid topicId, int partition) {}

    RecordChecks(SimWorld world) {
        this.world = world;
        this.znodes = world.safetyChecks();
        this.damagedLogs = new DamagedLogs(world);
    }

    /** The high watermark of a leader has reached the end of its log. */
    void committed(PartitionId partition, int broker, SimBroker.Replica leader) {
        Key key = new Key(leader.topicId, partition.partition());
        if (leader.leaderEpoch < uncleanEpochs.getOrDefault(key, 0)
                || znodes.wasRemovedByHand(partition.topic(), leader.topicId)) {
            return;
        }
        List<Integer> before = committed.getOrDefault(key, List.of());
        int kept = leader.log.sameAs(before);
        if (kept == leader.log.records().size() && !isCurrent(partition, leader)) {
            // A former leader shows only records that were committed before.
            return;
        }
        if (kept < before.size()) {
            world.violate("committed records of " + partition + " are lost: leader " + broker + " lacks "
                    + before.subList(kept, before.size()));
        }
        committed.put(key, List.copyOf(leader.log.records()));
        damagedLogs.committed(partition, leader.isr, kept < leader.log.records().size());
    }

    private boolean isCurrent(PartitionId partition, SimBroker.Replica leader) {
        PartitionState state = znodes.states().get(partition);
        return state != null && znodes.isOf(partition, leader.topicId) && state.leaderEpoch() == leader.leaderEpoch;
    }

    /** A broker begins to lead. If no controller has noticed its restart, there was no election. */
    void leads(PartitionId partition, int broker, SimBroker.Replica leader) {
        if (isCurrent(partition, leader)) {
            forgetExcusedLoss(partition, broker, leader.isr);
        }
    }

    private void forgetExcusedLoss(PartitionId partition, int leader, Replicas isr) {
        if (!isComplete(leader, partition)
                && damagedLogs.excusesLoss(partition, isr.filter(id -> !isComplete(id, partition)))) {
            world.trace().add("leader " + leader + " of " + partition + " lacks records, as it could in Kafka");
            keepOnlyCopiesOn(partition, Replicas.of(leader));
        }
    }

    private boolean isComplete(int broker, PartitionId partition) {
        List<Integer> records = committed.getOrDefault(key(partition), List.of());
        return usableLog(broker, partition).map(log -> log.sameAs(records)).orElse(0) == records.size();
    }

    /** This broker is dead, and has lost the ends of its logs or all of them. */
    void logsWereDamaged(SimNode broker) {
        znodes.states().keySet().stream()
                .filter(partition -> znodes.assignment(partition).replicas().contains(broker.id()))
                .filter(partition -> !isComplete(broker.id(), partition))
                .forEach(partition -> damagedLogs.add(partition, broker, id -> isComplete(id, partition)));
        copiesWereLost();
    }

    void uncleanElectionsWereRequested() {
        damagedLogs.uncleanElectionsWereRequested();
    }

    void queryWasRefused(PartitionId partition) {
        damagedLogs.queryWasRefused(partition);
    }

    /** Logs were cut, or are out of reach until an operator helps. Records that no replica has any more cannot be kept. */
    void copiesWereLost() {
        znodes.states()
                .keySet()
                .forEach(partition ->
                        keepOnlyCopiesOn(partition, znodes.assignment(partition).replicas()));
    }

    private void keepOnlyCopiesOn(PartitionId partition, Replicas brokers) {
        List<SimLog> logs = brokers.stream()
                .filter(id -> !world.nodes().get(id).hasForgedEpoch())
                .mapToObj(id -> usableLog(id, partition))
                .flatMap(Optional::stream)
                .toList();
        committed.computeIfPresent(
                key(partition),
                (key, records) -> records.subList(
                        0,
                        logs.stream().mapToInt(log -> log.sameAs(records)).max().orElse(0)));
    }

    private Key key(PartitionId partition) {
        return new Key(znodes.uuidOf(partition.topic()), partition.partition());
    }

    private Optional<SimLog> usableLog(int broker, PartitionId partition) {
        SimNode node = world.nodes().get(broker);
        return Optional.ofNullable(node.disk().stored().get(partition))
                .filter(stored -> !stored.isFailed() && znodes.isOf(partition, stored.topicId()))
                .map(SimDisk.Stored::log);
    }

    /** A transaction was committed, and {@link SafetyChecks} has seen it. */
    void agreed(SimZooKeeper.Txn txn) {
        damagedLogs.agreed(txn);
        for (SimTree.Change change : txn.changes()) {
            if (txn.session() == 0 || change.isDeletion()) {
                continue;
            }
            znodes.stateAt(change.path()).ifPresent(partition -> stateWritten(partition, change));
            if (change.isOfData() && SimTree.parent(change.path()).equals(TopicZnode.PARENT)) {
                znodes.states().keySet().stream()
                        .filter(partition -> change.path().equals(TopicZnode.path(partition.topic())))
                        .forEach(this::reassigned);
            }
        }
    }

    /** A reassignment removes replicas for members of the ISR, which may have lost their copies a moment before. */
    private void reassigned(PartitionId partition) {
        Replicas isr = znodes.states().get(partition).isr();
        if (isr.stream()
                .anyMatch(id -> usableLog(id, partition).isEmpty()
                        || (damagedLogs.isDamaged(partition, id) && !isComplete(id, partition)))) {
            keepOnlyCopiesOn(partition, znodes.assignment(partition).target().union(isr));
        }
    }

    private void stateWritten(PartitionId partition, SimTree.Change change) {
        PartitionState after = znodes.states().get(partition);
        Optional<PartitionState> previous = before(partition, change);
        if (after.hasLeader()) {
            previous.filter(before -> !before.isr().contains(after.leader()) && !hasJoinedIsr(partition, before, after))
                    .ifPresent(before -> electedOutsideIsr(partition, before, after));
            previous.filter(before -> before.leaderEpoch() < after.leaderEpoch())
                    .ifPresent(before -> forgetExcusedLoss(partition, after.leader(), before.isr()));
            ledMs.put(partition, world.clock().nowMs());
        }
        previous.ifPresent(before -> damagedLogs.stateChanged(partition, before, after));
    }

    /** The request that adds a replica to the ISR may end a reassignment, and make it the leader in the same write. */
    private boolean hasJoinedIsr(PartitionId partition, PartitionState before, PartitionState after) {
        return before.hasLeader()
                && after.recovery() == LeaderRecovery.RECOVERED
                && znodes.wasRequestedForIsr(partition, before, after.leader());
    }

    /** Whether the log of one broker is a beginning of another's. */
    private boolean hasNothingMore(int broker, int other, PartitionId partition) {
        List<Integer> records =
                usableLog(broker, partition).map(SimLog::records).orElse(List.of());
        return usableLog(other, partition).map(log -> log.sameAs(records)).orElse(0) == records.size();
    }

    private static Optional<PartitionState> before(PartitionId partition, SimTree.Change change) {
        try {
            return change.isOfData()
                    ? Optional.of(PartitionStateZnode.decode(
                            partition, change.before().data(), change.before().version()))
                    : Optional.empty();
        } catch (BadZnodeException e) {
            throw new AssertionError("a controller has overwritten a state that it cannot read", e);
        }
    }

    private void electedOutsideIsr(PartitionId partition, PartitionState before, PartitionState after) {
        long sinceMs = ledMs.getOrDefault(partition, 0L) - UNSEEN_MS;
        Replicas neverGone = before.isr()
                .union(damagedLogs.removedOnSuspicion(partition))
                .filter(id ->
                        !world.nodes().get(id).wasGoneSince(sinceMs) && !hasNothingMore(id, after.leader(), partition));
        if (!neverGone.isEmpty()) {
            world.violate(partition + " gets a leader outside its ISR while the sessions of " + neverGone + " last: "
                    + before + ", then " + after);
        }
        // The state shows an unclean election only if the controller knows that all brokers have Kafka 3.2 or newer.
        if (after.recovery() == LeaderRecovery.RECOVERING || (world.isUncleanAllowed() && world.hasFixedTopics())) {
            if (!world.isUncleanAllowed()) {
                world.violate("unclean leader of " + partition + ": " + before + ", then " + after);
            }
            uncleanEpochs.put(key(partition), after.leaderEpoch());
            keepOnlyCopiesOn(partition, Replicas.of(after.leader()));
        } else if (isComplete(after.leader(), partition)
                && before.isr().stream().noneMatch(id -> isComplete(id, partition))) {
            world.counters().reach(Situation.COMPLETE_LOG_PREFERRED_TO_DAMAGED_ISR);
        }
    }
}
