package io.regent.controller.sim;

import io.regent.controller.link.transport.BrokerResponse;
import io.regent.controller.link.transport.HandoverTags;
import io.regent.controller.link.transport.SuspectedBrokersTag;
import io.regent.controller.port.HandoverQuestion;
import io.regent.controller.port.HandoverQuestion.Readiness;
import io.regent.controller.sim.check.BrokerSafetyChecks;
import io.regent.controller.sim.check.SafetyChecks;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.LogEnd;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.message.LeaderAndIsrRequestData.LeaderAndIsrPartitionState;
import org.apache.kafka.common.message.LeaderAndIsrResponseData;
import org.apache.kafka.common.message.LeaderAndIsrResponseData.LeaderAndIsrPartitionError;
import org.apache.kafka.common.message.LeaderAndIsrResponseData.LeaderAndIsrTopicError;
import org.apache.kafka.common.message.StopReplicaRequestData.StopReplicaPartitionState;
import org.apache.kafka.common.message.StopReplicaResponseData;
import org.apache.kafka.common.message.StopReplicaResponseData.StopReplicaPartitionError;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.message.UpdateMetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractControlRequest;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;
import org.apache.kafka.common.requests.LeaderAndIsrRequest;
import org.apache.kafka.common.requests.LeaderAndIsrResponse;
import org.apache.kafka.common.requests.StopReplicaRequest;
import org.apache.kafka.common.requests.StopReplicaResponse;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.apache.kafka.common.requests.UpdateMetadataResponse;

/**
 * A broker from one start to the next: its replicas, its metadata, and how it handles a controller's requests. Checks
 * and errors are those of Apache Kafka's brokers in ZooKeeper mode; where Regent's brokers are more lenient, a broker
 * of Regent's is too. Its logs outlive it.
 */
public final class SimBroker {

    /** The leader epoch of a StopReplica that is carried out whatever leader epoch the broker has. */
    private static final int DURING_DELETE = -2;

    private static final int NO_EPOCH = -1;
    private static final int NOBODY = -1;

    private final SimNode node;
    private final SimWorld world;
    private final SafetyChecks safetyChecks;
    private final BrokerSafetyChecks brokerWitness;
    private final Map<PartitionId, SimDisk.Stored> disk;
    private final SortedMap<PartitionId, Replica> replicas = new TreeMap<>();
    private final SortedMap<PartitionId, UpdateMetadataPartitionState> metadata = new TreeMap<>();
    private Set<Integer> liveBrokers = new TreeSet<>();
    private int controller = NOBODY;
    private int controllerEpoch;
    private boolean hasReceivedLeaderAndIsr;
    private long askedMs = Long.MIN_VALUE;

    /** A replica on this broker: it leads, follows, or waits for a LeaderAndIsr with a live leader. */
    public static final class Replica {
        public final Uuid topicId;
        public final SimLog log;
        public int leader = NOBODY;
        public int leaderEpoch = NO_EPOCH;
        public int partitionEpoch = NO_EPOCH;
        public Replicas isr = Replicas.NONE;
        Replicas replicas = Replicas.NONE;
        LeaderRecovery recovery = LeaderRecovery.RECOVERED;
        /** The replica does not fetch. A leader stays the leader. */
        boolean stopped;
        /** The ISR that the leader has requested, until it has a response. Its members count as in sync. */
        Replicas requestedIsr = Replicas.NONE;
        /** The AlterPartition request is in flight. */
        boolean inFlight;
        /** The request was refused: the leader waits for the next LeaderAndIsr. */
        boolean refused;

        /**
         * The broker epochs of the requested members, when they had caught up; Regent's leaders send them (KIP-903).
         */
        Map<Integer, Long> requestedEpochs = Map.of();

        /** How many records this leader has committed in its leader epoch; -1 until all of its ISR have fetched. */
        int highWatermark = -1;

        /** The epoch of the controller that has decided the state. */
        int controllerEpoch;

        /** Whether the replica has led in this process, or has had all records of a leader. */
        public boolean hasCaughtUp;

