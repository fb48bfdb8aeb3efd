package io.regent.controller.sim;

import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import io.regent.controller.sim.runtime.SimProcess;
import io.regent.controller.sim.zookeeper.SimSession;
import io.regent.controller.sim.zookeeper.SimTree;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs.Ids;

/**
 * The controller in a simulated broker of Apache Kafka, from one start to the next. It runs for {@code /controller}
 * whenever that is vacant. While it is connected, it reads ZooKeeper's committed state directly; it writes through its
 * session.
 */
final class SimKafkaController implements ZkSession.Listener {

    private static final long LOOK_MS = 200;

    private final SimWorld world;
    private final SimNode node;
    private final SimProcess process;
    private final SimSession session;
    private final Watcher watcher = event -> lookSoon();

    private Optional<SimKafkaTerm> term = Optional.empty();
    private boolean isWriting;

    SimKafkaController(SimWorld world, SimNode node) {
        this.world = world;
        this.node = node;
        this.process = node.process();
        this.session = node.session();
    }

    void start() {
        session.addListener(this);
        lookRegularly();
    }

    @Override
    public void began(ZkHandle handle) {
        reconnected(handle);
    }

    @Override
    public void reconnected(ZkHandle handle) {
        var _ = handle.watch(ControllerZnode.PATH, AddWatchMode.PERSISTENT, watcher);
    }

    /** Called when something has happened that need not wait for the next regular look. */
    void lookSoon() {
        session.thread().execute(this::look);
    }

    /** Handles the requests of brokers, and refuses those of clients. */
    CompletableFuture<ControllerResponse> submit(Event.Request request) {
        boolean isOfBroker =
                request instanceof ControllerRequests.AlterPartition || request instanceof ControllerRequests.Shutdown;
        if (term.isEmpty() || !isOfBroker) {
            return CompletableFuture.failedFuture(new IllegalStateException("the request is not handled here"));
        }
        lookSoon();
        return term.get().submit(request);
    }

    private void lookRegularly() {
        process.after(LOOK_MS, this::lookRegularly);
        look();
    }

    private void look() {
        if (isWriting || !session.isConnected() || !world.zooKeeper().isLeading()) {
            return;
        }
        ZkHandle handle = session.handle().orElseThrow();
        Optional<SimTree.Node> controller = world.zooKeeper().agreed().get(ControllerZnode.PATH);
        Optional<SimTree.Node> epochZnode = world.zooKeeper().agreed().get(ControllerEpochZnode.PATH);
        int epoch = world.safetyChecks().controllerEpoch();
        if (term.filter(mine -> mine.epoch() != epoch || controller.isEmpty()).isPresent()) {
            term.get().end();
            term = Optional.empty();
        }
        if (controller.isEmpty() && node.isRegistered()) {
            write(handle, new SimKafkaTerm.Step(election(epochZnode, epoch), () -> {}));
        } else if (controller
                .filter(znode -> znode.owner() == handle.sessionId())
                .isPresent()) {
            if (term.isEmpty()) {
                world.trace().add("Kafka's controller on node " + node.id() + " begins term " + epoch);
                term = Optional.of(new SimKafkaTerm(
                        world, node, epoch, epochZnode.orElseThrow().version()));
            }
            term.get().next().ifPresent(step -> write(handle, step));
        }
    }

    private List<Op> election(Optional<SimTree.Node> epochZnode, int epoch) {
        if (epochZnode.isEmpty()) {
            return List.of(Op.create(
                    ControllerEpochZnode.PATH,
                    ControllerEpochZnode.encode(0),
                    Ids.OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT));
        }
        byte[] content = ControllerZnode.encode(node.id(), world.clock().nowMs());
        return List.of(
                Op.create(ControllerZnode.PATH, content, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL),
                Op.setData(
                        ControllerEpochZnode.PATH,
                        ControllerEpochZnode.encode(epoch + 1),
                        epochZnode.get().version()));
    }

    /** A step that fails, or whose outcome is unknown, is decided again from what ZooKeeper then holds. */
    private void write(ZkHandle handle, SimKafkaTerm.Step step) {
        isWriting = true;
        var _ = handle.multi(step.ops())
                .whenComplete((results, failure) -> session.thread().execute(() -> {
                    isWriting = false;
                    if (failure == null) {
                        step.whenDurable().run();
                        look();
                    }
                }));
    }
}
