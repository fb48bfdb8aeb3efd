package io.regent.broker.assembly;

import com.google.common.base.Suppliers;
import io.regent.broker.BrokerConfig;
import io.regent.broker.RegentConfigs;
import io.regent.broker.StartupException;
import io.regent.broker.api.BrokerApis;
import io.regent.broker.api.config.LogbackLoggers;
import io.regent.broker.api.controller.ControllerOnlyHandler;
import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.HealthReport;
import io.regent.broker.api.routing.ReplicaSpace;
import io.regent.broker.api.topic.BrokerShortage;
import io.regent.broker.api.topic.TopicRoom;
import io.regent.broker.client.ControllerChannel;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.broker.cluster.BrokerMetrics;
import io.regent.broker.cluster.ClusterConnection;
import io.regent.broker.cluster.InitialState;
import io.regent.broker.cluster.LogDirFailureNotifier;
import io.regent.broker.cluster.NodeClock;
import io.regent.broker.cluster.OldShortageMarks;
import io.regent.broker.cluster.PeerClocks;
import io.regent.broker.cluster.StartupCalls;
import io.regent.broker.cluster.ZooKeeperReachability;
import io.regent.broker.cluster.controller.ControlledShutdownRequester;
import io.regent.broker.cluster.controller.KafkaBrokerGuard;
import io.regent.broker.cluster.controller.LocalControllerNode;
import io.regent.broker.cluster.controller.LogDirFailureHandler;
import io.regent.broker.cluster.controller.RemoteCluster;
import io.regent.broker.cluster.controller.TieringSurvey;
import io.regent.broker.cluster.feature.ClusterFeatureGate;
import io.regent.broker.cluster.feature.FeatureMirror;
import io.regent.broker.cluster.feature.FeatureUpdater;
import io.regent.broker.cluster.feature.GroupsWithMembers;
import io.regent.broker.cluster.feature.OrphanConverter;
import io.regent.broker.cluster.feature.RetirementReporter;
import io.regent.broker.cluster.feed.ConfigFeeds;
import io.regent.broker.cluster.feed.TopicConfigFeed;
import io.regent.broker.cluster.insight.BrokerInsight;
import io.regent.broker.cluster.insight.InterBrokerAccess;
import io.regent.broker.cluster.insight.OperationsMetrics;
import io.regent.broker.cluster.insight.OperationsMirror;
import io.regent.broker.cluster.insight.RunningReassignments;
import io.regent.broker.cluster.join.StartupCheck;
import io.regent.broker.cluster.registration.AdvertisedAddressCheck;
import io.regent.broker.cluster.registration.BrokerIdentity;
import io.regent.broker.cluster.registration.ListenerGap;
import io.regent.broker.cluster.registration.LocalProcessEvidence;
import io.regent.broker.cluster.registration.NodeRegistration;
import io.regent.broker.cluster.registration.SharedAddresses;
import io.regent.broker.cluster.store.ConsumerOffsetZnodes;
import io.regent.broker.cluster.store.SharedStores;
import io.regent.broker.cluster.store.ZkConfigStore;
import io.regent.broker.config.ConfigStore;
import io.regent.broker.config.DynamicConfig;
import io.regent.broker.config.DynamicKeys;
import io.regent.broker.config.KeysWithoutEffect;
import io.regent.broker.config.PluginClasses;
import io.regent.broker.config.StoredOverrides;
import io.regent.broker.coordination.GroupLeadership;
import io.regent.broker.coordination.MetadataGroupContext;
import io.regent.broker.coordination.ReplicaOffsetsTopic;
import io.regent.broker.coordination.RestoreHold;
import io.regent.broker.coordination.TransactionService;
import io.regent.broker.group.GroupContext;
import io.regent.broker.group.LocalGroupCoordinator;
import io.regent.broker.group.settings.GroupSettings;
import io.regent.broker.health.HeapWatch;
import io.regent.broker.health.ProcessUsage;
import io.regent.broker.health.UnreplicatedTopics;
import io.regent.broker.lifecycle.FaultInjection;
import io.regent.broker.lifecycle.RunningNode;
import io.regent.broker.lifecycle.ShutdownStack;
import io.regent.broker.lifecycle.StoppableClock;
import io.regent.broker.lifecycle.WatchedScheduler;
import io.regent.broker.log.manager.DiskReserve;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.UnannouncedTopics;
import io.regent.broker.network.Availability;
import io.regent.broker.network.RequestServer;
import io.regent.broker.plugin.MetricReporters;
import io.regent.broker.plugin.PluginGuard;
import io.regent.broker.plugin.Policies;
import io.regent.broker.plugin.SecurityProviders;
import io.regent.broker.plugin.YammerReporters;
import io.regent.broker.quota.CallbackMetadata;
import io.regent.broker.quota.ClientQuotas;
import io.regent.broker.replica.IdleTopics;
import io.regent.broker.replica.ReplicaSettings;
import io.regent.broker.replica.TopicTraffic;
import io.regent.broker.replica.control.AlterPartitionSender;
import io.regent.broker.replica.control.ControllerEpochGuard;
import io.regent.broker.replica.control.ReplicaManager;
import io.regent.broker.security.acl.Authorizers;
import io.regent.broker.security.tls.CertificateChecks;
import io.regent.broker.security.tls.CertificateExpiry;
import io.regent.broker.security.token.DelegationTokens;
import io.regent.broker.standby.StandbyLogs;
import io.regent.broker.standby.StandbyMetrics;
import io.regent.broker.txn.ProducerIds;
import io.regent.common.EssentialThreads;
import io.regent.common.ExpiryClock;
import io.regent.common.HealthFinding;
import io.regent.common.MonotonicTime;
import io.regent.controller.status.Replaceability.ControllerKind;
import io.regent.controller.zk.registry.SilenceRecorder;
import io.regent.controller.zk.shared.EntityConfigs;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.RegistrationTag;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.replica.ReplicaSelector;
import org.apache.kafka.common.utils.AppInfoParser;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.security.CredentialProvider;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.config.QuotaConfigs;
import org.apache.kafka.server.config.ReplicationConfigs;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.util.KafkaScheduler;

