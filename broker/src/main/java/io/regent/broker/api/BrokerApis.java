package io.regent.broker.api;

import io.regent.broker.RegentConfigs;
import io.regent.broker.api.config.AlterConfigsHandler;
import io.regent.broker.api.config.BrokerLoggers;
import io.regent.broker.api.config.ClientQuotasHandler;
import io.regent.broker.api.config.ConfigAlterations;
import io.regent.broker.api.config.ConfigEntries;
import io.regent.broker.api.config.DescribeConfigsHandler;
import io.regent.broker.api.config.ListConfigResourcesHandler;
import io.regent.broker.api.config.LoggerAlterations;
import io.regent.broker.api.config.ScramCredentialsHandler;
import io.regent.broker.api.config.TieringSupport;
import io.regent.broker.api.config.TopicConfigs;
import io.regent.broker.api.controller.AllocateProducerIdsHandler;
import io.regent.broker.api.controller.AlterPartitionHandler;
import io.regent.broker.api.controller.ControlRequestHandler;
import io.regent.broker.api.controller.ControlledShutdownHandler;
import io.regent.broker.api.controller.ControllerWithPolicy;
import io.regent.broker.api.controller.LocalController;
import io.regent.broker.api.controller.UpdateFeaturesHandler;
import io.regent.broker.api.group.FindCoordinatorHandler;
import io.regent.broker.api.group.GroupAdminHandler;
import io.regent.broker.api.group.GroupMembershipHandler;
import io.regent.broker.api.group.GroupOffsetsHandler;
import io.regent.broker.api.group.ModernGroupsHandler;
import io.regent.broker.api.group.ZooKeeperOffsets;
import io.regent.broker.api.group.ZooKeeperOffsetsHandler;
import io.regent.broker.api.records.AlterReplicaLogDirsHandler;
import io.regent.broker.api.records.DeleteRecordsHandler;
import io.regent.broker.api.records.DescribeLogDirsHandler;
import io.regent.broker.api.records.DescribeProducersHandler;
import io.regent.broker.api.records.FetchHandler;
import io.regent.broker.api.records.ListOffsetsHandler;
import io.regent.broker.api.records.NewProducerGate;
import io.regent.broker.api.records.NewProducers;
import io.regent.broker.api.records.OffsetForLeaderEpochHandler;
import io.regent.broker.api.records.ProduceHandler;
import io.regent.broker.api.records.SilentBrokerHints;
import io.regent.broker.api.records.session.FetchSessions;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.api.security.AclsHandler;
import io.regent.broker.api.security.DelegationTokensHandler;
import io.regent.broker.api.topic.AutoCreatedTopics;
import io.regent.broker.api.topic.AutoTopicCreation;
import io.regent.broker.api.topic.BrokerShortage;
import io.regent.broker.api.topic.CreatePartitionsHandler;
import io.regent.broker.api.topic.CreateTopicsHandler;
import io.regent.broker.api.topic.DeleteTopicsHandler;
import io.regent.broker.api.topic.ElectLeadersHandler;
import io.regent.broker.api.topic.ElectionForwarder;
import io.regent.broker.api.topic.MetadataHandler;
import io.regent.broker.api.topic.MutationQuotaHandler;
import io.regent.broker.api.topic.ReassignmentHandler;
import io.regent.broker.api.topic.StreamsTopicCreation;
import io.regent.broker.api.topic.TopicRightsHandler;
import io.regent.broker.api.topic.TopicRoom;
import io.regent.broker.api.txn.InitProducerIdHandler;
import io.regent.broker.api.txn.TransactionAdminHandler;
import io.regent.broker.api.txn.TransactionHandler;
import io.regent.broker.api.txn.TxnOffsetCommitHandler;
import io.regent.broker.api.txn.WhileConnected;
import io.regent.broker.config.AuthorizerKeys;
import io.regent.broker.config.ConfigStore;
import io.regent.broker.config.DynamicConfig;
import io.regent.broker.coordination.TransactionService;
import io.regent.broker.group.GroupRequests;
import io.regent.broker.group.LocalGroupCoordinator;
import io.regent.broker.group.port.FeatureGate;
import io.regent.broker.group.settings.GroupSettings;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.metadata.DoubtfulLeaders;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.UnannouncedTopics;
import io.regent.broker.network.RequestHandler;
import io.regent.broker.network.usage.ClientReport;
import io.regent.broker.plugin.Policies;
import io.regent.broker.protocol.Kafka4Api;
import io.regent.broker.replica.control.ReplicaManager;
import io.regent.broker.security.token.DelegationTokens;
import io.regent.broker.txn.TransactionRequests;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.apache.kafka.common.requests.ElectLeadersResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.config.ServerLogConfigs;

