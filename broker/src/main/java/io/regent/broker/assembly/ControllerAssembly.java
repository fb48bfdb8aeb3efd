package io.regent.broker.assembly;

import io.regent.broker.BrokerConfig;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.client.ControllerChannel;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.broker.cluster.ZooKeeperReachability;
import io.regent.broker.cluster.controller.ControlledShutdownRequester;
import io.regent.broker.cluster.controller.KafkaBrokerGuard;
import io.regent.broker.cluster.controller.LocalControllerNode;
import io.regent.broker.cluster.controller.RemoteCluster;
import io.regent.broker.cluster.controller.TieringSurvey;
import io.regent.broker.cluster.insight.InterBrokerAccess;
import io.regent.broker.cluster.store.ConsumerOffsetZnodes;
import io.regent.broker.config.ConfigStore;
import io.regent.broker.lifecycle.ShutdownStack;
import io.regent.broker.replica.control.ReplicaManager;
import io.regent.controller.zk.registry.SilenceRecorder;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/** Assembles this node's own controller, and the channels to the active controller, which may be another node. */
record ControllerAssembly(
        BrokerConfig config, ShutdownStack parts, Member self, Time clock, LocalControllerNode controller) {

    /** Creates the controller, which reads the topics while the logs are opened, but joins no election yet. */
    static ControllerAssembly create(
            BrokerConfig config, ShutdownStack parts, Member self, Time clock, Consumer<String> fail) {
        LocalControllerNode controller = LocalControllerNode.create(
                config,
                self.cluster(),
                self.registrar(),
                self.metadata(),
                self.registration(),
                self.outgoing(),
                self.control());
        parts.push("controller", controller);
        // Stop when KRaft takes over, or this node would serve old metadata and write configurations
        // that KRaft does not see.
        var _ = controller.replacedByKRaft().thenAccept(fail);
        controller.silenceMeter().ifPresent(meter -> {
            SilenceRecorder recorder = new SilenceRecorder(self.cluster().session(), self.id(), meter);
            parts.push("record of silences", recorder);
            recorder.start();
        });
        return new ControllerAssembly(config, parts, self, clock, controller);
    }

    /** Opens the channels for ordinary requests to the controller, such as those for producer ids or new topics. */
    RemoteCluster connect(ConfigStore configs) {
        return new RemoteCluster(
                self.id(),
                self.registrar()::epoch,
                openChannel("to-controller", self.control()),
                openChannel("election-to-controller", self.control()),
                configs,
                new KafkaBrokerGuard(self.cluster().znodes(), self.outgoing()),
                new TieringSurvey(self.cluster().znodes(), self.outgoing(), config),
                new ConsumerOffsetZnodes(self.cluster().session()),
                config.requestTimeoutMs());
    }

    /**
     * As in Kafka, the request for a controlled shutdown does not use the control plane. It has its own channel,
     * because the controller holds it for seconds, and other requests must not wait behind it.
     */
    ControllerChannel openShutdownChannel() {
        return openChannel("shutdown-to-controller", self.outgoing());
    }

    ControllerChannel openChannel(String name, OutgoingSecurity security) {
        ControllerChannel channel = new ControllerChannel(
                "broker-" + self.id() + "-" + name,
                security,
                () -> controller.activeController(security.listener()),
                config.controllerSocketTimeoutMs(),
                clock);
        channel.start();
        parts.push("channel " + name, channel);
        self.metadata().addListener((now, deleted) -> channel.controllerChanged());
        return channel;
    }

    InterBrokerAccess brokerAccess() {
        return new InterBrokerAccess(
                self.id(),
                self.outgoing(),
                self.cluster().znodes(),
                () -> config.hasBrokerRole() || controller.isActive());
    }

    /** Returns the codes of the health findings that keep this node from replacing a working controller. */
    List<String> takeoverObstacles() {
        return config.hasControllerRole() ? controller.fitnessErrors() : List.of(HealthReport.NO_CONTROLLER_ROLE);
    }

    void startHealing() {
        if (config.hasControllerRole()) {
            parts.keep("healing", controller.healer(LocalControllerNode.healingSettings(config), self.cluster()))
                    .start();
        }
    }

    /** Requests a controlled shutdown, and blocks until it has succeeded or failed. */
    void handOverLeaders(ReplicaManager replicas, ControllerChannel channel, ZooKeeperReachability zooKeeper) {
        replicas.prepareShutdown();
        Supplier<ControlledShutdownRequester.View> view = () -> new ControlledShutdownRequester.View(
                self.metadata().current(), controller.controllerId().isPresent(), zooKeeper.lostSinceMs());
        new ControlledShutdownRequester(self.id(), config, self.registrar()::epoch, channel::send, view, Time.SYSTEM)
                .run();
    }
}