/**
 * Creates and starts the parts of a broker. Each step takes what it needs and returns what it makes.
 *
 * <p>Used once, by the thread that starts the broker. Each part is pushed on the {@link ShutdownStack} as it starts, so
 * that a failed start stops everything again.
 */
public final class BrokerAssembly {

    private record Storage(KafkaScheduler scheduler, TopicTraffic traffic, LogManager logs) {
        boolean isStalled() {
            return !logs.stalls().stalled().isEmpty();
        }
    }

    /** This node as a member of its cluster. It is not registered before the last step. */
    private record Member(
            ClusterConnection cluster,
            BrokerRegistration registration,
            NodeRegistration registrar,
            OutgoingSecurity outgoing,
            Optional<OutgoingSecurity> controlPlane,
            BrokerMetrics metrics,
            InSyncProbe inSync) {
        /** The security of requests from and to the controller. */
        OutgoingSecurity control() {
            return controlPlane.orElse(outgoing);
        }

        int id() {
            return registration.id();
        }
    }

    private record Configuration(DynamicConfig dynamic, ConfigStore store, ConfigFeeds feeds) {
        /** The broker's configuration, including its dynamic values. */
        BrokerConfig current() {
            return (BrokerConfig) dynamic.layers().effective();
        }
    }

    private record Coordinators(LocalGroupCoordinator groups, TransactionService transactions, StandbyLogs standby) {}

    private final BrokerConfig config;
    private final ShutdownStack parts;
    private final Consumer<String> fail;
    private final MetadataCache metadata;
    private final StoppableClock clock = new StoppableClock();
    private final HealthFindings findings = new HealthFindings();

    /** The credentials for SCRAM logins. They cover all mechanisms, since a listener may be added at run time. */
    private final CredentialProvider credentials = RequestServer.newCredentials();

    /**
     * The clock of rates and quotas. If they used the wall clock and it were set back, the windows of rates would not
     * end, and clients within their quotas would be throttled.
     */
    private final Time sensorClock = new MonotonicTime(Time.SYSTEM);

    /** The settings from ZooKeeper, once they are read. They may explain a failed start. */
    private Optional<StoredOverrides> overrides = Optional.empty();

    /** @param fail is called with the reason when the broker cannot continue, by any thread */
    private BrokerAssembly(BrokerConfig config, ShutdownStack parts, Consumer<String> fail) {
        this.config = config.withBothIds();
        this.parts = parts;
        this.fail = fail;
        this.metadata = config.hasBrokerRole() ? new MetadataCache() : MetadataCache.ofControllerOnlyNode();
    }

