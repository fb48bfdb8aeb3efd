package io.regent.controller.sim;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Maps;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import io.regent.controller.detect.HeartbeatTimeouts;
import io.regent.controller.port.Candidacy;
import io.regent.controller.search.BrokerRules;
import io.regent.controller.sim.check.AcksOneChecks;
import io.regent.controller.sim.check.BrokerSafetyChecks;
import io.regent.controller.sim.check.DiskChecks;
import io.regent.controller.sim.check.ElectionChecks;
import io.regent.controller.sim.check.MaintenanceChecks;
import io.regent.controller.sim.check.MoveChecks;
import io.regent.controller.sim.check.RecordChecks;
import io.regent.controller.sim.check.SafetyChecks;
import io.regent.controller.sim.check.ThrottleChecks;
import io.regent.controller.sim.runtime.SimClock;
import io.regent.controller.sim.runtime.SimProcess;
import io.regent.controller.sim.runtime.SimTrace;
import io.regent.controller.sim.zookeeper.SimSession;
import io.regent.controller.sim.zookeeper.SimTree;
import io.regent.controller.sim.zookeeper.SimZooKeeper;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.metadata.znode.DeleteTopicsZnode;
import io.regent.metadata.znode.RegentNodeZnodes;
import io.regent.metadata.znode.TopicZnode;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.cluster.ClusterZnodes;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A whole cluster on virtual time: several nodes over a simulated ZooKeeper and a simulated network. Everything that
 * happens follows from the seed. A violated safety check ends the simulation. Used by one thread.
 */
public final class SimWorld implements AutoCloseable {

    private static final long LOOK_MS = 500;

    private static final int SHORTEST_SILENCE_MS = 500;
    private static final int LONGEST_SILENCE_MS = 3_000;

    /** After how many fetches, on average, the copy for a move is complete, so that failures meet running moves. */
    private static final int FETCHES_PER_COPY = 5;

    /** At least this many nodes can be elected, so that one can replace the other. */
    private static final long MIN_CONTROLLER_NODES = 2;

    private final long seed;
    private final Set<Integer> older;
    private final SimClock clock;
    private final SimTrace trace;
    private final SimZooKeeper zooKeeper;
    private final SimNetwork network;
    private final SafetyChecks safetyChecks;
    private final BrokerSafetyChecks brokerSafetyChecks;
    private final RecordChecks recordChecks;
    private final DiskChecks diskChecks;
    private final ElectionChecks electionChecks;
    private final AcksOneChecks acksOneChecks;
    private final Suspicions suspicions;
    private final int minIsr;
    private final SimCounters counters = new SimCounters(this);
    private final OpenRequests openRequests = new OpenRequests(this);
    private final StoredPlan storedPlan = new StoredPlan(this);
    private final ThrottleChecks throttleChecks = new ThrottleChecks(this);
    private final MoveChecks moveChecks;
    private final boolean uncleanAllowed;
    private final HeartbeatTimeouts timeouts;
    private final SortedMap<Integer, SimNode> nodes = new TreeMap<>();

    private final SimProducers producers;
    private final Misconfiguration misconfiguration = new Misconfiguration(this);
    private final BrokerRules kafkaRules;
    private final boolean hasKafkaController;

    private final MaintenanceChecks maintenanceChecks = new MaintenanceChecks(this);

    private final Set<Safeguard> safeguards = EnumSet.allOf(Safeguard.class);

    private boolean isHealingEnabled;
    private long topicIds;
    private String violation = "";

    /** Whose brokers a world has. */
    private enum Mixture {
        ONLY_REGENT(),
        /** Regent's brokers need Kafka 3.0 or newer beside them. */
        BOTH(BrokerRules.KAFKA_3_9, BrokerRules.KAFKA_3_0),
        ONLY_KAFKA(BrokerRules.KAFKA_3_9, BrokerRules.KAFKA_3_0, BrokerRules.KAFKA_2_4);

        private final ImmutableList<BrokerRules> releases;

        Mixture(BrokerRules... releases) {
            this.releases = ImmutableList.copyOf(releases);
        }
    }

    /** A safety check was violated. */
    static final class Violation extends AssertionError {
        Violation(SimWorld world) {
            super("seed " + world.seed + " at " + world.clock.nowMs() + " ms: " + world.violation);
        }
    }

    /**
     * A cluster of Regent's brokers in three racks, with the default timeouts.
     *
     * @param older the brokers that know nothing of a ring of witnesses or of accusations, like those of 0.10.0
     */
    record Large(int brokers, Set<Integer> older) {
        static final int RACKS = 3;
        static final long SILENCE_MS = 2_000;
    }

