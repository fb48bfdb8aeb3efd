package io.regent.controller.sim;

import io.regent.controller.sim.runtime.SimClock;
import io.regent.controller.sim.zookeeper.SimTree;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.metadata.znode.DeleteTopicsZnode;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.metadata.znode.ReassignPartitionsZnode;
import io.regent.metadata.znode.TopicZnode;
import io.regent.zk.client.ZkFailure;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;

/** Znodes written by others: requests of tools, topics of old tools, and garbage. */
final class ManualZnodeWrites {

    private static final byte[] GARBAGE = "garbage".getBytes(StandardCharsets.UTF_8);
    private static final int LONGEST_GARBAGE_MS = 6_000;

    /** An id that no node has. */
    private static final int STRANGER = 99;

    private final SimWorld world;
    private final SimClock clock;
    private final RandomTargets targets;
    private final List<Runnable> repairs = new ArrayList<>();

    ManualZnodeWrites(SimWorld world, RandomTargets targets) {
        this.world = world;
        this.clock = world.clock();
        this.targets = targets;
    }

    void happen() {
        switch (clock.chance(9)) {
            case 0, 1 -> createTopic(targets.topic());
            case 2 -> expandTopic();
            case 3 -> corrupt(TopicZnode.path(targets.topic()));
            case 4 -> corrupt(PartitionStateZnode.path(targets.partition()));
            case 5 -> corrupt(clock.oneIn(2) ? ControllerEpochZnode.PATH : ControllerZnode.PATH);
            case 6 -> unknownProtocol();
            case 7 -> restoreEpoch();
            default -> appearAmongBrokers(GARBAGE);
        }
    }

    void repairAll() {
        repairs.forEach(Runnable::run);
        repairs.clear();
    }

    private void write(Op op) {
        try {
            world.zooKeeper().writeByHand(List.of(op));
        } catch (ZkFailure refused) {
            world.trace().add("  refused: " + refused.getMessage());
        }
    }

    private static Op create(String path, byte[] data) {
        return Op.create(path, data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    void orderDeletion() {
        String topic = targets.topic();
        world.trace().add("a tool orders the deletion of " + topic);
        world.safetyChecks().deletionRequested(topic);
        write(create(DeleteTopicsZnode.path(topic), null));
    }

    void orderReassignment() {
        PartitionId partition = targets.partition();
        Replicas target = targets.brokers();
        world.trace().add("a tool orders " + partition + " to be moved to " + target);
        world.safetyChecks().reassignmentRequested(partition, target);
        write(create(
                ReassignPartitionsZnode.PATH,
                ReassignPartitionsZnode.encode(new TreeMap<>(Map.of(partition, target)))));
    }

    void removeController() {
        world.trace().add("a tool deletes /controller");
        write(Op.delete(ControllerZnode.PATH, -1));
    }

    void createTopic(String topic) {
        Assignment[] assignments = new Assignment[1 + clock.chance(RandomTargets.MAX_PARTITIONS)];
        Arrays.setAll(assignments, number -> Assignment.of(targets.brokers()));
        world.trace().add("a tool creates " + topic);
        write(create(TopicZnode.path(topic), TopicZnode.encode(new TopicId(targets.nextTopicId(), 2), assignments)));
    }

    /**
     * An operator who does not wait for a deletion removes the topic's znodes, as old guides say, and creates the topic
     * again.
     */
    void recreateTopic() {
        SimTree znodes = world.zooKeeper().agreed();
        List<String> waiting = znodes.children(DeleteTopicsZnode.PARENT);
        String topic = waiting.isEmpty() ? targets.topic() : waiting.get(0);
        if (znodes.get(TopicZnode.path(topic)).isEmpty()) {
            return;
        }
        world.trace().add("an operator removes " + topic + " from ZooKeeper and creates it again");
        List<String> doomed = new ArrayList<>(znodes.below(TopicZnode.path(topic)));
        if (waiting.contains(topic)) {
            doomed.add(0, DeleteTopicsZnode.path(topic));
        }
        try {
            world.zooKeeper()
                    .writeByHand(doomed.reversed().stream()
                            .map(path -> Op.delete(path, -1))
                            .toList());
        } catch (ZkFailure refused) {
            throw new IllegalStateException(refused);
        }
        clock.after(clock.chance(LONGEST_GARBAGE_MS) / 4, () -> createTopic(topic));
    }

    private void expandTopic() {
        String topic = targets.topic();
        world.safetyChecks().topic(topic).ifPresent(content -> {
            int before = content.assignments().length;
            Assignment[] assignments = Arrays.copyOf(content.assignments(), before + 1);
            assignments[before] = Assignment.of(targets.brokers());
            world.trace().add("a tool expands " + topic);
            write(Op.setData(TopicZnode.path(topic), TopicZnode.encode(content.id(), assignments), -1));
        });
    }

    /** Overwrites a znode with garbage, and later restores it if it is still garbage. */
    private void corrupt(String path) {
        Optional<SimTree.Node> before = world.zooKeeper().agreed().get(path);
        boolean isGarbage =
                before.map(node -> Arrays.equals(node.data(), GARBAGE)).orElse(true);
        if (isGarbage) {
            return;
        }
        world.trace().add("garbage is written into " + path);
        write(Op.setData(path, GARBAGE, -1));
        int written = before.get().version() + 1;
        Runnable repair = () -> world.zooKeeper()
                .agreed()
                .get(path)
                .filter(node -> Arrays.equals(node.data(), GARBAGE)
                        && node.version() == written
                        && node.czxid() == before.get().czxid())
                .ifPresent(node -> {
                    world.trace().add("an operator repairs " + path);
                    write(Op.setData(path, before.get().data(), -1));
                });
        repairs.add(repair);
        clock.after(clock.chance(LONGEST_GARBAGE_MS), repair);
    }

    /** Restores ZooKeeper's controller epoch from an older backup. */
    private void restoreEpoch() {
        int epoch = world.safetyChecks().controllerEpoch();
        if (clock.oneIn(4) && epoch > 1) {
            int old = Math.max(1, epoch - 1 - clock.chance(10));
            world.trace().add("an operator restores controller epoch " + old + "");
            write(Op.setData(ControllerEpochZnode.PATH, ControllerEpochZnode.encode(old), -1));
        }
    }

    /** A valid registration of a broker with an unknown security protocol. */
    private void unknownProtocol() {
        Endpoint endpoint = new Endpoint("X", "FOO", "nowhere", 1);
        appearAmongBrokers(BrokerZnode.encode(
                new BrokerRegistration(STRANGER, -1, List.of(endpoint), Optional.empty(), -1, Map.of(), 0, 5)));
    }

    private void appearAmongBrokers(byte[] data) {
        String path = BrokerZnode.path(STRANGER);
        world.trace().add("a tool writes " + new String(data, StandardCharsets.UTF_8) + " into " + path);
        write(create(path, data));
        clock.after(clock.chance(LONGEST_GARBAGE_MS), () -> write(Op.delete(path, -1)));
    }
}
