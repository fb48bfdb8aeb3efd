package io.regent.controller.sim;

import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerRequests.PartitionChange;
import io.regent.controller.core.event.ControllerRequests.TopicRef;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.search.BrokerRules;
import io.regent.controller.sim.runtime.SimProcess;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.IsrChangeZnode;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.Znode;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/** A simulated broker as a leader: it appends records, checks which replicas follow, commits, and changes the ISR. */
final class SimReplication {

    /** How often a leader checks which replicas follow it. */
    private static final long LOOK_MS = 300;

    /** After how many checks, on average, the operating system flushes a log. */
    private static final int FLUSHED_ONE_IN = 8;

    /** After how many commits, on average, retention or DeleteRecords deletes all committed records. */
    private static final int DELETED_ONE_IN = 20;

    /** A leader that writes its ISRs itself collects the changes for a while before it notifies the controller. */
    private static final int LATEST_NOTIFICATION_MS = 7_500;

    private final SimWorld world;
    private final SimNode node;
    private final SimProcess process;
    private final SimBroker broker;

    SimReplication(SimWorld world, SimNode node) {
        this.world = world;
        this.node = node;
        this.process = node.process();
        this.broker = node.broker();
    }

    void start() {
        process.after(LOOK_MS, this::look);
    }

    private void look() {
        start();
        broker.replicas().forEach((partition, replica) -> {
            if (replica.leader == node.id()) {
                lead(partition, replica);
            }
            if (world.clock().oneIn(FLUSHED_ONE_IN)) {
                replica.log.flush();
            }
        });
    }

    private void lead(PartitionId partition, SimBroker.Replica replica) {
        Replicas fetching =
                replica.replicas.filter(other -> other == node.id() || world.fetch(node, other, partition, replica));
        Replicas inSync =
                fetching.filter(id -> id == node.id() || !world.nodes().get(id).hasSlowDisk());
        long nowMs = world.clock().nowMs();
        replica.acksOne.failExpired(nowMs);
        if (inSync.containsAll(replica.maximalIsr())) {
            world.acksOneChecks().replicated(partition, node.id(), replica);
            acknowledgeAcksOne(partition, replica, Replicas.NONE);
            if (!replica.acksOne.awaitsSecondCopy(replica.isr, nowMs)) {
                commit(partition, replica);
            }
        } else if (replica.acksOne.lacksController(replica, nowMs)) {
            Replicas members = replica.maximalIsr().filter(fetching::contains);
            if (members.size() > 1 && inSync.containsAll(members)) {
                acknowledgeAcksOne(partition, replica, replica.maximalIsr().without(members));
            }
        }
        if (node.acceptsWrites(partition, replica)) {
            world.producers().writeTo(partition, replica);
            writeWithAcksOne(partition, replica);
            world.acknowledgedByLeaderOnly(node, partition, replica);
        } else {
            replica.acksOne.failAll();
        }
        boolean recovers = replica.recovery == LeaderRecovery.RECOVERING;
        Replicas overdue = replica.acksOne.isOverdue(nowMs) ? replica.isr.without(inSync) : Replicas.NONE;
        Replicas wanted = fetching.without(overdue)
                .filter(id -> replica.isr.contains(id) || (inSync.contains(id) && !keepsOut(id, replica, inSync)));
        boolean isAsIs = wanted.size() == replica.isr.size() && wanted.containsAll(replica.isr);
        if (replica.requestedIsr.isEmpty() && (!isAsIs || recovers)) {
            replica.requestedIsr = recovers ? replica.isr : wanted;
            replica.requestedEpochs = node.role().isKafka() ? Map.of() : brokerEpochs(replica.requestedIsr);
            replica.acksOne.proposed(nowMs);
            if (!recovers && !overdue.isEmpty()) {
                removesForAcksOne(partition, replica, overdue);
            }
        }
        if (!replica.requestedIsr.isEmpty() && !replica.inFlight && !replica.refused) {
            if (node.rules().writesIsrItself()) {
                node.session().handle().ifPresent(handle -> writeIsr(handle, partition, replica));
            } else {
                alter(partition, replica);
            }
        }
    }