    SimWorld(long seed, boolean traced) {
        this(seed, traced, Optional.empty());
    }

    SimWorld(long seed, boolean traced, Optional<Large> large) {
        this.seed = seed;
        this.older = large.map(Large::older).orElse(Set.of());
        this.clock = new SimClock(seed);
        this.trace = SimTrace.begin(clock, traced);
        this.uncleanAllowed = clock.oneIn(6);
        long silenceMs = clock.oneIn(4) ? 0 : randomTimeoutMs();
        this.timeouts = large.isPresent()
                ? new HeartbeatTimeouts(0, Large.SILENCE_MS)
                : new HeartbeatTimeouts(clock.oneIn(3) ? randomTimeoutMs() : 0, silenceMs);
        this.safetyChecks = new SafetyChecks(this::violate);
        this.minIsr = clock.oneIn(3) ? 1 : 2;
        Mixture mixture =
                large.isPresent() ? Mixture.ONLY_REGENT : Mixture.values()[clock.chance(Mixture.values().length)];
        boolean isKafkaVaried = mixture != Mixture.ONLY_REGENT && clock.oneIn(2);
        this.kafkaRules =
                isKafkaVaried ? mixture.releases.get(clock.chance(mixture.releases.size())) : BrokerRules.KAFKA_3_9;
        this.hasKafkaController = isKafkaVaried && (kafkaRules == BrokerRules.KAFKA_3_9 || !clock.oneIn(3));
        this.producers = new SimProducers(clock, counters);
        this.brokerSafetyChecks = new BrokerSafetyChecks(safetyChecks, clock, this::violate);
        this.zooKeeper = new SimZooKeeper(clock);
        this.diskChecks = new DiskChecks(this);
        this.recordChecks = new RecordChecks(this);
        this.electionChecks = new ElectionChecks(this);
        this.acksOneChecks = new AcksOneChecks(this);
        this.suspicions = new Suspicions(clock);
        this.moveChecks = new MoveChecks(this);
        this.network = new SimNetwork(clock);
        zooKeeper.observe(this::traceTxn);
        zooKeeper.observe(safetyChecks::agreed);
        zooKeeper.observe(this::noteRegistrations);
        zooKeeper.observeEnds(this::sessionEnded);
        zooKeeper.observe(suspicions::agreed);
        zooKeeper.observe(electionChecks::agreed);
        zooKeeper.observe(recordChecks::agreed);
        zooKeeper.observe(acksOneChecks::agreed);
        zooKeeper.observe(counters::agreed);
        zooKeeper.observe(throttleChecks::agreed);
        zooKeeper.observe(moveChecks::agreed);
        zooKeeper.observe(storedPlan::agreed);
        makeRoots();
        addNodes(large.map(Large::brokers).orElse(3 + clock.chance(3)), mixture);
    }

    boolean isOfThisRelease(int nodeId) {
        return !older.contains(nodeId);
    }

    private long randomTimeoutMs() {
        return (long) SHORTEST_SILENCE_MS + clock.chance(LONGEST_SILENCE_MS);
    }

    private void addNodes(int brokers, Mixture mixture) {
        boolean somePreferred = clock.oneIn(4);
        SimRole kafka =
                new SimRole(SimRole.Kind.KAFKA_BROKER, hasKafkaController ? Candidacy.ORDINARY : Candidacy.NEVER);
        for (int id = 1; id <= brokers; id++) {
            boolean isOfKafka = mixture == Mixture.ONLY_KAFKA || (mixture == Mixture.BOTH && clock.oneIn(2));
            add(id, isOfKafka ? kafka : new SimRole(SimRole.Kind.REGENT_BROKER, candidacy(somePreferred)));
        }
        long candidates =
                nodes.values().stream().filter(SimNode::runsController).count();
        long controllers = Math.max(MIN_CONTROLLER_NODES - candidates, clock.oneIn(4) && brokers > 2 ? 1 : 0);
        for (int i = 1; i <= controllers; i++) {
            add(brokers + i, new SimRole(SimRole.Kind.CONTROLLER, candidacy(!hasKafkaController || somePreferred)));
        }
        trace.add("the nodes are " + Maps.transformValues(nodes, SimNode::role) + ", with the rules of " + kafkaRules
                + ", " + timeouts + ", min.insync.replicas=" + minIsr + " and unclean.leader.election.enable="
                + uncleanAllowed);
    }

