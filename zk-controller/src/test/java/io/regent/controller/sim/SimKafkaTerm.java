package io.regent.controller.sim;

import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerRequests.PartitionChange;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Outcome;
import io.regent.controller.search.BrokerRules;
import io.regent.controller.search.KafkaController;
import io.regent.controller.sim.check.SafetyChecks;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.PartitionStateZnode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;

/**
 * One term of Apache Kafka's controller: it elects leaders, changes ISRs and handles controlled shutdowns, one event at
 * a time. {@link KafkaController} makes the decisions.
 */
final class SimKafkaTerm {

    private final SimWorld world;
    private final SafetyChecks znodes;
    private final SimNode node;
    private final int epoch;
    private final int epochVersion;

    /** The registrations that this term has handled. */
    private final SortedMap<Integer, SimKafkaChannel> brokers = new TreeMap<>();

    private final Set<Integer> shuttingDown = new HashSet<>();
    private final Deque<Waiting> requests = new ArrayDeque<>();

    private boolean hasTakenOver;

    /** The writes for one event, and what follows them. */
    record Step(List<Op> ops, Runnable whenDurable) {}

    private record Waiting(Event.Request request, CompletableFuture<ControllerResponse> response) {}

    private interface Rule {
        PartitionState apply(KafkaController kafka, PartitionState state, Replicas live);
    }

    SimKafkaTerm(SimWorld world, SimNode node, int epoch, int epochVersion) {
        this.world = world;
        this.znodes = world.safetyChecks();
        this.node = node;
        this.epoch = epoch;
        this.epochVersion = epochVersion;
        registered().forEach(this::add);
    }

    int epoch() {
        return epoch;
    }

    CompletableFuture<ControllerResponse> submit(Event.Request request) {
        requests.add(new Waiting(request, new CompletableFuture<>()));
        return requests.getLast().response();
    }

    void end() {
        brokers.values().forEach(SimKafkaChannel::close);
        requests.forEach(
                each -> each.response().completeExceptionally(new IllegalStateException("the term has ended")));
    }

    /** The next event that has to be handled. Before any request is, the brokers are sent what has changed. */
    Optional<Step> next() {
        if (!hasTakenOver) {
            Rule takeOver = (kafka, state, live) ->
                    kafka.takeOver(state, kafka.replicas().without(live), live);
            return Optional.of(new Step(decideAll(takeOver), () -> hasTakenOver = true));
        }
        SortedMap<Integer, Long> registered = registered();
        Replicas gone = Replicas.of(brokers.keySet())
                .filter(id -> brokers.get(id).brokerEpoch() != registered.getOrDefault(id, -1L));
        if (!gone.isEmpty()) {
            Rule goes = (kafka, state, live) -> kafka.brokersGone(state, gone, live.without(gone));
            return Optional.of(new Step(decideAll(goes), () -> gone.stream().forEach(this::remove)));
        }
        registered.forEach(this::add);
        List<Op> elections = decideAll(KafkaController::brokerStarted);
        elections.addAll(firstStates());
        if (elections.size() > 1) {
            return Optional.of(new Step(elections, () -> {}));
        }
        brokers.values().forEach(channel -> channel.announce(brokers.keySet()));
        return Optional.ofNullable(requests.peek()).map(this::handle);
    }

    private SortedMap<Integer, Long> registered() {
        SortedMap<Integer, Long> epochs = new TreeMap<>();
        for (int id : world.brokerIds()) {
            world.zooKeeper().agreed().get(BrokerZnode.path(id)).ifPresent(znode -> epochs.put(id, znode.czxid()));
        }
        return epochs;
    }

    private void add(int id, long brokerEpoch) {
        brokers.computeIfAbsent(
                id,
                same -> new SimKafkaChannel(world, node, epoch, world.nodes().get(id), brokerEpoch));
    }

    private void remove(int id) {
        brokers.remove(id).close();
        shuttingDown.remove(id);
    }

    /** A broker that shuts down is not elected, but may stay the leader. */
    private Replicas live(int leader) {
        return Replicas.of(brokers.keySet()).filter(id -> id == leader || !shuttingDown.contains(id));
    }

    private KafkaController kafka(PartitionId partition) {
        return new KafkaController(epoch, znodes.assignment(partition).replicas(), world.isUncleanAllowed());
    }

    /** Every write of a term begins with this check. */
    private List<Op> guard() {
        return new ArrayList<>(List.of(Op.check(ControllerEpochZnode.PATH, epochVersion)));
    }

    /**
     * Kafka writes a state several times for one event. Here only the last one is written, in the next leader epoch.
     */
    private List<Op> decideAll(Rule rule) {
        List<Op> ops = guard();
        znodes.states().forEach((partition, state) -> {
            PartitionState next = rule.apply(kafka(partition), state, live(state.leader()));
            if (!next.equals(state)) {
                LeaderRecovery recovery = isOfKafka39() ? next.recovery() : LeaderRecovery.RECOVERED;
                ops.add(write(partition, state, state.elect(next.leader(), next.isr(), recovery, epoch)));
            }
        });
        return ops;
    }

