package io.regent.broker.assembly;

import io.regent.broker.cluster.controller.LocalControllerNode;
import io.regent.broker.lifecycle.FaultInjection;
import io.regent.broker.lifecycle.ShutdownStack;
import io.regent.broker.lifecycle.StoppableClock;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.network.RequestServer;
import io.regent.zk.client.ZooKeeperSession;

/** The one class that knows which threads a hang must block, and what a crash must disconnect. */
final class SimulatedFaults implements FaultInjection {
    private final StoppableClock clock;
    private final ZooKeeperSession zooKeeper;
    private final RequestServer server;
    private final LocalControllerNode controller;
    private final LogManager logs;
    private volatile boolean cutOff;

    /** @param clock blocks the threads of the parts that were created with it */
    public SimulatedFaults(
            StoppableClock clock,
            ZooKeeperSession zooKeeper,
            RequestServer server,
            LocalControllerNode controller,
            LogManager logs) {
        this.clock = clock;
        this.zooKeeper = zooKeeper;
        this.server = server;
        this.controller = controller;
        this.logs = logs;
    }

    @Override
    public void hang() {
        clock.stop();
        zooKeeper.executeOnNetworkThread(clock::awaitRunning);
        server.executeOnNetworkThreads(clock::awaitRunning);
        controller.executeOnNetworkThreads(clock::awaitRunning);
    }

    @Override
    public void resume() {
        clock.run();
    }

    @Override
    public void cutOff() {
        resume();
        cutOff = true;
        // The stack runs the steps in reverse order, and continues if a step fails.
        ShutdownStack steps = new ShutdownStack();
        steps.push("logs for writing", logs::stopWriting);
        steps.push("connections", server::disconnect);
        // This step runs first. Otherwise the broker would register again when its peers find its ports closed.
        steps.push("connection to ZooKeeper", zooKeeper::abandon);
        steps.closeAll();
    }

    @Override
    public boolean isCutOff() {
        return cutOff;
    }
}
