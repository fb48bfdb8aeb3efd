package io.regent.controller.sim;

import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerRequests.TopicRef;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.leadership.RestartCheck;
import io.regent.controller.core.planner.Layout;
import io.regent.controller.core.planner.Planner;
import io.regent.controller.core.planner.TestGoals;
import io.regent.controller.sim.check.ThrottleChecks;
import io.regent.controller.sim.runtime.SimClock;
import io.regent.controller.sim.runtime.SimProcess;
import io.regent.controller.sim.zookeeper.SimSession;
import io.regent.controller.sim.zookeeper.SimTree;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Plan;
import io.regent.metadata.PlanHead;
import io.regent.metadata.Replicas;
import io.regent.metadata.znode.ConfigChangeZnode;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;

/**
 * Operators who store and steer plans and mark brokers, by the code that the commands use, and others who work beside
 * them with Kafka's tools.
 */
final class RandomOperators {
    /** Differs from every rate that others set. */
    static final long PLAN_BYTES_PER_SECOND = 10_000_000;

    private final SimWorld world;
    private final SimClock clock;
    private final RandomTargets targets;
    private final OperationZnodes znodes;
    private CompletableFuture<Boolean> command = CompletableFuture.completedFuture(true);
    private int plans;
    private int foreignRates;

    RandomOperators(SimWorld world, RandomTargets targets) {
        this.world = world;
        this.clock = world.clock();
        this.targets = targets;
        SimSession session = new SimSession(
                world.zooKeeper(),
                new SimProcess(clock),
                new ZkSettings("simulated", 6_000, 60_000, 4, ZkSecurity.NONE),
                world::failed);
        session.open();
        this.znodes = new OperationZnodes(session);
    }

    void happen() {
        // Moves are short, so few of the other events meet one.
        if (clock.oneIn(3)) {
            interfere();
        }
        switch (clock.chance(16)) {
            case 0 -> run(read -> znodes.setMarks(read, toggleMaintenance(read.marks())));
            case 1 -> run(read -> znodes.setMarks(read, toggleDrained(read.marks())));
            case 2, 3 -> throttle();
            case 4 -> clearThrottles();
            case 5, 6 -> enterMaintenanceDuringMove();
            default ->
                run(read -> read.openPlan().map(head -> steer(read, head)).orElseGet(() -> storePlan(read)));
        }
    }

    /** Resumes the plan, and removes the marks that it may wait for. Called until it has had its effect. */
    void unblock() {
        run(read -> read.openPlan()
                .filter(head -> head.command() == PlanHead.Command.PAUSE)
                .map(head -> znodes.setHead(read, head.withCommand(PlanHead.Command.RUN)))
                .orElseGet(() -> read.marks().equals(BrokerMarks.NONE)
                        ? CompletableFuture.completedFuture(true)
                        : znodes.setMarks(read, BrokerMarks.NONE)));
    }

    /** Stores a plan, unless one is open. */
    void applyPlan() {
        run(read -> read.openPlan().isPresent() ? CompletableFuture.completedFuture(true) : storePlan(read));
    }

    /**
     * Marks some brokers of a partition that is being moved, in place of those in maintenance, if the check of the
     * command admits them.
     */
    private void enterMaintenanceDuringMove() {
        List<PartitionId> moving = world.moveChecks().moving();
        Optional<SimNode> active = world.activeController();
        if (moving.isEmpty() || active.isEmpty()) {
            return;
        }
        Set<Integer> brokers = new TreeSet<>(world.safetyChecks()
                .assignment(moving.get(clock.chance(moving.size())))
                .replicas()
                .toList());
        brokers.removeIf(id -> clock.oneIn(2));
        if (RestartCheck.of(brokers, active.get().loop().status().image(), TestSettings.AMPLE_SPACE)
                .atRisk()
                .isEmpty()) {
            run(read -> znodes.setMarks(
                    read,
                    read.marks()
                            .withoutMaintenance(read.marks().maintenance().keySet())
                            .withMaintenance(brokers, clock.nowMs())));
        }
    }

    /** One command at a time. It may fail when ZooKeeper does, with or without effect. */
    private void run(Function<OperationZnodes.Stored, CompletableFuture<Boolean>> next) {
        if (command.isDone()) {
            command = znodes.read().thenCompose(read -> {
                try {
                    return next.apply(read);
                } catch (RuntimeException e) {
                    world.failed(e);
                    throw e;
                }
            });
        }
    }

    private int broker() {
        return targets.brokers().get(0);
    }

    private BrokerMarks toggleMaintenance(BrokerMarks marks) {
        return marks.maintenance().isEmpty() || clock.oneIn(3)
                ? marks.withMaintenance(Set.of(broker()), clock.nowMs())
                : marks.withoutMaintenance(Set.of(marks.maintenance().firstKey()));
    }

    private BrokerMarks toggleDrained(BrokerMarks marks) {
        return marks.drained().isEmpty() ? marks.withDrained(Set.of(broker())) : marks.withoutDrained(marks.drained());
    }

    private CompletableFuture<Boolean> steer(OperationZnodes.Stored read, PlanHead head) {
        if (head.command() == PlanHead.Command.CANCEL || (head.command() == PlanHead.Command.RUN && clock.oneIn(2))) {
            return CompletableFuture.completedFuture(true);
        }
        PlanHead.Command other = head.command() == PlanHead.Command.RUN ? PlanHead.Command.PAUSE : PlanHead.Command.RUN;
        return znodes.setHead(read, head.withCommand(clock.oneIn(3) ? PlanHead.Command.CANCEL : other));
    }