    private Candidacy candidacy(boolean somePreferred) {
        return somePreferred && clock.oneIn(2) ? Candidacy.PREFERRED : Candidacy.ORDINARY;
    }

    private void add(int id, SimRole role) {
        SimNode node = new SimNode(this, id, clock.oneIn(4), role);
        nodes.put(id, node);
        network.add(node);
        node.start();
    }

    /** Starts one more broker, of the same kind as the first. */
    void addBroker() {
        add(nodes.lastKey() + 1, nodes.get(nodes.firstKey()).role());
    }

    /** Sets whether the active controller replaces the replicas of dead brokers and failed directories. */
    void setHealingEnabled(boolean enabled) {
        trace.add("regent.healing.enable=" + enabled);
        isHealingEnabled = enabled;
    }

    boolean isHealingEnabled() {
        return isHealingEnabled;
    }

    public MaintenanceChecks maintenanceChecks() {
        return maintenanceChecks;
    }

    private void makeRoots() {
        SimProcess tool = new SimProcess(clock);
        SimSession session = new SimSession(
                zooKeeper, tool, new ZkSettings("simulated", 6_000, 60_000, 4, ZkSecurity.NONE), this::failed);
        session.open();
        ClusterZnodes znodes = new ClusterZnodes(session);
        var made = znodes.createRoots()
                .thenCompose(roots -> znodes.create(List.of(RegentNodeZnodes.CONTROLLERS, RegentNodeZnodes.PREFERRED)));
        while (!made.isDone()) {
            pass(LOOK_MS);
        }
        session.close();
        tool.kill();
    }

    public SimClock clock() {
        return clock;
    }

    /** Whether nodes report others that do not answer them. */
    boolean reportsSilence() {
        return timeouts.silenceMs() > 0;
    }

    HeartbeatTimeouts timeouts() {
        return timeouts;
    }

    public SimTrace trace() {
        return trace;
    }

    public SimZooKeeper zooKeeper() {
        return zooKeeper;
    }

    public SimNetwork network() {
        return network;
    }

    public SafetyChecks safetyChecks() {
        return safetyChecks;
    }

    BrokerSafetyChecks brokerSafetyChecks() {
        return brokerSafetyChecks;
    }

    RecordChecks recordChecks() {
        return recordChecks;
    }

    public DiskChecks diskChecks() {
        return diskChecks;
    }

    boolean has(Safeguard safeguard) {
        return safeguards.contains(safeguard);
    }

    void switchOff(Safeguard safeguard) {
        safeguards.remove(safeguard);
    }

    public AcksOneChecks acksOneChecks() {
        return acksOneChecks;
    }

    public ElectionChecks electionChecks() {
        return electionChecks;
    }

    public Suspicions suspicions() {
        return suspicions;
    }

    /**
     * Whether an allowed unclean election may have chosen this state's leader from outside the ISR. The state shows
     * that only if the controller knows that all brokers have Kafka 3.2 or newer.
     */
    public boolean isUncleanElection(PartitionState state) {
        return uncleanAllowed && (state.recovery() == LeaderRecovery.RECOVERING || hasFixedTopics());
    }

    /** The static {@code min.insync.replicas} of all brokers. */
    public int minIsr() {
        return minIsr;
    }

    public OpenRequests openRequests() {
        return openRequests;
    }

    public StoredPlan storedPlan() {
        return storedPlan;
    }

    public ThrottleChecks throttleChecks() {
        return throttleChecks;
    }

    MoveChecks moveChecks() {
        return moveChecks;
    }

    public SimCounters counters() {
        return counters;
    }

    public boolean isUncleanAllowed() {
        return uncleanAllowed;
    }

    public SortedMap<Integer, SimNode> nodes() {
        return nodes;
    }

