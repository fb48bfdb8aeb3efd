package io.regent.controller.sim;

import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerRequests.ElectionType;
import io.regent.controller.core.event.ControllerRequests.MorePartitions;
import io.regent.controller.core.event.ControllerRequests.NewTopic;
import io.regent.controller.core.event.ControllerRequests.RandomValues;
import io.regent.controller.core.event.ControllerRequests.TopicRef;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Outcome;
import io.regent.controller.sim.runtime.SimClock;
import io.regent.controller.sim.runtime.SimProcess;
import io.regent.controller.sim.zookeeper.SimServer;
import io.regent.controller.sim.zookeeper.SimSession;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Random client requests and failures of a simulated cluster. */
final class RandomEvents {

    private static final int LONGEST_PAUSE_MS = 9_000;
    private static final int LONGEST_OUTAGE_MS = 8_000;

    private static final int LONGEST_LAG_MS = 1_500;

    private static final int LONGEST_STAGGER_MS = 1_500;

    /** Longer than an old leader may continue to accept writes. */
    private static final int LONGEST_CUT_MS = 25_000;

    private static final int LONGEST_IDLE_MS = 20_000;
    private static final int LONGEST_SHORTAGE_MS = 20_000;
    private static final int LONGEST_MISTAKE_MS = 30_000;

    private static final int LONGEST_REFUSAL_MS = 3_000;
    private static final int VERDICTS_IN_A_ROW = 12;
    private static final int LONGEST_STORM_MS = 4_000;

    /** Twice the time after which a real session leaves a silent server. */
    private static final int LONGEST_SILENCE_MS = 2_000;

    private final SimWorld world;
    private final SimClock clock;
    private final RandomTargets targets;
    private final ManualZnodeWrites manualWrites;
    private final RandomOperators operators;

    /** By node, the time before which it is not started again. */
    private final Map<Integer, Long> absentUntilMs = new HashMap<>();

    /** When an operator corrects the present mistake. */
    private long correctionMs;

    RandomEvents(SimWorld world) {
        this.world = world;
        this.clock = world.clock();
        this.targets = new RandomTargets(world);
        this.manualWrites = new ManualZnodeWrites(world, targets);
        this.operators = new RandomOperators(world, targets);
    }

    /** Causes one random event, and lets some time pass. */
    void happen() {
        if (clock.chance(5) >= 2) {
            fail();
        } else if (world.hasFixedTopics()) {
            provokeElections();
        } else {
            administer();
        }
        if (!world.hasFixedTopics() && clock.oneIn(12)) {
            manualWrites.happen();
        }
        if (!world.hasFixedTopics() && clock.oneIn(3)) {
            operators.happen();
        }
        if (clock.oneIn(20)) {
            runShortOfSpace();
        }
        // Few of the other new topics meet a drained broker.
        if (!world.storedPlan().marks().drained().isEmpty() && clock.oneIn(6)) {
            create();
        }
        restart();
        world.pass(clock.oneIn(5) ? clock.chance(4_000) : clock.chance(250));
    }

    /**
     * Causes one fault of a node or of the network, and mostly leaves the cluster enough time to reach its verdicts.
     */
    void failSlowly() {
        switch (clock.chance(9)) {
            case 0, 1 -> stop();
            case 2, 3 -> hangAndDie();
            case 4 -> pause(node(), clock.chance(LONGEST_PAUSE_MS));
            case 5 -> crash();
            case 6 -> kill();
            case 7 -> pausesRepeatedly();
            default -> cut();
        }
        world.pass(clock.chance(SimNode.SESSION_TIMEOUT_MS));
        restart();
    }

    private void administer() {
        switch (clock.chance(16)) {
            case 0, 1, 2, 3, 4, 5 -> create();
            case 6 -> expand();
            case 7 -> delete();
            case 8, 9, 10 -> reassign();
            case 11 -> cancel();
            case 12 -> elect();
            case 13 -> manualWrites.orderDeletion();
            case 14 -> manualWrites.orderReassignment();
            default -> manualWrites.recreateTopic();
        }
    }