    /** A leader that runs Kafka responds at once, and promises nothing. */
    private void writeWithAcksOne(PartitionId partition, SimBroker.Replica replica) {
        if (world.producers().writeWithAcksOne(replica) && !node.role().isKafka()) {
            replica.acksOne.appended(
                    replica.log.records().size() - 1, world.clock().nowMs());
            if (!world.has(Safeguard.WAIT_FOR_ISR)) {
                acknowledgeAcksOne(partition, replica, Replicas.NONE);
            }
        }
    }

    /** Waits neither for {@code min.insync.replicas} nor for a flush. */
    private void acknowledgeAcksOne(PartitionId partition, SimBroker.Replica replica, Replicas leftOut) {
        replica.acksOne.acknowledge().ifPresent(offset -> {
            world.acksOneChecks().acknowledged(partition, node.id(), replica, offset, leftOut);
            if (!leftOut.isEmpty()) {
                world.counters().reach(Situation.ACKS_ONE_WITHOUT_CONTROLLER);
            }
        });
    }

    private void removesForAcksOne(PartitionId partition, SimBroker.Replica replica, Replicas overdue) {
        world.counters().reach(Situation.REMOVED_FOR_ACKS_ONE);
        replica.earlyLeavers.add(overdue, world.clock().nowMs());
        overdue.stream().forEach(id -> world.diskChecks().removedForAcksOne(partition, id, replica.leaderEpoch));
        if (replica.requestedIsr.size() == 1) {
            replica.acksOne.lastFollowerLeaves(world.clock().nowMs());
        }
    }

    private boolean keepsOut(int follower, SimBroker.Replica replica, Replicas fetching) {
        int minIsr = Math.min(world.minIsr(), replica.replicas.size());
        boolean keepsOut = node.regentController()
                .filter(own -> own.loop()
                        .status()
                        .unreliablePeers()
                        .keepsOut(follower, replica.isr.toList(), minIsr, fetching::contains))
                .isPresent();
        if (keepsOut) {
            world.counters().reach(Situation.FLAPPING_FOLLOWER_KEPT_OUT);
        }
        return keepsOut;
    }

    /**
     * All of the ISR have the leader's log. A consumer reads each record as soon as the high watermark has passed it.
     */
    private void commit(PartitionId partition, SimBroker.Replica replica) {
        boolean hasMinIsr = replica.isr.size() >= Math.min(world.minIsr(), replica.replicas.size());
        boolean rises = hasMinIsr || !node.rules().holdsHighWatermarkBelowMinIsr();
        if (rises && replica.highWatermark < replica.log.records().size()) {
            if (world.has(Safeguard.FLUSH_BEFORE_COMMIT)
                    && replica.earlyLeavers.requireFlush(
                            replica, node.unreliablePeers(), world.clock().nowMs())) {
                replica.log.flush();
            }
            replica.highWatermark = replica.log.records().size();
            world.recordChecks().committed(partition, node.id(), replica);
            if (world.clock().oneIn(DELETED_ONE_IN)) {
                replica.log.deleteAll();
                world.recordChecks().committed(partition, node.id(), replica);
            }
            if (!hasMinIsr) {
                world.counters().reach(Situation.READ_BELOW_MIN_ISR);
            }
        }
        if (hasMinIsr) {
            world.producers().acknowledged(partition, replica);
        }
    }

    /** After a conflict the leader reads the znode, since an earlier attempt may have succeeded without a reply. */
    private void writeIsr(ZkHandle handle, PartitionId partition, SimBroker.Replica replica) {
        String path = PartitionStateZnode.path(partition);
        int leaderEpoch = replica.leaderEpoch;
        byte[] data = PartitionStateZnode.encode(new PartitionState(
                node.id(), leaderEpoch, replica.requestedIsr, LeaderRecovery.RECOVERED, replica.controllerEpoch, 0));
        replica.inFlight = true;
        world.safetyChecks().writesIsrItself(handle.sessionId());
        var _ = handle.set(path, data, replica.partitionEpoch)
                .thenApply(Optional::of)
                .exceptionallyCompose(failure -> handle.sync(path)
                        .thenCompose(synced -> handle.read(path))
                        .thenApply(found -> found.filter(znode -> Arrays.equals(znode.data(), data))
                                .map(Znode::version)))
                .whenComplete((version, failure) -> {
                    if (replica.leaderEpoch == leaderEpoch) {
                        replica.inFlight = false;
                        if (failure == null) {
                            version.ifPresent(written -> isrWritten(partition, replica, written));
                        }
                    }
                });
    }