    /** The ids of the nodes that store partitions. */
    public SortedSet<Integer> brokerIds() {
        return nodes.values().stream()
                .filter(node -> node.role().isBroker())
                .map(SimNode::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    SimProducers producers() {
        return producers;
    }

    Misconfiguration misconfiguration() {
        return misconfiguration;
    }

    /** The rules of all brokers of Apache Kafka in this world. The other nodes keep to the same protocol. */
    BrokerRules kafkaRules() {
        return kafkaRules;
    }

    /** Whether the brokers of Apache Kafka run for {@code /controller}. */
    public boolean hasKafkaController() {
        return hasKafkaController;
    }

    /**
     * Whether topics stay as a tool has created them. The simulated controller of Kafka neither moves nor deletes
     * replicas, and old brokers do not tell two topics of one name apart.
     */
    boolean hasFixedTopics() {
        return hasKafkaController || kafkaRules != BrokerRules.KAFKA_3_9;
    }

    /** An id that a controller gives to a topic without one. */
    TopicId nextTopicId() {
        return new TopicId(topicIds++, 3);
    }

    public void violate(String what) {
        if (violation.isEmpty()) {
            violation = what;
            trace.add("VIOLATION " + what);
        }
    }

    void failed(RuntimeException e) {
        violate("a task failed: " + e + " at " + (e.getStackTrace().length > 0 ? e.getStackTrace()[0] : "?"));
    }

    private void noteRegistrations(SimZooKeeper.Txn txn) {
        txn.changes().stream()
                .filter(SimTree.Change::isCreation)
                .forEach(change -> nodes.values().stream()
                        .filter(node -> change.path().equals(node.registrationPath()))
                        .forEach(node -> registered(node, txn.session(), txn.zxid())));
    }

    private void registered(SimNode node, long session, long zxid) {
        long own = node.registeredSession();
        if (session != own && node.isUp() && node.hasSession(own) && zooKeeper.isAlive(own)) {
            violate("another process takes the id of node " + node.id() + ", whose process and session last");
        }
        node.registeredBy(session, zxid);
    }

    private void sessionEnded(long session) {
        nodes.values().stream()
                .filter(node -> node.registeredSession() == session)
                .forEach(node -> {
                    node.registeredSessionEnded();
                    misconfiguration.idIsFree(node.id());
                });
    }

    private void traceTxn(SimZooKeeper.Txn txn) {
        if (!trace.isWanted()) {
            return;
        }
        for (SimTree.Change change : txn.changes()) {
            if (change.isDeletion()) {
                trace.add("  zk " + Long.toHexString(txn.session()) + " deletes " + change.path());
            } else if (change.isCreation() || change.isOfData()) {
                byte[] data = change.after().data();
                trace.add("  zk " + Long.toHexString(txn.session()) + (change.isCreation() ? " creates " : " sets ")
                        + change.path() + " "
                        + (data == null ? "" : new String(data, java.nio.charset.StandardCharsets.UTF_8)));
            }
        }
    }

    /**
     * Advances the virtual time.
     *
     * @throws Violation as soon as a safety check is violated
     */
    void pass(long ms) {
        long untilMs = clock.nowMs() + ms;
        while (clock.step(untilMs)) {
            if (!trace.error().isEmpty()) {
                violate(trace.error());
            }
            if (!violation.isEmpty()) {
                throw new Violation(this);
            }
        }
    }

    /**
     * Copies the leader's log to a replica that follows it, unless its disk is slow. False if the replica does not
     * follow it, or cannot reach it.
     */
    boolean fetch(SimNode leader, int follower, PartitionId partition, SimBroker.Replica led) {
        SimNode node = nodes.get(follower);
        if (node == null || !node.isRunning() || network.isCut(node, leader) || !leader.servesOtherNodes()) {
            return false;
        }
        SimBroker.Replica following = node.broker().replicas().get(partition);
        boolean follows = following != null
                && !following.stopped
                && following.topicId.equals(led.topicId)
                && following.leader == leader.id()
                && following.leaderEpoch == led.leaderEpoch
                && (!moveChecks.isCopying(partition, follower) || clock.oneIn(FETCHES_PER_COPY));
        if (follows && !node.hasSlowDisk()) {
            following.log.follow(led.log);
            following.hasCaughtUp = true;
            led.fetchedOffsets.put(follower, led.log.records().size());
            led.caughtUpMs.put(follower, clock.nowMs());
        }
        return follows;
    }

    /** A leader takes a record from a client that does not wait for the followers. */
    void acknowledgedByLeaderOnly(SimNode leader, PartitionId partition, SimBroker.Replica led) {
        boolean isOld = safetyChecks.isDeposed(leader.id(), leader.brokerEpoch(), led.topicId, partition)
                && activeController()
                        .filter(active -> canNotify(active, leader))
                        .isPresent();
        brokerSafetyChecks.acknowledgedAlone(leader.id(), partition, isOld);
        brokerSafetyChecks.acceptedWrite(leader.id(), partition, leader.knowsOfSuspicion(partition, led));
    }

    public boolean canNotify(SimNode active, SimNode broker) {
        return broker.isRegistered()
                && !broker.ignoresControllers()
                && broker.servesOtherNodes()
                && !network.isCut(active, broker)
                && isKnown(active.loop().status().image(), broker);
    }

    /** Whether the controller knows the present broker epoch of this broker, as live or as suspected. */
    private static boolean isKnown(ClusterImage image, SimNode broker) {
        return image.isLive(broker.id(), broker.brokerEpoch())
                || (image.isSuspected(broker.id()) && image.knownBrokers().has(broker.id(), broker.brokerEpoch()));
    }

    /** A broker sends a request to the node that it knows as the controller. */
    void requestFromBroker(
            SimNode from, int controller, Event.Request request, Consumer<Optional<ControllerResponse>> onEnd) {
        send(Optional.of(from), controller, request, onEnd);
    }

    /** A client sends a request to a node. */
    void requestFromClient(int controller, Event.Request request) {
        trace.add("a client sends to node " + controller + ": " + request);
        Consumer<Boolean> ended = openRequests.sent(nodes.get(controller), request);
        send(Optional.empty(), controller, request, answer -> {
            trace.add("the client's response: " + answer);
            ended.accept(answer.isPresent());
        });
    }

    private void send(
            Optional<SimNode> from,
            int controller,
            Event.Request request,
            Consumer<Optional<ControllerResponse>> onEnd) {
        SimNode to = nodes.get(controller);
        if (to != null) {
            network.request(from, to, request, answer -> {
                answer.ifPresent(this::verify);
                onEnd.accept(answer);
            });
        }
    }

    /** What a response confirms must be in ZooKeeper already. */
    private void verify(ControllerResponse answer) {
        switch (answer) {
            case ControllerResponse.TopicsCreated created ->
                created.topics().stream()
                        .filter(topic -> topic.outcome().isOk() && topic.id().isPresent())
                        .forEach(topic -> safetyChecks.creationIsAnswered(topic.id()));
            case ControllerResponse.TopicsDeleted deleted ->
                deleted.topics().stream()
                        .filter(topic -> topic.outcome().isOk())
                        .forEach(topic -> safetyChecks.deletionIsAnswered(
                                topic.name(), topic.id(), isMarkedOrGone(topic.name())));
            case ControllerResponse.PartitionsAltered altered ->
                altered.partitions().stream()
                        .filter(each -> each.outcome().isOk())
                        .forEach(each -> safetyChecks.stateIsAnswered(each.topic(), each.partition(), each.state()));
            default -> {}
        }
    }

    /** Whether the topic is marked for deletion, or gone: an unreadable one is deleted at once. */
    private boolean isMarkedOrGone(String topic) {
        return zooKeeper.agreed().get(DeleteTopicsZnode.path(topic)).isPresent()
                || zooKeeper.agreed().get(TopicZnode.path(topic)).isEmpty();
    }

    /** The node whose present session holds {@code /controller}, be it Regent's or Apache Kafka's. */
    public Optional<SimNode> controllerNode() {
        return zooKeeper.agreed().get(ControllerZnode.PATH).flatMap(znode -> nodeOf(znode.owner()));
    }

    /** The node that is up and has this session. */
    public Optional<SimNode> nodeOf(long session) {
        return nodes.values().stream()
                .filter(node -> node.isUp() && node.hasSession(session))
                .findFirst();
    }

    /** The active controller, if it is Regent's and is running. */
    public Optional<SimNode> activeController() {
        return nodes.values().stream()
                .filter(node -> node.isRunning() && node.isActiveController())
                .findFirst();
    }

    /**
     * Ends all failures and waits until the cluster has recovered.
     *
     * @throws Violation when it takes too long
     */
    void heal() {
        trace.add("no more failures from here on");
        misconfiguration.correct();
        producers.idleFor(0);
        nodes.values().forEach(node -> node.runShortOfSpace(0));
        nodes.values().forEach(node -> node.slowDownDisk(0));
        network.setLossy(false);
        zooKeeper.recover();
        zooKeeper.slowDown(0, false);
        check(FinalRecovery.await(this));
    }

    /** After {@link #heal}: an operator removes what an open plan waits for, and it must end. */
    void finishPlan(Runnable unblock) {
        check(FinalRecovery.awaitEndOfPlan(this, unblock));
    }

    /** Ends the simulation, unless the text is empty. */
    void check(String unfinished) {
        if (!unfinished.isEmpty()) {
            violate(unfinished);
            throw new Violation(this);
        }
    }

    @Override
    public void close() {
        misconfiguration.correct();
        nodes.values().forEach(SimNode::kill);
        SimTrace.end();
    }
}