    /**
     * These worlds have more elections instead: of leaders, and between the controllers of Regent and of Apache Kafka.
     */
    private void provokeElections() {
        switch (clock.chance(8)) {
            case 0 -> manualWrites.removeController();
            case 1 -> elect();
            case 2, 3 -> staggeredDeaths();
            case 4 -> idleProducers();
            default -> manualWrites.createTopic(targets.topic());
        }
    }

    private void fail() {
        switch (clock.chance(23)) {
            case 0, 1 -> kill();
            case 2 -> stop();
            case 3 -> pause(oftenTheController(), clock.chance(LONGEST_PAUSE_MS));
            case 4 -> disconnect();
            case 5 -> silenceServer();
            case 6 -> partitionFromZooKeeper();
            case 7 -> expire();
            case 8 -> failServer();
            case 9 -> failEnsemble();
            case 10 -> slowZooKeeper();
            case 11 -> cut();
            case 12 -> breakLink();
            case 13 -> restartProxy(node(), oftenTheController());
            case 14 -> changeAddresses();
            case 15 -> crash();
            case 16 -> staggeredDeaths();
            case 17 -> pausesInTurn();
            case 18 -> pausesRepeatedly();
            case 19 -> hangAndDie();
            default -> rareEvent();
        }
    }

    /** A random mistake of an operator. */
    Misconfiguration.Made mistake() {
        return world.misconfiguration().choose(oftenTheController());
    }

    /** Repairs the znodes that were overwritten with garbage. */
    void repair() {
        manualWrites.repairAll();
    }

    RandomOperators operators() {
        return operators;
    }

    private void rareEvent() {
        switch (clock.chance(8)) {
            case 0 -> manualWrites.removeController();
            case 1 -> failLogDirectory();
            case 2 -> reportFalseDeaths();
            case 3 -> forgeControllerEpoch();
            case 4 -> bounce();
            case 5 -> idleProducers();
            default -> misconfigure();
        }
    }

    private void runShortOfSpace() {
        SimNode node = node();
        int ms = clock.chance(LONGEST_SHORTAGE_MS);
        world.trace().add("node " + node.id() + " is short of space for " + ms + " ms");
        node.runShortOfSpace(ms);
    }

    private void idleProducers() {
        int ms = clock.chance(LONGEST_IDLE_MS);
        world.trace().add("the producers are idle for " + ms + " ms");
        world.producers().idleFor(ms);
    }

    private void misconfigure() {
        if (!world.misconfiguration().exists()) {
            Misconfiguration.Made made = mistake();
            world.misconfiguration().make(made);
            correctionMs = clock.nowMs() + clock.chance(LONGEST_MISTAKE_MS);
            if (made.mistake().disablesBroker()) {
                made.node().kill();
            }
        }
    }

    private SimNode node() {
        List<SimNode> all = new ArrayList<>(world.nodes().values());
        return all.get(clock.chance(all.size()));
    }

    /** Often the active controller, whose failures test more than those of other nodes. */
    private SimNode oftenTheController() {
        return clock.oneIn(2) ? world.controllerNode().orElseGet(this::node) : node();
    }

    private void request(Event.Request request) {
        world.requestFromClient((clock.oneIn(5) ? node() : oftenTheController()).id(), request);
    }

    private void create() {
        NewTopic topic = new NewTopic(
                targets.topic(),
                1 + clock.chance(RandomTargets.MAX_PARTITIONS),
                (short) (1 + clock.chance(3)),
                new TreeMap<>(),
                Map.of(),
                Outcome.OK,
                new RandomValues(new TopicId(targets.nextTopicId(), 1), clock.chance(100)));
        request(new ControllerRequests.CreateTopics(List.of(topic), false));
        if (clock.oneIn(6)) {
            // As a broker of Kafka's does for auto-created topics.
            manualWrites.createTopic(topic.name());
        }
    }