        /** How far each follower has fetched in this leader epoch. */
        final Map<Integer, Integer> fetchedOffsets = new HashMap<>();

        /** When each follower last had all records. A new leader epoch counts as such a time. */
        final Map<Integer, Long> caughtUpMs = new HashMap<>();

        final SimEarlyLeavers earlyLeavers = new SimEarlyLeavers();

        long epochStartMs;

        SimAcksOne acksOne = new SimAcksOne();

        Replica(Uuid topicId, SimLog log) {
            this.topicId = topicId;
            this.log = log;
        }

        /** The largest ISR that may be in force. */
        public Replicas maximalIsr() {
            return isr.union(requestedIsr);
        }
    }

    SimBroker(SimNode node, SimWorld world, SimDisk disk) {
        this.node = node;
        this.world = world;
        this.safetyChecks = world.safetyChecks();
        this.brokerWitness = world.brokerSafetyChecks();
        this.disk = disk.stored();
    }

    public SortedMap<PartitionId, Replica> replicas() {
        return replicas;
    }

    public SortedMap<PartitionId, UpdateMetadataPartitionState> metadata() {
        return metadata;
    }

    /** Whether a controller has asked this broker about a successor since then. */
    boolean wasAskedSince(long sinceMs) {
        return askedMs >= sinceMs;
    }

    public Set<Integer> liveBrokers() {
        return liveBrokers;
    }

    /** Where the replica's log ends below this offset; empty until a LeaderAndIsr has named it. */
    Optional<LogEnd> logEnd(PartitionId partition, long limit) {
        Optional<LogEnd> end = Optional.ofNullable(replicas.get(partition)).map(replica -> replica.log.end(limit));
        if (end.isPresent()) {
            world.electionChecks().queried(partition, node.id(), replicas.get(partition).log);
        }
        if (!node.denies(Mistake.NO_DESCRIBE) && !node.denies(Mistake.NO_READ)) {
            return end;
        }
        world.counters().reach(Situation.QUERY_DENIED);
        world.diskChecks().hide(partition, node.id());
        return node.denies(Mistake.NO_DESCRIBE)
                ? Optional.of(LogEnd.DENIED)
                : end.map(known -> known.offset() == 0
                        ? known
                        : new LogEnd(
                                LogEnd.EPOCH_NOT_REPORTED, known.offset(), OptionalLong.empty(), known.startOffset()));
    }

    /** What the broker reports as its static {@code min.insync.replicas}. */
    int describeMinIsr() {
        if (node.denies(Mistake.NO_DESCRIBE_CONFIGS)) {
            world.counters().reach(Situation.QUERY_DENIED);
            return KnownBrokers.UNKNOWN_MIN_ISR;
        }
        return world.minIsr();
    }

    /** The controller according to the last UpdateMetadata, if that had an address for it. */
    public OptionalInt controller() {
        return liveBrokers.contains(controller) ? OptionalInt.of(controller) : OptionalInt.empty();
    }

    /** The highest controller epoch received since the start. */
    int controllerEpoch() {
        return controllerEpoch;
    }

    /** Receives a request with a forged controller epoch. Regent's brokers check the epoch in ZooKeeper first. */
    void receiveForgedEpoch(int forgedEpoch) {
        if (node.role().isKafka()) {
            controllerEpoch = Math.max(controllerEpoch, forgedEpoch);
        }
    }

    AbstractResponse handle(AbstractRequest request) {
        if (request instanceof DescribeLogDirsRequest) {
            return logDirs();
        }
        AbstractControlRequest control = (AbstractControlRequest) request;
        Errors error = Errors.NONE;
        if (node.runsWith(Mistake.DENIES_CLUSTER_ACTION)) {
            error = Errors.CLUSTER_AUTHORIZATION_FAILED;
        } else if (control.brokerEpoch() >= 0 && control.brokerEpoch() < node.brokerEpoch()) {
            error = Errors.STALE_BROKER_EPOCH;
        } else if (control.controllerEpoch() < controllerEpoch) {
            error = Errors.STALE_CONTROLLER_EPOCH;
        }
        if (error == Errors.NONE) {
            controllerEpoch = control.controllerEpoch();
        }
        return switch (request) {
            case LeaderAndIsrRequest typed -> leaderAndIsr(typed, error);
            case StopReplicaRequest typed -> stopReplica(typed, error);
            case UpdateMetadataRequest typed -> updateMetadata(typed, error);
            default -> throw new IllegalArgumentException(request.toString());
        };
    }

