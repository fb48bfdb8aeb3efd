package io.regent.controller.sim.check;

import io.regent.controller.sim.SimBroker;
import io.regent.controller.sim.SimDisk;
import io.regent.controller.sim.SimNode;
import io.regent.controller.sim.SimWorld;
import io.regent.controller.sim.zookeeper.SimTree;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.TopicImage;
import io.regent.metadata.znode.DeleteTopicsZnode;
import io.regent.metadata.znode.ReassignPartitionsZnode;
import io.regent.metadata.znode.TopicZnode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.slf4j.helpers.MessageFormatter;

/** Lists what a simulated cluster without further failures still lacks to be fully recovered. */
public final class Convergence {

    private final SimWorld world;
    /** Nodes that only an operator can repair. Only what depends on them may stay unfinished. */
    private final Set<Integer> needOperator;

    private final SimTree znodes;
    private final List<String> unfinished = new ArrayList<>();

    private Convergence(SimWorld world, Set<Integer> needOperator) {
        this.world = world;
        this.needOperator = needOperator;
        this.znodes = world.zooKeeper().agreed();
    }

    /** What has not recovered yet, except for what depends on these nodes; empty when the cluster has recovered. */
    public static List<String> unfinished(SimWorld world, Set<Integer> needOperator) {
        Convergence convergence = new Convergence(world, needOperator);
        convergence.look();
        return convergence.unfinished;
    }

    private void expect(boolean holds, String what, Object... about) {
        if (!holds) {
            unfinished.add(MessageFormatter.arrayFormat(what, about).getMessage());
        }
    }

    private void look() {
        registrations();
        Optional<SimNode> controller = findController();
        orders();
        world.safetyChecks().topics().forEach((name, content) -> {
            for (int number = 0; number < content.assignments().length; number++) {
                partition(new PartitionId(name, number), content.assignments()[number]);
            }
        });
        world.nodes().values().stream().filter(this::canBeWell).forEach(this::leadsInTime);
        controller.filter(SimNode::runsController).ifPresent(this::image);
        Set<Integer> live = new TreeSet<>(registered());
        controller.ifPresent(node -> live.add(node.id()));
        world.nodes().values().stream()
                .filter(node -> live.contains(node.id()) && canBeWell(node))
                .forEach(node -> metadata(node, live));
        if (unfinished.isEmpty()) {
            unfinished.addAll(MetadataViews.differences(world));
        }
        world.network().received().stream()
                .filter(request ->
                        !request.process().isDead() && !request.answer().isDone())
                .findFirst()
                .ifPresent(request -> expect(false, "no response to {}", request.request()));
    }

    private boolean canBeWell(SimNode node) {
        return !needOperator.contains(node.id());
    }