    private void expand() {
        MorePartitions more =
                new MorePartitions(targets.topic(), 1 + clock.chance(RandomTargets.MAX_PARTITIONS), Optional.empty());
        request(new ControllerRequests.CreatePartitions(List.of(more), false));
    }

    private void delete() {
        String topic = targets.topic();
        world.safetyChecks().deletionRequested(topic);
        request(new ControllerRequests.DeleteTopics(List.of(TopicRef.of(topic))));
    }

    private void reassign() {
        PartitionId partition = targets.partition();
        Replicas target = targets.brokers();
        world.safetyChecks().reassignmentRequested(partition, target);
        request(new ControllerRequests.AlterReassignments(new TreeMap<>(Map.of(partition, Optional.of(target)))));
    }

    private void cancel() {
        PartitionId partition = targets.partition();
        world.safetyChecks().cancellationRequested(partition);
        request(new ControllerRequests.AlterReassignments(new TreeMap<>(Map.of(partition, Optional.empty()))));
    }

    private void elect() {
        boolean unclean = world.isUncleanAllowed() && clock.oneIn(2);
        if (unclean) {
            world.electionChecks().uncleanElectionsWereRequested();
        }
        request(new ControllerRequests.ElectLeaders(
                unclean ? ElectionType.UNCLEAN : ElectionType.PREFERRED, Optional.empty(), /* timeoutMs= */ 60_000));
    }

    /** Starts nodes that are down, sooner or later. */
    private void restart() {
        if (clock.nowMs() >= correctionMs) {
            world.misconfiguration().correct();
        }
        for (SimNode node : world.nodes().values()) {
            if (!node.isUp() && clock.nowMs() >= absentUntilMs.getOrDefault(node.id(), 0L) && clock.oneIn(6)) {
                world.trace().add("node " + node.id() + " starts");
                if (clock.oneIn(2)) {
                    node.disk().repair();
                }
                node.start();
            }
        }
    }

    private void kill() {
        SimNode node = oftenTheController();
        if (node.isUp()) {
            world.trace().add("node " + node.id() + " is killed");
            node.kill();
        }
    }

    /**
     * Several nodes die within moments, some with their machines or disks. Some stay away for longer than the
     * controller waits.
     */
    private void staggeredDeaths() {
        for (SimNode node : world.nodes().values()) {
            if (!clock.oneIn(3)) {
                clock.after(clock.chance(LONGEST_STAGGER_MS), () -> die(node));
            }
        }
    }

    private void die(SimNode node) {
        if (!node.isUp()) {
            return;
        }
        switch (clock.chance(8)) {
            case 0 -> {
                world.trace().add("node " + node.id() + " loses its disk");
                node.loseDisk();
            }
            case 1, 2, 3 -> {
                world.trace().add("node " + node.id() + " loses its power or its volume");
                node.losePowerOrVolume();
            }
            default -> {
                world.trace().add("node " + node.id() + " is killed");
                node.kill();
            }
        }
        if (clock.oneIn(8)) {
            long ms = SimController.RECOVERY_TIMEOUT_MS + SimNode.SESSION_TIMEOUT_MS + clock.chance(LONGEST_OUTAGE_MS);
            world.trace().add("node " + node.id() + " stays away for " + ms + " ms");
            absentUntilMs.put(node.id(), clock.nowMs() + ms);
        }
    }

    /** One node pauses, and another one when the first is about to resume. */
    private void pausesInTurn() {
        int firstMs = clock.chance(SimNode.SESSION_TIMEOUT_MS);
        SimNode second = node();
        pause(node(), firstMs);
        clock.after(Math.max(0, firstMs - 100), () -> pause(second, clock.chance(SimNode.SESSION_TIMEOUT_MS)));
    }

    /** One node pauses twice, each time long enough for a verdict. At times nothing else fails meanwhile. */
    private void pausesRepeatedly() {
        SimNode node = node();
        int pauseMs = (int) world.timeouts().silenceMs() + 1_000;
        int periodMs = pauseMs + 1_000;
        pause(node, pauseMs);
        clock.after(periodMs, () -> pause(node, pauseMs));
        if (clock.oneIn(3)) {
            world.pass(2L * periodMs);
        }
    }