    /** Each record counts as one byte. The size of the volume is not reported, as before Kafka 3.3. */
    private DescribeLogDirsResponse logDirs() {
        DescribeLogDirsResult directory = new DescribeLogDirsResult();
        replicas.forEach((partition, replica) -> directory
                .topics()
                .add(new DescribeLogDirsTopic()
                        .setName(partition.topic())
                        .setPartitions(List.of(new DescribeLogDirsPartition()
                                .setPartitionIndex(partition.partition())
                                .setPartitionSize(replica.log.records().size())))));
        return new DescribeLogDirsResponse(new DescribeLogDirsResponseData().setResults(List.of(directory)));
    }

    private LeaderAndIsrResponse leaderAndIsr(LeaderAndIsrRequest request, Errors error) {
        LeaderAndIsrResponseData data = new LeaderAndIsrResponseData().setErrorCode(error.code());
        if (error == Errors.NONE) {
            if (node.role().isKafka() && !hasReceivedLeaderAndIsr) {
                brokerWitness.firstLeaderAndIsr(node.id(), node.brokerEpoch(), request, metadata);
            }
            hasReceivedLeaderAndIsr = true;
            Set<Integer> suspected = SuspectedBrokersTag.in(request.data());
            request.partitionStates().forEach(state -> {
                // Only worlds whose topics are never deleted have requests without ids.
                boolean hasIds = request.version() >= BrokerResponse.LeaderAndIsr.LOWEST_VERSION;
                Uuid id = hasIds ? request.topicIds().get(state.topicName()) : safetyChecks.uuidOf(state.topicName());
                safetyChecks.obeyed(node.id(), id, state, request.controllerEpoch());
                (hasIds ? errorsOf(data, id) : data.partitionErrors())
                        .add(new LeaderAndIsrPartitionError()
                                .setTopicName(hasIds ? "" : state.topicName())
                                .setPartitionIndex(state.partitionIndex())
                                .setErrorCode(become(state, id, suspected).code()));
            });
        }
        return new LeaderAndIsrResponse(data, request.version());
    }

    private static List<LeaderAndIsrPartitionError> errorsOf(LeaderAndIsrResponseData data, Uuid topicId) {
        if (data.topics().find(topicId) == null) {
            data.topics().add(new LeaderAndIsrTopicError().setTopicId(topicId));
        }
        return data.topics().find(topicId).partitionErrors();
    }

    /** The leader epoch of each partition that this broker leads. */
    Map<PartitionId, Integer> leaderEpochs() {
        Map<PartitionId, Integer> epochs = new TreeMap<>();
        replicas.forEach((partition, replica) -> {
            if (replica.leader == node.id()) {
                epochs.put(partition, replica.leaderEpoch);
            }
        });
        return epochs;
    }

