package io.regent.controller.sim;

import io.regent.controller.link.transport.BrokerConnection;
import io.regent.controller.sim.runtime.SimProcess;
import io.regent.controller.sim.runtime.SimThread;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.LeaderAndIsrRequestData.LeaderAndIsrPartitionState;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataBroker;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.LeaderAndIsrRequest;
import org.apache.kafka.common.requests.UpdateMetadataRequest;

/**
 * Sends the requests of one term of Apache Kafka's controller to one registration of a broker, one at a time, until
 * each has a response.
 */
final class SimKafkaChannel implements BrokerConnection.Listener {

    private static final long RECONNECT_MS = 300;

    private final SimWorld world;
    private final SimNode from;
    private final SimProcess process;
    private final SimThread thread;
    private final int controllerEpoch;
    private final SimNode to;
    private final long brokerEpoch;

    private final Deque<AbstractRequest> queue = new ArrayDeque<>();
    private final Map<PartitionId, PartitionState> announced = new HashMap<>();
    private Set<Integer> announcedBrokers = Set.of();

    private SimLink link;
    private boolean isFree;
    private boolean closed;

    SimKafkaChannel(SimWorld world, SimNode from, int controllerEpoch, SimNode to, long brokerEpoch) {
        this.world = world;
        this.from = from;
        this.process = from.process();
        this.thread = new SimThread(process, world::failed);
        this.controllerEpoch = controllerEpoch;
        this.to = to;
        this.brokerEpoch = brokerEpoch;
        connect();
    }

    long brokerEpoch() {
        return brokerEpoch;
    }

    /** Queues all that has changed in ZooKeeper since the last call. */
    void announce(Set<Integer> liveBrokers) {
        List<UpdateMetadataPartitionState> metadata = new ArrayList<>();
        List<LeaderAndIsrPartitionState> roles = new ArrayList<>();
        Map<String, Uuid> topicIds = new HashMap<>();
        world.safetyChecks().states().forEach((partition, state) -> {
            PartitionState before = announced.put(partition, state);
            if (!state.equals(before)) {
                List<Integer> replicas =
                        world.safetyChecks().assignment(partition).replicas().toList();
                topicIds.put(partition.topic(), world.safetyChecks().uuidOf(partition.topic()));
                metadata.add(metadata(partition, state).setReplicas(replicas));
                if (replicas.contains(to.id()) && (before == null || before.leaderEpoch() != state.leaderEpoch())) {
                    roles.add(role(partition, state).setReplicas(replicas));
                }
            }
        });
        if (!metadata.isEmpty() || !liveBrokers.equals(announcedBrokers)) {
            announcedBrokers = new TreeSet<>(liveBrokers);
            List<UpdateMetadataBroker> live = liveBrokers.stream()
                    .map(id -> new UpdateMetadataBroker().setId(id))
                    .toList();
            queue.add(new UpdateMetadataRequest.Builder(
                            ApiKeys.UPDATE_METADATA.latestVersion(),
                            from.id(),
                            controllerEpoch,
                            brokerEpoch,
                            metadata,
                            live,
                            topicIds)
                    .build());
        }
        if (!roles.isEmpty()) {
            queue.add(new LeaderAndIsrRequest.Builder(
                            ApiKeys.LEADER_AND_ISR.latestVersion(),
                            from.id(),
                            controllerEpoch,
                            brokerEpoch,
                            roles,
                            topicIds,
                            List.of())
                    .build());
        }
        sendNext();
    }

    private static UpdateMetadataPartitionState metadata(PartitionId partition, PartitionState state) {
        return new UpdateMetadataPartitionState()
                .setTopicName(partition.topic())
                .setPartitionIndex(partition.partition())
                .setLeader(state.leader())
                .setLeaderEpoch(state.leaderEpoch())
                .setIsr(state.isr().toList())
                .setZkVersion(state.version());
    }

    private static LeaderAndIsrPartitionState role(PartitionId partition, PartitionState state) {
        return new LeaderAndIsrPartitionState()
                .setTopicName(partition.topic())
                .setPartitionIndex(partition.partition())
                .setControllerEpoch(state.controllerEpoch())
                .setLeader(state.leader())
                .setLeaderEpoch(state.leaderEpoch())
                .setIsr(state.isr().toList())
                .setPartitionEpoch(state.version())
                .setLeaderRecoveryState((byte) state.recovery().code());
    }

    private void connect() {
        if (!closed) {
            SimLink opened = new SimLink(world.network(), from, to, thread, this);
            process.onDeath(() -> opened.breakOff(true));
            link = opened;
        }
    }

    @Override
    public void ready() {
        isFree = true;
        sendNext();
    }

    @Override
    public void closed(String reason) {
        isFree = false;
        thread.schedule(RECONNECT_MS, this::connect);
    }

    /** Apache Kafka's controller does not repeat a request that was refused. */
    private void sendNext() {
        if (isFree && !closed && !queue.isEmpty()) {
            isFree = false;
            var _ = link.send(queue.getFirst()).thenRun(() -> {
                queue.removeFirst();
                ready();
            });
        }
    }

    void close() {
        closed = true;
        link.close();
    }
}
