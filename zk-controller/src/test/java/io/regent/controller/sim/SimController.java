package io.regent.controller.sim;

import io.regent.common.net.HostResolver;
import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.link.BrokerChannels;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.loop.ControllerLoop;
import io.regent.controller.loop.Core;
import io.regent.controller.port.LoopPorts;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.sim.runtime.SimProcess;
import io.regent.controller.sim.runtime.SimThread;
import io.regent.controller.sim.zookeeper.SimSession;
import io.regent.controller.status.ControllerMetrics;
import io.regent.controller.status.TermHistory;
import io.regent.controller.zk.registry.BrokerRegistrar;
import io.regent.controller.zk.store.ZkStore;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.znode.RegentNodeZnodes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The controller of a simulated node, from one start to the next, wired as in {@code BrokerServer}. Store, loop and
 * channels are the real ones; ZooKeeper, network and time are simulated.
 */
public final class SimController {

    /** Longer than most simulated nodes stay away, and shorter than some do. */
    public static final long RECOVERY_TIMEOUT_MS = 20_000;

    /** The longest time for which a controller may not have seen a change: it may be paused, or without ZooKeeper. */
    public static final long UNSEEN_MS = 30_000;

    /** A node that runs and is connected acts on a change within this time, also if its server lags or is silent. */
    private static final long REACTION_MS = 4_000;

    private static final long SAMPLE_MS = 250;

    private final SimWorld world;
    private final SimNode node;
    private final SimProcess process;
    private final SimSession session;
    private final BrokerRegistrar preferred;
    private final ZkStore store;
    private final BrokerChannels channels;
    private final ControllerMetrics metrics = new ControllerMetrics();
    private final ControllerLoop loop;
    private final SimPeers peers;
    private final TermHistory history = new TermHistory(0);

    /** The latest times at which the node was running and connected. Together they cover {@link #REACTION_MS}. */
    private final Deque<Long> connectedMs = new ArrayDeque<>();

    private boolean turnScheduled;

    SimController(SimWorld world, SimNode node, BrokerRegistrar registrar, BrokerRegistration registration) {
        this.world = world;
        this.node = node;
        this.process = node.process();
        this.session = node.session();
        connectedMs.add(world.clock().nowMs());
        this.peers = new SimPeers(world, node);
        this.preferred = new BrokerRegistrar(session, RegentNodeZnodes.PREFERRED, epoch -> {});
        this.store = new ZkStore(session, node.id(), registrar::isRegistered, world::nextTopicId);
        if (world.isOfThisRelease(node.id())) {
            store.silenceReporter().promiseObjections();
            store.silenceReporter().joinRing(Optional.of("rack-" + node.id() % SimWorld.Large.RACKS));
        }
        this.channels = new BrokerChannels(
                new LinkSettings(
                        node.id(),
                        "PLAINTEXT",
                        1_000,
                        100_000_000,
                        node.role().isBroker() ? Optional.empty() : Optional.of(registration)),
                new Connector("PLAINTEXT", HostResolver.SYSTEM),
                new SimTransport(world, node));
        NodeSettings settings = new NodeSettings(
                node.id(),
                node.role().candidacy(),
                !node.role().isBroker(),
                Map.of(),
                new ControllerSettings(
                        world.isUncleanAllowed(),
                        2,
                        (short) 2,
                        true,
                        10,
                        TestSettings.DEFAULTS.protocol(),
                        RECOVERY_TIMEOUT_MS,
                        // The simulated clusters are small, and their handovers should still take several
                        // steps.
                        1 + node.id() % 3),
                true,
                10_000,
                false,
                false);
        this.loop = new ControllerLoop(
                settings,
                new LoopPorts(store, channels, peers, new SimThread(process, world::failed)),
                metrics,
                history,
                this::wakeUp,
                term -> Core.of(settings.newController(term), Set::of));
    }

    TermHistory history() {
        return history;
    }

    ControllerLoop loop() {
        return loop;
    }

    public SimPeers peers() {
        return peers;
    }

    /** What this controller writes now takes account of all that happened before this time. */
    public long informedUntilMs() {
        return connectedMs.getFirst();
    }

    private void sampleConnection() {
        if (session.isConnected()) {
            connectedMs.add(world.clock().nowMs());
        }
        if (connectedMs.size() > REACTION_MS / SAMPLE_MS) {
            connectedMs.removeFirst();
        }
        process.after(SAMPLE_MS, this::sampleConnection);
    }

    void start(BrokerRegistration registration) {
        sampleConnection();
        if (node.role().isPreferred()) {
            var _ = preferred.register(registration);
        }
        loop.onReplaceabilityChanged(node::replaceabilityChanged);
        loop.start();
        new SimHealer(world, node, loop).start();
    }

    private void wakeUp() {
        if (!turnScheduled && !process.isDead()) {
            turnScheduled = true;
            process.after(world.clock().delayMs(), this::turn);
        }
    }

    private void turn() {
        turnScheduled = false;
        boolean more;
        try {
            more = loop.turn();
        } catch (RuntimeException e) {
            world.failed(e);
            return;
        }
        if (metrics.invalidDecisions() > 0) {
            world.violate("node " + node.id() + " made an invalid decision");
        }
        world.counters().turned(node);
        if (node.isActiveController()) {
            world.moveChecks().turned(loop.status().image());
        }
        if (more) {
            wakeUp();
        }
    }

    void advertise(List<Endpoint> endpoints) {
        preferred.advertise(endpoints);
    }

    CompletableFuture<Void> withdraw() {
        return preferred.unregister();
    }

    /** Resigns, if this node is the active controller. */
    void resign() {
        var _ = loop.close();
    }

    /** Frees what outlives a simulated process, such as the beans of its metrics. */
    void release() {
        metrics.close();
        channels.close();
        store.close();
    }
}