    private boolean isOfKafka39() {
        return node.rules() == BrokerRules.KAFKA_3_9;
    }

    private static Op write(PartitionId partition, PartitionState before, PartitionState after) {
        return Op.setData(PartitionStateZnode.path(partition), PartitionStateZnode.encode(after), before.version());
    }

    private List<Op> firstStates() {
        Map<String, byte[]> missing = new LinkedHashMap<>();
        znodes.topics().forEach((name, content) -> {
            for (int number = 0; number < content.assignments().length; number++) {
                PartitionId partition = new PartitionId(name, number);
                if (znodes.states().containsKey(partition)) {
                    continue;
                }
                Replicas isr =
                        content.assignments()[number].replicas().filter(live(PartitionState.NO_LEADER)::contains);
                if (!isr.isEmpty()) {
                    missing.put(PartitionStateZnode.partitionsPath(name), null);
                    missing.put(PartitionStateZnode.partitionPath(partition), null);
                    missing.put(
                            PartitionStateZnode.path(partition),
                            PartitionStateZnode.encode(PartitionState.first(isr.get(0), isr, epoch)));
                }
            }
        });
        return missing.entrySet().stream()
                .filter(znode -> world.zooKeeper().agreed().get(znode.getKey()).isEmpty())
                .map(znode -> Op.create(znode.getKey(), znode.getValue(), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                .toList();
    }

    private Step handle(Waiting waiting) {
        return switch (waiting.request()) {
            case ControllerRequests.Shutdown shutdown -> shutDown(shutdown);
            case ControllerRequests.AlterPartition alter -> alter(alter);
            default -> throw new IllegalArgumentException(waiting.request().toString());
        };
    }

    private Step respond(List<Op> ops, ControllerResponse response) {
        return new Step(ops, () -> requests.remove().response().complete(response));
    }

    private Outcome checkRegistration(int id, long brokerEpoch) {
        return brokers.containsKey(id) && brokers.get(id).brokerEpoch() == brokerEpoch
                ? Outcome.OK
                : Outcome.refused(ErrorCode.STALE_BROKER_EPOCH, "The broker is not registered with this epoch.");
    }

    private Step shutDown(ControllerRequests.Shutdown request) {
        Outcome outcome = checkRegistration(request.brokerId(), request.brokerEpoch());
        List<Op> ops = guard();
        if (outcome.isOk()) {
            shuttingDown.add(request.brokerId());
            ops = decideAll((kafka, state, live) -> kafka.shutDown(state, request.brokerId(), live));
        }
        return respond(
                ops,
                new ControllerResponse.ShutdownProgress(
                        outcome, PartitionSet.builder().build()));
    }

    /** A simulated leader names one partition in each request. */
    private Step alter(ControllerRequests.AlterPartition request) {
        Outcome whole = checkRegistration(request.brokerId(), request.brokerEpoch());
        List<Op> ops = guard();
        if (!whole.isOk()) {
            return respond(ops, new ControllerResponse.PartitionsAltered(whole, List.of()));
        }
        PartitionChange change = request.partitions().getFirst();
        PartitionId partition = new PartitionId(znodes.nameOf(change.topic()), change.partition());
        PartitionState state = znodes.states().get(partition);
        ErrorCode error = ErrorCode.NONE;
        PartitionState next = state;
        if (change.leaderEpoch() != state.leaderEpoch()) {
            error = ErrorCode.FENCED_LEADER_EPOCH;
        } else if (!change.isr().equals(state.isr()) || change.recovery() != state.recovery()) {
            // Before Kafka 3.3 the controller accepts members that are not live.
            Replicas live = isOfKafka39() ? live(state.leader()) : change.isr();
            next = kafka(partition).alterIsr(state, change.isr(), live);
            if (change.partitionEpoch() != state.version()) {
                error = ErrorCode.INVALID_UPDATE_VERSION;
            } else if (next.equals(state)) {
                error = ErrorCode.INELIGIBLE_REPLICA;
            } else {
                next = new PartitionState(
                        next.leader(),
                        next.leaderEpoch(),
                        next.isr(),
                        next.recovery(),
                        next.controllerEpoch(),
                        state.version() + 1);
                ops.add(write(partition, state, next));
            }
        }
        ControllerResponse.AlteredPartition result = error == ErrorCode.NONE
                ? new ControllerResponse.AlteredPartition(change.topic(), change.partition(), Outcome.OK, next)
                : new ControllerResponse.AlteredPartition(
                        change.topic(), change.partition(), Outcome.refused(error, "Refused."), PartitionState.NONE);
        return respond(ops, new ControllerResponse.PartitionsAltered(Outcome.OK, List.of(result)));
    }
}
