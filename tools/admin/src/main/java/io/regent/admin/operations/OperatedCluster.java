package io.regent.admin.operations;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ClientSettings;
import io.regent.admin.connect.Reads;
import io.regent.admin.health.ZooKeeperServers;
import io.regent.admin.output.Output;
import io.regent.admin.reading.Disks;
import io.regent.broker.StartupException;
import io.regent.broker.api.report.HealthReport;
import io.regent.controller.core.leadership.MinIsr;
import io.regent.controller.core.leadership.RestartCheck;
import io.regent.controller.port.SilenceReports;
import io.regent.controller.port.StoreEvent;
import io.regent.controller.zk.cache.BadZnodes;
import io.regent.controller.zk.registry.SilenceReporter;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.controller.zk.store.ClusterReader;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.ImageEditor;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.metadata.znode.SilenceZnodes;
import io.regent.zk.client.ReadOnlySession;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.ZkUnreachableException;
import io.regent.zk.client.ZooKeeperSession;
import io.regent.zk.cluster.ClusterAcls;
import io.regent.zk.cluster.ClusterZnodes;
import io.regent.zk.cluster.Lockout;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.KeeperException.Code;

/**
 * A command's connection to a running cluster. Each method blocks for a bounded time, and throws {@link CommandFailure}
 * if ZooKeeper cannot be reached or refuses. One thread.
 */
public final class OperatedCluster implements AutoCloseable {
    private static final int SESSION_TIMEOUT_MS = 18_000;

    /** The timeout is short, because an operator is waiting for the result. */
    private static final int CONNECTION_TIMEOUT_MS = 8_000;

    /** The timeout with TLS is longer, because the first TLS handshake of a JVM loads hundreds of classes. */
    private static final int TLS_CONNECTION_TIMEOUT_MS = 15_000;

    /** A write conflicts only if another write has succeeded, so this many writers can compete. */
    private static final int MAX_CONFLICTS = 20;

    /** How long after its election a Regent controller may still look like a Kafka controller. */
    private static final Duration TAKEOVER_TIME = Duration.ofSeconds(3);

    /** A server of ZooKeeper that needs longer to tell its role counts as down. */
    private static final Duration ROLE_TIMEOUT = Duration.ofSeconds(3);
    /** A host that is gone usually drops packets, so the operator waits this long. */
    private static final int PROBE_TIMEOUT_MS = 3_000;

    private static final int NO_NODE = -1;

    private final ZooKeeperSession session;
    private final OperationZnodes znodes;
    private final ClientSettings settings;

    private OperatedCluster(ZooKeeperSession session, ClientSettings settings) {
        this.session = session;
        this.znodes = new OperationZnodes(session);
        this.settings = settings;
    }

