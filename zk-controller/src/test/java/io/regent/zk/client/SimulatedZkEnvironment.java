package io.regent.zk.client;

import io.regent.controller.sim.runtime.SimClock;
import io.regent.controller.sim.runtime.SimProcess;
import io.regent.controller.sim.zookeeper.SimSession;
import io.regent.controller.sim.zookeeper.SimZooKeeper;
import io.regent.zk.cluster.ClusterZnodes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.assertj.core.api.Assertions;

/** The simulated ZooKeeper, on virtual time, without a thread. */
public final class SimulatedZkEnvironment implements ZkEnvironment {

    private static final long PATIENCE_MS = 60_000;

    /** Longer than a request takes to the leader. */
    private static final long ARRIVAL_MS = 1_000;

    private final SimClock clock;
    private final SimZooKeeper zooKeeper;
    private final List<SimSession> sessions = new ArrayList<>();

    public SimulatedZkEnvironment(long seed) {
        clock = new SimClock(seed);
        zooKeeper = new SimZooKeeper(clock);
        ZkSession session = session("roots");
        get(new ClusterZnodes(session).createRoots());
    }

    @Override
    public ZkSession session(String name) {
        return session(new ZkSettings("simulated", 10_000, 10_000, 4, ZkSecurity.NONE));
    }

    /** Opens a session with these settings. */
    public ZkSession session(ZkSettings settings) {
        SimSession session = new SimSession(zooKeeper, new SimProcess(clock), settings, failure -> {
            throw failure;
        });
        sessions.add(session);
        session.open();
        await(session::isConnected);
        return session;
    }

    @Override
    public void await(BooleanSupplier condition) {
        for (long passedMs = 0; passedMs < PATIENCE_MS && !condition.getAsBoolean(); passedMs++) {
            clock.pass(1);
        }
        Assertions.assertThat(condition.getAsBoolean())
                .as("what is waited for holds within %s ms", PATIENCE_MS)
                .isTrue();
    }

    @Override
    public void expire(ZkSession session) {
        ((SimSession) session).expire();
    }

    @Override
    public void withoutConnection(ZkSession session, Runnable meanwhile) {
        ((SimSession) session).setReachable(false);
        meanwhile.run();
        ((SimSession) session).setReachable(true);
    }

    @Override
    public <T> CompletableFuture<T> losingReply(ZkSession session, Supplier<CompletableFuture<T>> call) {
        CompletableFuture<T> reply = call.get();
        ((SimSession) session).breakOff(true);
        // If the session moved to another server before the call reached the leader, the call would be refused.
        withoutConnection(session, () -> clock.pass(ARRIVAL_MS));
        return reply;
    }

    @Override
    public void close() {
        sessions.forEach(SimSession::close);
    }
}