    private Set<Integer> registered() {
        return world.nodes().values().stream()
                .filter(node -> node.role().isBroker() && node.isRegistered())
                .map(SimNode::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private void registrations() {
        for (SimNode node : world.nodes().values()) {
            if (!canBeWell(node)) {
                continue;
            }
            expect(node.isRegistered(), "node {} is not registered", node.id());
        }
    }

    private Optional<SimNode> findController() {
        Optional<SimNode> holder = world.controllerNode();
        List<SimNode> controllers = world.nodes().values().stream()
                .filter(node ->
                        node.isActiveController() || (node.role().isKafka() && holder.equals(Optional.of(node))))
                .toList();
        expect(controllers.size() == 1, "{} nodes are the active controller", controllers.size());
        expect(holder.filter(controllers::contains).isPresent(), "/controller does not name the active controller");
        boolean wanted =
                world.nodes().values().stream().anyMatch(node -> node.role().isPreferred());
        expect(
                !wanted || controllers.stream().allMatch(node -> node.role().isPreferred()),
                "the active controller is not a preferred one");
        return controllers.stream().findFirst();
    }

    private void orders() {
        if (needOperator.isEmpty()) {
            List<String> deletions = znodes.children(DeleteTopicsZnode.PARENT);
            expect(deletions.isEmpty(), "the deletion of {} is not complete", deletions);
            expect(znodes.get(ReassignPartitionsZnode.PATH).isEmpty(), "/admin/reassign_partitions still exists");
        }
    }

    private void partition(PartitionId partition, Assignment assignment) {
        PartitionState state = world.safetyChecks().states().get(partition);
        boolean waits = assignment.replicas().stream().anyMatch(needOperator::contains) || isGoing(partition.topic());
        if (waits) {
            isLedIfPossible(partition, state);
            return;
        }
        expect(!assignment.isReassigning(), "{} is being reassigned: {}", partition, assignment);
        if (state == null) {
            expect(false, "{} has no state", partition);
            return;
        }
        expect(state.hasLeader(), "{} has no leader: {}", partition, state);
        expect(state.isr().containsAll(assignment.replicas()), "not all of {} are in sync: {}", assignment, state);
        for (int id : assignment.replicas().toList()) {
            SimBroker.Replica replica =
                    world.nodes().get(id).broker().replicas().get(partition);
            boolean agrees = replica != null
                    && replica.leader == state.leader()
                    && replica.leaderEpoch == state.leaderEpoch()
                    && (replica.leader != id
                            || replica.partitionEpoch == state.version()
                            || world.safetyChecks().isRewritten(partition));
            expect(
                    !agrees || replica.leader != id || world.nodes().get(id).acceptsWrites(partition, replica),
                    "leader {} of {} is still fenced",
                    id,
                    partition);
            expect(agrees, "broker {} does not serve {} as in ZooKeeper: {}", id, partition, state);
        }
    }

    /** Whether this broker is able to lead the partition, if it is in sync. */
    private boolean canLead(int id, PartitionId partition) {
        SimNode node = world.nodes().get(id);
        SimDisk.Stored held = node.disk().stored().get(partition);
        boolean isWell =
                held == null || (!held.isFailed() && world.safetyChecks().isOf(partition, held.topicId()));
        return node.isRegistered() && isWell;
    }

    /**
     * Whether the controller may assume that this broker leads: one that refuses all controllers reports no offline
     * replicas.
     */
    private boolean seemsToLead(int id, PartitionId partition) {
        SimNode node = world.nodes().get(id);
        return canLead(id, partition) || (node.isRegistered() && node.ignoresControllers());
    }

    private boolean isGoing(String topic) {
        return znodes.get(DeleteTopicsZnode.path(topic)).isPresent();
    }

    /** An in-sync replica that can lead must have replaced a leader that cannot. */
    private void isLedIfPossible(PartitionId partition, PartitionState state) {
        if (state != null && !isGoing(partition.topic()) && !awaitsOperator(partition, state)) {
            boolean someCan = state.isr().stream().anyMatch(id -> canLead(id, partition));
            expect(
                    !someCan || (state.hasLeader() && seemsToLead(state.leader(), partition)),
                    "{} has a leader that cannot lead, and others could: {}",
                    partition,
                    state);
        }
    }

    /** A member that has lost its storage waits for the logs of all replicas, also of one that cannot report it. */
    private boolean awaitsOperator(PartitionId partition, PartitionState state) {
        Assignment assignment = world.safetyChecks().assignment(partition);
        return !state.hasLeader()
                && !world.isUncleanAllowed()
                && state.isr().stream().allMatch(world.electionChecks()::isNotedAsLost)
                && assignment.replicas().without(assignment.adding().without(state.isr())).stream()
                        .anyMatch(id ->
                                !canLead(id, partition) || world.nodes().get(id).ignoresControllers());
    }

    private void leadsInTime(SimNode node) {
        node.broker().replicas().forEach((partition, replica) -> {
            boolean isOld = replica.leader == node.id()
                    && world.safetyChecks().isDeposed(node.id(), node.brokerEpoch(), replica.topicId, partition);
            expect(!isOld, "broker {} still leads {} in leader epoch {}", node.id(), partition, replica.leaderEpoch);
        });
    }

    private void image(SimNode controller) {
        ClusterImage image = controller.loop().status().image();
        expect(
                new TreeSet<>(image.topicNames())
                        .equals(world.safetyChecks().topics().keySet()),
                "the controller knows of {}, not of {}",
                image.topicNames(),
                world.safetyChecks().topics().keySet());
        for (TopicImage topic : image.topics()) {
            if (isGoing(topic.name())) {
                continue;
            }
            TopicZnode.Content content = world.safetyChecks().topics().get(topic.name());
            boolean same = content != null
                    && content.id().equals(topic.id())
                    && content.assignments().length == topic.partitionCount();
            expect(same, "the controller's {} is not what ZooKeeper holds: {}", topic, content);
            for (int number = 0; same && number < topic.partitionCount(); number++) {
                partition(topic, number, content.assignments()[number]);
            }
        }
        expect(image.brokers().keySet().equals(registered()), "the controller knows {}", image.brokers());
    }

    private void partition(TopicImage topic, int number, Assignment assignment) {
        PartitionState held = world.safetyChecks().states().get(new PartitionId(topic.name(), number));
        PartitionState known = topic.state(number);
        expect(
                topic.assignment(number).stored().equals(assignment)
                        && (held == null ? !known.exists() : known.equals(held) || isRewritten(topic.name(), number)),
                "to the controller {}-{} is {} {}, in ZooKeeper it is {} {}",
                topic.name(),
                number,
                topic.assignment(number),
                known,
                assignment,
                held);
    }

    /**
     * The controller is the only regular writer of states, and notices one written by hand when it next writes that
     * state.
     */
    private boolean isRewritten(String topic, int partition) {
        return world.safetyChecks().isRewritten(new PartitionId(topic, partition));
    }

    private void metadata(SimNode node, Set<Integer> live) {
        Set<Integer> known = node.broker().liveBrokers();
        expect(known.equals(live), "the live brokers in the metadata of broker {} are {}", node.id(), known);
        world.safetyChecks().states().forEach((partition, state) -> {
            // A topic that is replaced by hand during a commit may get the state of a partition that it does not have.
            boolean isOrphan = world.safetyChecks().wasRemovedByHand(partition.topic())
                    && world.safetyChecks()
                            .topic(partition.topic())
                            .filter(topic -> partition.partition() >= topic.assignments().length)
                            .isPresent();
            if (isOrphan || world.safetyChecks().isRewritten(partition) || isGoing(partition.topic())) {
                return;
            }
            UpdateMetadataPartitionState metadata = node.broker().metadata().get(partition);
            boolean agrees = metadata != null
                    && metadata.leader() == state.leader()
                    && metadata.leaderEpoch() == state.leaderEpoch()
                    && metadata.zkVersion() == state.version();
            expect(agrees, "the metadata of broker {} lacks {}: {}", node.id(), partition, state);
        });
    }
}