/**
 * Creates the request handlers of a broker and registers them with its router.
 *
 * <p>Used once, by the thread that starts the broker; closed after the last response is sent.
 */
public final class BrokerApis implements AutoCloseable {
    /** The ids of this broker and its cluster. */
    public record Identity(int brokerId, String clusterId) {}

    /** The parts of this broker that serve requests: logs, replicas, coordinators, metadata, ACLs and tokens. */
    public record Components(
            LogManager logs,
            ReplicaManager replicas,
            LocalGroupCoordinator groups,
            TransactionService transactions,
            MetadataCache metadata,
            UnannouncedTopics unannounced,
            IntSupplier liveBrokers,
            BrokerShortage shortage,
            TopicRoom topicRoom,
            Optional<Authorizer> authorizer,
            Optional<DelegationTokens> tokens,
            FeatureGate features,
            UpdateFeaturesHandler.Updater featureUpdater) {}

    /** Access to the active controller and to ZooKeeper. */
    public interface Remote {
        /** Sends CreateTopics to the active controller. */
        CompletableFuture<CreateTopicsResponse> createTopics(CreateTopicsRequest.Builder request);

        /** Sends ElectLeaders to the active controller. */
        CompletableFuture<ElectLeadersResponse> electLeaders(ElectLeadersRequest.Builder request, long timeoutMs);

        /** Reads and changes the configuration in ZooKeeper. */
        ConfigStore configs();

        /** The result fails if this change of the settings for all brokers would harm another broker. */
        CompletableFuture<Void> checkOtherBrokers(Map<String, String> before, Map<String, String> after);

        /** Asks the brokers about their tiered storage. */
        CompletableFuture<TieringSupport> tiering();

        /** Reads and writes the offsets of clients that use version 0 of OffsetCommit and OffsetFetch. */
        ZooKeeperOffsets zooKeeperOffsets();
    }

    private final DynamicConfig dynamicConfig;
    private final AbstractConfig config;
    private final BrokerLoggers loggers;
    private final Policies policies;
    private final Identity identity;
    private final Components components;
    private final LocalController controller;
    private final Remote remote;
    private final FetchSessions sessions;
    private final SilentBrokerHints hints;
    private final FetchHandler fetch;
    private final NewProducers newProducers;

    public BrokerApis(
            DynamicConfig config,
            Identity identity,
            Components components,
            LocalController controller,
            Remote remote,
            BrokerLoggers loggers,
            Policies policies) {
        this.dynamicConfig = config;
        this.config = config.layers().fixed();
        this.loggers = loggers;
        this.policies = policies;
        this.identity = identity;
        this.components = components;
        this.controller = ControllerWithPolicy.of(controller, policies);
        this.remote = remote;
        this.newProducers = new NewProducers(components.logs().producerBudget(), Time.SYSTEM);
        this.sessions = new FetchSessions(
                this.config.getInt(ServerConfigs.MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS_CONFIG), Time.SYSTEM);
        this.hints = new SilentBrokerHints(
                identity.brokerId(),
                controller::mayHaveJustDied,
                id -> controller.suspected().contains(id),
                Time.SYSTEM);
        if (this.config.getBoolean(RegentConfigs.CLIENT_HINTS_ENABLE_CONFIG)) {
            components.metadata().addListener((now, _) -> hints.onUpdate(now));
        }
        this.fetch = new FetchHandler(
                components.replicas(),
                components.metadata(),
                sessions,
                hints,
                this.config.getInt(ServerConfigs.FETCH_MAX_BYTES_CONFIG));
    }

