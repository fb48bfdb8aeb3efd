package io.regent.controller.sim;

import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import io.regent.controller.loop.ControllerLoop;
import io.regent.controller.port.Candidacy;
import io.regent.controller.search.BrokerRules;
import io.regent.controller.sim.runtime.SimProcess;
import io.regent.controller.sim.zookeeper.SimSession;
import io.regent.controller.sim.zookeeper.SimTree;
import io.regent.controller.status.Replaceability;
import io.regent.controller.status.UnreliablePeers;
import io.regent.controller.zk.registry.BrokerRegistrar;
import io.regent.controller.zk.registry.WriteFence;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.PartitionId;
import io.regent.metadata.RegistrationTag;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.LogDirEventZnode;
import io.regent.metadata.znode.RegentNodeZnodes;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;

/** One machine of a simulated cluster. Its process may restart many times. It runs a broker, a controller, or both. */
public final class SimNode {

    static final int SESSION_TIMEOUT_MS = 6_000;

    /** So few that the controller pauses its watches during its own writes now and then. */
    private static final int MANY_WRITES = 4;

    private static final int MAX_IN_FLIGHT = 4;
    private static final long RETRY_MS = 1_000;
    private static final int LONGEST_START_MS = 1_000;

    /** How long a broker that stops waits at most until ZooKeeper has confirmed that its registration is gone. */
    private static final long WITHDRAWAL_MS = 2_000;

    /** How long a process takes to end after it has closed everything. */
    private static final long END_MS = 200;

    private final SimWorld world;
    private final int id;
    private final SimDisk disk = new SimDisk();
    private final boolean usesOldestVersions;
    private final SimRole role;

    private SimProcess process;
    private SimSession session;
    private LongSupplier brokerEpoch;
    private Optional<KafkaRegistration> kafkaRegistration;
    private Optional<BrokerRegistrar> regentRegistration;
    private Optional<SimController> simController;
    private Optional<SimKafkaController> kafkaController = Optional.empty();
    private SimBroker broker;
    private Optional<WriteFence> fence = Optional.empty();

    /** What this node has last read about the reports against it, the controller and the live brokers. */
    private Replaceability replaceability = Replaceability.UNKNOWN;

    /** When it last was stopping, or had lost its process or its session. */
    private long goneMs = Long.MIN_VALUE;

    private boolean stopping;
    private long registeredSession;

    /** When the session of the last registration ended. */
    private long sessionEndedMs = Long.MAX_VALUE;

    private long registeredIn;
    private long registeredAfterCrashIn;

    /** Until when a process ran that had not started from a clean shutdown. Only Regent's brokers report that. */
    private long crashTagUntilMs = Long.MIN_VALUE;

    /** Changes with the addresses that the broker advertises. */
    private int addresses;

    /** The mistake in the file with which the process has started. */
    private Optional<Mistake> mistake = Optional.empty();

    /** Whether this machine is not part of the cluster, and has the configuration of one that is. */
    private boolean isCopy;

    private int boots;

    /** Whether the machine neither closes nor refuses connections, until the next start. */
    private boolean isHostDown;

    private long startedMs;

    /** Until when the process is too busy with its start to respond to heartbeats, even if it has registered. */
    private long busyUntilMs;

    private long shortOfSpaceUntilMs;
    private long slowUntilMs;

    SimNode(SimWorld world, int id, boolean speaksOldest, SimRole role) {
        this.world = world;
        this.id = id;
        this.usesOldestVersions = speaksOldest;
        this.role = role;
    }

    public int id() {
        return id;
    }

    public SimRole role() {
        return role;
    }

    BrokerRules rules() {
        return role.isKafka() ? world.kafkaRules() : BrokerRules.REGENT;
    }

    /** Whether the broker knows the question before a planned change. Some of Regent's stand for older releases. */
    public boolean knowsHandovers() {
        return !role.isKafka() && !usesOldestVersions && world.isOfThisRelease(id);
    }

