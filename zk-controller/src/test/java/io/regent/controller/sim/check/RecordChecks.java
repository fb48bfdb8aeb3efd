package io.regent.controller.sim.check;

import io.regent.controller.sim.SimBroker;
import io.regent.controller.sim.SimNode;
import io.regent.controller.sim.SimWorld;
import io.regent.controller.sim.Situation;
import io.regent.controller.sim.zookeeper.SimZooKeeper;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * Checks promise (a): a record survives that was acknowledged with acks=all, or that a consumer has read. Only an
 * unclean election may lose it, or an election from an ISR in which a log is damaged. {@link ElectionChecks} judges
 * those elections, and {@link DiskChecks} the losses after damage.
 */
public final class RecordChecks {

    private final SimWorld world;
    private final SafetyChecks znodes;
    private final Map<Key, List<Integer>> committed = new HashMap<>();

    /** The leader epoch of the last unclean election. What older leaders still acknowledge is lost by it. */
    private final Map<Key, Integer> uncleanEpochs = new HashMap<>();

    /** The brokers whose disks have lost committed records, until they are in sync again. */
    private final Map<Key, Replicas> damaged = new HashMap<>();

    private record Key(Uuid topicId, int partition) {}

    public RecordChecks(SimWorld world) {
        this.world = world;
        this.znodes = world.safetyChecks();
    }

    /** The high watermark of a leader has reached the end of its log. */
    public void committed(PartitionId partition, int broker, SimBroker.Replica leader) {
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
        List<Integer> records = leader.log.retained();
        world.diskChecks().committed(partition, broker, leader, records);
        committed.put(key, records);
        damaged.computeIfPresent(key, (same, brokers) -> brokers.without(leader.isr));
    }

    private boolean isCurrent(PartitionId partition, SimBroker.Replica leader) {
        PartitionState state = znodes.states().get(partition);
        return state != null && znodes.isOf(partition, leader.topicId) && state.leaderEpoch() == leader.leaderEpoch;
    }

    /** A broker begins to lead. If no controller has noticed its restart, there was no election. */
    public void leads(PartitionId partition, int broker, SimBroker.Replica leader) {
        if (isCurrent(partition, leader)) {
            acceptDamage(partition, broker, Replicas.of(broker));
            world.diskChecks().leads(partition, broker, leader);
        }
    }

    /** If one of Kafka's possible choices is damaged, only the records of the new leader have to survive. */
    private void acceptDamage(PartitionId partition, int leader, Replicas choices) {
        Replicas damagedChoices = choices.filter(damaged.getOrDefault(key(partition), Replicas.NONE)::contains);
        if (!damagedChoices.isEmpty() && !isComplete(leader, partition)) {
            world.trace()
                    .add("leader " + leader + " of " + partition + " lacks records after the damage of "
                            + damagedChoices);
            keepOnlyRecordsOf(leader, partition);
        }
    }

    /** This broker is dead, and has lost the ends of its logs or all of them. */
    public void logsWereDamaged(SimNode broker, boolean hasNewStorageId) {
        world.acksOneChecks().logsWereDamaged(broker);
        if (!hasNewStorageId || broker.role().isKafka()) {
            world.diskChecks().damagedUnnoticed(broker);
        }
        znodes.states().keySet().stream()
                .filter(partition -> znodes.assignment(partition).replicas().contains(broker.id()))
                .filter(partition -> !isComplete(broker.id(), partition))
                .forEach(partition -> damaged.merge(key(partition), Replicas.of(broker.id()), Replicas::union));
    }

    /** A transaction was committed, and {@link SafetyChecks} has seen it. */
    public void agreed(SimZooKeeper.Txn txn) {
        if (txn.session() != 0) {
            txn.changes()
                    .forEach(change -> znodes.transition(change)
                            .ifPresent(each -> stateWritten(each.partition(), each.before(), each.after())));
        }
    }

    private void stateWritten(PartitionId partition, PartitionState before, PartitionState after) {
        int leader = after.leader();
        if (!after.hasLeader() || after.leaderEpoch() == before.leaderEpoch()) {
            return;
        }
        if (!before.isr().contains(leader) && world.isUncleanElection(after)) {
            uncleanEpochs.put(key(partition), after.leaderEpoch());
            keepOnlyRecordsOf(leader, partition);
        } else if (isComplete(leader, partition) && before.isr().stream().noneMatch(id -> isComplete(id, partition))) {
            world.counters().reach(Situation.COMPLETE_LOG_PREFERRED_TO_DAMAGED_ISR);
        } else {
            acceptDamage(partition, leader, before.isr().union(Replicas.of(leader)));
        }
    }

    private boolean isComplete(int broker, PartitionId partition) {
        List<Integer> records = committed.getOrDefault(key(partition), List.of());
        return countKept(broker, partition, records) == records.size();
    }

    private void keepOnlyRecordsOf(int broker, PartitionId partition) {
        committed.computeIfPresent(
                key(partition), (key, records) -> records.subList(0, countKept(broker, partition, records)));
    }

    private int countKept(int broker, PartitionId partition, List<Integer> records) {
        return world.nodes()
                .get(broker)
                .usableLog(partition)
                .map(log -> log.sameAs(records))
                .orElse(0);
    }

    private Key key(PartitionId partition) {
        return new Key(znodes.uuidOf(partition.topic()), partition.partition());
    }
}