    public BrokerShortage shortage() {
        return components.shortage();
    }

    public NewProducers newProducers() {
        return newProducers;
    }

    /** Creates the router with all handlers. */
    public ApiRouter router(
            Supplier<HealthReport> health, Supplier<ClientReport> clients, BooleanSupplier isStandbyBehind) {
        ApiRouter.Builder router = ApiRouter.builder()
                .features(components.features())
                .health(health)
                .clients(clients)
                .standby(isStandbyBehind)
                .pluginAuthorizer(AuthorizerKeys.isPlugin(config));
        registerData(router);
        registerGroups(router);
        registerTransactions(router);
        registerAdmin(router);
        registerBrokers(router);
        return router.build();
    }

    private void registerData(ApiRouter.Builder router) {
        ReplicaManager replicas = components.replicas();
        MetadataCache metadata = components.metadata();
        router.register(
                        ApiKeys.PRODUCE,
                        ProduceHandler.RULE,
                        new NewProducerGate(
                                newProducers,
                                new ProduceHandler(
                                        replicas,
                                        metadata,
                                        components.transactions().verifier())))
                .register(ApiKeys.FETCH, Rule.IN_HANDLER, fetch)
                .register(ApiKeys.LIST_OFFSETS, Rule.IN_HANDLER, new ListOffsetsHandler(replicas.offsets()))
                .register(
                        ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                        Rule.IN_HANDLER,
                        new OffsetForLeaderEpochHandler(replicas.offsets()))
                .register(
                        ApiKeys.DELETE_RECORDS,
                        Rule.IN_HANDLER,
                        new DeleteRecordsHandler(replicas.recordDeletion(), metadata));
    }

    private void registerTransactions(ApiRouter.Builder router) {
        TransactionService transactions = components.transactions();
        TransactionRequests requests = transactions.requests();
        GroupRequests groups = components.groups().requests();
        router.register(
                        ApiKeys.INIT_PRODUCER_ID,
                        InitProducerIdHandler.RULE,
                        new WhileConnected(new InitProducerIdHandler(transactions.producerIds(), requests)))
                .register(
                        ApiKeys.TXN_OFFSET_COMMIT,
                        TxnOffsetCommitHandler.RULE,
                        new WhileConnected(
                                new TxnOffsetCommitHandler(groups, transactions.verifier(), components.metadata())));
        new TransactionHandler(requests, groups, components.metadata()).register(router);
        new TransactionAdminHandler(requests, transactions.markers()).register(router);
    }

    private void registerGroups(ApiRouter.Builder router) {
        GroupRequests groups = components.groups().requests();
        MetadataCache metadata = components.metadata();
        AutoTopicCreation creation = new AutoTopicCreation(
                new AutoCreatedTopics(config, groups.topicConfigs(), components.liveBrokers()),
                controller,
                remote::createTopics,
                components.shortage(),
                components.topicRoom());
        new MetadataHandler(
                        identity.clusterId(),
                        metadata,
                        components.unannounced(),
                        controller,
                        config.getBoolean(ServerLogConfigs.AUTO_CREATE_TOPICS_ENABLE_CONFIG),
                        creation)
                .register(router);
        router.register(
                ApiKeys.FIND_COORDINATOR,
                Rule.IN_HANDLER,
                new FindCoordinatorHandler(
                        groups,
                        components.transactions().requests(),
                        metadata,
                        new DoubtfulLeaders(metadata, controller::mayHaveJustDied),
                        creation));
        new GroupMembershipHandler(groups).register(router);
        new ModernGroupsHandler(groups, components.features(), new StreamsTopicCreation(remote::createTopics))
                .register(router);
        int maxMetadataLength = config.getInt(GroupCoordinatorConfig.OFFSET_METADATA_MAX_SIZE_CONFIG);
        ZooKeeperOffsetsHandler old =
                new ZooKeeperOffsetsHandler(remote.zooKeeperOffsets(), groups, metadata, maxMetadataLength);
        new GroupOffsetsHandler(groups, old, metadata).register(router);
        new GroupAdminHandler(groups).register(router);
    }

