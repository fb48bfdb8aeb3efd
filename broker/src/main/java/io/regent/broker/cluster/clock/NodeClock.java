package io.regent.broker.cluster.clock;

import io.regent.broker.cluster.ClusterConnection;
import io.regent.broker.cluster.clock.RemoteTime.Now;
import io.regent.broker.metadata.BrokerMetadata;
import io.regent.common.ExpiryClock;
import io.regent.common.HealthFinding;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.utils.Time;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the samples for a {@link ComparedClock} on the session's thread. Any thread may read the time.
 *
 * <p>ZooKeeper tells its leader's time only in the result of a write. So the node creates, changes and deletes
 * {@code /brokers/seqid/clock} in one transaction, which needs only the permissions of Kafka's brokers. The node
 * samples at its start, when a broker joins, 15 seconds after a new connection to ZooKeeper, every ten minutes, and
 * every five seconds while it is in doubt. The monotonic clock carries samples forward, also those of absent brokers.
 *
 * <p>After the node's clock has leapt ahead, records that would expire by their LogAppendTime are refused with
 * NOT_ENOUGH_REPLICAS, whatever {@code min.insync.replicas} is. That lasts until the next sample about a second later,
 * or until that attempt fails.
 *
 * <p>Delegation tokens, the delete horizons of tombstones and {@code min.compaction.lag.ms} also use this clock.
 * Timeouts, including those of a group's members, use the monotonic clock. Certificates, logins and the limits on
 * producers' timestamps are checked by the node's own clock, so a wrong one refuses clients but deletes nothing. A
 * wrong clock of the controller can only make healing begin early or late.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed attempt becomes a state of its source.
public final class NodeClock implements ExpiryClock {
    private static final Logger LOG = LoggerFactory.getLogger(ComparedClock.class);

    /**
     * ZooKeeper tells its time only in the result of a write. This znode exists only within one transaction. Nobody
     * watches its parent, and a node that may not write to {@code /regent} may still write there.
     */
    private static final String PROBE = PersistentZnodes.BROKER_SEQUENCE + "/clock";

    /** On slow disks each write can cost ZooKeeper its leader, so a new connection must last before it is probed. */
    private static final long CALM_MS = 15_000;

    private static final long ATTEMPT_TIMEOUT_MS = 60_000;

    private final ClockSampler zooKeeper = new ClockSampler();
    private final ClockSampler peers = new ClockSampler();
    private volatile Now lastTick = new Now(0, Time.SYSTEM.hiResClockMs(), 0, 0);
    private volatile boolean isZooKeeperElsewhere;
    private volatile Runnable pollPeers = () -> {};
    private Optional<HealthFinding.Kind> logged = Optional.empty();

    /** The future completes when the first sample of ZooKeeper's clock has been taken or has failed. */
    public CompletableFuture<?> start(ZkSession session) {
        session.addListener(new ZkSession.Listener() {
            @Override
            public void began(ZkHandle handle) {
                zooKeeper.reset(ClockSource::inNewSession, elapsedMs() + CALM_MS);
                peers.reset(ClockSource::inNewSession, 0);
            }

            @Override
            public void reconnected(ZkHandle handle) {
                // The time comes from ZooKeeper's leader, and a change of the leader closes all connections.
                zooKeeper.reset(ClockSource::failed, elapsedMs() + CALM_MS);
            }
        });
        return CompletableFuture.completedFuture(session).thenComposeAsync(this::tick, session.thread());
    }

    private CompletableFuture<?> tick(ZkSession session) {
        session.thread().schedule(Now.MAX_STEP_MS / 2, () -> tick(session));
        lastTick = now();
        pollPeers.run();
        CompletableFuture<?> probing = zooKeeper.poll(now(), () -> attempt(session, this::probe));
        logChange(compared());
        return probing;
    }

    private static <T> CompletableFuture<T> attempt(ZkSession session, Function<ZkHandle, CompletableFuture<T>> call) {
        return session.handle()
                .filter(any -> session.isConnected())
                .map(call)
                .orElseGet(() -> CompletableFuture.failedFuture(new IllegalStateException("there is no connection")))
                .orTimeout(ATTEMPT_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .whenCompleteAsync((result, failure) -> LOG.debug("Sampled a clock", failure), session.thread());
    }

    private CompletableFuture<UnaryOperator<ClockSource>> probe(ZkHandle handle) {
        Now sent = now();
        Op create = ZnodeAcls.create(PROBE, new byte[0], CreateMode.PERSISTENT);
        return handle.multi(List.of(create, Op.setData(PROBE, new byte[0], -1), Op.delete(PROBE, -1)))
                .thenApply(results -> ((OpResult.SetDataResult) results.get(1)).getStat())
                .thenApply(stat -> RemoteTime.sampled("ZooKeeper", "ZooKeeper", stat.getMtime(), sent, now()))
                .thenApply(time -> source -> source.sampled(List.of(time), now()));
    }

    /** Begins to ask other brokers for their time, on the executor. It does not wait for them. */
    public void compareWithPeers(ClusterConnection cluster, PeerClocks clocks, Executor executor) {
        executor.execute(
                () -> isZooKeeperElsewhere = cluster.connection().settings().namesOnlyOtherMachines());
        Function<ZkHandle, CompletableFuture<UnaryOperator<ClockSource>>> ask =
                any -> cluster.znodes().brokers().thenApplyAsync(all -> clocks.sample(all, this::now), executor);
        pollPeers = () -> peers.poll(now(), () -> attempt(cluster.session(), ask));
        SessionThread thread = cluster.session().thread();
        thread.execute(pollPeers);
        AtomicReference<Set<BrokerMetadata>> alive = new AtomicReference<>(Set.of());
        clocks.metadata().addListener((snapshot, deleted) -> {
            Set<BrokerMetadata> brokers = Set.copyOf(snapshot.aliveBrokers());
            boolean hasJoined = !alive.getAndSet(brokers).containsAll(brokers);
            boolean isExpected = brokers.size() > 1 && peers.state().isUnheard() && clocks.areExpected();
            if (isExpected || hasJoined) {
                thread.execute(() -> peers.reset(old -> isExpected ? old.awaiting("another broker", now()) : old, 0));
                thread.execute(pollPeers);
            }
        });
    }

    private void logChange(ComparedClock clock) {
        Optional<HealthFinding> warning = clock.warning("this node");
        if (!clock.hasJumped() && !logged.equals(warning.map(HealthFinding::kind))) {
            logged = warning.map(HealthFinding::kind);
            warning.ifPresentOrElse(
                    found -> LOG.warn("The time of day is in doubt: {}", found.sentence()),
                    () -> LOG.info("The clock of this node is no longer in conflict with another"));
        }
    }

    private Now now() {
        return lastTick.next(System.currentTimeMillis(), Time.SYSTEM.hiResClockMs());
    }

    private ComparedClock compared() {
        return new ComparedClock(zooKeeper.state(), isZooKeeperElsewhere, peers.state(), now());
    }

    @Override
    public long earlierMs() {
        return compared().earlierMs();
    }

    @Override
    public long laterMs() {
        return compared().laterMs();
    }

    @Override
    public long elapsedMs() {
        return now().minElapsedMs();
    }

    @Override
    public boolean awaitsSample(boolean needsPeer) {
        return (needsPeer && peers.state().isUnheard()) || compared().hasJumped();
    }

    public Optional<HealthFinding> warning(String node) {
        return compared().warning(node);
    }
}
