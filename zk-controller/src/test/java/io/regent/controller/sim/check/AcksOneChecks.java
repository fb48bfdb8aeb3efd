package io.regent.controller.sim.check;

import io.regent.controller.sim.SimBroker;
import io.regent.controller.sim.SimLog;
import io.regent.controller.sim.SimNode;
import io.regent.controller.sim.SimWorld;
import io.regent.controller.sim.zookeeper.SimZooKeeper;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * Checks promise (f): a record that a Regent leader has acknowledged with acks=1 survives every change of leader. There
 * are three exceptions. The election is unclean, or a log in the ISR is damaged, as for {@link RecordChecks}. Or the
 * leader had no controller, and the member without which it has acknowledged the record is elected.
 */
public final class AcksOneChecks {

    private final SimWorld world;
    private final SafetyChecks znodes;
    private final Map<Key, Promise> promises = new HashMap<>();

    private record Key(Uuid topicId, int partition) {}

    /** Such a record is never repeated, so a log that has it also has all records before it. */
    private record Acknowledged(int offset, int number) {
        boolean isIn(SimLog log) {
            return offset < log.records().size() && log.records().get(offset) == number;
        }
    }

    private static final class Promise {
        final Deque<Acknowledged> records = new ArrayDeque<>();

        /** The brokers whose disks have lost such records, until they are in sync again. */
        Replicas damaged = Replicas.NONE;

        /** The members without which a leader has acknowledged records, until they are in sync again. */
        Replicas leftOut = Replicas.NONE;

        /** The leader epoch of the last unclean election. What older leaders still acknowledge is lost by it. */
        int uncleanEpoch;

        boolean isKeptBy(Optional<SimLog> log) {
            return records.isEmpty() || log.filter(records.getLast()::isIn).isPresent();
        }

        void keepOnlyRecordsOf(Optional<SimLog> log) {
            while (!isKeptBy(log)) {
                records.removeLast();
            }
        }
    }

    public AcksOneChecks(SimWorld world) {
        this.world = world;
        this.znodes = world.safetyChecks();
    }

    /**
     * A leader has acknowledged the records up to this offset.
     *
     * @param leftOut the members for which it has not waited, because no controller responds
     */
    public void acknowledged(PartitionId partition, int broker, SimBroker.Replica led, int offset, Replicas leftOut) {
        PartitionState state = znodes.states().get(partition);
        if (!isPromised(partition, led) || (state != null && leftOut.contains(state.leader()))) {
            return;
        }
        Promise promise = promise(partition);
        check(partition, broker, led);
        promise.records.add(new Acknowledged(offset, led.log.records().get(offset)));
        promise.leftOut = promise.leftOut.union(leftOut);
    }

    /** All members of the ISR have the log of this leader, which may run Kafka. */
    public void replicated(PartitionId partition, int broker, SimBroker.Replica led) {
        if (isPromised(partition, led) && isCurrent(partition, led)) {
            check(partition, broker, led);
            Promise promise = promise(partition);
            promise.damaged = promise.damaged.without(led.isr);
            promise.leftOut = promise.leftOut.without(led.isr);
        }
    }

    private void check(PartitionId partition, int broker, SimBroker.Replica led) {
        Promise promise = promise(partition);
        if (!promise.isKeptBy(Optional.of(led.log))) {
            world.violate("leader " + broker + " of " + partition + " lacks " + promise.records.getLast()
                    + ", which was written with acks=1");
        }
    }

    /** A broker begins to lead. If no controller has noticed its restart, there was no election. */
    public void leads(PartitionId partition, int broker, SimBroker.Replica led) {
        if (isCurrent(partition, led)) {
            acceptLoss(partition, broker, Replicas.of(broker));
        }
    }

    /** This broker is dead, and has lost the ends of its logs or all of them. */
    void logsWereDamaged(SimNode broker) {
        for (PartitionId partition : znodes.states().keySet()) {
            Promise promise = promise(partition);
            if (znodes.assignment(partition).replicas().contains(broker.id())
                    && !promise.isKeptBy(broker.usableLog(partition))) {
                promise.damaged = promise.damaged.union(Replicas.of(broker.id()));
            }
        }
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
        if (!after.hasLeader() || after.leaderEpoch() == before.leaderEpoch()) {
            return;
        }
        if (!before.isr().contains(after.leader()) && world.isUncleanElection(after)) {
            promise(partition).uncleanEpoch = after.leaderEpoch();
            promise(partition).keepOnlyRecordsOf(logOf(after.leader(), partition));
        } else {
            acceptLoss(partition, after.leader(), before.isr().union(Replicas.of(after.leader())));
        }
    }

    private void acceptLoss(PartitionId partition, int leader, Replicas choices) {
        Promise promise = promise(partition);
        if (promise.leftOut.contains(leader) || choices.stream().anyMatch(promise.damaged::contains)) {
            promise.keepOnlyRecordsOf(logOf(leader, partition));
        }
    }

    private boolean isPromised(PartitionId partition, SimBroker.Replica led) {
        return znodes.isOf(partition, led.topicId)
                && !znodes.wasRemovedByHand(partition.topic(), led.topicId)
                && led.leaderEpoch >= promise(partition).uncleanEpoch;
    }

    private boolean isCurrent(PartitionId partition, SimBroker.Replica led) {
        PartitionState state = znodes.states().get(partition);
        return state != null && znodes.isOf(partition, led.topicId) && state.leaderEpoch() == led.leaderEpoch;
    }

    private Optional<SimLog> logOf(int broker, PartitionId partition) {
        return world.nodes().get(broker).usableLog(partition);
    }

    private Promise promise(PartitionId partition) {
        Key key = new Key(znodes.uuidOf(partition.topic()), partition.partition());
        return promises.computeIfAbsent(key, any -> new Promise());
    }
}