    private void isrWritten(PartitionId partition, SimBroker.Replica replica, int version) {
        world.counters().reach(Situation.ISR_WRITTEN_BY_LEADER);
        replica.isr = replica.requestedIsr;
        replica.partitionEpoch = version;
        replica.requestedIsr = Replicas.NONE;
        process.after(
                world.clock().chance(LATEST_NOTIFICATION_MS),
                () -> node.notifyController(IsrChangeZnode.SEQUENCE_PATH, IsrChangeZnode.encode(List.of(partition))));
    }

    private Map<Integer, Long> brokerEpochs(Replicas members) {
        return members.stream()
                .boxed()
                .collect(Collectors.toMap(id -> id, id -> world.nodes().get(id).brokerEpoch()));
    }

    private void alter(PartitionId partition, SimBroker.Replica replica) {
        OptionalInt controller = node.controller();
        if (controller.isEmpty()) {
            return;
        }
        TopicId topic =
                new TopicId(replica.topicId.getMostSignificantBits(), replica.topicId.getLeastSignificantBits());
        world.safetyChecks().isrRequested(topic, partition.partition(), replica.partitionEpoch, replica.requestedIsr);
        PartitionChange change = new PartitionChange(
                usesVersion0() ? TopicRef.of(partition.topic()) : TopicRef.of(topic),
                partition.partition(),
                replica.leaderEpoch,
                replica.partitionEpoch,
                replica.requestedIsr,
                LeaderRecovery.RECOVERED,
                replica.requestedEpochs);
        int leaderEpoch = replica.leaderEpoch;
        replica.inFlight = true;
        world.requestFromBroker(
                node,
                controller.getAsInt(),
                new ControllerRequests.AlterPartition(node.id(), node.brokerEpoch(), List.of(change), usesVersion0()),
                answer -> process.run(() -> {
                    world.trace().add("broker " + node.id() + " requested " + change + ": " + answer);
                    altered(partition, replica, leaderEpoch, answer);
                }));
    }

    private boolean usesVersion0() {
        return node.rules() == BrokerRules.KAFKA_3_0;
    }

    /** As in Kafka, a request without a response is repeated unchanged, since it may have taken effect. */
    private void altered(
            PartitionId partition, SimBroker.Replica replica, int leaderEpoch, Optional<ControllerResponse> answer) {
        if (replica.leaderEpoch != leaderEpoch) {
            return;
        }
        replica.inFlight = false;
        Optional<ControllerResponse.AlteredPartition> altered = answer.map(
                        ControllerResponse.PartitionsAltered.class::cast)
                .filter(whole -> whole.outcome().isOk() && !whole.partitions().isEmpty())
                .map(whole -> whole.partitions().get(0));
        if (altered.isEmpty()) {
            return;
        }
        ErrorCode fault = altered.get().outcome().error();
        switch (fault) {
            case NONE -> {
                PartitionState state = altered.get().state();
                if (state.version() >= replica.partitionEpoch && state.leaderEpoch() == leaderEpoch) {
                    replica.earlyLeavers.note(
                            replica.maximalIsr(),
                            state.isr(),
                            Set.of(),
                            node.unreliablePeers(),
                            world.clock().nowMs());
                    replica.isr = state.isr();
                    replica.partitionEpoch = state.version();
                    replica.recovery = state.recovery();
                    replica.requestedIsr = Replicas.NONE;
                }
            }
            case OPERATION_NOT_ATTEMPTED, INELIGIBLE_REPLICA -> replica.requestedIsr = Replicas.NONE;
            case UNKNOWN_TOPIC_OR_PARTITION,
                    UNKNOWN_TOPIC_ID,
                    FENCED_LEADER_EPOCH,
                    INVALID_UPDATE_VERSION,
                    INVALID_REQUEST -> replica.refused = true;
            default -> {
                // Kafka's leaders retry at once, Regent's after a pause.
                if (node.role().isKafka()) {
                    world.brokerSafetyChecks().retriedAtOnce(node.id(), partition, fault);
                    alter(partition, replica);
                }
            }
        }
    }
}