    /**
     * Returns when the node is registered and handles requests.
     *
     * @param parts gets each part as soon as it must be closed, also if the start fails later
     * @param fail is called with the reason, on any thread, when the node cannot continue
     */
    public static RunningNode start(BrokerConfig config, ShutdownStack parts, Consumer<String> fail) {
        LogbackLoggers.warnOfMovedLoggers();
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

    /** Starts everything. Returns when the broker is registered and handles requests. */
    private RunningNode start() {
        // ZooKeeper is read in the background, while the server is created and the log directories are locked.
        CompletableFuture<ClusterConnection> connecting = connectToZooKeeper();
        CompletableFuture<InitialState> reading = connecting.thenCompose(cluster -> InitialState.read(config, cluster));
        NodeClock timeOfDay = new NodeClock();
        CompletableFuture<?> comparing = connecting.thenCompose(cluster -> timeOfDay.start(cluster.session()));
        Policies policies = loadPlugins();
        RequestServer server = parts.keep("listeners", new RequestServer(PartSettings.network(config)));
        Storage storage = lockLogDirs(timeOfDay);
        Metrics sensors = openSensors();
        AdminListener admin = new AdminListener(config, parts);
        admin.open(sensors);
        InitialState initial = StartupCalls.await(reading);
        ClusterConnection cluster = connecting.join();
        StartupCalls.await(comparing);

        FeatureMirror features = followFeatures(cluster);
        int brokerId = BrokerIdentity.decide(config, cluster.znodes());
        StartupCheck.run(config, brokerId, cluster, initial);
        Configuration configuration = followConfig(brokerId, cluster, initial, storage);
        bindListeners(server, configuration.current());
        server.measureIn(sensors);
        Member self = identify(brokerId, configuration.current(), cluster, server, storage, sensors);
        findings.warningsFrom(
                () -> configuration.feeds().warnings(nameOf(self), configuration.dynamic(), config.hasBrokerRole()));
        compareClocks(self, timeOfDay);
        DynamicListeners listeners = followListeners(self, configuration, server, storage, sensors);
        // The controller reads the topics in the background, while the logs are opened.
        LocalControllerNode controller = createController(self);
        followQuotas(self, configuration, server, sensors);
        Optional<Authorizer> authorizer = startAuthorizer(self, configuration, server, storage);
        Optional<DelegationTokens> tokens = startTokens(storage, timeOfDay);
        ControllerChannel channel = openChannel("to-controller", self, self.control(), controller);
        // As in Kafka, the request for a controlled shutdown does not use the control plane. The controller holds it
        // for seconds, and requests for producer ids or new topics must not wait behind it.
        ControllerChannel shutdownChannel = openChannel("shutdown-to-controller", self, self.outgoing(), controller);

        OperationsMirror operations = followOperations(self, storage);
        ZooKeeperReachability zooKeeper = parts.keep(
                "ZooKeeper's reachability", new ZooKeeperReachability(cluster.session(), operations::stalledSinceMs));
        // The admin endpoint already serves while the logs are recovered, before there are coordinators.
        CompletableFuture<Coordinators> coordinating = new CompletableFuture<>();
        CompletableFuture<ReplicaManager> replicating = new CompletableFuture<>();
        Supplier<HealthReport> health = () -> findings.addTo(health(self, storage, controller, replicating))
                .withControllerObstacles(Optional.of(
                        config.hasControllerRole()
                                ? controller.fitnessErrors()
                                : List.of(HealthReport.NO_CONTROLLER_ROLE)));
        parts.push("count of findings", new HealthMetrics(health));
        findings.problemsFrom(() -> zooKeeper.problems(nameOf(self), System.currentTimeMillis()));
        Supplier<List<HealthFinding>> processWarnings = watchProcess(self, storage);
        findings.warningsFrom(processWarnings);
        admin.show(
                storage.scheduler(),
                () -> insight(
                        self,
                        controller,
                        channel,
                        sensors,
                        coordinating,
                        operations,
                        zooKeeper,
                        configuration,
                        storage,
                        health));
        ReplicaManager replicas = startReplicas(self, controller, storage, configuration, sensors);
        replicating.complete(replicas);
        findings.warningsFrom(() -> RestoreHold.warnings(replicas.partitions()));
        watchDiskSpace(self, storage, replicas);
        watchTieredReplicas(self, storage, replicas);
        controller.setIdleTopics(() -> IdleTopics.among(replicas.partitions().online()));
        RemoteCluster remote = remoteCluster(self, channel, configuration);
        UnannouncedTopics unannounced = new UnannouncedTopics(metadata, initial.topics());
        Coordinators coordinators = startCoordinators(
                self, initial, replicas, remote, sensors, timeOfDay, groupContext(self, unannounced, authorizer));
        followGroupSettings(configuration, coordinators.groups().settings());
        coordinating.complete(coordinators);
        startGroupConversions(self, features, coordinators.groups());
        BrokerShortage shortage = new BrokerShortage(config, metadata, BrokerShortage.START_GAP);

        BrokerApis apis = new BrokerApis(
                configuration.dynamic(),
                new BrokerApis.Identity(self.id(), cluster.clusterId()),
                new BrokerApis.Components(
                        storage.logs(),
                        replicas,
                        coordinators.groups(),
                        coordinators.transactions(),
                        metadata,
                        unannounced,
                        shortage,
                        new TopicRoom(() -> metadata.current().partitionCount(), processWarnings),
                        authorizer,
                        tokens,
                        new ClusterFeatureGate(
                                features, channel, config.getBoolean(RegentConfigs.FEATURES_AUTO_ENABLE_CONFIG)),
                        startFeatureUpdates(self, features, controller)),
                controller,
                remote,
                new LogbackLoggers(),
                policies);
        parts.push("fetch sessions", apis);
        findings.warningsFrom(() -> apis.newProducers().warnings(nameOf(self)));
        FaultInjection faults = new SimulatedFaults(clock, cluster.connection(), server, controller, storage.logs());
        orderShutdown(self, server, controller, faults);
        reportOnCluster(self, shortage, controller, timeOfDay);
        ApiRouter router = apis.router(health, coordinators.standby()::isBehind);
        registerAndServe(self, storage, server, listeners, controller, router);
        watchRejoin(self, storage, controller, replicas, unannounced, coordinators.standby());
        watchDisks(self, storage, server, controller);
        checkAdvertisedAddress(self, configuration.current(), server);
        startHealing(self, controller);
        startReporters(self, configuration, sensors);
        Runnable controlledShutdown = () -> handOverLeaders(self, replicas, controller, shutdownChannel, zooKeeper);
        return new RunningNode(
                self.id(),
                self.registrar()::advertised,
                metadata,
                controller::controllerId,
                channel::send,
                storage::isStalled,
                self.inSync()::obstacle,
                self.metrics()::become,
                controlledShutdown,
                faults);
    }

    private CompletableFuture<ClusterConnection> connectToZooKeeper() {
        CompletableFuture<ClusterConnection> connecting = CompletableFuture.supplyAsync(
                () -> ClusterConnection.open(config),
                task -> Thread.ofPlatform().daemon().name("startup-zookeeper").start(task));
        parts.push("ZooKeeper session", () -> {
            var unused = connecting.thenAccept(cluster -> cluster.connection().close());
        });
        return connecting;
    }

    /**
     * The features are followed before the registration, so that each new session reads the features before this broker
     * can lead.
     */
    private FeatureMirror followFeatures(ClusterConnection cluster) {
        FeatureMirror features =
                parts.keep("features", new FeatureMirror(cluster.session(), BrokerIdentity.protocolLevel(config)));
        features.start(fail);
        return features;
    }

    private void startGroupConversions(Member self, FeatureMirror features, LocalGroupCoordinator groups) {
        var session = self.cluster().session();
        parts.push("conversion of groups", new RetirementReporter(self.id(), session, features, groups));
        parts.push("conversion of orphaned groups", new OrphanConverter(session, features, groups.orphans()));
    }

    private FeatureUpdater startFeatureUpdates(Member self, FeatureMirror features, LocalControllerNode controller) {
        GroupsWithMembers groups =
                new GroupsWithMembers(brokerAccess(self, controller), startExecutor("feature-checks"));
        return parts.keep("feature updates", new FeatureUpdater(self.cluster(), features, controller, groups));
    }

    private Policies loadPlugins() {
        SecurityProviders.install(config);
        return parts.keep("policies", new Policies(config));
    }

    /**
     * The listeners are bound after reading the dynamic configuration, which may replace them and their key stores, and
     * before the registration, which needs the ports.
     */
    private void bindListeners(RequestServer server, BrokerConfig current) {
        DynamicListeners.report(CertificateChecks.of(current, Instant.now()));
        server.authenticateWith(credentials);
        server.bind(PartSettings.network(current));
    }

    private DynamicListeners followListeners(
            Member self, Configuration configuration, RequestServer server, Storage storage, Metrics sensors) {
        CertificateExpiry expiry = new CertificateExpiry(sensors, InstantSource.system());
        expiry.start(storage.scheduler(), self.cluster().connection().settings().security()::certificates);
        findings.warningsFrom(() -> expiry.warnings(nameOf(self)));
        List<OutgoingSecurity> outgoing = Stream.concat(Stream.of(self.outgoing()), self.controlPlane().stream())
                .toList();
        DynamicListeners listeners = new DynamicListeners(
                configuration.current(),
                server,
                outgoing,
                self.registrar(),
                addresses -> SharedAddresses.in(metadata.current()).conflicts(self.id(), addresses),
                expiry,
                storage.scheduler());
        findings.problemsFrom(() -> SharedAddresses.in(metadata.current())
                .problemsOf(SharedAddresses.exclusiveTo(configuration.current())));
        findings.warningsFrom(() -> ListenerGap.warnings(metadata.current()));
        configuration.dynamic().addListener(listeners);
        findings.warningsFrom(() -> server.warnings(nameOf(self)));
        return listeners;
    }

    private Storage lockLogDirs(ExpiryClock timeOfDay) {
        KafkaScheduler scheduler = new WatchedScheduler(config.getInt(ServerConfigs.BACKGROUND_THREADS_CONFIG));
        scheduler.startup();
        parts.push("scheduler", scheduler::shutdown);
        TopicTraffic traffic = parts.keep("topic metrics", new TopicTraffic());
        LogManager logs = new LogManager(PartSettings.logs(config, config), clock, timeOfDay, scheduler, traffic);
        parts.push("logs", logs);
        logs.reserve().keep(config.getLong(RegentConfigs.DISK_RESERVE_BYTES_CONFIG));
        logs.producerBudget().setHeapPercent(config.getInt(RegentConfigs.PRODUCER_STATE_HEAP_PERCENT_CONFIG));
        return new Storage(scheduler, traffic, logs);
    }

    /** All parts share one registry, since each registry registers a bean with the same name. */
    private Metrics openSensors() {
        return parts.keep("sensors", MetricReporters.newSensors(config, sensorClock));
    }

    private Member identify(
            int brokerId,
            BrokerConfig current,
            ClusterConnection cluster,
            RequestServer server,
            Storage storage,
            Metrics sensors) {
        storage.logs().claim(brokerId, cluster.clusterId());
        BrokerRegistration registration = BrokerIdentity.registration(brokerId, current, server::boundPort);
        BrokerMetrics metrics =
                parts.keep("broker metrics", new BrokerMetrics(cluster.clusterId(), cluster.connection()));
        String id = Integer.toString(brokerId);
        AppInfoParser.registerAppInfo("kafka.server", id, sensors, Time.SYSTEM.milliseconds());
        parts.push("app-info bean", () -> AppInfoParser.unregisterAppInfo("kafka.server", id, sensors));
        OutgoingSecurity outgoing = parts.keep("outgoing security", OutgoingSecurity.of(current));
        Optional<OutgoingSecurity> controlPlane = config.controlPlaneListenerName()
                .map(name -> parts.keep("control plane security", OutgoingSecurity.of(current, name)));
        LocalProcessEvidence evidence = new LocalProcessEvidence(
                config.interBrokerListenerName().value(),
                server.boundAddress(config.interBrokerListenerName()),
                storage.logs().lockFiles());
        return new Member(
                cluster,
                registration,
                new NodeRegistration(brokerId, current, cluster, evidence),
                outgoing,
                controlPlane,
                metrics,
                new InSyncProbe(metrics::state));
    }

    /** A controller-only node may be able to reach the brokers only on the control plane. */
    private void compareClocks(Member self, NodeClock timeOfDay) {
        OutgoingSecurity security = config.hasBrokerRole() ? self.outgoing() : self.control();
        PeerClocks peers = new PeerClocks(self.registration(), config.hasBrokerRole(), security, metadata);
        timeOfDay.compareWithPeers(self.cluster(), peers, startExecutor("peer-clocks"));
    }

    private LocalControllerNode createController(Member self) {
        LocalControllerNode controller = LocalControllerNode.create(
                config,
                self.cluster(),
                self.registrar(),
                metadata,
                self.registration(),
                self.outgoing(),
                self.control());
        parts.push("controller", controller);
        // Stop when KRaft takes over, or this node would serve old metadata and write configurations
        // that KRaft does not see.
        var unused = controller.replacedByKRaft().thenAccept(fail);
        controller.silenceMeter().ifPresent(meter -> {
            SilenceRecorder recorder = new SilenceRecorder(self.cluster().session(), self.id(), meter);
            parts.push("record of silences", recorder);
            recorder.start();
        });
        return controller;
    }

    private Configuration followConfig(int brokerId, ClusterConnection cluster, InitialState initial, Storage storage) {
        ExecutorService changes = startExecutor("config-changes");
        ConfigStore store = new ZkConfigStore(new EntityConfigs(cluster.session()), changes);
        DynamicConfig dynamic = new DynamicConfig(config, new DynamicKeys(BrokerConfig.definitions()), config::with);
        ConfigFeeds feeds = new ConfigFeeds(cluster, initial, changes);
        feeds.encryptPasswordsAgain(brokerId, dynamic.passwords(), store);
        feeds.brokerSettings(brokerId, dynamic);
        overrides = Optional.of(new StoredOverrides(brokerId, dynamic.layers()));
        PartSettings.follow(config, dynamic, storage.scheduler(), storage.logs());
        return new Configuration(dynamic, store, feeds);
    }

    private ExecutorService startExecutor(String threadName) {
        ExecutorService executor = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().daemon().name(threadName).factory());
        parts.push("thread " + threadName, executor::shutdownNow);
        return executor;
    }