    private void registerAdmin(ApiRouter.Builder router) {
        MetadataCache metadata = components.metadata();
        TopicConfigs topics = new TopicConfigs(components.logs()::settings, remote::tiering);
        GroupSettings groups = components.groups().settings();
        ConfigEntries entries = new ConfigEntries(dynamicConfig, topics, groups);
        ConfigAlterations alterations = new ConfigAlterations(
                identity.brokerId(),
                metadata,
                remote.configs(),
                dynamicConfig,
                topics,
                groups,
                policies,
                remote::checkOtherBrokers);
        new AlterConfigsHandler(identity.brokerId(), alterations, new LoggerAlterations(loggers)).register(router);
        new ClientQuotasHandler(remote.configs()).register(router);
        new ScramCredentialsHandler(remote.configs()).register(router);
        new ReassignmentHandler(controller).register(router);
        router.register(
                        ApiKeys.CREATE_TOPICS,
                        Rule.IN_HANDLER,
                        mutation(new CreateTopicsHandler(controller, metadata, topics, entries)))
                .register(
                        ApiKeys.CREATE_PARTITIONS,
                        Rule.IN_HANDLER,
                        mutation(new CreatePartitionsHandler(controller, metadata)))
                .register(
                        ApiKeys.DELETE_TOPICS, Rule.IN_HANDLER, mutation(new DeleteTopicsHandler(controller, metadata)))
                .register(
                        ApiKeys.ELECT_LEADERS,
                        Rule.IN_HANDLER,
                        new ElectLeadersHandler(
                                controller,
                                metadata,
                                new ElectionForwarder(remote::electLeaders),
                                components.replicas().missingLogs()))
                .register(
                        ApiKeys.DESCRIBE_CONFIGS,
                        Rule.IN_HANDLER,
                        new DescribeConfigsHandler(identity.brokerId(), metadata, remote.configs(), entries, loggers))
                .register(
                        Kafka4Api.LIST_CONFIG_RESOURCES.routingKey(),
                        Rule.onCluster(AclOperation.DESCRIBE_CONFIGS),
                        new ListConfigResourcesHandler(metadata, remote.configs()))
                .register(
                        ApiKeys.ALTER_REPLICA_LOG_DIRS,
                        Rule.onCluster(AclOperation.ALTER),
                        new AlterReplicaLogDirsHandler(components.replicas().logDirMover()))
                .register(
                        ApiKeys.DESCRIBE_LOG_DIRS,
                        Rule.onCluster(AclOperation.DESCRIBE),
                        new DescribeLogDirsHandler(
                                components.logs(), components.replicas().logDirMover()))
                .register(
                        ApiKeys.DESCRIBE_PRODUCERS,
                        Rule.IN_HANDLER,
                        new DescribeProducersHandler(components.replicas().partitions()))
                .register(
                        ApiKeys.UPDATE_FEATURES,
                        Rule.onCluster(AclOperation.ALTER),
                        new UpdateFeaturesHandler(controller, components.featureUpdater()));
        new AclsHandler(components.authorizer()).register(router);
        new DelegationTokensHandler(components.tokens()).register(router);
    }

    /** Authorization precedes the mutation quota, so that a denied change uses no quota. */
    private RequestHandler mutation(RequestHandler handler) {
        MetadataCache metadata = components.metadata();
        return new TopicRightsHandler(
                new MutationQuotaHandler(handler, metadata),
                controller,
                metadata,
                config.getBoolean(ServerConfigs.DELETE_TOPIC_ENABLE_CONFIG));
    }

    private void registerBrokers(ApiRouter.Builder router) {
        new ControlRequestHandler(components.replicas()).register(router);
        router.register(ApiKeys.CONTROLLED_SHUTDOWN, Rule.BROKERS, new ControlledShutdownHandler(controller))
                .register(ApiKeys.ALTER_PARTITION, Rule.BROKERS, new AlterPartitionHandler(controller))
                .register(ApiKeys.ALLOCATE_PRODUCER_IDS, Rule.BROKERS, new AllocateProducerIdsHandler(controller));
    }

    @Override
    public void close() {
        fetch.close();
        sessions.close();
        hints.close();
    }
}