    private Errors become(LeaderAndIsrPartitionState state, Uuid topicId, Set<Integer> suspected) {
        PartitionId partition = new PartitionId(state.topicName(), state.partitionIndex());
        SimDisk.Stored stored = disk.get(partition);
        if (stored != null && stored.isFailed()) {
            return Errors.KAFKA_STORAGE_ERROR;
        }
        if (stored != null && !stored.topicId().equals(topicId)) {
            if (!replacesOldLog(state)) {
                return Errors.INCONSISTENT_TOPIC_ID;
            }
            replicas.remove(partition);
            disk.remove(partition);
            stored = null;
        }
        Replica known = replicas.get(partition);
        if (known != null && !isNewer(state, known)) {
            return Errors.STALE_CONTROLLER_EPOCH;
        }
        if (!state.replicas().contains(node.id())) {
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        if (stored == null) {
            stored = new SimDisk.Stored(topicId);
            if (!state.isNew() && disk.values().stream().anyMatch(SimDisk.Stored::isFailed)) {
                // Its log may be in the failed directory, so no new one is created elsewhere.
                stored.fail();
            }
            disk.put(partition, stored);
        }
        if (stored.isFailed()) {
            return Errors.KAFKA_STORAGE_ERROR;
        }
        Replica replica = known == null ? new Replica(topicId, stored.log()) : known;
        replicas.put(partition, replica);
        if (canFollow(state.leader()) || state.leader() == node.id()) {
            stored.reached(state.leaderEpoch());
            if (state.leader() == node.id() && !node.role().isKafka()) {
                noteLeavers(state, replica, suspected);
            }
            if (state.leaderEpoch() > replica.leaderEpoch) {
                if (replica.leader != state.leader() || state.leaderEpoch() > replica.leaderEpoch + 1) {
                    replica.acksOne = new SimAcksOne();
                }
                replica.fetchedOffsets.clear();
                replica.caughtUpMs.clear();
                replica.epochStartMs = world.clock().nowMs();
            }
            apply(state, replica);
        }
        if (state.leader() == node.id()) {
            replica.hasCaughtUp = true;
            world.recordChecks().leads(partition, node.id(), replica);
            world.acksOneChecks().leads(partition, node.id(), replica);
        }
        return Errors.NONE;
    }

    /** A leader that has not led in the previous epoch cannot tell which replicas were in the ISR a moment ago. */
    private void noteLeavers(LeaderAndIsrPartitionState state, Replica replica, Set<Integer> suspected) {
        boolean continues = replica.leader == node.id() && state.leaderEpoch() <= replica.leaderEpoch + 1;
        if (!continues) {
            replica.earlyLeavers.clear();
        }
        replica.earlyLeavers.note(
                continues ? replica.maximalIsr() : Replicas.of(state.replicas()),
                Replicas.of(state.isr()),
                state.leaderEpoch() > replica.leaderEpoch ? suspected : Set.of(),
                node.unreliablePeers(),
                world.clock().nowMs());
    }

    /** Regent's brokers replace the log of a deleted topic with the same name when no replica needs it. */
    private boolean replacesOldLog(LeaderAndIsrPartitionState state) {
        return !node.role().isKafka() && (state.isNew() || !state.isr().contains(node.id()));
    }

    /** Regent's brokers also accept a newer partition epoch in the same leader epoch. */
    private boolean isNewer(LeaderAndIsrPartitionState state, Replica known) {
        return state.leaderEpoch() > known.leaderEpoch
                || (!node.role().isKafka()
                        && state.leaderEpoch() == known.leaderEpoch
                        && state.partitionEpoch() > known.partitionEpoch);
    }

    /**
     * Kafka's brokers ignore a state whose leader is not among the live brokers of their metadata, and so also a state
     * without a leader. The replica stays as it is: a leader continues to lead.
     */
    private boolean canFollow(int leader) {
        return !node.role().isKafka() || liveBrokers.contains(leader);
    }

    private static void apply(LeaderAndIsrPartitionState state, Replica replica) {
        replica.highWatermark = -1;
        replica.controllerEpoch = state.controllerEpoch();
        replica.leader = state.leader();
        replica.leaderEpoch = state.leaderEpoch();
        replica.partitionEpoch = state.partitionEpoch();
        replica.isr = Replicas.of(state.isr());
        replica.replicas = Replicas.of(state.replicas());
        replica.recovery = LeaderRecovery.of(state.leaderRecoveryState());
        replica.requestedIsr = Replicas.NONE;
        replica.inFlight = false;
        replica.refused = false;
        replica.stopped = false;
    }

    private StopReplicaResponse stopReplica(StopReplicaRequest request, Errors error) {
        Optional<HandoverQuestion> question = HandoverTags.questionIn(request);
        if (error == Errors.NONE && question.isPresent() && node.knowsHandovers()) {
            askedMs = world.clock().nowMs();
            return HandoverTags.response(question.get(), this::readiness);
        }
        StopReplicaResponseData data = new StopReplicaResponseData().setErrorCode(error.code());
        if (error == Errors.NONE) {
            request.partitionStates()
                    .forEach((partition, state) -> data.partitionErrors()
                            .add(new StopReplicaPartitionError()
                                    .setTopicName(partition.topic())
                                    .setPartitionIndex(partition.partition())
                                    .setErrorCode(stop(partition, state).code())));
        }
        return new StopReplicaResponse(data);
    }

    /** Models the broker's {@code Successions}. */
    private Readiness readiness(PartitionId partition, HandoverQuestion.Successor successor) {
        Replica led = replicas.get(partition);
        if (led == null || led.leaderEpoch < successor.leaderEpoch()) {
            return Readiness.BEHIND;
        }
        if (led.leaderEpoch > successor.leaderEpoch() || led.leader != node.id()) {
            return Readiness.NOT_LEADER;
        }
        int id = successor.brokerId();
        if (!successor.isLastChoice() && world.nodes().get(id).isShortOfSpace()) {
            world.counters().reach(Situation.SUCCESSOR_UNFIT);
            return Readiness.UNFIT;
        }
        boolean lags =
                world.clock().nowMs() - led.caughtUpMs.getOrDefault(id, led.epochStartMs) > HandoverQuestion.LAG_MS;
        return successor.isLastChoice() || led.fetchedOffsets.containsKey(id) || lags
                ? Readiness.READY
                : Readiness.BEHIND;
    }

    private Errors stop(TopicPartition topicPartition, StopReplicaPartitionState state) {
        PartitionId partition = new PartitionId(topicPartition.topic(), topicPartition.partition());
        Replica known = replicas.get(partition);
        SimDisk.Stored stored = disk.get(partition);
        if (stored != null && stored.isFailed()) {
            return Errors.KAFKA_STORAGE_ERROR;
        }
        boolean always = state.leaderEpoch() == DURING_DELETE || state.leaderEpoch() == NO_EPOCH;
        if (known != null && !always && state.leaderEpoch() < known.leaderEpoch) {
            return Errors.FENCED_LEADER_EPOCH;
        }
        if (state.deletePartition()) {
            replicas.remove(partition);
            disk.remove(partition);
        } else if (known != null) {
            known.stopped = true;
        }
        return Errors.NONE;
    }

    private UpdateMetadataResponse updateMetadata(UpdateMetadataRequest request, Errors error) {
        if (error == Errors.NONE) {
            controller = request.controllerId();
            liveBrokers = new TreeSet<>();
            request.liveBrokers().forEach(broker -> liveBrokers.add(broker.id()));
            request.topicStates()
                    .forEach(topic -> topic.partitionStates().forEach(state -> {
                        PartitionId partition = new PartitionId(topic.topicName(), state.partitionIndex());
                        if (state.leader() == DURING_DELETE) {
                            metadata.remove(partition);
                        } else {
                            metadata.put(partition, state);
                            if (!node.role().isKafka() && isMovedAway(partition, topic.topicId(), state)) {
                                replicas.remove(partition);
                                disk.remove(partition);
                            }
                        }
                    }));
        }
        return new UpdateMetadataResponse(new UpdateMetadataResponseData().setErrorCode(error.code()));
    }

    /** Whether this replica was moved to other brokers: Regent's brokers delete it, Kafka's do not check. */
    private boolean isMovedAway(PartitionId partition, Uuid topicId, UpdateMetadataPartitionState state) {
        SimDisk.Stored stored = disk.get(partition);
        return stored != null
                && !stored.isFailed()
                && stored.topicId().equals(topicId)
                && state.leaderEpoch() >= stored.leaderEpoch()
                && !state.replicas().contains(node.id())
                && !state.isr().contains(node.id())
                && state.replicas().contains(state.leader())
                && state.isr().contains(state.leader());
    }

    /** A log directory fails, and the replicas in it go offline. */
    void failLogDirectory(int remainder) {
        Set<PartitionId> failed = new HashSet<>();
        disk.forEach((partition, stored) -> {
            if (partition.partition() % 2 == remainder) {
                stored.fail();
                failed.add(partition);
            }
        });
        replicas.keySet().removeAll(failed);
    }
}
