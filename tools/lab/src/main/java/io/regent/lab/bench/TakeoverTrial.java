package io.regent.lab.bench;

import io.regent.lab.bench.broker.BenchBroker;
import io.regent.lab.bench.broker.StateRequest;
import io.regent.local.cluster.NodeName;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ControllerZnode;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures takeovers, from a cold start and by a standby: the time until every broker has received the new controller
 * and all partitions.
 *
 * <p>One thread.
 */
record TakeoverTrial(TestBed bed, Samples samples) {

    /** Starts a node while there is no controller. Measures from the creation of {@code /controller}. */
    void cold(NodeName node) {
        start(node, ControllerFigure.COLD_CONTROLLER, ControllerFigure.COLD_ALL_SENT);
    }

    /**
     * Ends the controller and all brokers at once, and restarts the brokers when all sessions have ended. ZooKeeper
     * keeps running.
     */
    void cutPower() {
        CompletableFuture<Long> gone = bed.znodeEvents().deletion(ControllerZnode.PATH);
        bed.nodes().killAll();
        bed.runningBrokers().forEach(BenchBroker::close);
        var _ = new AwaitedEvents()
                .add("the end of the controller's session", gone)
                .lastNanos(bed.settings().timeoutMs(), () -> {});
        bed.brokers().forEach(BenchBroker::start);
    }

    /** Starts the controller after {@link #cutPower}. Measures from the creation of {@code /controller}. */
    void returnAfterPowerCut() {
        start(bed.controller(), ControllerFigure.POWER_CUT_CONTROLLER, ControllerFigure.POWER_CUT_ALL_SENT);
    }

    private void start(NodeName node, ControllerFigure untilController, ControllerFigure untilAllSent) {
        bed.setController(node);
        Announcement received = new Announcement(bed.controllerEpoch() + 1, null);
        CompletableFuture<Long> won = bed.znodeEvents().creation(ControllerZnode.PATH);
        bed.nodes().start(node);
        received.measure(new AwaitedEvents().add("/controller", won), untilController, untilAllSent);
    }

    /** Starts a node beside the active controller, and waits for the configured standby time. */
    void standBy(NodeName node) {
        CompletableFuture<Long> registered = bed.znodeEvents().creation(BrokerZnode.path(node.brokerId()));
        bed.nodes().start(node);
        var _ = bed.await(new AwaitedEvents().add("the registration of " + node.displayName(), registered));
        bed.settle();
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(bed.settings().standbyMs()));
    }

    /** Kills the active controller. Measures from the deletion of {@code /controller}. */
    void killController() {
        killController(ControllerFigure.STANDBY_CONTROLLER, ControllerFigure.STANDBY_ALL_SENT, null);
    }

    /** @param minLeaderEpochs by partition: states of an older leader epoch do not count; null to accept every epoch */
    void killController(ControllerFigure untilController, ControllerFigure untilAllSent, int[] minLeaderEpochs) {
        NodeName victim = bed.controller();
        Announcement received = new Announcement(bed.controllerEpoch() + 1, minLeaderEpochs);
        CompletableFuture<Long> gone = bed.znodeEvents().deletion(ControllerZnode.PATH);
        bed.setController(Nodes.other(victim));
        bed.nodes().kill(victim);
        received.measure(new AwaitedEvents().add("the deletion of /controller", gone), untilController, untilAllSent);
        bed.nodes().awaitEnd(victim);
    }

    /** What all brokers have to receive in a new term. */
    private final class Announcement {
        private final AwaitedEvents controller = new AwaitedEvents();
        private final AwaitedEvents everything = new AwaitedEvents();

        Announcement(int controllerEpoch, int[] minLeaderEpochs) {
            BitSet all = bed.allPartitions();
            for (BenchBroker broker : bed.runningBrokers()) {
                String name = "broker " + broker.id();
                controller.add(name, broker.received().awaitController(controllerEpoch));
                everything.add(
                        name + " by UpdateMetadata",
                        broker.received().expect(StateRequest.UPDATE_METADATA, all, controllerEpoch, minLeaderEpochs));
                everything.add(
                        name + " by LeaderAndIsr",
                        broker.received()
                                .expect(
                                        StateRequest.LEADER_AND_ISR,
                                        bed.hosted(broker, all),
                                        controllerEpoch,
                                        minLeaderEpochs));
            }
        }

        void measure(AwaitedEvents begin, ControllerFigure untilController, ControllerFigure untilAllSent) {
            long began = bed.await(begin);
            samples.addNanos(untilController, bed.await(controller) - began);
            samples.addNanos(untilAllSent, bed.await(everything) - began);
        }
    }
}