    /** Makes leaders call this broker an unfit successor for some time. It still fetches, and does not resign. */
    void runShortOfSpace(long ms) {
        shortOfSpaceUntilMs = world.clock().nowMs() + ms;
    }

    boolean isShortOfSpace() {
        return world.clock().nowMs() < shortOfSpaceUntilMs;
    }

    /** Keeps this broker from fetching for a time that is too short for it to leave the ISRs. */
    void slowDownDisk(long ms) {
        slowUntilMs = world.clock().nowMs() + ms;
    }

    boolean hasSlowDisk() {
        return world.clock().nowMs() < slowUntilMs;
    }

    boolean usesOldestVersions() {
        return usesOldestVersions;
    }

    /**
     * Another machine, with an empty disk, on which Regent is configured with this node's id and mostly with its
     * address.
     */
    SimNode copy() {
        SimNode copy = new SimNode(world, id, false, role.isKafka() ? SimRole.ORDINARY : role);
        copy.addresses = world.clock().oneIn(4) ? -1 : addresses;
        copy.isCopy = true;
        return copy;
    }

    /** Ends the process and its session at once, so that none of its writes is still in flight. */
    void remove() {
        if (process != null) {
            kill();
            session.close();
        }
    }

    boolean runsWith(Mistake other) {
        return mistake.equals(Optional.of(other));
    }

    /**
     * Whether connections to the advertised address succeed. Apache Kafka's brokers listen only once they have
     * registered.
     */
    boolean acceptsConnections() {
        return isUp() && !runsWith(Mistake.WRONG_ADDRESS) && (!role.isKafka() || brokerEpoch() >= 0);
    }

    /** Whether the node responds to heartbeats. */
    boolean responds() {
        return isRunning() && acceptsConnections() && brokerEpoch() >= 0;
    }

    /** Whether controllers, followers and leaders can get their requests to this node and are allowed them. */
    boolean servesOtherNodes() {
        return acceptsConnections() && !runsWith(Mistake.DENIES_CLUSTER_ACTION);
    }

    /** Whether this broker denies the controllers the query for which this right is missing. */
    boolean denies(Mistake missingRight) {
        return runsWith(Mistake.DENIES_CLUSTER_ACTION)
                || world.misconfiguration().is(missingRight);
    }

    public boolean isStopping() {
        return stopping;
    }

    boolean hasSession(long sessionId) {
        return session.handle()
                .filter(handle -> handle.sessionId() == sessionId)
                .isPresent();
    }

    /** The session that has last created this node's registration. */
    public long registeredSession() {
        return registeredSession;
    }

    /** Passes a request to the controller in this process. The future fails if that is not the active one. */
    CompletableFuture<ControllerResponse> submit(Event.Request request) {
        return runsController()
                ? loop().submit(request)
                : kafkaController
                        .map(mine -> mine.submit(request))
                        .orElseGet(() -> CompletableFuture.failedFuture(new IllegalStateException("no controller")));
    }

    SimProcess process() {
        return process;
    }

    SimSession session() {
        return session;
    }

    public SimBroker broker() {
        return broker;
    }

    /** The controller of this node, which must be one of Regent's. */
    public ControllerLoop loop() {
        return simController.orElseThrow().loop();
    }

    public Optional<SimController> regentController() {
        return simController;
    }

    /** The nodes that work only in part, as this node sees them. Kafka's brokers know of none. */
    UnreliablePeers unreliablePeers() {
        return simController.isPresent() ? loop().status().unreliablePeers() : UnreliablePeers.NONE;
    }

    /** Whether this node runs Regent's controller. */
    public boolean runsController() {
        return simController.isPresent();
    }

    /** Whether this node is the active controller, as far as it knows. */
    public boolean isActiveController() {
        return simController.filter(mine -> mine.loop().status().active()).isPresent();
    }

    public SimDisk disk() {
        return disk;
    }

    /** The log of this partition, unless its directory has failed or it belongs to an earlier topic. */
    public Optional<SimLog> usableLog(PartitionId partition) {
        return Optional.ofNullable(disk.stored().get(partition))
                .filter(stored -> !stored.isFailed() && world.safetyChecks().isOf(partition, stored.topicId()))
                .map(SimDisk.Stored::log);
    }

