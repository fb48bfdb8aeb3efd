package io.regent.broker.assembly;

import io.regent.broker.cluster.controller.LocalControllerNode;
import io.regent.broker.lifecycle.ShutdownStack;
import io.regent.broker.lifecycle.StoppableClock;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.network.RequestServer;
import io.regent.zk.client.ZooKeeperSession;

/** Makes a broker look as if its process hung or died, in a JVM that continues to run. Thread-safe. */
public final class SimulatedFaults {
    private final StoppableClock clock;
    private final ZooKeeperSession zooKeeper;
    private final RequestServer server;
    private final LocalControllerNode controller;
    private final LogManager logs;
    private volatile boolean cutOff;

    /** @param clock blocks the threads of the parts that were created with it */
    SimulatedFaults(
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

    /** Blocks every thread that sends a request or a response, until {@link #resume}. */
    public void hang() {
        clock.stop();
        zooKeeper.executeOnNetworkThread(clock::awaitRunning);
        server.executeOnNetworkThreads(clock::awaitRunning);
        controller.executeOnNetworkThreads(clock::awaitRunning);
    }

    /** Ends a hang. Does nothing if the broker is not hanging. */
    public void resume() {
        clock.run();
    }

    /**
     * Ends a hang, and leaves connections, ZooKeeper and logs as a crash would. The parts must still be closed; they do
     * no IO then.
     */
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

    boolean isCutOff() {
        return cutOff;
    }
}