    private void followQuotas(Member self, Configuration configuration, RequestServer server, Metrics sensors) {
        String key = QuotaConfigs.CLIENT_QUOTA_CALLBACK_CLASS_CONFIG;
        Optional<ClientQuotaCallback> created = PluginClasses.all(config, key, ClientQuotaCallback.class).stream()
                .findFirst();
        Optional<ClientQuotaCallback> callback =
                created.map(plugin -> PluginGuard.around(key, ClientQuotaCallback.class, plugin));
        callback.ifPresent(plugin -> {
            parts.push("quota callback", plugin::close);
            if (created.get() instanceof Reconfigurable reconfigurable) {
                configuration.dynamic().addPlugin(reconfigurable);
            }
            metadata.addListener(
                    new CallbackMetadata(plugin, self.cluster().clusterId(), config.interBrokerListenerName()));
        });
        ClientQuotas quotas = new ClientQuotas(sensors, sensorClock, config, callback);
        configuration.feeds().clients(quotas, credentials);
        server.limitTraffic(quotas);
    }

    /**
     * Returns when the ACLs are loaded. The authorizer starts before the logs, so that a wrong setting shows before a
     * long recovery.
     */
    private Optional<Authorizer> startAuthorizer(
            Member self, Configuration configuration, RequestServer server, Storage storage) {
        Optional<Authorizer> authorizer = Authorizers.start(
                configuration.dynamic(),
                Authorizers.Server.of(
                        self.cluster().clusterId(),
                        self.registration().id(),
                        self.registration().endpoints(),
                        config.interBrokerListenerName()),
                () -> SharedStores.ofAcls(config.given()),
                storage.scheduler());
        authorizer.ifPresent(started -> server.authorizeWith(parts.keep("authorizer", started)));
        return authorizer;
    }

