package io.regent.controller.sim;

import com.google.common.collect.Sets;
import io.regent.controller.sim.check.MetadataViews;
import io.regent.controller.sim.runtime.SimClock;
import io.regent.metadata.Assignment;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.TopicZnode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;

/**
 * Checks promise (e). A healthy cluster gets a random cut, while all nodes reach ZooKeeper and the clients. A partition
 * must take writes with acks=all if the members of its ISR run and reach each other. That holds for the present ISR,
 * and for the one before the cut, so that the controller cannot escape the check by changing it.
 *
 * <p>A node that is alone on its side may also die. It must not take a partition with it that it did not lead.
 */
final class LastingCut {
    /**
     * A controller that misses most brokers resigns after ten seconds, and its successor may run three seconds late.
     */
    private static final long OUTAGE_MS = 20_000;

    private static final long WATCH_MS = OUTAGE_MS + 5_000;
    private static final long LOOK_MS = 500;
    private static final int LATEST_DEATH_MS = 8_000;
    private static final int MAX_REPLICAS = 3;
    private static final String TOPIC = "cut";

    private final SimWorld world;
    private final SimClock clock;
    private final Cut cut;
    private final SortedMap<PartitionId, PartitionState> before = new TreeMap<>();

    /** When each partition was last allowed to take no writes. */
    private final Map<PartitionId, Long> excusedMs = new HashMap<>();

    LastingCut(SimWorld world) {
        this.world = world;
        this.clock = world.clock();
        this.cut = Cut.random(world, 1 + clock.chance(world.nodes().size()));
    }

    void run() {
        world.heal();
        createTopic();
        world.heal();
        before.putAll(world.safetyChecks().states());
        world.trace().add(cut + " begins");
        world.network().begin(cut);
        Set<Integer> smaller = cut.from().size() <= cut.to().size() ? cut.from() : cut.to();
        if (smaller.size() == 1 && clock.oneIn(2)) {
            world.pass(clock.chance(LATEST_DEATH_MS));
            world.trace().add("node " + smaller + " is killed");
            smaller.forEach(id -> node(id).kill());
        }
        watch();
        end();
    }

    /** Connections recover one by one, and a node that has withheld its reports must not release them meanwhile. */
    private void end() {
        long endMs = clock.nowMs();
        world.heal();
        for (SimNode node : world.nodes().values()) {
            if (node.regentController()
                    .filter(own -> own.peers().addedSilentMs() > endMs)
                    .isPresent()) {
                world.check("node " + node.id() + " reports a healthy node as silent after the end of " + cut);
            }
        }
    }

    /** Some partitions lie on one side of the cut, and others anywhere. */
    private void createTopic() {
        Set<Integer> all = world.brokerIds();
        Assignment[] assignments = Stream.of(
                        cut.from(), cut.to(), Sets.difference(all, cut.from()), Sets.difference(all, cut.to()), all)
                .map(nodes -> Sets.intersection(all, nodes))
                .filter(brokers -> !brokers.isEmpty())
                .flatMap(brokers -> Stream.of(assign(brokers, 2), assign(brokers, MAX_REPLICAS)))
                .toArray(Assignment[]::new);
        world.zooKeeper()
                .writeByHand(List.of(Op.create(
                        TopicZnode.path(TOPIC),
                        TopicZnode.encode(new TopicId(1, 5), assignments),
                        ZooDefs.Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT)));
    }

    private Assignment assign(Set<Integer> brokers, int replicas) {
        List<Integer> left = new ArrayList<>(brokers);
        int[] chosen = new int[Math.min(replicas, left.size())];
        Arrays.setAll(chosen, i -> left.remove(/* index */ clock.chance(left.size())));
        return Assignment.of(Replicas.of(chosen));
    }

    private void watch() {
        long startMs = clock.nowMs();
        while (clock.nowMs() - startMs < WATCH_MS) {
            world.pass(LOOK_MS);
            before.keySet().forEach(partition -> checkWrites(partition, startMs));
        }
        for (long waitedMs = 0; !MetadataViews.differences(world).isEmpty(); waitedMs += LOOK_MS) {
            if (waitedMs >= OUTAGE_MS) {
                world.check("with " + cut + ": " + MetadataViews.differences(world));
            }
            world.pass(LOOK_MS);
        }
    }

    private void checkWrites(PartitionId partition, long startMs) {
        PartitionState first = before.get(partition);
        PartitionState now = world.safetyChecks().states().get(partition);
        Replicas survivors = first.isr().filter(id -> node(id).isUp());
        boolean isPromised = canServe(partition, first.leader(), survivors)
                || canServe(partition, now.leader(), maximalIsr(partition, now));
        if (!isPromised) {
            excusedMs.put(partition, clock.nowMs());
        }
        long sinceMs = Math.max(
                excusedMs.getOrDefault(partition, startMs), world.producers().acknowledgedMs(partition));
        if (clock.nowMs() - sinceMs > OUTAGE_MS) {
            world.check(partition + " takes no writes with " + cut + " and the controller "
                    + world.controllerNode().map(SimNode::id) + ": leader " + first.leader() + " of " + first.isr()
                    + " before, and leader " + now.leader() + " of " + now.isr() + " now");
        }
    }

    /** As in Kafka, a leader waits for a member that it adds or removes until a controller has responded. */
    private Replicas maximalIsr(PartitionId partition, PartitionState now) {
        return Optional.ofNullable(node(now.leader()))
                .map(leader -> leader.broker().replicas().get(partition))
                .filter(led -> !led.requestedIsr.isEmpty() && led.leaderEpoch == now.leaderEpoch())
                .map(led -> now.isr().union(led.isr).union(led.requestedIsr))
                .orElse(now.isr());
    }

    private boolean canServe(PartitionId partition, int leader, Replicas members) {
        int minIsr = Math.min(
                world.minIsr(),
                world.safetyChecks().assignment(partition).replicas().size());
        return members.contains(leader)
                && members.size() >= minIsr
                && members.stream()
                        .allMatch(one -> members.stream()
                                .allMatch(other -> world.network().reaches(node(one), other)));
    }

    private SimNode node(int id) {
        return world.nodes().get(id);
    }
}