    /** A node hangs until a supervisor replaces its process. */
    private void hangAndDie() {
        SimNode node = node();
        pause(node, LONGEST_PAUSE_MS);
        clock.after(world.timeouts().silenceMs() + clock.chance(LONGEST_STAGGER_MS), () -> {
            die(node);
            world.trace().add("node " + node.id() + " starts");
            node.start();
        });
    }

    private void crash() {
        SimNode node = oftenTheController();
        if (node.isUp()) {
            world.trace().add("the machine of node " + node.id() + " fails");
            node.losePowerOrVolume();
            if (clock.oneIn(2)) {
                node.start();
            }
        }
    }

    private void changeAddresses() {
        SimNode node = node();
        if (node.isRunning()) {
            world.trace().add("node " + node.id() + " gets other addresses");
            node.changeAddresses();
        }
    }

    /** Any program that reaches the port can send one. */
    private void forgeControllerEpoch() {
        SimNode node = node();
        if (node.isRunning() && !world.hasKafkaController()) {
            int epoch =
                    clock.oneIn(2) ? Integer.MAX_VALUE : world.safetyChecks().controllerEpoch() + 1 + clock.chance(20);
            world.trace().add("node " + node.id() + " is sent a request of controller epoch " + epoch);
            node.broker().receiveForgedEpoch(epoch);
        }
    }

    private void bounce() {
        SimNode node = oftenTheController();
        if (node.isUp()) {
            world.trace().add("node " + node.id() + " bounces");
            node.kill();
            node.start();
        }
    }

    private void stop() {
        SimNode node = oftenTheController();
        if (node.isRunning()) {
            world.trace().add("node " + node.id() + " shuts down");
            node.stop();
        }
    }

    private void pause(SimNode node, int ms) {
        if (node.isRunning()) {
            world.trace().add("node " + node.id() + " is paused for " + ms + " ms");
            SimProcess process = node.process();
            process.pause();
            clock.after(ms, process::resume);
        }
    }

    private void disconnect() {
        SimNode node = oftenTheController();
        if (node.isUp()) {
            boolean arrive = clock.oneIn(2);
            world.trace()
                    .add("node " + node.id() + " loses its connection to ZooKeeper"
                            + (arrive ? ", and the replies in flight" : ", and the requests in flight"));
            node.session().breakOff(arrive);
        }
    }

    private void partitionFromZooKeeper() {
        SimNode node = oftenTheController();
        if (node.isUp()) {
            int ms = withoutZooKeeperMs();
            world.trace().add("node " + node.id() + " reaches no ZooKeeper for " + ms + " ms");
            SimSession session = node.session();
            session.setReachable(false);
            clock.after(ms, () -> session.setReachable(true));
        }
    }

    /** Some outages last so long that ZooKeeper's client gives up by its own clock. */
    private int withoutZooKeeperMs() {
        return clock.oneIn(5)
                ? SimSession.clientLimitMs(SimNode.SESSION_TIMEOUT_MS) + clock.chance(2_000)
                : clock.chance(LONGEST_OUTAGE_MS);
    }

    private void expire() {
        SimNode node = oftenTheController();
        if (node.isUp()) {
            world.trace().add("node " + node.id() + " loses its session");
            node.session().expire();
        }
    }

    private SimServer server() {
        List<SimServer> servers = world.zooKeeper().servers();
        return servers.get(clock.chance(servers.size()));
    }

    private void failServer() {
        SimServer server = server();
        world.trace().add("ZooKeeper " + server + " fails");
        server.stop();
        clock.after(clock.chance(LONGEST_OUTAGE_MS), () -> {
            if (world.zooKeeper().isLeading()) {
                server.start();
            }
        });
    }

