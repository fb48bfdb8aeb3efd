package io.regent.broker;

import io.regent.broker.api.BrokerApis;
import io.regent.broker.api.config.LogbackLoggers;
import io.regent.broker.api.controller.ControllerOnlyHandler;
import io.regent.broker.client.BlockingSender;
import io.regent.broker.client.ControllerChannel;
import io.regent.broker.cluster.AdvertisedEndpoints;
import io.regent.broker.cluster.BrokerIdentity;
import io.regent.broker.cluster.BrokerMetrics;
import io.regent.broker.cluster.ClusterAccess;
import io.regent.broker.cluster.ConfigFeeds;
import io.regent.broker.cluster.ConsumerOffsetZnodes;
import io.regent.broker.cluster.ControlledShutdownRequester;
import io.regent.broker.cluster.KnownController;
import io.regent.broker.cluster.LocalControllerNode;
import io.regent.broker.cluster.LogDirFailureHandler;
import io.regent.broker.cluster.NodeRegistration;
import io.regent.broker.cluster.RemoteCluster;
import io.regent.broker.cluster.RunningReassignments;
import io.regent.broker.cluster.TopicConfigFeed;
import io.regent.broker.cluster.ZkConfigStore;
import io.regent.broker.config.ConfigStore;
import io.regent.broker.config.DynamicConfig;
import io.regent.broker.config.DynamicKeys;
import io.regent.broker.config.PluginClasses;
import io.regent.broker.fault.StoppableClock;
import io.regent.broker.group.LocalGroupCoordinator;
import io.regent.broker.group.ReplicaOffsetsTopic;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.log.manager.LogManagerSettings;
import io.regent.broker.metadata.BrokerMetadata;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.UnannouncedTopics;
import io.regent.broker.network.NetworkSettings;
import io.regent.broker.network.RequestServer;
import io.regent.broker.plugin.MetricReporters;
import io.regent.broker.plugin.Policies;
import io.regent.broker.plugin.SecurityProviders;
import io.regent.broker.plugin.YammerReporters;
import io.regent.broker.quota.CallbackMetadata;
import io.regent.broker.quota.ClientQuotas;
import io.regent.broker.replica.ReplicaSettings;
import io.regent.broker.replica.TopicTraffic;
import io.regent.broker.replica.control.AlterPartitionSender;
import io.regent.broker.replica.control.ControllerEpochGuard;
import io.regent.broker.replica.control.ReplicaManager;
import io.regent.broker.time.MonotonicTime;
import io.regent.broker.txn.ProducerIds;
import io.regent.broker.txn.TransactionCoordinator;
import io.regent.controller.threads.EssentialThreads;
import io.regent.controller.zk.registry.EntityConfigs;
import io.regent.controller.zk.registry.LogDirFailureNotifier;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.RegistrationMark;
import io.regent.metadata.znode.BrokerZnode;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.replica.ReplicaSelector;
import org.apache.kafka.common.utils.AppInfoParser;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.server.config.QuotaConfigs;
import org.apache.kafka.server.config.ReplicationConfigs;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.util.KafkaScheduler;

/**
 * Creates the parts of a broker and starts them in order.
 *
 * <p>Used once, by the thread that starts the broker. It connects to ZooKeeper while it opens the log directories. Each part is
 * put on the {@link ShutdownStack} as it starts, so that a failed start stops everything again.
 */
final class BrokerAssembly {

    private final BrokerConfig config;
    private final ShutdownStack parts;
    private final Consumer<String> end;
    private final MetadataCache metadata;
    private final StoppableClock clock = new StoppableClock();

    /** If the wall clock were set back, the windows of rates would not end, and clients within their quotas would be throttled. */
    private final Time sensorClock = new MonotonicTime(Time.SYSTEM);

    private volatile boolean cutOff;

    private RequestServer server;
    private AutoCloseable serverEnd;
    private KafkaScheduler scheduler;
    private TopicTraffic traffic;
    private LogManager logs;
    /** Shared by all parts, since each instance registers a bean with the same name. */
    private Metrics sensors;