    public long brokerEpoch() {
        return brokerEpoch.getAsLong();
    }

    /** Whether the process exists, running or paused. */
    public boolean isUp() {
        return process != null && !process.isDead();
    }

    public boolean isRunning() {
        return process != null && process.isRunning();
    }

    void start() {
        if (process != null) {
            markGone();
        }
        stopping = false;
        isHostDown = false;
        startedMs = world.clock().nowMs();
        busyUntilMs = startedMs + world.clock().chance(LONGEST_START_MS);
        replaceability = Replaceability.UNKNOWN;
        mistake = world.misconfiguration().inFileOf(this);
        process = new SimProcess(world.clock());
        session = new SimSession(
                world.zooKeeper(),
                process,
                new ZkSettings(
                        "simulated",
                        SESSION_TIMEOUT_MS,
                        SESSION_TIMEOUT_MS,
                        MAX_IN_FLIGHT,
                        MANY_WRITES,
                        ZkSecurity.NONE),
                world::failed);
        broker = new SimBroker(this, world, disk);
        if (role.isKafka()) {
            startKafkaBroker();
        } else {
            startRegentNode();
        }
        new SimReplication(world, this).start();
    }

    private void startKafkaBroker() {
        KafkaRegistration registrar = new KafkaRegistration(session);
        brokerEpoch = registrar::epoch;
        kafkaRegistration = Optional.of(registrar);
        regentRegistration = Optional.empty();
        simController = Optional.empty();
        kafkaController = role.candidacy() == Candidacy.NEVER
                ? Optional.empty()
                : Optional.of(new SimKafkaController(world, this));
        kafkaController.ifPresent(SimKafkaController::start);
        session.open();
        registrar.register(registration(), () -> kafkaController.ifPresent(SimKafkaController::lookSoon));
    }

    private void startRegentNode() {
        WriteFence writeFence = new WriteFence(session, id, broker::leaderEpochs);
        session.addListener(writeFence);
        fence = Optional.of(writeFence).filter(any -> role.isBroker());
        BrokerRegistrar registrar = new BrokerRegistrar(
                session,
                role.isBroker() ? BrokerZnode.PARENT : RegentNodeZnodes.CONTROLLERS,
                writeFence,
                new SimEvidence(world, this, (isCopy ? "copy " : "machine ") + id + ", boot " + boots));
        brokerEpoch = registrar::epoch;
        kafkaRegistration = Optional.empty();
        regentRegistration = Optional.of(registrar);
        SimController mine = new SimController(world, this, registrar, registration());
        simController = Optional.of(mine);
        session.open();
        SimProcess current = process;
        RegistrationTag tag = disk.open(world.has(Safeguard.STORAGE_IDS));
        crashTagUntilMs = tag.previousEpoch() == RegistrationTag.UNCLEAN
                ? Long.MAX_VALUE
                : Math.min(crashTagUntilMs, world.clock().nowMs());
        var _ = registrar
                .register(registration().withTag(tag))
                .whenComplete((epoch, failure) ->
                        current.after(0, failure == null ? () -> mine.start(registration()) : this::exit));
    }

    private void exit() {
        world.trace().add((isCopy ? "the copy of node " : "node ") + id + " exits, since its id is taken");
        if (isCopy) {
            world.counters().reach(Situation.COPY_EXITED);
        }
        remove();
    }

    private BrokerRegistration registration() {
        String host = runsWith(Mistake.WRONG_ADDRESS) ? "wrong" : "sim" + addresses;
        return new BrokerRegistration(
                id,
                -1,
                List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", host, SimNetwork.FIRST_PORT + id)),
                Optional.empty(),
                -1,
                Map.of(),
                role.isKafka() ? 0 : startedMs,
                rules().writesIsrItself() ? 4 : BrokerZnode.CURRENT_VERSION);
    }