    private Optional<ReplicaSelector> replicaSelector() {
        String key = ReplicationConfigs.REPLICA_SELECTOR_CLASS_CONFIG;
        return PluginClasses.one(config, key, ReplicaSelector.class)
                .map(plugin -> PluginGuard.around(key, ReplicaSelector.class, plugin));
    }

    private Optional<DelegationTokens> startTokens(Storage storage, ExpiryClock timeOfDay) {
        return DelegationTokens.start(
                        config,
                        () -> SharedStores.ofTokens(config),
                        credentials.tokenCache,
                        storage.scheduler(),
                        timeOfDay)
                .map(started -> parts.keep("delegation tokens", started));
    }

    private ControllerChannel openChannel(
            String name, Member self, OutgoingSecurity security, LocalControllerNode controller) {
        ControllerChannel channel = new ControllerChannel(
                "broker-" + self.id() + "-" + name,
                security,
                () -> controller.activeController(security.listener()),
                config.controllerSocketTimeoutMs(),
                clock);
        channel.start();
        parts.push("channel " + name, channel);
        metadata.addListener((now, deleted) -> channel.controllerChanged());
        return channel;
    }

    private OperationsMirror followOperations(Member self, Storage storage) {
        OperationsMirror mirror = new OperationsMirror(self.cluster());
        Future<?> reads = storage.scheduler().schedule("operations", mirror::refresh, 0, OperationsMirror.REFRESH_MS);
        parts.push("reads of operations", () -> reads.cancel(false));
        parts.push("metrics of operations", new OperationsMetrics(mirror));
        return mirror;
    }