    private Policies policies;
    private ClusterAccess cluster;
    private int brokerId;
    private BrokerRegistration registration;
    private NodeRegistration nodeRegistration;
    private LocalControllerNode controller;
    private AutoCloseable controllerEnd;
    private ControllerChannel controllerChannel;
    private DynamicConfig dynamicConfig;
    private ConfigStore configStore;
    private ConfigFeeds configFeeds;
    private ReplicaManager replicas;
    private LocalGroupCoordinator groups;
    private RemoteCluster remote;
    private volatile TransactionCoordinator transactions;
    private BrokerMetrics metrics;

    /** @param end is called with the reason when the broker cannot continue, by any thread */
    BrokerAssembly(BrokerConfig config, ShutdownStack parts, Consumer<String> end) {
        this.config = config.withBothIds();
        this.parts = parts;
        this.end = end;
        this.metadata = config.hasBrokerRole() ? new MetadataCache() : MetadataCache.ofControllerOnlyNode();
    }

    /** Starts everything. Returns when the broker is registered and handles requests. */
    void start() {
        CompletableFuture<ClusterAccess> access = reachCluster();
        loadPlugins();
        bindListeners();
        lockLogDirs();
        cluster = ClusterAccess.wait(access);
        openSensors();
        identify();
        // It reads the topics in the background, while the logs are opened.
        createController();
        followConfig();
        openChannelToController();
        new AdminListener(config, parts).serve(this::insight);
        openReplicas();
        startGroupCoordinator();
        startTransactionCoordinator();
        registerAndServe();
        startReporters();
    }

    private void loadPlugins() {
        SecurityProviders.install(config);
        policies = new Policies(config);
        parts.push("policies", policies);
    }

    /** Last, since some reporters are clients of their own broker. */
    private void startReporters() {
        MetricReporters.start(dynamicConfig, sensors, brokerId, cluster.clusterId());
        parts.push("reporters", new YammerReporters(config, cluster.clusterId()));
    }

    private CompletableFuture<ClusterAccess> reachCluster() {
        CompletableFuture<ClusterAccess> access = new CompletableFuture<>();
        Thread.ofPlatform().daemon().name("startup-zookeeper").start(() -> {
            try {
                access.complete(ClusterAccess.open(config));
            } catch (RuntimeException | Error e) {
                access.completeExceptionally(e);
            }
        });
        parts.push("ZooKeeper session", () -> {
            var unused = access.thenAccept(opened -> opened.connection().close());
        });
        return access;
    }

    /** Must come before the registration, which relies on the broker holding its ports. */
    private void bindListeners() {
        server = new RequestServer(networkSettings(config));
        serverEnd = ShutdownStack.once(server);
        parts.push("listeners", serverEnd);
        server.bind();
    }

    private NetworkSettings networkSettings(AbstractConfig current) {
        return NetworkSettings.of(current, config.listeners(), config.interBrokerListenerName());
    }

    private void lockLogDirs() {
        scheduler = new WatchedScheduler(config.getInt(ServerConfigs.BACKGROUND_THREADS_CONFIG));
        scheduler.startup();
        parts.push("scheduler", scheduler::shutdown);
        traffic = new TopicTraffic();
        parts.push("metrics of topics", traffic);
        logs = new LogManager(logSettings(config), clock, scheduler, traffic);
        parts.push("logs", logs);
    }

    static LogManagerSettings logSettings(BrokerConfig config) {
        return logSettings(config, config);
    }

    private static LogManagerSettings logSettings(BrokerConfig fixed, AbstractConfig current) {
        LogManagerSettings settings = LogManagerSettings.from(current);
        List<File> dirs = fixed.hasBrokerRole()
                ? fixed.logDirs().stream()
                        .map(dir -> dir.toAbsolutePath().toFile())
                        .toList()
                : List.of();
        return new LogManagerSettings(
                dirs,
                settings.recoveryThreadsPerDir(),
                settings.defaultLogConfig(),
                settings.intervals(),
                settings.producers(),
                settings.cleaner());
    }