    /** An operator changes the advertised listeners of a running broker. */
    void changeAddresses() {
        if (role.isBroker()) {
            addresses++;
            kafkaRegistration.ifPresent(registrar -> registrar.change(registration()));
            regentRegistration.ifPresent(
                    registrar -> registrar.advertise(registration().endpoints()));
            simController.ifPresent(mine -> mine.advertise(registration().endpoints()));
        }
    }

    /** A log directory fails under some of the replicas; the broker notifies the controller as soon as it can. */
    void failLogDirectory(int remainder) {
        broker.failLogDirectory(remainder);
        notifyController(LogDirEventZnode.SEQUENCE_PATH, LogDirEventZnode.encode(id));
    }

    /** Creates a sequential znode. The process retries until that succeeds. */
    void notifyController(String path, byte[] data) {
        SimProcess current = process;
        Runnable again = () -> current.after(RETRY_MS, () -> notifyController(path, data));
        if (session.handle().isEmpty()) {
            again.run();
            return;
        }
        var _ = session.handle()
                .get()
                .create(path, data, CreateMode.PERSISTENT_SEQUENTIAL)
                .whenComplete((made, failure) -> {
                    if (failure != null) {
                        again.run();
                    }
                });
    }

    /** Whether the registration was removed and the broker does not register again by itself. */
    boolean hasLostRegistration() {
        return isRunning()
                && kafkaRegistration.filter(KafkaRegistration::isSettled).isPresent()
                && !isRegistered();
    }

    /**
     * Whether the broker has received a controller epoch higher than the real one, and so refuses all controllers until
     * it restarts.
     */
    public boolean ignoresControllers() {
        return broker.controllerEpoch() > world.safetyChecks().controllerEpoch();
    }

    String registrationPath() {
        return (role.isBroker() ? BrokerZnode.PARENT : RegentNodeZnodes.CONTROLLERS) + "/" + id;
    }

    /** Whether the broker is registered with its present session. */
    public boolean isRegistered() {
        Optional<Long> mine = session.handle().map(handle -> handle.sessionId());
        return mine.isPresent()
                && world.zooKeeper()
                        .agreed()
                        .get(registrationPath())
                        .map(SimTree.Node::owner)
                        .equals(mine);
    }

    /** The node that this one knows as the controller. Kafka's brokers know it from the last UpdateMetadata. */
    OptionalInt controller() {
        return simController.isPresent() ? loop().status().controllerId() : broker.controller();
    }

    void replaceabilityChanged(Replaceability now) {
        if (now.reported() && !replaceability.reported()) {
            world.counters().silentWasFound();
        }
        replaceability = now;
        fence.ifPresent(own -> session.thread().execute(() -> own.replaceabilityChanged(now)));
    }

    /** Whether this Regent broker can know that it is suspected, and that it has been replaced as the leader. */
    boolean knowsOfSuspicion(PartitionId partition, SimBroker.Replica led) {
        return fence.isPresent()
                && !stopping
                && session.isConnected()
                && (replaceability.reported() || !isRegistered())
                && replaceability.controller() == Replaceability.ControllerKind.OTHER_REGENT_NODE
                && led.isr.size() > 1
                && Optional.ofNullable(world.safetyChecks().states().get(partition))
                        .filter(stored -> stored.leader() != id)
                        .isPresent();
    }

    public boolean acceptsWrites(PartitionId partition, SimBroker.Replica led) {
        Set<Integer> maximalIsr = Set.copyOf(led.isr.union(led.requestedIsr).toList());
        return fence.map(own -> own.allowsWrites(partition, led.leaderEpoch, maximalIsr))
                .orElse(true);
    }

    /** Its process or its session has ended. */
    private void markGone() {
        goneMs = world.clock().nowMs();
    }

    /** Whether it has been stopping, or without a session or a process of its registration, at any time since then. */
    public boolean wasGoneSince(long sinceMs) {
        return stopping || hasLostSessionSince(sinceMs);
    }

    /** Whether it has been without a session or a process of its registration at any time since then. */
    public boolean hasLostSessionSince(long sinceMs) {
        boolean isUnregistered = role.isKafka()
                && world.zooKeeper().agreed().get(registrationPath()).isEmpty();
        return isUnregistered || goneMs >= sinceMs || !world.zooKeeper().isAlive(registeredSession);
    }