    /** Half of the time a node fails at the same moment, as when both share a host. */
    private void silenceServer() {
        SimServer server = server();
        int ms = 1 + clock.chance(LONGEST_SILENCE_MS);
        world.trace().add("ZooKeeper " + server + " is silent for " + ms + " ms, and its sessions may move");
        server.fallSilent(ms);
        if (clock.oneIn(2)) {
            crash();
        }
    }

    private void failEnsemble() {
        int ms = withoutZooKeeperMs();
        world.trace().add("ZooKeeper is away for " + ms + " ms");
        world.zooKeeper().fail();
        clock.after(ms, world.zooKeeper()::recover);
    }

    private void slowZooKeeper() {
        if (clock.oneIn(2)) {
            slowServer();
        } else {
            slowDisks();
        }
    }

    /** Half of the time the controller dies too, so that a takeover meets the slow replies. */
    private void slowDisks() {
        int ms = clock.chance(LONGEST_LAG_MS);
        boolean exceedsSyncLimit = clock.oneIn(2);
        world.trace()
                .add("each write to ZooKeeper takes " + ms + " ms" + (exceedsSyncLimit ? ", and loses its reply" : ""));
        world.zooKeeper().slowDown(ms, exceedsSyncLimit);
        clock.after(clock.chance(LONGEST_OUTAGE_MS), () -> world.zooKeeper().slowDown(0, false));
        if (clock.oneIn(2)) {
            kill();
        }
    }

    private void slowServer() {
        SimServer server = server();
        int ms = clock.chance(LONGEST_LAG_MS);
        world.trace().add("ZooKeeper " + server + " is behind by " + ms + " ms");
        server.lagBy(ms);
        clock.after(clock.chance(10_000), () -> server.lagBy(0));
    }

    /** The way to ZooKeeper may be cut too, or be another one. */
    private void cut() {
        int ms = clock.chance(clock.oneIn(8) ? LONGEST_CUT_MS : LONGEST_OUTAGE_MS);
        Cut cut = Cut.random(world, oftenTheController().id());
        cutFor(cut, ms);
        for (int id : cut.from()) {
            if (clock.oneIn(6)) {
                world.trace().add("node " + id + " reaches no ZooKeeper meanwhile");
                SimSession session = world.nodes().get(id).session();
                session.setReachable(false);
                clock.after(ms, () -> session.setReachable(true));
            }
        }
    }

    private void cutFor(Cut cut, int ms) {
        world.trace().add(cut + " lasts for " + ms + " ms");
        world.network().begin(cut);
        clock.after(ms, () -> world.network().end(cut));
    }

    private void breakLink() {
        int one = node().id();
        int other = oftenTheController().id();
        world.trace().add("the connections between nodes " + one + " and " + other + " break");
        world.network().breakLinks(one, other, clock.oneIn(2));
    }

    /** A proxy between two nodes restarts, so that the client's failure detector finds a live node dead. */
    private void restartProxy(SimNode client, SimNode server) {
        if (client != server) {
            cutFor(
                    new Cut(Set.of(client.id()), Set.of(server.id()), Cut.Kind.REFUSES, false),
                    clock.chance(LONGEST_REFUSAL_MS));
        }
    }

    /** Failure detectors repeatedly report the active controller dead, or report live brokers dead to it. */
    private void reportFalseDeaths() {
        world.trace().add("the active controller is repeatedly reported dead, and reports others dead");
        for (int i = 0; i < VERDICTS_IN_A_ROW; i++) {
            clock.after(
                    clock.chance(LONGEST_STORM_MS),
                    () -> world.activeController().ifPresent(active -> {
                        if (clock.oneIn(2)) {
                            restartProxy(node(), active);
                        } else {
                            restartProxy(active, node());
                        }
                    }));
        }
    }

    private void failLogDirectory() {
        SimNode node = node();
        if (node.isRunning() && !world.hasKafkaController()) {
            world.trace().add("a log directory of node " + node.id() + " fails");
            node.failLogDirectory(clock.chance(2));
        }
    }
}
