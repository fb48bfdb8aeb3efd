package io.regent.controller.sim;

import com.google.common.base.Ticker;
import io.regent.controller.core.healing.HealingSettings;
import io.regent.controller.loop.ControllerLoop;
import io.regent.controller.sim.runtime.SimProcess;
import io.regent.controller.sim.runtime.SimThread;
import io.regent.controller.zk.healing.HealingCheck;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.BrokerDisks;
import io.regent.zk.client.ZkUnreachableException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs the real {@link HealingCheck} in the process of a simulated node. */
final class SimHealer {
    /** The delay is shorter than many absences, so that brokers return while they are being healed. */
    static final HealingSettings SETTINGS = new HealingSettings(true, 3_000, 2, RandomOperators.PLAN_BYTES_PER_SECOND);

    private static final int LONGEST_QUERY_MS = 300;

    private final SimWorld world;
    private final SimProcess process;
    private final HealingCheck check;

    SimHealer(SimWorld world, SimNode node, ControllerLoop loop) {
        this.world = world;
        this.process = node.process();
        Ticker ticker = new Ticker() {
            @Override
            public long read() {
                return TimeUnit.MILLISECONDS.toNanos(world.clock().nowMs());
            }
        };
        this.check = new HealingCheck(
                SETTINGS,
                new OperationZnodes(node.session()),
                new HealingCheck.Ports(
                        loop::status,
                        brokers -> disks(),
                        new SimThread(process, world::failed),
                        ticker,
                        world.clock()::nowMs));
    }

    void start() {
        process.after(HealingCheck.INTERVAL_MS, () -> {
            if (world.isHealingEnabled()) {
                var _ = check.run().whenComplete((done, failure) -> checked(failure));
            } else {
                start();
            }
        });
    }

    private void checked(Throwable failure) {
        if (failure != null && !(failure.getCause() instanceof ZkUnreachableException)) {
            world.violate("healing failed: " + failure);
        }
        start();
    }

    /** No broker reports sizes, as when the right is denied. The cluster may change while the query runs. */
    private CompletableFuture<Map<Integer, BrokerDisks>> disks() {
        CompletableFuture<Map<Integer, BrokerDisks>> disks = new CompletableFuture<>();
        process.after(world.clock().chance(LONGEST_QUERY_MS), () -> disks.complete(Map.of()));
        return disks;
    }
}