    private BrokerInsight insight(
            Member self,
            LocalControllerNode controller,
            ControllerChannel channel,
            Metrics sensors,
            CompletableFuture<Coordinators> coordinating,
            OperationsMirror operations,
            ZooKeeperReachability zooKeeper,
            Configuration configuration,
            Storage storage,
            Supplier<HealthReport> health) {
        RunningReassignments reassignments = new RunningReassignments(self.id(), self.outgoing(), channel, metadata);
        parts.push("client for reassignments", reassignments);
        return new BrokerInsight(
                self.id(),
                self.cluster().clusterId(),
                self.registration().endpoints().stream().map(Endpoint::host).collect(Collectors.toSet()),
                () -> self.metrics().state() == BrokerState.RUNNING,
                storage::isStalled,
                self.inSync()::obstacle,
                health,
                config.interBrokerListenerName(),
                metadata,
                controller.insight(self.cluster()),
                sensors,
                reassignments::read,
                () -> coordinating.isDone()
                        ? coordinating.join().transactions().requests().open()
                        : CompletableFuture.failedFuture(new IllegalStateException("the coordinator has not started")),
                operations::read,
                operations::lowerRates,
                zooKeeper::unreachableSinceMs,
                configuration.feeds().allTopicSettings(metadata, configuration.dynamic()),
                brokerAccess(self, controller));
    }

    private InterBrokerAccess brokerAccess(Member self, LocalControllerNode controller) {
        return new InterBrokerAccess(
                self.id(),
                self.outgoing(),
                self.cluster().znodes(),
                () -> config.hasBrokerRole() || controller.isActive());
    }

    private ReplicaManager startReplicas(
            Member self,
            LocalControllerNode controller,
            Storage storage,
            Configuration configuration,
            Metrics sensors) {
        ExecutorService epochChecks = startExecutor("controller-epoch-checks");
        NodeRegistration registrar = self.registrar();
        AlterPartitionSender isrChanges = new AlterPartitionSender(
                self.id(), registrar::epoch, openChannel("isr-changes", self, self.control(), controller));
        ReplicaManager replicas = new ReplicaManager(
                ReplicaSettings.of(
                        config, self.id(), self.outgoing(), config.logDirs().size()),
                new ReplicaManager.Environment(
                        clock,
                        storage.logs(),
                        metadata,
                        isrChanges,
                        registrar::epoch,
                        registrar::allowsWrites,
                        controller::unreliablePeers,
                        storage.scheduler(),
                        sensors,
                        storage.traffic(),
                        replicaSelector()),
                new ControllerEpochGuard(
                        controller::knownEpoch, self.cluster().znodes()::controllerEpoch, epochChecks));
        registrar.startFence(replicas.partitions()::leaderEpochs);
        PartSettings.follow(configuration.dynamic(), replicas);
        self.metrics().become(BrokerState.RECOVERY);
        loadLogs(self, storage, configuration.feeds(), replicas);
        replicas.startup();
        parts.push("replicas", replicas);
        controller.onPeersChanged(replicas::peersChanged);
        // The timer starts the thread that expires delayed requests.
        EssentialThreads.current().watchStarted("replica-delayed-", () -> true);
        return replicas;
    }

    /** Opens the logs with their topics' configuration, which is updated from then on. */
    private void loadLogs(Member self, Storage storage, ConfigFeeds feeds, ReplicaManager replicas) {
        LogManager logs = storage.logs();
        TopicConfigFeed topicConfigs = feeds.topicSettings(logs);
        LogDirFailureNotifier notifier =
                new LogDirFailureNotifier(self.cluster().session(), self.id());
        logs.startup(
                topicConfigs::forFoundLog,
                new LogDirFailureHandler(
                        replicas.logDirFailureListener(),
                        notifier::announce,
                        () -> fail.accept("all log directories have failed: "
                                + config.logDirs().stream().map(Path::toString).collect(Collectors.joining(", ")))));
        logs.setTopicOverrides(topicConfigs::forNewLog);
        logs.setBrokerEpoch(self.registrar()::epoch);
        feeds.start(storage.scheduler());
    }

    private RemoteCluster remoteCluster(Member self, ControllerChannel channel, Configuration configuration) {
        return new RemoteCluster(
                self.id(),
                self.registrar()::epoch,
                channel,
                configuration.store(),
                new KafkaBrokerGuard(self.cluster().znodes(), self.outgoing()),
                new TieringSurvey(self.cluster().znodes(), self.outgoing(), config),
                new ConsumerOffsetZnodes(self.cluster().session()),
                config.requestTimeoutMs());
    }

    private void followGroupSettings(Configuration configuration, GroupSettings settings) {
        configuration.dynamic().addListener(now -> settings.follow(now.effective()));
        if (config.hasBrokerRole()) {
            configuration.feeds().groupSettings(settings);
        }
    }

    private GroupContext groupContext(Member self, UnannouncedTopics unannounced, Optional<Authorizer> authorizer) {
        return new MetadataGroupContext(
                metadata,
                unannounced,
                authorizer,
                lastUseMs -> self.cluster().znodes().storedTopics(lastUseMs, config.deleteTopicEnable()));
    }

