package io.regent.broker;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.FakeAuthorizer.Right;
import io.regent.broker.network.TestClient;
import io.regent.broker.protocol.Kafka4Api;
import io.regent.metadata.znode.IncidentsZnode;
import io.regent.metadata.znode.SilenceDayZnode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.requests.DescribeClusterResponse;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.zookeeper.ZKUtil;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every request that a broker serves needs its rights, as the Javadoc of {@code Rule} lists them. */
@Tag("thorough")
class RequestRightsTest {
    /** Of a topic, a group and a transactional id. */
    private static final String SECRET = "secret";

    private static final Pattern ERROR_CODE = Pattern.compile("(?:error|partitionError)Code=(-?\\d+)");
    private static final Map<String, String> SETTINGS = Map.of(
            "authorizer.class.name", FakeAuthorizer.class.getName(),
            "transaction.state.log.num.partitions", "1",
            "transaction.state.log.replication.factor", "1",
            "transaction.state.log.min.isr", "1");

    private static final Set<ApiKeys> OPEN = EnumSet.of(
            ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE, ApiKeys.DESCRIBE_CLUSTER);

    /**
     * Refused before any right is checked: tokens on a PLAINTEXT listener, and a feature that is off. See
     * {@link Kafka4RequestsTest}.
     */
    private static final Map<ApiKeys, Errors> REFUSED = Map.of(
            ApiKeys.CREATE_DELEGATION_TOKEN, Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
            ApiKeys.RENEW_DELEGATION_TOKEN, Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
            ApiKeys.EXPIRE_DELEGATION_TOKEN, Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
            ApiKeys.DESCRIBE_DELEGATION_TOKEN, Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
            ApiKeys.CONSUMER_GROUP_DESCRIBE, Errors.UNSUPPORTED_VERSION);

    /** They leave out what the sender may not see. */
    private static final Set<ApiKeys> LISTINGS = EnumSet.of(ApiKeys.LIST_GROUPS, ApiKeys.LIST_TRANSACTIONS);

    private static final SampleRequests ABSENT = new SampleRequests("absent", Uuid.randomUuid());

    @TempDir
    private static Path dir;

    private static TestCluster cluster;
    private static BrokerServer broker;
    private static Admin admin;
    private static TestClient client;
    private static SampleRequests existing;