    private void openSensors() {
        sensors = MetricReporters.newSensors(config, sensorClock);
        parts.push("sensors", sensors);
        server.measureIn(sensors);
    }

    private void identify() {
        brokerId = BrokerIdentity.decide(config, cluster.znodes());
        logs.claim(brokerId, cluster.clusterId());
        registration = registration(AdvertisedEndpoints.of(config, server::boundPort));
        metrics = new BrokerMetrics(cluster.clusterId(), cluster.connection());
        parts.push("metrics of the broker", metrics);
        String id = Integer.toString(brokerId);
        AppInfoParser.registerAppInfo("kafka.server", id, sensors, Time.SYSTEM.milliseconds());
        parts.push("version and start time", () -> AppInfoParser.unregisterAppInfo("kafka.server", id, sensors));
        nodeRegistration = new NodeRegistration(config, cluster.session(), cluster.znodes());
    }

    private void followConfig() {
        ExecutorService changes = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().daemon().name("config-changes").factory());
        parts.push("configuration changes", changes::shutdownNow);
        configStore = new ZkConfigStore(new EntityConfigs(cluster.session()), changes);
        dynamicConfig = new DynamicConfig(config, new DynamicKeys(BrokerConfig.definitions()), config::with);
        configFeeds = new ConfigFeeds(cluster, changes);
        configFeeds.brokerSettings(brokerId, dynamicConfig);
        dynamicConfig.addListener(now -> server.reconfigure(networkSettings(now.effective())));
        dynamicConfig.addListener(
                now -> scheduler.resizeThreadPool(now.effective().getInt(ServerConfigs.BACKGROUND_THREADS_CONFIG)));
        dynamicConfig.addListener(now -> logs.reconfigure(logSettings(config, now.effective())));
        followQuotas();
    }

    private void followQuotas() {
        Optional<ClientQuotaCallback> callback =
                PluginClasses.all(config, QuotaConfigs.CLIENT_QUOTA_CALLBACK_CLASS_CONFIG, ClientQuotaCallback.class)
                        .stream()
                        .findFirst();
        callback.ifPresent(plugin -> {
            parts.push("quota callback", plugin::close);
            if (plugin instanceof Reconfigurable follower) {
                dynamicConfig.addPlugin(follower);
            }
            metadata.addListener(new CallbackMetadata(plugin, cluster.clusterId(), config.interBrokerListenerName()));
        });
        ClientQuotas quotas = new ClientQuotas(sensors, sensorClock, config, callback);
        configFeeds.clientQuotas(quotas);
        server.limitTraffic(quotas);
    }

    private void createController() {
        controller = LocalControllerNode.make(config, cluster.session(), nodeRegistration, metadata, registration);
        controller.onSuspected(nodeRegistration::suspected);
        controllerEnd = ShutdownStack.once(controller);
        parts.push("controller node", controllerEnd);
        // A node that stayed would give clients old metadata, and write configurations that KRaft does not see.
        var unused = controller.replacedByKRaft().thenAccept(kraft -> end.accept(ClusterAccess.ledByKRaft(kraft)));
    }

    private void openChannelToController() {
        controllerChannel = newChannel("to-controller");
    }

    private ControllerChannel newChannel(String name) {
        ControllerChannel channel = new ControllerChannel(
                "broker-" + brokerId + "-" + name,
                config.interBrokerListenerName(),
                controller::activeController,
                config.controllerSocketTimeoutMs(),
                clock);
        channel.start();
        parts.push("channel " + name, channel);
        metadata.addListener((now, deleted) -> channel.controllerChanged());
        return channel;
    }

    private BrokerInsight insight() {
        return new BrokerInsight(
                brokerId,
                cluster.clusterId(),
                registration.endpoints().stream().map(Endpoint::host).collect(Collectors.toSet()),
                () -> metrics.state() == BrokerState.RUNNING,
                config.interBrokerListenerName(),
                metadata,
                new KnownController(controller, cluster.znodes()),
                sensors,
                reassignments()::read,
                // The endpoint serves before the coordinator starts.
                () -> transactions == null
                        ? CompletableFuture.completedFuture(List.of())
                        : transactions.requests().open());
    }

    private RunningReassignments reassignments() {
        RunningReassignments reassignments = new RunningReassignments(
                controllerChannel,
                metadata,
                config.interBrokerListenerName(),
                new BlockingSender(
                        "broker-" + brokerId + "-reassignments",
                        config.interBrokerListenerName(),
                        config.controllerSocketTimeoutMs(),
                        Time.SYSTEM));
        parts.push("requests for reassignments", reassignments);
        return reassignments;
    }

    private void openReplicas() {
        ExecutorService epochChecks = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().daemon().name("controller-epoch-checks").factory());
        parts.push("checks of controller epochs", epochChecks::shutdownNow);
        AlterPartitionSender isrChanges =
                new AlterPartitionSender(brokerId, nodeRegistration::epoch, newChannel("isr-changes"));
        replicas = new ReplicaManager(
                ReplicaSettings.of(
                        config,
                        brokerId,
                        config.interBrokerListenerName(),
                        config.logDirs().size()),
                new ReplicaManager.Environment(
                        clock,
                        logs,
                        metadata,
                        isrChanges,
                        nodeRegistration::epoch,
                        nodeRegistration::trusts,
                        scheduler,
                        sensors,
                        traffic,
                        PluginClasses.one(
                                config, ReplicationConfigs.REPLICA_SELECTOR_CLASS_CONFIG, ReplicaSelector.class)),
                new ControllerEpochGuard(controller::knownEpoch, cluster.znodes()::controllerEpoch, epochChecks));
        dynamicConfig.addListener(now -> {
            replicas.fetchers().resize(now.effective().getInt(ReplicationConfigs.NUM_REPLICA_FETCHERS_CONFIG));
            replicas.throttles()
                    .limitTo(
                            now.rate(QuotaConfigs.LEADER_REPLICATION_THROTTLED_RATE_CONFIG),
                            now.rate(QuotaConfigs.FOLLOWER_REPLICATION_THROTTLED_RATE_CONFIG));
            replicas.throttles()
                    .limitCopyingTo(now.rate(QuotaConfigs.REPLICA_ALTER_LOG_DIRS_IO_MAX_BYTES_PER_SECOND_CONFIG));
        });
        metrics.become(BrokerState.RECOVERY);
        loadLogs();
        replicas.startup();
        parts.push("replicas", replicas);
        // The clock of the timer of delayed requests, which a class of Kafka starts.
        EssentialThreads.current().watchStarted("replica-delayed-", () -> true);
    }

    /** Opens the logs with their topics' configuration, which is updated from then on. */
    private void loadLogs() {
        TopicConfigFeed topicConfigs = configFeeds.topicSettings(logs);
        LogDirFailureNotifier losses = new LogDirFailureNotifier(cluster.session(), brokerId);
        logs.startup(
                topicConfigs::forFoundLog,
                new LogDirFailureHandler(
                        replicas.logDirFailureListener(),
                        losses::announce,
                        () -> end.accept("all log directories have failed: "
                                + config.logDirs().stream().map(Path::toString).collect(Collectors.joining(", ")))));
        logs.setTopicOverrides(topicConfigs::forNewLog);
        logs.setBrokerEpoch(nodeRegistration::epoch);
        configFeeds.start(scheduler);
    }

    private void startGroupCoordinator() {
        groups = new LocalGroupCoordinator(
                brokerId,
                config,
                new ReplicaOffsetsTopic(replicas.partitions(), replicas.appends()),
                sensors,
                KafkaYammerMetrics.defaultRegistry());
        parts.push("group coordinator", groups);
        // The threads of its events and of its timer's clock, which Kafka's classes start.
        EssentialThreads.current().watchStarted("group-coordinator-", () -> true);
        groups.start(cluster::groupPartitions);
        replicas.leadershipListeners().add(groups);
        metadata.addListener((now, deleted) -> groups.onPartitionsDeleted(List.copyOf(deleted)));
    }

    private void startTransactionCoordinator() {
        remote = new RemoteCluster(
                brokerId,
                nodeRegistration::epoch,
                controllerChannel,
                configStore,
                new ConsumerOffsetZnodes(cluster.session()),
                config.requestTimeoutMs());
        transactions = new TransactionCoordinator(
                config,
                new TransactionCoordinator.Environment(
                        brokerId,
                        config.interBrokerListenerName(),
                        cluster.transactionPartitions(),
                        replicas,
                        metadata,
                        groups.requests(),
                        new ProducerIds(remote::reserveProducerIds),
                        topic -> cluster.znodes().remainingPartitions(topic, config.deleteTopicEnable())));
        parts.push("transaction coordinator", transactions);
        transactions.start();
        replicas.leadershipListeners().add(transactions);
    }

    private void registerAndServe() {
        BrokerApis apis = new BrokerApis(
                dynamicConfig,
                new BrokerApis.Identity(brokerId, cluster.clusterId()),
                new BrokerApis.Components(
                        logs,
                        replicas,
                        groups,
                        transactions,
                        metadata,
                        new UnannouncedTopics(metadata, cluster.topics())),
                controller,
                remote,
                new LogbackLoggers(),
                policies);
        parts.push("fetch sessions", apis);
        // On shutdown, the controller resigns first, so that another node takes over at once. Then requests end, before
        // the
        // parts that they need.
        parts.push("requests", serverEnd);
        parts.push("pause before the listeners close", () -> {
            if (!cutOff) {
                nodeRegistration.waitForPeers();
            }
        });
        parts.push("controller", controllerEnd);
        // The controller's requests contain the broker epoch, so this broker must know it before it handles them.
        nodeRegistration.register(registration.withMark(new RegistrationMark(logs.previousBrokerEpoch())));
        // Peers notice when the listeners close. The registration must be gone by then, or they would take this broker
        // for dead.
        parts.push("registration", nodeRegistration);
        controller.start();
        server.serve(config.hasBrokerRole() ? apis.router() : new ControllerOnlyHandler(apis.router(), controller));
        metrics.become(BrokerState.RUNNING);
    }

    private BrokerRegistration registration(List<Endpoint> endpoints) {
        return new BrokerRegistration(
                brokerId,
                -1,
                endpoints,
                config.rack(),
                Integer.getInteger("com.sun.management.jmxremote.port", -1),
                Map.of(),
                System.currentTimeMillis(),
                BrokerZnode.CURRENT_VERSION);
    }

    /** Stops every thread that sends or answers anything, until {@link #resume}. */
    void hang() {
        clock.stop();
        cluster.connection().executeOnNetworkThread(clock::awaitRunning);
        server.executeOnNetworkThreads(clock::awaitRunning);
        controller.executeOnNetworkThreads(clock::awaitRunning);
    }

    void resume() {
        clock.run();
    }

    /**
     * Leaves everything outside this process as its sudden death would. The parts still have to be closed; they can neither send nor
     * write anything then.
     */
    void cutOff() {
        cutOff = true;
        // Each step is taken although another fails, the last pushed first.
        ShutdownStack steps = new ShutdownStack();
        steps.push("writing of logs", logs::stopWriting);
        steps.push("connections", server::disconnect);
        // First, or the broker would register again when its peers find its ports closed.
        steps.push("connection to ZooKeeper", cluster.connection()::abandon);
        steps.closeAll();
    }

    int brokerId() {
        return brokerId;
    }

    List<Endpoint> endpoints() {
        return registration.endpoints();
    }

    OptionalInt controllerId() {
        return controller.controllerId();
    }

    Set<Integer> liveBrokerIds() {
        return metadata.current().aliveBrokers().stream()
                .map(BrokerMetadata::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    BrokerMetrics metrics() {
        return metrics;
    }

    ControlledShutdownRequester controlledShutdown() {
        replicas.prepareShutdown();
        return new ControlledShutdownRequester(
                brokerId, config, nodeRegistration::epoch, controllerChannel, cluster::isConnected);
    }
}
