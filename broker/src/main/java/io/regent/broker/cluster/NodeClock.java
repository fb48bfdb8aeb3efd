package io.regent.broker.cluster;

import io.regent.broker.cluster.ComparedClock.Sample;
import io.regent.broker.metadata.BrokerMetadata;
import io.regent.broker.metadata.MetadataCache;
import io.regent.common.ExpiryClock;
import io.regent.metadata.znode.PersistentZnodes;
import io.regent.zk.client.SessionThread;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.ZnodeAcls;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;

/**
 * A node's time of day, compared with ZooKeeper's and with another broker's. ZooKeeper's alone would not do, because
 * its leader may run on this node's machine. Any thread may read it.
 */
public final class NodeClock implements ExpiryClock {
    /**
     * ZooKeeper tells its time only in the result of a write. This znode exists only within one transaction. Nobody
     * watches its parent, and a node that may not write to {@code /regent} may still write there.
     */
    private static final String PROBE = PersistentZnodes.BROKER_SEQUENCE + "/clock";

    /** After a restart of the whole cluster, dead brokers stay registered until their sessions expire. */
    private static final int QUIET_TICKS_WITHOUT_PEERS = 60;

    private final ClusterConnection cluster;
    private final ComparedClock byZooKeeper;
    private final ComparedClock byPeer;
    private volatile BooleanSupplier peersTellNoTime = () -> false;

    private NodeClock(ClusterConnection cluster) {
        this.cluster = cluster;
        SessionThread thread = cluster.session().thread();
        this.byZooKeeper = new ComparedClock(thread, "ZooKeeper", 0);
        this.byPeer = new ComparedClock(thread, "another broker", QUIET_TICKS_WITHOUT_PEERS);
    }

    /**
     * The future completes when the first sample of ZooKeeper's clock has been taken or has failed. It never fails.
     * Nothing expires before {@link #compareWithPeers} is called.
     */
    public static CompletableFuture<NodeClock> start(ClusterConnection cluster) {
        NodeClock clock = new NodeClock(cluster);
        ZkSession session = cluster.session();
        // The time comes from ZooKeeper's leader, and a change of the leader closes all connections.
        session.addListener(new ZkSession.Listener() {
            @Override
            public void began(ZkHandle handle) {
                reconnected(handle);
            }

            @Override
            public void reconnected(ZkHandle handle) {
                clock.byZooKeeper.sampleWhenCalm();
            }
        });
        return clock.byZooKeeper
                .start(() -> readTime(session).thenApply(ms -> Optional.of(new Sample("ZooKeeper", ms))))
                .thenApply(done -> clock);
    }

    /** Makes one attempt. A repetition would be the first write of the next connection, ahead of a failover's. */
    private static CompletableFuture<Long> readTime(ZkSession session) {
        return session.handle()
                .filter(any -> session.isConnected())
                .map(NodeClock::probe)
                .orElseGet(() -> CompletableFuture.failedFuture(new IllegalStateException("there is no connection")));
    }

    private static CompletableFuture<Long> probe(ZkHandle handle) {
        return handle.multi(List.of(
                        ZnodeAcls.create(PROBE, new byte[0], CreateMode.PERSISTENT),
                        Op.setData(PROBE, new byte[0], -1),
                        Op.delete(PROBE, -1)))
                .thenApply(results ->
                        ((OpResult.SetDataResult) results.get(1)).getStat().getMtime());
    }

    /** Begins to ask other brokers for their time, on the executor. It does not wait for them. */
    public void compareWithPeers(PeerClocks peers, MetadataCache metadata, Executor executor) {
        peersTellNoTime = peers::tellNoTime;
        var unused = byPeer.start(() -> cluster.znodes().brokers().thenApplyAsync(peers::sample, executor));
        AtomicReference<Set<BrokerMetadata>> alive = new AtomicReference<>(Set.of());
        metadata.addListener((now, deleted) -> {
            Set<BrokerMetadata> brokers = Set.copyOf(now.aliveBrokers());
            boolean hasJoined = !alive.getAndSet(brokers).containsAll(brokers);
            if (brokers.size() > 1 && awaitsPeer() && peers.areExpected()) {
                cluster.session().thread().execute(byPeer::expectOtherClock);
            }
            if (hasJoined) {
                cluster.session().thread().execute(byPeer::sampleUnlessConfirmed);
            }
        });
    }

    @Override
    public boolean awaitsPeer() {
        return !byPeer.hasSample() && !peersTellNoTime.getAsBoolean();
    }

    @Override
    public long earlierMs() {
        return Math.min(byZooKeeper.earlierMs(), byPeer.earlierMs());
    }

    @Override
    public long laterMs() {
        return Math.max(byZooKeeper.laterMs(), byPeer.laterMs());
    }

    /**
     * Returns a clause that says what is wrong with the clocks, and what to do.
     *
     * @param node how the clause calls this node
     */
    public Optional<String> warning(String node) {
        return byZooKeeper.warning(node).or(() -> byPeer.warning(node));
    }
}
