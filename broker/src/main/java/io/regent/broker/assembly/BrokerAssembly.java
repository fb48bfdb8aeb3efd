package io.regent.broker.assembly;

import io.regent.broker.BrokerConfig;
import io.regent.broker.StartupException;
import io.regent.broker.api.BrokerApis;
import io.regent.broker.api.config.LogbackLoggers;
import io.regent.broker.assembly.CoordinatorAssembly.Coordinators;
import io.regent.broker.assembly.NetworkAssembly.Security;
import io.regent.broker.client.ControllerChannel;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.broker.cluster.ClusterConnection;
import io.regent.broker.cluster.InitialState;
import io.regent.broker.cluster.StartupCalls;
import io.regent.broker.cluster.clock.NodeClock;
import io.regent.broker.cluster.clock.PeerClocks;
import io.regent.broker.cluster.controller.RemoteCluster;
import io.regent.broker.cluster.feature.FeatureMirror;
import io.regent.broker.cluster.join.StartupCheck;
import io.regent.broker.cluster.registration.BrokerIdentity;
import io.regent.broker.config.DynamicConfig;
import io.regent.broker.config.StoredOverrides;
import io.regent.broker.lifecycle.ShutdownStack;
import io.regent.broker.lifecycle.StoppableClock;
import io.regent.broker.metadata.UnannouncedTopics;
import io.regent.broker.plugin.MetricReporters;
import io.regent.broker.plugin.Policies;
import io.regent.broker.plugin.SecurityProviders;
import io.regent.broker.plugin.YammerReporters;
import io.regent.broker.replica.control.ReplicaManager;
import io.regent.common.MonotonicTime;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;

/**
 * Starts the parts of a broker in their order. The other classes of this package assemble them. Each step takes what it
 * needs and returns what it makes.
 *
 * <p>Used once, by the thread that starts the broker. Each part is pushed on the {@link ShutdownStack} as it starts, so
 * that a failed start stops everything again.
 */
public final class BrokerAssembly {

    private final BrokerConfig config;
    private final ShutdownStack parts;
    private final Consumer<String> fail;
    private final NodeClock timeOfDay = new NodeClock();
    private final StoppableClock clock = new StoppableClock();
    private final HealthFindings findings = new HealthFindings();

    /**
     * The clock of rates and quotas. If they used the wall clock and it were set back, the windows of rates would not
     * end, and clients within their quotas would be throttled.
     */
    private final Time sensorClock = new MonotonicTime(Time.SYSTEM);

    /** The settings from ZooKeeper, once they are read. They may explain a failed start. */
    private Optional<StoredOverrides> overrides = Optional.empty();

    private BrokerAssembly(BrokerConfig config, ShutdownStack parts, Consumer<String> fail) {
        this.config = config.withBothIds();
        this.parts = parts;
        this.fail = fail;
    }

    /**
     * Returns when the node is registered and handles requests.
     *
     * @param parts gets each part as soon as it must be closed, also if the start fails later
     * @param fail is called with the reason, on any thread, when the node cannot continue
     */
    public static RunningNode start(BrokerConfig config, ShutdownStack parts, Consumer<String> fail) {
        LogbackLoggers.quietRequestLog();
        BrokerAssembly assembly = new BrokerAssembly(config, parts, fail);
        try {
            return assembly.start();
        } catch (RuntimeException e) {
            StartupException failure = StartupException.of(e);
            throw assembly.overrides
                    .map(stored -> stored.adviceOn(failure.getMessage()))
                    .filter(advice -> !advice.isEmpty())
                    .map(advice -> withAdvice(failure, advice))
                    .orElse(failure);
        }
    }

    private static StartupException withAdvice(StartupException failure, String advice) {
        StartupException advised = new StartupException(failure.getMessage().replaceFirst("\\.?$", ".") + advice);
        advised.initCause(failure.getCause());
        return advised;
    }