    /** @param connect as {@code zookeeper.connect} */
    public static OperatedCluster open(String connect, ClientSettings settings) {
        OperatedCluster cluster = connect(connect, settings, ClusterAcls::forOwnZnodes, false);
        try {
            if (!cluster.exists()) {
                throw new CommandFailure("there is no cluster in ZooKeeper at " + connect
                        + "; give the brokers' zookeeper.connect, with its chroot path");
            }
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Connects for reading and writing credentials, also before the first broker has started. */
    public static OperatedCluster openForUsers(String connect, ClientSettings settings, boolean createsChroot) {
        return connect(connect, settings, ClusterAcls::forCredentials, createsChroot);
    }

    private static OperatedCluster connect(
            String connect, ClientSettings settings, UnaryOperator<ZkSettings> withAcls, boolean createsChroot) {
        ZkSecurity security = settings.zooKeeper();
        int timeoutMs = security.hasTls() ? TLS_CONNECTION_TIMEOUT_MS : CONNECTION_TIMEOUT_MS;
        ZkSettings given =
                new ZkSettings(connect, SESSION_TIMEOUT_MS, timeoutMs, ZkSettings.DEFAULT_MAX_IN_FLIGHT, security);
        try {
            ZooKeeperSession session = new ZooKeeperSession(withAcls.apply(given), "command");
            session.connect(createsChroot);
            return new OperatedCluster(session, settings);
        } catch (ZkUnreachableException e) {
            throw explained(connect, e);
        }
    }

    /** Whether a broker has ever started with this ZooKeeper and chroot. */
    public boolean exists() {
        return await(new ClusterZnodes(session).exists(ClusterIdZnode.PATH));
    }

    /** The session, for access to znodes other than plans and marks. Wait for its calls with {@link #await}. */
    public ZkSession session() {
        return session;
    }

    /** The znodes of plans and marks. Wait for their calls with {@link #await}. */
    public OperationZnodes znodes() {
        return znodes;
    }

    /** The znodes that would keep a node from starting, as far as this command's login can see them. */
    public Optional<Lockout> lockout() {
        try {
            return Lockout.ofCluster(session.settings());
        } catch (ZkUnreachableException e) {
            throw explained(e);
        }
    }

    /** The marks, the plan's head and status, and the controller. */
    public OperationZnodes.Stored read() {
        return await(znodes.read());
    }

    /**
     * Like {@link #read}, but waits briefly so that a newly elected Regent controller is not mistaken for a Kafka
     * controller.
     */
    public OperationZnodes.Stored readAfterTakeover(Output output) {
        return new Polling(output, TAKEOVER_TIME)
                .until(this::read, stored -> stored.controllerKind() != OperationZnodes.ControllerKind.KAFKA);
    }

    /**
     * Reads, and lets {@code attempt} decide and write, until its write meets no conflict.
     *
     * @param attempt returns empty after a conflict
     */
    public <T> T update(Function<OperationZnodes.Stored, Optional<T>> attempt) {
        for (int conflicts = 0; conflicts < MAX_CONFLICTS; conflicts++) {
            Optional<T> result = attempt.apply(read());
            if (result.isPresent()) {
                return result.get();
            }
        }
        throw new CommandFailure("other commands changed the plan or the marks " + MAX_CONFLICTS
                + " times meanwhile; nothing was changed, try again");
    }

    /**
     * Writes the marks unless they are equal to those read. Returns false and writes nothing if the stored marks have
     * changed since.
     */
    public boolean setMarks(OperationZnodes.Stored read, BrokerMarks next) {
        return next.equals(read.marks()) || await(znodes.setMarks(read, next));
    }

    /** Waits for a ZooKeeper call and returns its result. */
    public <T> T await(CompletableFuture<T> call) {
        try {
            return call.join();
        } catch (CompletionException e) {
            throw explained(e);
        }
    }

    /** The registered nodes. Any thread. */
    public ClusterReader.Members members() {
        return await(ClusterReader.members(session, NO_NODE, new BadZnodes()));
    }

    /** Queries of these nodes, with the command's settings. Any thread. */
    public BrokerQueries queries(List<BrokerRegistration> nodes) {
        return new BrokerQueries(settings, new TreeMap<>(Maps.uniqueIndex(nodes, BrokerRegistration::id)));
    }

    /** Asks ZooKeeper's servers for their roles. If the session's address omits some, a broker may name them. */
    public ZooKeeperServers zooKeeperServers() {
        return ZooKeeperServers.ask(session.settings().connect(), settings.zooKeeper(), ROLE_TIMEOUT)
                .orThoseOf(() -> queries(members().brokers()).zooKeeperConnect(), settings.zooKeeper(), ROLE_TIMEOUT);
    }

    /** Which nodes the witnesses report as silent. */
    public SilenceReports silenceReports() {
        return SilenceReporter.reports(
                await(RetriedCall.call(session, handle -> handle.children(SilenceZnodes.PARENT))));
    }

    /** As {@link #image(BrokerMarks)}, with the current marks. */
    public ClusterImage image() {
        return image(read().marks());
    }

    /** Reads all brokers and topics, with the known brokers. That takes seconds in a large cluster. */
    public ClusterImage image(BrokerMarks marks) {
        Reads reads = new Reads();
        // The readers set watches, which end with their session.
        try (ReadOnlySession reading = ReadOnlySession.open(session.settings(), reads)) {
            ClusterReader reader = new ClusterReader(reading, NO_NODE);
            StoreEvent.Loaded loaded =
                    reads.await(reader.load(await(reader.members()).nextTerm()), session.settings(), progress -> {});
            ClusterImage image = loaded.history().addTo(loaded.image());
            return image.edit()
                    .setOperations(image.operations().withMarks(marks))
                    .image();
        } catch (ZkUnreachableException | StartupException e) {
            throw explained(e);
        }
    }

    /**
     * As {@link #image(BrokerMarks)}, but a broker that the other nodes report as silent is not live. It may stay a
     * leader or a member of an ISR until its session ends.
     */
    public ClusterImage imageWithoutSilentBrokers(BrokerMarks marks) {
        ClusterImage image = image(marks);
        SilenceReports reports = silenceReports();
        ImageEditor editor = image.edit();
        image.brokers().keySet().stream()
                .filter(id -> !reports.verdict(id, Set.of()).isEmpty())
                .forEach(editor::removeBroker);
        return editor.image();
    }

    /**
     * Adds the replicas in failed log directories, which ZooKeeper does not show. Only brokers with a replica that is
     * not in service are queried. The replicas of a broker that does not respond count as lagging.
     */
    public ClusterImage withOfflineReplicas(ClusterImage image) {
        SetMultimap<Integer, PartitionId> suspects = HashMultimap.create();
        for (PartitionId partition : RestartCheck.partitionsOn(image.brokers().keySet(), image)) {
            PartitionState state = image.state(partition);
            image.assignment(partition).replicas().without(state.hasLeader() ? state.isr() : Replicas.NONE).stream()
                    .forEach(id -> suspects.put(id, partition));
        }
        ImageEditor editor = image.edit();
        new BrokerQueries(settings, Maps.filterKeys(image.brokers(), suspects::containsKey))
                .disks()
                .values()
                .forEach((id, disks) -> {
                    if (disks.directories().stream().anyMatch(each -> !each.isOnline())) {
                        editor.putOfflineReplicas(
                                id,
                                Sets.difference(suspects.get(id), disks.sizes().keySet()));
                    }
                });
        return editor.image();
    }

    /**
     * The partitions that refuse {@code acks=all} because they have too few replicas, as on Kafka before 3.7. A copy
     * cannot make that worse.
     */
    public Set<PartitionId> refusingWrites(ClusterImage image) {
        SetMultimap<Integer, PartitionId> byLeader = HashMultimap.create();
        for (PartitionId partition : RestartCheck.partitionsOn(image.brokers().keySet(), image)) {
            Replicas origin = image.assignment(partition).origin();
            if (origin.size() < MinIsr.highest(origin, partition.topic(), image)) {
                byLeader.put(image.state(partition).leader(), partition);
            }
        }
        return new BrokerQueries(settings, Maps.filterKeys(image.brokers(), byLeader::containsKey))
                .withUncappedMinIsr().stream()
                        .flatMap(id -> byLeader.get(id).stream())
                        .collect(Collectors.toSet());
    }

    /** Asks the live brokers which of their replicas are short of disk space. */
    public ClusterSpace space(ClusterImage image) {
        return new BrokerQueries(settings, image.brokers()).space();
    }

    /** Asks the live brokers for their reports. */
    public BrokerQueries.Responses<HealthReport> reports(ClusterImage image) {
        return new BrokerQueries(settings, image.brokers()).reports();
    }

    /** Whether a broker responds at this address, even one that is not registered. */
    public boolean responds(String address) {
        try (BrokerProbe probe =
                BrokerProbe.connect(Utils.getHost(address), Utils.getPort(address), settings, PROBE_TIMEOUT_MS)) {
            return !probe.metadata(List.of()).brokers().isEmpty();
        } catch (IOException | CommandFailure e) {
            return false;
        }
    }

    /** The logs and volumes of the live brokers. */
    public BrokerQueries.Responses<Disks> disks(ClusterImage image) {
        return new BrokerQueries(settings, image.brokers()).disks();
    }

    /**
     * @param unknown why a live broker's {@code min.insync.replicas} could not be read, by id. What is computed from
     *     the image is then only an estimate
     */
    public record WithMinIsr(ClusterImage image, SortedMap<Integer, String> unknown) {

        /** What could not be read and why, as the object of a sentence; empty if all is known. */
        public Optional<String> gap() {
            return Optional.ofNullable(unknown.firstEntry())
                    .map(first -> "the min.insync.replicas of " + Output.brokers(unknown.keySet()) + " ("
                            + first.getValue() + ")");
        }
    }

    /**
     * Adds the static {@code min.insync.replicas} of those live brokers for which no controller has stored it, by
     * querying them.
     */
    public WithMinIsr withMinIsr(ClusterImage image) {
        KnownBrokers known = image.knownBrokers();
        SortedMap<Integer, BrokerRegistration> missing = image.brokers();
        missing.values()
                .removeIf(broker -> image.minIsrOverrides().on(broker.id()).isPresent()
                        || (known.has(broker.id(), broker.epoch())
                                && known.minIsr(broker.id()) != KnownBrokers.UNKNOWN_MIN_ISR));
        BrokerQueries.Responses<Integer> read = new BrokerQueries(settings, missing).minIsr();
        SortedMap<Integer, KnownBrokers.Entry> entries = new TreeMap<>(known.brokers());
        read.values()
                .forEach((id, minIsr) ->
                        entries.put(id, new KnownBrokers.Entry(missing.get(id).epoch(), minIsr)));
        return new WithMinIsr(
                image.edit()
                        .setKnownBrokers(new KnownBrokers(known.controllerEpoch(), entries))
                        .image(),
                read.failures());
    }

    /** Whether this failure of a method may end by itself: ZooKeeper did not respond. */
    static boolean isTransient(CommandFailure failure) {
        return failure.getCause() instanceof ZkUnreachableException;
    }

    /**
     * Rewords a failure for a command. The session's own messages name broker configuration keys, which a command does
     * not have.
     */
    private RuntimeException explained(RuntimeException thrown) {
        return explained(session.settings().connect(), thrown);
    }

    private static RuntimeException explained(String connect, RuntimeException thrown) {
        Throwable cause = Errors.maybeUnwrapException(
                thrown instanceof StartupException && thrown.getCause() != null ? thrown.getCause() : thrown);

        return switch (cause) {
            case ZkFailure failure
            when failure.is(Code.NOAUTH) ->
                new CommandFailure(
                        "ZooKeeper denies access to " + failure.path()
                                + "; give a --command-config with the brokers' login to ZooKeeper",
                        failure);
            case ZkFailure failure ->
                new CommandFailure("ZooKeeper at " + connect + " refused a request: " + failure.getMessage(), failure);
            case ZkUnreachableException unreachable ->
                new CommandFailure(
                        unreachable
                                .getMessage()
                                .replace("zookeeper.connect=", "")
                                .replace(" (zookeeper.connection.timeout.ms)", ""),
                        unreachable);
            default ->
                thrown instanceof StartupException
                        ? new CommandFailure("cannot read the cluster: " + thrown.getMessage(), cause)
                        : thrown;
        };
    }

    @Override
    public void close() {
        session.close();
    }
}