    private Coordinators startCoordinators(
            Member self,
            InitialState initial,
            ReplicaManager replicas,
            RemoteCluster remote,
            Metrics sensors,
            ExpiryClock timeOfDay,
            GroupContext context) {
        StandbyLogs standby = new StandbyLogs(
                partition -> replicas.partitions().find(partition).flatMap(replica -> replica.log()),
                StandbyLogs.withinHeap(config.getLong(RegentConfigs.COORDINATOR_STANDBY_MAX_BYTES_CONFIG)),
                Time.SYSTEM);
        parts.push("coordinator standby", standby);
        parts.push("coordinator standby metrics", new StandbyMetrics(standby));
        LocalGroupCoordinator groups = new LocalGroupCoordinator(
                self.id(),
                new GroupSettings(config, KeysWithoutEffect::hasEffect),
                new ReplicaOffsetsTopic(replicas.partitions(), replicas.appends()),
                standby,
                sensors,
                KafkaYammerMetrics.defaultRegistry(),
                timeOfDay,
                context);
        parts.push("group coordinator", groups);
        // Kafka's classes start the threads of the coordinator's events and of its timer.
        EssentialThreads.current().watchStarted("group-coordinator-", () -> true);
        groups.start(initial::groupPartitions);
        replicas.leadershipListeners().add(new GroupLeadership(groups));
        metadata.addListener((now, deleted) -> groups.onPartitionsDeleted(List.copyOf(deleted)));

        TransactionService transactions = new TransactionService(
                config,
                new TransactionService.Environment(
                        self.id(),
                        self.outgoing(),
                        initial.transactionPartitions(),
                        replicas,
                        standby,
                        metadata,
                        groups.requests(),
                        timeOfDay,
                        new ProducerIds(remote::reserveProducerIds),
                        topic -> self.cluster().znodes().remainingPartitions(topic, config.deleteTopicEnable())));
        findings.warningsFrom(() -> Stream.concat(groups.budgets().stream(), Stream.of(transactions.budget()))
                .flatMap(budget -> budget.warning(nameOf(self)).stream())
                .toList());
        parts.push("transaction coordinator", transactions);
        transactions.start();
        replicas.leadershipListeners().add(transactions);
        return new Coordinators(groups, transactions, standby);
    }

    /**
     * Two parts that started early must stop early too. The controller resigns first, so that another node takes over
     * at once. Then the listeners close, before the parts that requests need.
     */
    private void orderShutdown(
            Member self, RequestServer server, LocalControllerNode controller, FaultInjection faults) {
        parts.moveToTop(server);
        parts.push("wait for peers", () -> {
            if (!faults.isCutOff()) {
                self.registrar().waitForPeers();
            }
        });
        parts.moveToTop(controller);
    }

    private void registerAndServe(
            Member self,
            Storage storage,
            RequestServer server,
            DynamicListeners listeners,
            LocalControllerNode controller,
            ApiRouter router) {
        // Register before serving: the controller's requests are checked against the broker epoch.
        RegistrationTag tag = new RegistrationTag(storage.logs().previousBrokerEpoch());
        try {
            self.registrar().register(self.registration().withTag(tag));
        } catch (StartupException e) {
            // If the id is taken, a new directory must still accept the corrected one.
            storage.logs().withdrawClaim();
            throw e;
        }
        // The listeners may have changed while the logs were recovered.
        listeners.advertise();
        // The registration must be removed before the listeners close, or peers declare this broker dead.
        parts.push("registration", self.registrar());
        // If this wait came after the removal, the controller would have time to take its own partitions offline.
        parts.push("record of incidents", controller::stopRecording);
        controller.start();
        server.serve(config.hasBrokerRole() ? router : new ControllerOnlyHandler(router, controller));
        self.metrics().become(BrokerState.RUNNING);
    }

    private void watchRejoin(
            Member self,
            Storage storage,
            LocalControllerNode controller,
            ReplicaManager replicas,
            UnannouncedTopics unannounced,
            StandbyLogs standby) {
        Supplier<Optional<String>> check = config.hasBrokerRole()
                ? new RejoinCheck(
                        self.id(),
                        metadata,
                        unannounced,
                        replicas.partitions(),
                        self.cluster().znodes())
                : () -> controller.controllerId().isPresent()
                        ? Optional.empty()
                        : Optional.of("Waiting for the election of a controller");
        parts.push("in-sync probe", self.inSync().start(storage.scheduler(), check, standby::isBehind));
    }

    private void watchDiskSpace(Member self, Storage storage, ReplicaManager replicas) {
        if (!config.hasBrokerRole()) {
            return;
        }
        DiskReserve reserve = storage.logs().reserve();
        OldShortageMarks oldMarks = new OldShortageMarks();
        reserve.onChange(replicas::relieveShortage);
        Runnable check = () -> {
            reserve.check();
            if (reserve.isShort()) {
                replicas.relieveShortage();
            } else {
                oldMarks.removeOnce(self.cluster().session(), self.id());
            }
            if (replicas.pollEndOfShortage()) {
                // The controller responds by sending all roles again.
                new LogDirFailureNotifier(self.cluster().session(), self.id()).announce();
            }
        };
        Future<?> checks = storage.scheduler().schedule("disk-space", check, 0, DiskReserve.CHECK_MS);
        parts.push("checks of disk space", () -> checks.cancel(false));
        findings.warningsFrom(() -> reserve.findings(nameOf(self)));
    }