    private CompletableFuture<Boolean> storePlan(OperationZnodes.Stored read) {
        Optional<SimNode> active = world.activeController();
        if (active.isEmpty() || !clock.oneIn(3)) {
            return store(read, randomMoves(), new TreeSet<>());
        }
        SortedSet<Integer> emptied = new TreeSet<>(Set.of(broker()));
        Layout layout =
                Layout.of(active.get().loop().status().image(), Map.of()).with(emptied, Layout.State.DRAINED);
        return store(read, Planner.plan(layout, TestGoals.BALANCE).moves(), emptied);
    }

    private CompletableFuture<Boolean> store(
            OperationZnodes.Stored read, List<Move> moves, SortedSet<Integer> emptied) {
        if (moves.isEmpty() && !clock.oneIn(10)) {
            return CompletableFuture.completedFuture(true);
        }
        OptionalLong rate = clock.oneIn(4) ? OptionalLong.empty() : OptionalLong.of(PLAN_BYTES_PER_SECOND);
        PlanHead head = new PlanHead(
                "plan-" + plans++,
                PlanHead.Origin.OPERATOR,
                clock.nowMs(),
                moves.size(),
                emptied,
                PlanHead.Command.RUN,
                rate,
                1 + clock.chance(2));
        return znodes.storePlan(read, new Plan(head, moves), read.marks().withDrained(emptied));
    }

    /** As in a file that was written by hand: other brokers, more or fewer of them, or only another order. */
    private List<Move> randomMoves() {
        List<Move> moves = new ArrayList<>();
        world.safetyChecks().topics().forEach((name, topic) -> {
            for (int number = 0; number < topic.assignments().length; number++) {
                Replicas from = topic.assignments()[number].target();
                Replicas to = clock.oneIn(6) ? Replicas.of(from.toList().reversed()) : targets.brokers();
                if (!to.equals(from) && !clock.oneIn(4)) {
                    moves.add(new Move(
                            new PartitionId(name, number),
                            topic.id(),
                            from,
                            to,
                            clock.chance(2) * PLAN_BYTES_PER_SECOND));
                }
            }
        });
        return moves;
    }

    /** Somebody reassigns or cancels a partition that the plan is moving, or deletes its topic. */
    private void interfere() {
        List<PartitionId> moving = world.moveChecks().moving();
        if (moving.isEmpty()) {
            return;
        }
        PartitionId partition = moving.get(clock.chance(moving.size()));
        if (clock.oneIn(3)) {
            world.safetyChecks().deletionRequested(partition.topic());
            request(new ControllerRequests.DeleteTopics(List.of(TopicRef.of(partition.topic()))));
            return;
        }
        Optional<Replicas> target = clock.oneIn(2) ? Optional.empty() : Optional.of(targets.brokers());
        target.ifPresentOrElse(
                replicas -> world.safetyChecks().reassignmentRequested(partition, replicas),
                () -> world.safetyChecks().cancellationRequested(partition));
        request(new ControllerRequests.AlterReassignments(new TreeMap<>(Map.of(partition, target))));
    }

    private void request(Event.Request request) {
        world.activeController().ifPresent(active -> world.requestFromClient(active.id(), request));
    }

    /** Kafka's tools replace the whole value of a key. */
    private void throttle() {
        boolean ofLeader = clock.oneIn(2);
        PartitionId partition = targets.partition();
        ThrottleChecks.Throttle throttle = clock.oneIn(2)
                ? new ThrottleChecks.Throttle(
                        ThrottleChecks.brokerPath(broker()),
                        ofLeader ? ThrottleChecks.LEADER_RATE : ThrottleChecks.FOLLOWER_RATE,
                        Long.toString(PLAN_BYTES_PER_SECOND / (clock.oneIn(2) ? 2 : 1) + ++foreignRates))
                : new ThrottleChecks.Throttle(
                        ConfigZnode.topicPath(partition.topic()),
                        ofLeader ? ThrottleChecks.LEADER_REPLICAS : ThrottleChecks.FOLLOWER_REPLICAS,
                        clock.oneIn(5) ? "*" : partition.partition() + ":" + broker());
        if (!world.throttleChecks().isOwn(throttle)
                && world.safetyChecks().topic(partition.topic()).isPresent()) {
            configure(throttle.path(), List.of(throttle.key()), Optional.of(throttle.value()));
        }
    }

    /** As {@code kafka-reassign-partitions.sh --verify} does. */
    private void clearThrottles() {
        world.throttleChecks().paths().forEach(path -> configure(path, ThrottleChecks.KEYS, Optional.empty()));
    }

    private void configure(String path, List<String> keys, Optional<String> value) {
        SimTree.Node node = world.zooKeeper().agreed().get(path).orElse(null);
        SortedMap<String, String> config = ThrottleChecks.config(path, node);
        SortedMap<String, String> next = new TreeMap<>(config);
        for (String key : keys) {
            next.compute(key, (any, old) -> value.orElse(null));
            world.throttleChecks().setByOthers(path, key, value);
        }
        if (!next.equals(config)) {
            byte[] data = ConfigZnode.encode(next);
            byte[] notification = ConfigChangeZnode.encode(path.substring(ConfigZnode.ROOT.length() + 1));
            world.zooKeeper()
                    .writeByHand(List.of(
                            node != null
                                    ? Op.setData(path, data, -1)
                                    : Op.create(path, data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
                            Op.create(
                                    ConfigChangeZnode.SEQUENCE_PATH,
                                    notification,
                                    Ids.OPEN_ACL_UNSAFE,
                                    CreateMode.PERSISTENT_SEQUENTIAL)));
        }
    }
}