    @BeforeAll
    static void start() throws Exception {
        cluster = new TestCluster(dir);
        broker = cluster.start(1, SETTINGS);
        admin = TestCluster.admin(broker);
        client = connect(broker);
        existing = new SampleRequests(
                SECRET,
                admin.createTopics(List.of(new NewTopic(SECRET, 1, (short) 1)))
                        .topicId(SECRET)
                        .get());
        admin.alterConsumerGroupOffsets(SECRET, Map.of(new TopicPartition(SECRET, 0), new OffsetAndMetadata(1)))
                .all()
                .get();
        admin.fenceProducers(List.of(SECRET)).all().get();
        FakeAuthorizer.grantAll();
        for (ApiKeys listing : LISTINGS) {
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> errorsOf(existing.of(listing)).isEmpty());
        }
    }

    @AfterAll
    static void stop() throws IOException {
        client.close();
        admin.close();
        cluster.close();
    }

    @BeforeEach
    void revokeAll() {
        grant();
    }

    /** A new handler fails this test until it checks a right, or its key is listed above with the reason. */
    @Test
    void withoutRightsEveryVersionOfEveryRequestIsDeniedAndChangesNothing() throws Exception {
        Map<String, Long> before = storedState();

        for (ApiKeys key : guardedKeys()) {
            for (short version : key.allVersions()) {
                AbstractResponse response = client.call(existing.of(key, version), 0);
                if (isDeniedByOmission(key, version)) {
                    assertThat(response.toString()).as("%s v%d", key, version).doesNotContain(SECRET, dir.toString());
                } else {
                    assertThat(errorsOf(response))
                            .as("%s v%d: %s", key, version, response)
                            .isNotEmpty()
                            .allMatch(error -> isDenial(error) || error == REFUSED.get(key));
                }
            }
        }

        assertThat(storedState()).isEqualTo(before);
    }

    /** Old versions of DescribeLogDirs have no field for the error, and get an empty response. */
    private static boolean isDeniedByOmission(ApiKeys key, int version) {
        return LISTINGS.contains(key) || (key == ApiKeys.DESCRIBE_LOG_DIRS && version < 3);
    }

    @Test
    void withoutRightsAnExistingNameGetsTheSameResponseAsAnAbsentOne() throws Exception {
        SampleRequests absent = new SampleRequests("absent", existing.topicId());
        for (ApiKeys key : guardedKeys()) {
            for (short version : key.allVersions()) {
                assertThat(responseTo(existing.of(key, version)).replace(SECRET, "absent"))
                        .as("%s v%d", key, version)
                        .isEqualTo(responseTo(absent.of(key, version)));
            }
        }
    }

    record Needs(AbstractRequest request, Set<Right> rights) {
        @Override
        public String toString() {
            return request.apiKey() + " v" + request.version() + " needs " + rights;
        }
    }

    private static Needs needs(AbstractRequest request, Right... rights) {
        return new Needs(request, Set.of(rights));
    }

    private static Stream<Needs> eachNeeds(Right right, ApiKeys... keys) {
        return Stream.of(keys).map(key -> needs(ABSENT.of(key), right));
    }

    static Stream<Needs> rules() {
        SampleRequests ofBroker = ABSENT.with("resource_type", ConfigResource.Type.BROKER.id());
        SampleRequests ofLoggers = ABSENT.with("resource_type", ConfigResource.Type.BROKER_LOGGER.id());
        SampleRequests idempotent = ABSENT.with("transactional_id", null);
        MemoryRecords transactional = MemoryRecords.withTransactionalRecords(
                Compression.NONE, 1, (short) 0, 0, new SimpleRecord(new byte[1]));
        Stream<Needs> special = Stream.of(
                needs(ABSENT.with("records", transactional).of(ApiKeys.PRODUCE), onId(WRITE), onTopics(WRITE)),
                needs(existing.of(ApiKeys.FETCH), onTopics(READ)),
                needs(ABSENT.with("replica_id", 2).of(ApiKeys.FETCH, 12), onCluster(CLUSTER_ACTION)),
                needs(ABSENT.of(ApiKeys.OFFSET_FOR_LEADER_EPOCH), onCluster(CLUSTER_ACTION)),
                needs(ABSENT.with("key_type", 1).of(ApiKeys.FIND_COORDINATOR), onId(DESCRIBE)),
                needs(ABSENT.of(ApiKeys.OFFSET_COMMIT), onGroups(READ), onTopics(READ)),
                needs(ABSENT.of(ApiKeys.OFFSET_COMMIT, 0), onGroups(READ), onTopics(READ)),
                needs(existing.of(ApiKeys.OFFSET_FETCH, 8), onGroups(DESCRIBE), onTopics(DESCRIBE)),
                needs(ABSENT.of(ApiKeys.OFFSET_FETCH, 0), onGroups(DESCRIBE), onTopics(DESCRIBE)),
                needs(
                        new SampleRequests(SECRET, Uuid.ZERO_UUID)
                                .with("partition_index", 9)
                                .of(ApiKeys.OFFSET_DELETE),
                        onGroups(DELETE),
                        onTopics(READ)),
                needs(idempotent.of(ApiKeys.INIT_PRODUCER_ID), onCluster(IDEMPOTENT_WRITE)),
                needs(idempotent.of(ApiKeys.INIT_PRODUCER_ID), onTopics(WRITE)),
                needs(ABSENT.of(ApiKeys.ADD_PARTITIONS_TO_TXN, 3), onId(WRITE), onTopics(WRITE)),
                needs(ABSENT.of(ApiKeys.ADD_OFFSETS_TO_TXN), onId(WRITE), onGroups(READ)),
                needs(ABSENT.of(ApiKeys.TXN_OFFSET_COMMIT), onId(WRITE), onGroups(READ), onTopics(READ)),
                needs(ABSENT.with("users", null).of(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS), onCluster(DESCRIBE)),
                needs(ofBroker.of(ApiKeys.DESCRIBE_CONFIGS), onCluster(DESCRIBE_CONFIGS)),
                needs(ofLoggers.of(ApiKeys.DESCRIBE_CONFIGS), onCluster(DESCRIBE_CONFIGS)),
                needs(ofBroker.of(ApiKeys.ALTER_CONFIGS), onCluster(ALTER_CONFIGS)),
                needs(ofBroker.of(ApiKeys.INCREMENTAL_ALTER_CONFIGS), onCluster(ALTER_CONFIGS)),
                needs(ofLoggers.of(ApiKeys.INCREMENTAL_ALTER_CONFIGS), onCluster(ALTER_CONFIGS)));
        return Stream.of(
                        special,
                        eachNeeds(onTopics(WRITE), ApiKeys.PRODUCE),
                        eachNeeds(onTopics(READ), ApiKeys.DESCRIBE_PRODUCERS),
                        eachNeeds(
                                onTopics(DESCRIBE),
                                ApiKeys.METADATA,
                                ApiKeys.LIST_OFFSETS,
                                ApiKeys.OFFSET_FOR_LEADER_EPOCH),
                        eachNeeds(onTopics(CREATE), ApiKeys.CREATE_TOPICS),
                        eachNeeds(onCluster(CREATE), ApiKeys.CREATE_TOPICS),
                        eachNeeds(onTopics(ALTER), ApiKeys.CREATE_PARTITIONS),
                        eachNeeds(onTopics(DELETE), ApiKeys.DELETE_TOPICS, ApiKeys.DELETE_RECORDS),
                        eachNeeds(onTopics(DESCRIBE_CONFIGS), ApiKeys.DESCRIBE_CONFIGS),
                        eachNeeds(onTopics(ALTER_CONFIGS), ApiKeys.ALTER_CONFIGS, ApiKeys.INCREMENTAL_ALTER_CONFIGS),
                        eachNeeds(
                                onGroups(READ),
                                ApiKeys.JOIN_GROUP,
                                ApiKeys.SYNC_GROUP,
                                ApiKeys.HEARTBEAT,
                                ApiKeys.LEAVE_GROUP),
                        eachNeeds(onGroups(DESCRIBE), ApiKeys.FIND_COORDINATOR, ApiKeys.DESCRIBE_GROUPS),
                        eachNeeds(onGroups(DELETE), ApiKeys.DELETE_GROUPS),
                        eachNeeds(onId(WRITE), ApiKeys.INIT_PRODUCER_ID, ApiKeys.END_TXN),
                        eachNeeds(onId(DESCRIBE), ApiKeys.DESCRIBE_TRANSACTIONS),
                        eachNeeds(
                                onCluster(DESCRIBE_CONFIGS),
                                ApiKeys.DESCRIBE_CLIENT_QUOTAS,
                                Kafka4Api.LIST_CONFIG_RESOURCES.routingKey()),
                        eachNeeds(onCluster(ALTER_CONFIGS), ApiKeys.ALTER_CLIENT_QUOTAS),
                        eachNeeds(
                                onCluster(DESCRIBE),
                                ApiKeys.DESCRIBE_ACLS,
                                ApiKeys.DESCRIBE_LOG_DIRS,
                                ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                                ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS),
                        eachNeeds(
                                onCluster(ALTER),
                                ApiKeys.CREATE_ACLS,
                                ApiKeys.DELETE_ACLS,
                                ApiKeys.ALTER_REPLICA_LOG_DIRS,
                                ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                                ApiKeys.ELECT_LEADERS,
                                ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                                ApiKeys.UPDATE_FEATURES,
                                ApiKeys.WRITE_TXN_MARKERS),
                        eachNeeds(
                                onCluster(CLUSTER_ACTION),
                                ApiKeys.LEADER_AND_ISR,
                                ApiKeys.STOP_REPLICA,
                                ApiKeys.UPDATE_METADATA,
                                ApiKeys.CONTROLLED_SHUTDOWN,
                                ApiKeys.ALTER_PARTITION,
                                ApiKeys.ALLOCATE_PRODUCER_IDS,
                                ApiKeys.WRITE_TXN_MARKERS,
                                ApiKeys.ADD_PARTITIONS_TO_TXN))
                .flatMap(some -> some);
    }

    @ParameterizedTest
    @MethodSource("rules")
    void theRightsOfARequestSufficeAndEachIsNeeded(Needs rule) throws Exception {
        FakeAuthorizer.grant(rule.rights());
        assertThat(errorsOf(rule.request())).noneMatch(RequestRightsTest::isDenial);

        for (Right missing : rule.rights()) {
            Set<Right> others = new HashSet<>(rule.rights());
            others.remove(missing);
            FakeAuthorizer.grant(others);
            assertThat(errorsOf(rule.request())).as("without %s", missing).anyMatch(RequestRightsTest::isDenial);
        }
    }

    @Test
    void listingsShowOnlyWhatTheSenderMayDescribe() throws Exception {
        AbstractRequest allOffsets = existing.with("topics", null).of(ApiKeys.OFFSET_FETCH, 7);
        Map<AbstractRequest, Right> listings = Map.of(
                existing.with("topics", null).of(ApiKeys.METADATA), onTopics(DESCRIBE),
                existing.of(ApiKeys.LIST_GROUPS), onGroups(DESCRIBE),
                existing.of(ApiKeys.LIST_GROUPS, 0), onCluster(DESCRIBE),
                existing.of(ApiKeys.LIST_TRANSACTIONS), onId(DESCRIBE));
        for (var listing : listings.entrySet()) {
            grant();
            assertThat(responseTo(listing.getKey())).doesNotContain(SECRET);
            grant(listing.getValue());
            assertThat(responseTo(listing.getKey())).contains(SECRET);
        }

        grant(onGroups(DESCRIBE));
        assertThat(responseTo(allOffsets)).doesNotContain(SECRET);
        grant(onGroups(DESCRIBE), onTopics(DESCRIBE));
        assertThat(responseTo(allOffsets)).contains(SECRET);
    }

    @Test
    void theNameOfATopicIdIsShownOnlyToWhoMayDescribeIt() throws Exception {
        SampleRequests byId = existing.with("name", null);
        for (ApiKeys key : List.of(ApiKeys.METADATA, ApiKeys.DELETE_TOPICS)) {
            grant();
            assertThat(errorsOf(byId.of(key))).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
            assertThat(responseTo(byId.of(key))).doesNotContain(SECRET);
            grant(onTopics(DESCRIBE));
            assertThat(responseTo(byId.of(key))).contains(SECRET);
        }
        assertThat(errorsOf(byId.of(ApiKeys.DELETE_TOPICS))).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void clusterActionLetsARepairReadButNoConsumer() throws Exception {
        for (ApiKeys key : List.of(ApiKeys.FETCH, ApiKeys.LIST_OFFSETS)) {
            int version = key == ApiKeys.FETCH ? 12 : 7;
            AbstractRequest repair = existing.with("replica_id", -2)
                    .with("current_leader_epoch", 0)
                    .of(key, version);
            grant();
            assertThat(errorsOf(repair)).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);

            grant(onCluster(CLUSTER_ACTION));

            assertThat(errorsOf(repair)).doesNotContain(Errors.TOPIC_AUTHORIZATION_FAILED);
            assertThat(errorsOf(existing.with("replica_id", -1).of(key, version)))
                    .containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
        }
    }

    @Test
    void clusterActionDoesNotListOffsetsForARequestWithoutLeaderEpochs() throws Exception {
        grant(onCluster(CLUSTER_ACTION));

        assertThat(errorsOf(existing.with("replica_id", -2)
                        .with("current_leader_epoch", -1)
                        .of(ApiKeys.LIST_OFFSETS, 7)))
                .containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void aReplicaIdIsDeniedToAConsumer() throws Exception {
        grant(onTopics(READ));

        assertThat(errorsOf(existing.with("replica_id", 2).of(ApiKeys.FETCH, 12)))
                .containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void aRevokedRightAlsoCountsForThePartitionsThatOnlyAFetchSessionNames() throws Exception {
        grant(onTopics(READ));
        FetchResponse opened =
                (FetchResponse) client.call(existing.with("session_epoch", 0).of(ApiKeys.FETCH), 0);
        SampleRequests incremental = existing.without("topics").with("session_id", opened.sessionId());
        assertThat(errorsOf(incremental.with("session_epoch", 1).of(ApiKeys.FETCH)))
                .isEmpty();

        grant();

        assertThat(errorsOf(incremental.with("session_epoch", 2).of(ApiKeys.FETCH)))
                .containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void aTopicIsCreatedOnFirstUseOnlyForWhoMayDescribeAndCreateIt() throws Exception {
        AbstractRequest firstUse = new SampleRequests("first-use", Uuid.ZERO_UUID)
                .with("allow_auto_topic_creation", true)
                .of(ApiKeys.METADATA);
        for (Right alone : List.of(onTopics(DESCRIBE), onTopics(CREATE))) {
            grant(alone);
            assertThat(errorsOf(firstUse)).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
        }
        assertThat(storedState()).doesNotContainKey("/brokers/topics/first-use");

        grant(onTopics(DESCRIBE), onTopics(CREATE));

        Awaitility.await().until(() -> errorsOf(firstUse).isEmpty());
    }

    @Test
    void aNewTopicIsDescribedOnlyToWhoMayDescribeItsConfiguration() throws Exception {
        AbstractRequest validation =
                creation("validated", 3).with("validate_only", true).of(ApiKeys.CREATE_TOPICS);
        grant(onTopics(CREATE));
        CreatableTopicResult hidden = resultOf(validation);
        grant(onTopics(CREATE), onTopics(DESCRIBE_CONFIGS));
        CreatableTopicResult shown = resultOf(validation);

        assertThat(hidden)
                .isEqualTo(new CreatableTopicResult()
                        .setName("validated")
                        .setErrorMessage(null)
                        .setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
        assertThat(shown.numPartitions()).isEqualTo(3);
        assertThat(shown.configs()).isNotEmpty();
    }

    @Test
    void theMutationQuotaCountsTopicsWhoseDescriptionIsHiddenAndComesAfterTheRights() throws Exception {
        setMutationRate(0.001);
        try {
            grant(onTopics(CREATE));
            AtomicInteger created = new AtomicInteger();
            AbstractResponse throttled = Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(
                            () -> callAlone(creation("counted-" + created.incrementAndGet(), 1)
                                    .of(ApiKeys.CREATE_TOPICS)),
                            response -> errorsOf(response).contains(Errors.THROTTLING_QUOTA_EXCEEDED));

            assertThat(throttled.throttleTimeMs()).isPositive();
            assertThat(errorsOf(callAlone(existing.of(ApiKeys.DELETE_TOPICS))))
                    .containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
        } finally {
            setMutationRate(null);
            grant(onTopics(CREATE));
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> callAlone(creation("uncounted", 1).of(ApiKeys.CREATE_TOPICS))
                                    .throttleTimeMs()
                            == 0);
        }
    }

    @Test
    void authorizedOperationsAreThoseOfTheSender() throws Exception {
        SampleRequests asking = existing.with("include_topic_authorized_operations", true)
                .with("include_cluster_authorized_operations", true)
                .with("include_authorized_operations", true);
        grant(onTopics(DESCRIBE), onTopics(WRITE), onGroups(DESCRIBE), onCluster(ALTER));

        MetadataResponse metadata = (MetadataResponse) client.call(asking.of(ApiKeys.METADATA, 10), 0);
        DescribeGroupsResponse groups = (DescribeGroupsResponse) client.call(asking.of(ApiKeys.DESCRIBE_GROUPS), 0);
        grant(onCluster(DESCRIBE), onCluster(ALTER));
        DescribeClusterResponse described =
                (DescribeClusterResponse) client.call(asking.of(ApiKeys.DESCRIBE_CLUSTER), 0);

        assertThat(metadata.data().topics().find(SECRET).topicAuthorizedOperations())
                .isEqualTo(bits(DESCRIBE, WRITE));
        assertThat(metadata.clusterAuthorizedOperations()).isZero();
        assertThat(groups.data().groups().getFirst().authorizedOperations()).isEqualTo(bits(DESCRIBE));
        assertThat(described.data().clusterAuthorizedOperations()).isEqualTo(bits(DESCRIBE, ALTER));
    }

    @Test
    void aControllerOnlyNodeChecksRightsToo() throws Exception {
        Map<String, String> settings = new TreeMap<>(SETTINGS);
        settings.put("regent.node.roles", "controller");
        BrokerServer standby = cluster.start(2, settings);
        try (TestClient toController = connect(standby)) {
            assertThat(errorsOf(toController.call(ABSENT.of(ApiKeys.UPDATE_METADATA), 0)))
                    .containsExactly(Errors.CLUSTER_AUTHORIZATION_FAILED);
        } finally {
            standby.shutdown();
        }
    }

    private static List<ApiKeys> guardedKeys() throws IOException {
        ApiVersionsResponse served = (ApiVersionsResponse) client.call(ABSENT.of(ApiKeys.API_VERSIONS), 0);
        List<ApiKeys> keys = served.data().apiKeys().stream()
                .map(api -> Kafka4Api.routingKeyOf(api.apiKey()).orElseThrow())
                .distinct()
                .toList();
        assertThat(keys).containsAll(OPEN).containsAll(REFUSED.keySet());
        return keys.stream().filter(key -> !OPEN.contains(key)).toList();
    }

    /** The last change of each znode, and the size of each segment. */
    private static Map<String, Long> storedState() throws Exception {
        Map<String, Long> state = new TreeMap<>();
        try (CuratorFramework zooKeeper =
                        CuratorFrameworkFactory.newClient(cluster.zooKeeperConnect(), new RetryOneTime(100));
                Stream<Path> files = Files.walk(cluster.logs(1), 2)) {
            zooKeeper.start();
            for (String path :
                    ZKUtil.listSubTreeBFS(zooKeeper.getZookeeperClient().getZooKeeper(), "/")) {
                state.put(path, zooKeeper.checkExists().forPath(path).getMzxid());
            }
            // The broker writes these by itself, some seconds after it has had a peer.
            state.keySet()
                    .removeIf(path -> path.startsWith(SilenceDayZnode.PARENT) || path.equals(IncidentsZnode.PATH));
            files.filter(file -> file.toString().endsWith(".log"))
                    .forEach(file -> state.put(file.toString(), file.toFile().length()));
        }
        return state;
    }

    private static SampleRequests creation(String topic, int partitions) {
        return new SampleRequests(topic, Uuid.ZERO_UUID)
                .with("num_partitions", partitions)
                .with("replication_factor", 1)
                .with("timeout_ms", 10_000)
                .without("assignments")
                .without("configs");
    }

    private static CreatableTopicResult resultOf(AbstractRequest creation) throws IOException {
        return ((CreateTopicsResponse) client.call(creation, 0))
                .data()
                .topics()
                .iterator()
                .next();
    }

    private static void setMutationRate(Double rate) throws Exception {
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "test-client")),
                        List.of(new ClientQuotaAlteration.Op("controller_mutation_rate", rate)))))
                .all()
                .get();
    }

    /** On a connection of its own, since a throttled connection is not read for a while. */
    private static AbstractResponse callAlone(AbstractRequest request) throws IOException {
        try (TestClient own = connect(broker)) {
            return own.call(request, 0);
        }
    }

    private static TestClient connect(BrokerServer node) throws IOException {
        String address = TestCluster.address(node);
        return new TestClient(Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
    }

    private static String responseTo(AbstractRequest request) throws IOException {
        return client.call(request, 0).data().toString();
    }

    private static Set<Errors> errorsOf(AbstractRequest request) throws IOException {
        return errorsOf(client.call(request, 0));
    }

    /** At any depth. {@code errorCounts} omits some in some versions. */
    private static Set<Errors> errorsOf(AbstractResponse response) {
        return ERROR_CODE
                .matcher(response.data().toString())
                .results()
                .map(code -> Errors.forCode(Short.parseShort(code.group(1))))
                .filter(error -> error != Errors.NONE)
                .collect(Collectors.toSet());
    }

    private static boolean isDenial(Errors error) {
        return error.exception() instanceof AuthorizationException;
    }

    private static int bits(AclOperation... operations) {
        return Stream.of(operations)
                .mapToInt(operation -> 1 << operation.code())
                .sum();
    }

    private static void grant(Right... rights) {
        FakeAuthorizer.grant(Set.of(rights));
    }

    private static Right onTopics(AclOperation operation) {
        return new Right(operation, ResourceType.TOPIC);
    }

    private static Right onGroups(AclOperation operation) {
        return new Right(operation, ResourceType.GROUP);
    }

    private static Right onId(AclOperation operation) {
        return new Right(operation, ResourceType.TRANSACTIONAL_ID);
    }

    private static Right onCluster(AclOperation operation) {
        return new Right(operation, ResourceType.CLUSTER);
    }
}
