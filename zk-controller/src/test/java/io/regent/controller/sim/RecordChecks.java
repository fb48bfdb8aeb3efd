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
 * Checks that a record which was acknowledged with acks=all survives for as long as any replica has it. The only exception is an
 * unclean election, which must follow the real end of the ISR's sessions.
 */
final class RecordChecks {

    /** The longest time for which a controller may not have seen that a broker is back: it may be paused, or without ZooKeeper. */
    static final long UNSEEN_MS = 30_000;

    private final SimWorld world;
    private final SafetyChecks znodes;
    private final Map<Key, List<Integer>> acknowledged = new HashMap<>();

    /** The leader epoch of the last unclean election. What older leaders still acknowledge is lost by it. */
    private final Map<Key, Integer> uncleanEpochs = new HashMap<>();

    /** When a state with a leader was last written. */
    private final Map<PartitionId, Long> ledMs = new HashMap<>();

    private record Key(Uuid topicId, int partition) {}

    RecordChecks(SimWorld world) {
        this.world = world;
        this.znodes = world.safetyChecks();
    }

    /** A leader acknowledges the last record of its log, and so all before it. */
    void acknowledged(PartitionId partition, int broker, SimBroker.Replica leader) {
        Key key = new Key(leader.topicId, partition.partition());
        if (leader.leaderEpoch < uncleanEpochs.getOrDefault(key, 0)
                || znodes.wasRemovedByHand(partition.topic(), leader.topicId)) {
            return;
        }
        List<Integer> before = acknowledged.getOrDefault(key, List.of());
        int kept = leader.log.sameAs(before);
        if (kept < before.size()) {
            world.violate("acknowledged records of " + partition + " are lost: leader " + broker + " lacks "
                    + before.subList(kept, before.size()));
        }
        acknowledged.put(key, List.copyOf(leader.log.records()));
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
        acknowledged.computeIfPresent(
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
                .anyMatch(id -> usableLog(id, partition).map(SimLog::isCut).orElse(true))) {
            keepOnlyCopiesOn(partition, znodes.assignment(partition).target().union(isr));
        }
    }

    private void stateWritten(PartitionId partition, SimTree.Change change) {
        PartitionState after = znodes.states().get(partition);
        if (!after.hasLeader()) {
            return;
        }
        before(partition, change)
                .filter(before -> !before.isr().contains(after.leader()) && !hasJoinedIsr(partition, before, after))
                .ifPresent(before -> electedOutsideIsr(partition, before, after));
        ledMs.put(partition, world.clock().nowMs());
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
                .filter(id ->
                        !world.nodes().get(id).wasGoneSince(sinceMs) && !hasNothingMore(id, after.leader(), partition));
        if (!neverGone.isEmpty()) {
            world.violate(partition + " gets a leader outside its ISR while the sessions of " + neverGone + " last: "
                    + before + ", then " + after);
        }
        if (after.recovery() == LeaderRecovery.RECOVERING) {
            if (!world.isUncleanAllowed()) {
                world.violate("unclean leader of " + partition + ": " + before + ", then " + after);
            }
            uncleanEpochs.put(key(partition), after.leaderEpoch());
            keepOnlyCopiesOn(partition, Replicas.of(after.leader()));
        }
    }
}