    public boolean hasHadNoSessionSince(long sinceMs) {
        return sessionEndedMs < sinceMs;
    }

    public boolean hadCrashTagSince(long sinceMs) {
        return crashTagUntilMs >= sinceMs;
    }

    /** The transaction of the last registration. */
    public long registeredIn() {
        return registeredIn;
    }

    /** The transaction of the last registration by a starting broker that could not show a clean shutdown. */
    public long registeredAfterCrashIn() {
        return registeredAfterCrashIn;
    }

    void registeredSessionEnded() {
        sessionEndedMs = world.clock().nowMs();
    }

    /** A registration of this node was created by this session, in this transaction. */
    void registeredBy(long sessionId, long zxid) {
        sessionEndedMs = Long.MAX_VALUE;
        registeredIn = zxid;
        if (hasSession(sessionId) && brokerEpoch() < 0 && (role.isKafka() || crashTagUntilMs == Long.MAX_VALUE)) {
            registeredAfterCrashIn = zxid;
        }
        if (registeredSession != sessionId && registeredSession != 0) {
            markGone();
        }
        registeredSession = sessionId;
    }

    /** The machine loses its power and the unflushed ends of its logs, and boots again. */
    void losePower() {
        loseUnflushed(true);
    }

    /** The machine loses its power, or only its volume, as when that is detached by force. */
    void losePowerOrVolume() {
        loseUnflushed(world.clock().chance(2) == 1);
    }

    private void loseUnflushed(boolean reboots) {
        kill();
        disk.loseUnflushed();
        goDown(reboots);
        world.recordChecks().logsWereDamaged(this, reboots);
    }

    /** The machine is replaced, and all its logs are lost. */
    void loseDisk() {
        kill();
        disk.empty();
        goDown(world.clock().chance(2) == 1);
        world.recordChecks().logsWereDamaged(this, true);
    }

    /**
     * Logs can also be damaged under a kernel that keeps running, and which then shows that the last process is dead.
     * In either case the other nodes may get no packets from the machine until the next start.
     */
    private void goDown(boolean reboots) {
        if (reboots) {
            boots++;
            disk.boot();
        }
        isHostDown = world.clock().oneIn(2);
    }

    boolean isBusyStarting() {
        return world.clock().nowMs() < busyUntilMs;
    }

    boolean isHostDown() {
        return isHostDown;
    }

    /** When the last process started. */
    public long startedMs() {
        return startedMs;
    }

    /** Kills the process. The page cache and the storage id stay. */
    void kill() {
        if (isUp()) {
            process.kill();
            if (!isCopy) {
                world.misconfiguration().idIsFree(id);
            }
            simController.ifPresent(SimController::release);
        }
    }

    /** Shuts the process down: controlled shutdown first, then it deregisters, and closes its session last. */
    void stop() {
        stopping = true;
        world.misconfiguration().idIsFree(id);
        SimProcess current = process;
        OptionalInt controller = controller();
        if (controller.isPresent() && role.isBroker()) {
            world.requestFromBroker(
                    this,
                    controller.getAsInt(),
                    new ControllerRequests.Shutdown(id, brokerEpoch()),
                    answer -> current.run(() -> withdraw(current)));
        } else {
            withdraw(current);
        }
    }

    private void withdraw(SimProcess current) {
        CompletableFuture<Void> withdrawn = CompletableFuture.allOf(Stream.concat(
                        regentRegistration.map(BrokerRegistrar::unregister).stream(),
                        simController.map(SimController::withdraw).stream())
                .toArray(CompletableFuture[]::new));
        current.after(WITHDRAWAL_MS, () -> withdrawn.complete(null));
        var _ = withdrawn.thenRun(() -> {
            simController.ifPresent(SimController::resign);
            current.after(END_MS, () -> {
                disk.closeCleanly(brokerEpoch());
                session.close();
                kill();
            });
        });
    }
}
