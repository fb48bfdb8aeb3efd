package io.regent.broker.cluster.registration;

import io.regent.broker.BrokerConfig;
import io.regent.broker.StartupException;
import io.regent.broker.cluster.ClusterConnection;
import io.regent.broker.cluster.StartupCalls;
import io.regent.controller.status.Replaceability;
import io.regent.controller.zk.registry.BrokerRegistrar;
import io.regent.controller.zk.registry.LeadershipChecks;
import io.regent.controller.zk.registry.ProcessEvidence;
import io.regent.controller.zk.registry.WriteFence;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.PartitionId;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.RegentNodeZnodes;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.ZooKeeperSession;
import io.regent.zk.cluster.ClusterZnodes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers this node in ZooKeeper. A broker registers as Kafka's brokers do. A controller-only node registers
 * elsewhere, so that no replicas are assigned to it. A preferred controller has another registration that marks it as
 * such.
 *
 * <p>{@link #epoch}, {@link #replaceabilityChanged} and {@link #allowsWrites} are thread-safe; the thread that starts
 * the node registers it once.
 */
public final class NodeRegistration implements AutoCloseable {
    /** How long to wait for ZooKeeper to remove the registration. Otherwise it is removed when the session ends. */
    private static final long REMOVAL_WAIT_MS = 2_000;

    /**
     * The time for peers to learn that the node has left, so that they do not declare it dead when its listeners close.
     */
    private static final long PEER_NOTICE_MS = 200;

    private static final Logger LOG = LoggerFactory.getLogger(NodeRegistration.class);

    private final BrokerConfig config;
    private final ZkSession session;
    private final ZooKeeperSession connection;
    private final ClusterZnodes znodes;
    private final AddressClaim addresses;
    private final WriteFence fence;
    private final LeadershipChecks leaderships;
    private final BrokerRegistrar registrar;
    private final BrokerRegistrar preferred;
    private volatile boolean removed;
    private volatile Replaceability replaceability = Replaceability.UNKNOWN;
    private volatile List<Endpoint> advertised = List.of();
    private volatile Supplier<Map<PartitionId, Integer>> leaderEpochs = Map::of;

    public NodeRegistration(int id, BrokerConfig config, ClusterConnection cluster, ProcessEvidence evidence) {
        this.config = config;
        this.session = cluster.session();
        this.connection = cluster.connection();
        this.znodes = cluster.znodes();
        this.addresses = new AddressClaim(config, znodes, evidence);
        this.fence = new WriteFence(session, id, () -> leaderEpochs.get());
        this.leaderships = new LeadershipChecks(session, id);
        this.registrar = config.hasBrokerRole()
                ? new BrokerRegistrar(session, BrokerZnode.PARENT, fence, evidence)
                : new BrokerRegistrar(session, RegentNodeZnodes.CONTROLLERS, epoch -> {}, evidence);
        this.preferred = new BrokerRegistrar(session, RegentNodeZnodes.PREFERRED, epoch -> {});
    }

    /**
     * Registers the node, and keeps it registered. Blocks until the first registration succeeds, which may be after the
     * session of an earlier process has ended.
     *
     * @throws StartupException if another node has the id, or one of the addresses
     */
    public void register(BrokerRegistration node) {
        checkIdOfOtherKind(node.id());
        addresses.awaitFree(node.id(), session.settings().sessionExpiryMs());
        if (!config.hasBrokerRole() || config.controllerPreferred()) {
            StartupCalls.await(znodes.create(List.of(RegentNodeZnodes.CONTROLLERS, RegentNodeZnodes.PREFERRED)));
        }
        StartupCalls.await(registrar.register(node));
        if (config.controllerPreferred()) {
            StartupCalls.await(preferred.register(node));
        }
    }

    /** As {@link BrokerRegistrar#guardReturn}. */
    public void guardReturn(Function<ZkHandle, CompletableFuture<Boolean>> guard) {
        registrar.guardReturn(guard);
    }

    /** As {@link BrokerRegistrar#advertise}. Any thread. */
    public void advertise(List<Endpoint> endpoints) {
        advertised = List.copyOf(endpoints);
        registrar.advertise(endpoints);
        preferred.advertise(endpoints);
    }

    /** The endpoints that were last passed to {@link #advertise}. Any thread. */
    public List<Endpoint> advertised() {
        return advertised;
    }

    /**
     * Checks that a broker does not take the id of a controller-only node, or the reverse. {@link BrokerRegistrar}
     * detects conflicts between nodes of the same kind.
     */
    private void checkIdOfOtherKind(int id) {
        String other = (config.hasBrokerRole() ? RegentNodeZnodes.CONTROLLERS : BrokerZnode.PARENT) + "/" + id;
        if (StartupCalls.await(znodes.isRegistered(other))) {
            throw new StartupException("broker.id=" + id + " is taken: " + other + " exists. "
                    + (config.hasBrokerRole()
                            ? "A broker cannot have the id of a controller-only node"
                            : "A controller-only node needs an id that no broker uses")
                    + ". If an earlier process of this node left the znode, wait until its ZooKeeper session expires");
        }
    }

    /** As {@link WriteFence#replaceabilityChanged}; a controller-only node has no writes to refuse. */
    public void replaceabilityChanged(Replaceability now) {
        replaceability = now;
        if (config.hasBrokerRole()) {
            session.thread().execute(() -> fence.replaceabilityChanged(now));
        }
    }

    /** What was last passed to {@link #replaceabilityChanged}. Any thread. */
    public Replaceability replaceability() {
        return replaceability;
    }

    /** As {@link WriteFence#allowsWrites}. */
    public boolean allowsWrites(PartitionId partition, int leaderEpoch, Set<Integer> isr) {
        return fence.allowsWrites(partition, leaderEpoch, isr);
    }

    /** As {@link WriteFence#mayBeTakenOver}. */
    public boolean mayBeTakenOver(PartitionId partition, int leaderEpoch, Set<Integer> isr, int minIsr) {
        return fence.mayBeTakenOver(partition, leaderEpoch, isr, minIsr);
    }

    /** As {@link LeadershipChecks#confirm}. */
    public CompletableFuture<Boolean> confirmLeadership(PartitionId partition) {
        return leaderships.confirm(partition);
    }

    /** Tells the fence where it finds the partitions that this broker leads. Call it before {@link #register}. */
    public void startFence(Supplier<Map<PartitionId, Integer>> source) {
        leaderEpochs = source;
        session.addListener(fence);
    }

    /**
     * Removes the registration. The node does not register again, even if the controller removes the registration too.
     */
    @Override
    public void close() throws InterruptedException {
        long waitMs = connection.state() == ZooKeeperSession.State.CONNECTED
                ? REMOVAL_WAIT_MS
                : ZooKeeperSession.DISCONNECTED_WAIT_MS;
        try {
            CompletableFuture.allOf(registrar.unregister(), preferred.unregister())
                    .get(waitMs, TimeUnit.MILLISECONDS);
            removed = true;
        } catch (ExecutionException | TimeoutException e) {
            LOG.info(
                    "ZooKeeper did not confirm the removal of this node's registration; it is removed when the session ends");
        }
    }

    /**
     * Waits until peers have learned that the node has left. Does not wait if ZooKeeper has not confirmed the removal.
     */
    public void waitForPeers() throws InterruptedException {
        if (removed) {
            TimeUnit.MILLISECONDS.sleep(PEER_NOTICE_MS);
        }
    }

    /** The latest broker epoch; -1 before the first registration. */
    public long epoch() {
        return registrar.epoch();
    }

    /** Whether the current session holds the registration. ZooKeeper session's thread only. */
    public boolean isRegistered() {
        return registrar.isRegistered();
    }
}