    private void watchTieredReplicas(Member self, Storage storage, ReplicaManager replicas) {
        Runnable check = () -> {
            if (replicas.pollTieredReplicas(self.registrar().replaceability().controller() == ControllerKind.KAFKA)) {
                new LogDirFailureNotifier(self.cluster().session(), self.id()).announce();
            }
        };
        Future<?> checks = storage.scheduler().schedule("tiered-replicas", check, 0, ReplicaManager.TIERED_POLL_MS);
        parts.push("checks of tiered replicas", () -> checks.cancel(false));
    }

    private void watchDisks(Member self, Storage storage, RequestServer server, LocalControllerNode controller) {
        long timeoutMs = config.getLong(RegentConfigs.DISK_STALL_TIMEOUT_MS_CONFIG);
        if (timeoutMs == 0 || !config.hasBrokerRole()) {
            return;
        }
        Consumer<Availability> apply = now -> {
            // A simulated hang stops this thread too, as a pause of the JVM would.
            clock.awaitRunning();
            controller.setStalled(now != Availability.FULL);
            server.setAvailability(now);
        };
        long hangTimeoutMs = config.onlyObservesFailures() ? 0 : config.heartbeatTimeoutMs();
        parts.keep(
                        "disk watch",
                        new StallWatch(
                                storage.logs().stalls(),
                                timeoutMs,
                                hangTimeoutMs,
                                self.registrar()::replaceability,
                                apply))
                .start();
    }

    /** The admin endpoint asks while the logs are recovered too, before there are replicas. */
    private static HealthReport health(
            Member self, Storage storage, LocalControllerNode controller, CompletableFuture<ReplicaManager> replicas) {
        if (storage.isStalled()) {
            return HealthReport.ofStall(self.id());
        }
        return replicas.isDone()
                ? new HealthReport(false, replicas.join().writeObstacles(controller.suspected()))
                        .withPartitionWarnings(replicas.join().heldTombstones())
                        .withPartitionWarnings(replicas.join().retentionWarnings())
                        .withSpace(ReplicaSpace.of(storage.logs().allLogs()))
                : HealthReport.NONE;
    }

    private void reportOnCluster(
            Member self, BrokerShortage shortage, LocalControllerNode controller, NodeClock timeOfDay) {
        findings.problemsFrom(controller::incompatibleNodes);
        findings.problemsFrom(() -> shortage.problems(System.nanoTime()));
        findings.warningsFrom(() -> timeOfDay.warning(nameOf(self)).stream().toList());
        // The file of a controller-only node need not have the brokers' replication factors.
        if (config.hasBrokerRole()) {
            findings.warningsFrom(shortage::warnings);
            findings.warningsFrom(() -> UnreplicatedTopics.warnings(metadata.current()));
        }
    }

    private Supplier<List<HealthFinding>> watchProcess(Member self, Storage storage) {
        HeapWatch heap = parts.keep("heap watch", new HeapWatch());
        // Any client may request reports, so they share one measurement for a moment.
        Supplier<ProcessUsage> usage =
                Suppliers.memoizeWithExpiration(() -> ProcessUsage.measure(heap), Duration.ofSeconds(1));
        // A thread that waits for a stalled disk may hold the kernel's lock on the list of mappings.
        return () -> storage.isStalled() ? List.of() : usage.get().warnings(nameOf(self));
    }

    /** The name by which a finding refers to this node. */
    private String nameOf(Member self) {
        return (config.hasBrokerRole() ? "broker " : "node ") + self.id();
    }

    private void checkAdvertisedAddress(Member self, BrokerConfig current, RequestServer server) {
        for (OutgoingSecurity security :
                Stream.of(self.outgoing(), self.control()).distinct().toList()) {
            self.registration()
                    .endpoint(security.listener().value())
                    .ifPresent(advertised -> parts.keep(
                                    "check of the address of " + advertised.listener(),
                                    new AdvertisedAddressCheck(
                                            current, self.id(), self.cluster().clusterId(), security))
                            .start(advertised, server.boundPort(security.listener())));
        }
    }

    private void startHealing(Member self, LocalControllerNode controller) {
        if (config.hasControllerRole()) {
            parts.keep("healing", controller.healer(LocalControllerNode.healingSettings(config), self.cluster()))
                    .start();
        }
    }

    /** The reporters start last, since some are clients of their own broker. */
    private void startReporters(Member self, Configuration configuration, Metrics sensors) {
        MetricReporters.start(
                configuration.dynamic(), sensors, self.id(), self.cluster().clusterId());
        parts.push(
                "metrics reporters", new YammerReporters(config, self.cluster().clusterId()));
    }

    private void handOverLeaders(
            Member self,
            ReplicaManager replicas,
            LocalControllerNode controller,
            ControllerChannel channel,
            ZooKeeperReachability zooKeeper) {
        replicas.prepareShutdown();
        Supplier<ControlledShutdownRequester.View> view = () -> new ControlledShutdownRequester.View(
                metadata.current(), controller.controllerId().isPresent(), zooKeeper.lostSinceMs());
        new ControlledShutdownRequester(self.id(), config, self.registrar()::epoch, channel::send, view, Time.SYSTEM)
                .run();
    }
}
