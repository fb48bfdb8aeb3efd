package io.regent.controller.sim;

import io.regent.controller.sim.runtime.SimClock;
import io.regent.controller.sim.runtime.SimProcess;

/**
 * Simulated heartbeats. Every running node that can reach a paused one reports it dead after the timeout. Half of the
 * simulations have no heartbeats.
 */
final class SimHeartbeats {

    private static final int SHORTEST_TIMEOUT_MS = 500;
    private static final int LONGEST_TIMEOUT_MS = 3_000;

    private final SimWorld world;
    private final SimClock clock;
    private final long timeoutMs;

    SimHeartbeats(SimWorld world) {
        this.world = world;
        this.clock = world.clock();
        this.timeoutMs = clock.oneIn(2)
                ? SHORTEST_TIMEOUT_MS + clock.chance(LONGEST_TIMEOUT_MS - SHORTEST_TIMEOUT_MS)
                : Long.MAX_VALUE;
    }

    /** This node is paused from now on. */
    void paused(SimNode node) {
        if (timeoutMs == Long.MAX_VALUE) {
            return;
        }
        SimProcess process = node.process();
        for (SimNode observer : world.nodes().values()) {
            long afterMs = timeoutMs + clock.chance((int) timeoutMs / 3);
            clock.after(afterMs, () -> {
                boolean hangs = !process.isRunning() && !process.isDead();
                if (hangs && observer.isRunning() && world.network().reaches(observer, node.id())) {
                    world.counters().hungWasFound();
                    observer.suspect(node.id());
                }
            });
        }
    }
}