    private RunningNode start() {
        StartupCheck.requireLogDirs(config);
        CompletableFuture<ClusterConnection> connecting = connectToZooKeeper();
        CompletableFuture<InitialState> reading = readCluster(connecting);
        Policies policies = loadPlugins();
        // The first meter would create this pool with two threads, which wake each other for each tick of each meter.
        var _ = KafkaYammerMetrics.defaultRegistry().newScheduledThreadPool(1, "meter-tick");
        NetworkAssembly network = NetworkAssembly.createServer(config, parts);
        Storage storage = Storage.lock(config, parts, clock, timeOfDay);
        Metrics sensors = openSensors();
        AdminListener admin = new AdminListener(config, parts, sensors);
        InitialState initial = StartupCalls.await(reading);
        ClusterConnection cluster = connecting.join();

        FeatureMirror features = followFeatures(cluster);
        int id = BrokerIdentity.decide(config, cluster.znodes());
        Set<TopicPartition> missingLogs = StartupCheck.run(config, id, cluster, initial);
        Configuration settings = followConfig(id, cluster, initial, storage);
        network.bind(settings.current(), sensors);
        Member self = Member.identify(id, settings.current(), parts, cluster, network.server(), storage, sensors);
        findings.warningsFrom(() -> settings.feeds().warnings(self.name(), settings.dynamic(), config.hasBrokerRole()));
        findings.warningsFrom(() -> settings.feeds().missingConfigs(self.metadata()));
        compareClocks(self);
        DynamicListeners listeners = network.followListeners(self, settings, storage.scheduler(), sensors, findings);
        ControllerAssembly control = ControllerAssembly.create(config, parts, self, clock, fail);
        network.followQuotas(self, settings, sensors, sensorClock);
        Security security = network.startSecurity(self, settings, storage.scheduler(), timeOfDay, findings);
        RemoteCluster remote = control.connect(settings.store());
        ControllerChannel shutdownChannel = control.openShutdownChannel();
        Monitoring monitoring = new Monitoring(parts, self, storage, control, findings, admin.url());
        admin.show(storage.scheduler(), () -> monitoring.insight(settings, remote.channel(), sensors));

        var replication = new ReplicaAssembly(config, parts, self, storage, control, clock);
        ReplicaManager replicas = replication.start(settings, sensors, findings, fail);
        replicas.missingLogs().await(missingLogs, replication::notifyController);
        if (config.hasBrokerRole()) {
            self.metadata().compareWith(cluster.znodes()::currentTopics);
        }
        var unannounced = new UnannouncedTopics(self.metadata(), initial.topics());
        Coordinators coordinators = new CoordinatorAssembly(config, parts, self, replicas, initial, timeOfDay)
                .start(settings, features, unannounced, security.authorizer(), remote, sensors, findings);
        monitoring.transactionsFrom(coordinators.transactions().requests()::open);

        var serving = new ServingAssembly(config, parts, self, storage, control, replicas, coordinators, unannounced);
        BrokerApis apis = serving.createApis(settings, features, remote, security, policies, monitoring);
        serving.addFindings(findings, apis, timeOfDay);
        SimulatedFaults faults = serving.registerAndServe(network.server(), listeners, apis, monitoring, clock);
        replication.watchForStalls(network.server());
        network.checkAdvertisedAddresses(self, settings.current());
        control.startHealing();
        startReporters(self, settings, sensors);
        return serving.runningNode(remote.channel(), shutdownChannel, monitoring.zooKeeper(), faults);
    }

    private CompletableFuture<ClusterConnection> connectToZooKeeper() {
        CompletableFuture<ClusterConnection> connecting = CompletableFuture.supplyAsync(
                () -> ClusterConnection.open(config),
                task -> Thread.ofPlatform().daemon().name("startup-zookeeper").start(task));
        parts.push("ZooKeeper session", () -> {
            var _ = connecting.thenAccept(cluster -> cluster.connection().close());
        });
        return connecting;
    }

    /** Reads the cluster's state and ZooKeeper's clock in the background, while the local parts are created. */
    private CompletableFuture<InitialState> readCluster(CompletableFuture<ClusterConnection> connecting) {
        CompletableFuture<InitialState> reading = connecting.thenCompose(cluster -> InitialState.read(config, cluster));
        CompletableFuture<?> comparing = connecting.thenCompose(cluster -> timeOfDay.start(cluster.session()));
        return reading.thenCompose(initial -> comparing.thenApply(compared -> initial));
    }

    private Policies loadPlugins() {
        SecurityProviders.install(config);
        return parts.keep("policies", new Policies(config));
    }

    /** All parts share one registry of metrics, since each registry registers a bean with the same name. */
    private Metrics openSensors() {
        return parts.keep("sensors", MetricReporters.newSensors(config, sensorClock));
    }

    /**
     * Starts to watch the finalized features. This precedes the registration, so that each new ZooKeeper session reads
     * the features before this broker can lead.
     */
    private FeatureMirror followFeatures(ClusterConnection cluster) {
        FeatureMirror features =
                parts.keep("features", new FeatureMirror(cluster.session(), BrokerIdentity.protocolLevel(config)));
        features.start(fail);
        return features;
    }

    private Configuration followConfig(int brokerId, ClusterConnection cluster, InitialState initial, Storage storage) {
        Configuration configuration = Configuration.follow(config, parts, brokerId, cluster, initial);
        DynamicConfig dynamic = configuration.dynamic();
        overrides = Optional.of(new StoredOverrides(brokerId, dynamic.layers()));
        storage.follow(config, dynamic);
        return configuration;
    }

    /** Compares this node's clock with the brokers'. A controller-only node may reach only their control plane. */
    private void compareClocks(Member self) {
        OutgoingSecurity security = config.hasBrokerRole() ? self.outgoing() : self.control();
        PeerClocks peers = new PeerClocks(self.registration(), config.hasBrokerRole(), security, self.metadata());
        timeOfDay.compareWithPeers(self.cluster(), peers, parts.startExecutor("peer-clocks"));
    }

    /** The reporters start last, since some are clients of their own broker. */
    private void startReporters(Member self, Configuration configuration, Metrics sensors) {
        String clusterId = self.cluster().clusterId();
        MetricReporters.start(configuration.dynamic(), sensors, self.id(), clusterId);
        parts.push("metrics reporters", new YammerReporters(config, clusterId));
    }
}
