package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.MoreCollectors;
import com.google.common.primitives.Longs;
import io.regent.broker.RequestList.Keys;
import io.regent.broker.api.routing.Repetitions;
import io.regent.broker.network.TestClient;
import io.regent.broker.network.decode.RequestSanityCheck;
import io.regent.broker.protocol.Kafka4Api;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataBroker;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataEndpoint;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Fills each list of each request that clients send, and expects a response. The only limit on time is a timeout, which
 * quadratic work exceeds many times over.
 */
@Tag("thorough")
class LongListsTest {
    private static final String TOPIC = "orders";
    private static final String SUBSCRIBED = "small";
    private static final int NUMBERED_TOPICS = 1_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(100);
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
    private static final int LIMIT = (int) RequestSanityCheck.maxEntries(HEAP_BYTES);

    /** The parser of Kafka 4 refuses a longer list. */
    private static final int KAFKA_4_LIST_LIMIT = 1_000_000;

    /** The client shares the broker's heap, so it stays below socket.request.max.bytes. */
    private static final long MAX_BODY_BYTES = 50_000_000;

    private static final Pattern ERROR_CODE = Pattern.compile("error_code=(-?\\d+)");

    /** The errors of requests with one entry. Each comes after the work on the list, except for those of tokens. */
    private static final Map<String, Errors> USUAL_ERRORS = Map.of(
            "Metadata", Errors.LEADER_NOT_AVAILABLE,
            "DeleteTopics", Errors.UNKNOWN_TOPIC_OR_PARTITION,
            "CreateTopics", Errors.INVALID_CONFIG,
            "ElectLeaders", Errors.ELECTION_NOT_NEEDED,
            "UpdateFeatures", Errors.INVALID_REQUEST,
            "DescribeUserScramCredentials", Errors.RESOURCE_NOT_FOUND,
            "AlterUserScramCredentials", Errors.UNSUPPORTED_SASL_MECHANISM,
            "ShareGroupHeartbeat", Errors.UNSUPPORTED_VERSION,
            "CreateDelegationToken", Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
            "DescribeDelegationToken", Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);

    /** What the broker makes of the topics that a request names. */
    enum Topics {
        KNOWN,
        UNKNOWN,
        /** Unknown ids take the place of names, where the client has that choice. */
        BY_ID,
        DENIED,
        /** The client may not use its group or its transactional id either. */
        ALL_DENIED
    }

    @TempDir
    private static Path dir;

    private static TestCluster cluster;
    private static int port;
    private static Uuid topicId;
    private static int ids;

    @BeforeAll
    static void start() throws Exception {
        FakeAuthorizer.grantAll();
        cluster = new TestCluster(dir);
        BrokerServer broker = cluster.start(
                1,
                Map.of(
                        "authorizer.class.name",
                        FakeAuthorizer.class.getName(),
                        "offsets.topic.num.partitions",
                        "1",
                        // A large request may cause a long garbage collection.
                        "zookeeper.session.timeout.ms",
                        "60000",
                        "group.streams.initial.rebalance.delay.ms",
                        "0",
                        "transaction.state.log.num.partitions",
                        "1",
                        "transaction.state.log.replication.factor",
                        "1",
                        "transaction.state.log.min.isr",
                        "1"));
        String address = TestCluster.address(broker);
        port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        try (Admin admin = TestCluster.admin(broker)) {
            topicId = admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1)))
                    .topicId(TOPIC)
                    .get();
            admin.createTopics(List.of(new NewTopic(SUBSCRIBED, 1, (short) 1)))
                    .all()
                    .get();
            FeatureUpdate enabled = new FeatureUpdate((short) 1, FeatureUpdate.UpgradeType.UPGRADE);
            admin.updateFeatures(
                            Map.of("group.version", enabled, "streams.version", enabled), new UpdateFeaturesOptions())
                    .all()
                    .get();
            // These calls wait until the coordinators serve.
            admin.listConsumerGroupOffsets("any").all().get();
            admin.fenceProducers(List.of("any")).all().get();
        }
        announceRemotePartitions();
    }

    /** Tells the broker that another broker leads further partitions of the topic, which is much cheaper than logs. */
    private static void announceRemotePartitions() throws IOException {
        List<UpdateMetadataPartitionState> partitions = new ArrayList<>();
        IntStream.range(1, RequestList.PARTITIONS).forEach(number -> partitions.add(remote(TOPIC, number)));
        for (int topic = 1; topic < NUMBERED_TOPICS; topic++) {
            String name = RequestList.NUMBERED_PREFIX + topic;
            IntStream.range(0, RequestList.NUMBERED_PARTITIONS).forEach(number -> partitions.add(remote(name, number)));
        }
        UpdateMetadataBroker self = new UpdateMetadataBroker()
                .setId(1)
                .setEndpoints(List.of(new UpdateMetadataEndpoint()
                        .setHost("127.0.0.1")
                        .setPort(port)
                        .setListener("PLAINTEXT")));
        try (TestClient client = new TestClient(port)) {
            var update = new UpdateMetadataRequest.Builder(
                    (short) 8, 1, 1, -1, partitions, List.of(self), Map.of(TOPIC, topicId));
            assertThat(client.call(update.build(), 1).errorCounts()).containsOnlyKeys(Errors.NONE);
        }
    }

    private static UpdateMetadataPartitionState remote(String topic, int partition) {
        return new UpdateMetadataPartitionState()
                .setTopicName(topic)
                .setPartitionIndex(partition)
                .setLeader(2)
                .setReplicas(List.of(2))
                .setIsr(List.of(2));
    }

    @AfterAll
    static void stop() {
        FakeAuthorizer.grantAll();
        cluster.close();
    }

    /** Each list of each request that clients send, in the newest version that has it. */
    static List<RequestList> lists() throws IOException {
        Map<String, RequestList> newest = new LinkedHashMap<>();
        try (TestClient client = new TestClient(port)) {
            for (var api : ((ApiVersionsResponse) client.call(new ApiVersionsRequest.Builder().build(), 1))
                    .data()
                    .apiKeys()) {
                ApiKeys key = Kafka4Api.routingKeyOf(api.apiKey()).orElseThrow();
                boolean isOfAdmins = key == ApiKeys.WRITE_TXN_MARKERS || key == ApiKeys.UPDATE_FEATURES;
                if (key.clusterAction && !isOfAdmins) {
                    continue;
                }
                for (short version = api.minVersion(); version <= api.maxVersion(); version++) {
                    RequestList.allOf(api.apiKey(), version)
                            .forEach(list -> newest.put(list.api() + list.path(), list));
                }
            }
        }
        return List.copyOf(newest.values());
    }

    @ParameterizedTest
    @MethodSource("lists")
    void aRequestWithOneEntryIsProcessedAndOneWithAThousandGetsAResponse(RequestList list) throws IOException {
        // Streams groups do not support regular expressions.
        if (!list.path().endsWith("source_topic_regex")) {
            assertThat(errorsOf(list, call(list, list.body(prepare(list), 1, Keys.DISTINCT))))
                    .isSubsetOf(USUAL_ERRORS.getOrDefault(list.api(), Errors.NONE));
        }
        for (Keys keys : Keys.values()) {
            expectResponse(list, Topics.KNOWN, keys, 1_000);
        }
    }

    /** The lists for which Kafka's classes, or an obvious handler, take quadratic time or more. */
    @ParameterizedTest
    @CsvSource({
        "CreateTopics topics.assignments, KNOWN, DISTINCT",
        "DeleteRecords topics.partitions, KNOWN, DISTINCT",
        "OffsetDelete topics.partitions, KNOWN, DISTINCT",
        "OffsetDelete topics.partitions, KNOWN, EQUAL",
        "AddPartitionsToTxn v3_and_below_topics.partitions, KNOWN, DISTINCT",
        "AddPartitionsToTxn v3_and_below_topics.partitions, ALL_DENIED, EQUAL",
        "DeleteTopics topic_names, KNOWN, EQUAL",
        "DeleteTopics topics, BY_ID, DISTINCT",
        "Metadata topics, KNOWN, EQUAL",
        "Metadata topics, BY_ID, DISTINCT",
        "Fetch topics, KNOWN, COLLIDING",
        "ListOffsets topics, KNOWN, COLLIDING"
    })
    void aListOfTwoHundredThousandEntriesTakesLinearTime(String list, Topics topics, Keys keys) throws IOException {
        expectResponse(list(list), topics, keys, 200_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "AlterPartitionReassignments topics.partitions.replicas",
                "CreateTopics topics.assignments.broker_ids",
                "CreatePartitions topics.assignments.broker_ids"
            })
    void aPartitionWithAMillionReplicasDoesNotHoldUpTheController(String name) throws IOException {
        expectResponse(list(name), Topics.KNOWN, Keys.DISTINCT, LIMIT);
    }

    /** The error message quotes the list, and a string of the protocol has at most 32,767 bytes. */
    @ParameterizedTest
    @ValueSource(strings = {"CreateTopics topics.assignments.broker_ids", "AlterConfigs resources.configs"})
    void anErrorThatQuotesALongListIsReported(String name) throws IOException {
        RequestList list = list(name);

        assertThat(errorsOf(list, call(list, list.body(prepare(list), 20_000, Keys.CYCLIC))))
                .containsAnyOf(Errors.INVALID_REPLICA_ASSIGNMENT, Errors.INVALID_REQUEST);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DescribeGroups groups",
                "DescribeConfigs resources",
                "DescribeTransactions transactional_ids",
                "DescribeProducers topics.partition_indexes",
                "OffsetFetch groups.topics.partition_indexes"
            })
    void onlyTheFirstRepetitionsOfAnEntryAreDescribed(String name) throws IOException {
        RequestList list = list(name);
        Map<String, Object> values = prepare(list);
        int served = Repetitions.MAX_SERVED + 1;
        int bytes = call(list, list.body(values, served, Keys.EQUAL)).remaining();

        assertThat(call(list, list.body(values, served - 1, Keys.EQUAL)).remaining())
                .isLessThan(bytes);
        assertThat(call(list, list.body(values, 1_000, Keys.EQUAL)).remaining()).isEqualTo(bytes);
    }

    @Test
    void aTopologyInWhichManySubtopologiesReadOneTopicIsRefused() throws IOException {
        RequestList list = list("StreamsGroupHeartbeat topology.subtopologies");

        assertThat(textOf(list, call(list, list.body(prepare(list), 16, Keys.DISTINCT))))
                .contains("error_code=0");
        assertThat(textOf(list, call(list, list.body(prepare(list), 17, Keys.DISTINCT))))
                .contains("Topic small is a source of more than 16 subtopologies.");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"DescribeConfigs resources.configuration_keys", "CreatePartitions topics.assignments.broker_ids"
            })
    void moreDetailsThanTheHeapHoldsAreRefusedBeforeTheyAreParsed(String name) throws IOException {
        RequestList list = list(name);
        Map<String, Object> values = prepare(list);
        ByteBuffer most = list.body(values, RequestSanityCheck.MAX_DETAILS, Keys.EQUAL);
        ByteBuffer tooMany = list.body(values, RequestSanityCheck.MAX_DETAILS + 1, Keys.EQUAL);

        assertThat(RequestSanityCheck.checkBody(header(list), false, most, 1 << 30))
                .isPositive();
        assertThatThrownBy(() -> RequestSanityCheck.checkBody(header(list), false, tooMany, 1 << 30))
                .hasMessageContaining("its lists have more than");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "LeaveGroup members",
                "DescribeGroups groups",
                "DeleteGroups groups_names",
                "StreamsGroupDescribe group_ids"
            })
    void moreGroupsOrMembersThanTheHeapHoldsAreRefusedBeforeTheyAreParsed(String name) throws IOException {
        RequestList list = list(name);
        Map<String, Object> values = prepare(list);
        ByteBuffer most = list.body(values, 200_000, Keys.EQUAL);
        ByteBuffer tooMany = list.body(values, 200_001, Keys.EQUAL);

        assertThat(RequestSanityCheck.checkBody(header(list), false, most, 1 << 30))
                .isPositive();
        assertThatThrownBy(() -> RequestSanityCheck.checkBody(header(list), false, tooMany, 1 << 30))
                .hasMessageContaining("its lists have more than 200000 entries");
    }

    @Test
    void aCreationOfMorePartitionsThanTheHeapHoldsIsRefusedAtOnce() throws IOException {
        assertThat(validateTopics(1_000, 40_000)).containsExactly(Errors.POLICY_VIOLATION);
    }

    @Test
    void aCreationOfTwoHundredThousandPartitionsIsServed() throws IOException {
        assertThat(validateTopics(5, 40_000)).containsExactly(Errors.NONE);
    }

    @Test
    void topicsThatAreTooLargeKeepTheirOwnError() throws IOException {
        assertThat(validateTopics(5, Integer.MAX_VALUE)).containsExactly(Errors.INVALID_PARTITIONS);
    }

    private static Set<Errors> validateTopics(int topics, int partitions) throws IOException {
        CreateTopicsRequestData request = new CreateTopicsRequestData().setValidateOnly(true);
        for (int i = 0; i < topics; i++) {
            request.topics()
                    .add(new CreatableTopic()
                            .setName("wide-" + i)
                            .setNumPartitions(partitions)
                            .setReplicationFactor((short) 1));
        }
        try (TestClient client = new TestClient(port).withTimeout(TIMEOUT)) {
            return client.call(new CreateTopicsRequest.Builder(request).build(), 1)
                    .errorCounts()
                    .keySet();
        }
    }

    /** The other kinds of keys and topics get a tenth of the limit, so that the test takes minutes and not hours. */
    @Tag("long")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    @ParameterizedTest
    @MethodSource("lists")
    void aListAtItsLimitGetsAResponse(RequestList list) throws IOException {
        for (Keys keys : Keys.values()) {
            boolean isPlain = keys == Keys.DISTINCT || keys == Keys.EQUAL;
            expectResponse(list, Topics.KNOWN, keys, isPlain ? LIMIT : LIMIT / 10);
        }
        for (Topics topics : EnumSet.complementOf(EnumSet.of(Topics.KNOWN))) {
            expectResponse(list, topics, Keys.DISTINCT, LIMIT / 10);
        }
    }

    private static RequestList list(String name) throws IOException {
        return lists().stream()
                .filter(list -> name.equals(list.api() + " " + list.path()))
                .collect(MoreCollectors.onlyElement());
    }

    /** The broker may close the connection instead, but only for repeated or colliding keys, and before it parses. */
    private static void expectResponse(RequestList list, Topics topics, Keys keys, int entries) throws IOException {
        Map<String, Object> values = prepare(list);
        ByteBuffer usual = list.body(values, 2, Keys.DISTINCT);
        if (topics == Topics.UNKNOWN) {
            values.replaceAll(
                    (_, value) -> TOPIC.equals(value) ? "unknown" : topicId.equals(value) ? Uuid.ONE_UUID : value);
        } else if (topics == Topics.BY_ID && values.replace("topic_id", Uuid.ZERO_UUID, Uuid.ONE_UUID)) {
            values.remove("name");
        }
        boolean isVariant =
                keys == Keys.COLLIDING || keys == Keys.NUMBERED || topics == Topics.UNKNOWN || topics == Topics.BY_ID;
        if (isVariant && list.body(values, 2, keys).equals(usual)) {
            return;
        }
        if (keys == Keys.COLLIDING && list.apiKey() == ApiKeys.WRITE_TXN_MARKERS.id) {
            // The requests that brokers send are not checked.
            return;
        }
        ByteBuffer body = list.body(values, lengthFor(list, values, keys, entries), keys);
        grant(list, topics);
        try {
            if (keys != Keys.DISTINCT && keys != Keys.NUMBERED && isRefused(list, body)) {
                assertThatThrownBy(() -> call(list, body)).isInstanceOf(EOFException.class);
            } else {
                assertThatCode(() -> call(list, body))
                        .as("%s, %s, %s", list, topics, keys)
                        .doesNotThrowAnyException();
            }
        } finally {
            FakeAuthorizer.grantAll();
        }
    }

    private static boolean isRefused(RequestList list, ByteBuffer body) {
        try {
            var _ = RequestSanityCheck.checkBody(header(list), false, body, HEAP_BYTES);
            return false;
        } catch (InvalidRequestException refusal) {
            assertThat(refusal).hasMessageFindingMatch("repeat a name|hash collisions");
            return true;
        }
    }

    /** A streams group may create no topics, since it would create one for each entry. */
    private static void grant(RequestList list, Topics topics) {
        FakeAuthorizer.grant(Stream.of(ResourceType.values())
                .filter(type -> switch (topics) {
                    case KNOWN, UNKNOWN, BY_ID -> true;
                    case DENIED -> type != ResourceType.TOPIC && type != ResourceType.CLUSTER;
                    case ALL_DENIED -> false;
                })
                .flatMap(type ->
                        Stream.of(AclOperation.values()).map(operation -> new FakeAuthorizer.Right(operation, type)))
                .filter(right ->
                        right.operation() != AclOperation.CREATE || !list.api().startsWith("Streams"))
                .collect(Collectors.toSet()));
    }

    /** The length at which the request has almost this many entries. Cheap elements count as fractions of an entry. */
    private static int lengthFor(RequestList list, Map<String, Object> values, Keys keys, int entries) {
        boolean isGrid =
                keys == Keys.NUMBERED && !list.body(values, 1, keys).equals(list.body(values, 1, Keys.DISTINCT));
        long limit = RequestSanityCheck.maxEntries(header(list).apiKey(), HEAP_BYTES);
        if (entries < limit) {
            return isGrid ? entries / RequestList.NUMBERED_PARTITIONS : entries;
        }
        int length = isGrid ? 100 : 5_000;
        ByteBuffer sample = list.body(values, length, isGrid ? keys : Keys.DISTINCT);
        int counted = RequestSanityCheck.checkBody(header(list), false, sample, HEAP_BYTES);
        long bytes = list.body(values, length, keys).remaining();
        long most = Kafka4Api.forId(list.apiKey()).isPresent()
                ? KAFKA_4_LIST_LIMIT
                : Math.max(LIMIT, RequestSanityCheck.MAX_DETAILS);
        return (int) Longs.min(limit * length / (counted + 1), MAX_BODY_BYTES * length / bytes, most);
    }

    private static RequestHeader header(RequestList list) {
        short version = Kafka4Api.routingKeyOf(list.apiKey()).orElseThrow().requestHeaderVersion(list.version());
        return Kafka4Api.parseHeader(MessageUtil.toByteBuffer(
                new RequestHeaderData()
                        .setRequestApiKey(list.apiKey())
                        .setRequestApiVersion(list.version())
                        .setClientId("test-client"),
                version));
    }

    private static ByteBuffer call(RequestList list, ByteBuffer body) throws IOException {
        try (TestClient client = new TestClient(port).withTimeout(TIMEOUT)) {
            return client.call(header(list), body);
        }
    }

    private static String textOf(RequestList list, ByteBuffer response) {
        return Kafka4Api.forId(list.apiKey()).isPresent()
                ? io.regent.kafka4.common.message.ApiMessageType.fromApiKey(list.apiKey())
                        .responseSchemas()[list.version()]
                        .read(response)
                        .toString()
                : ApiKeys.forId(list.apiKey())
                        .messageType
                        .responseSchemas()[list.version()]
                        .read(response)
                        .toString();
    }

    private static Set<Errors> errorsOf(RequestList list, ByteBuffer response) {
        return ERROR_CODE
                .matcher(textOf(list, response))
                .results()
                .map(code -> Errors.forCode(Short.parseShort(code.group(1))))
                .filter(error -> error != Errors.NONE)
                .collect(Collectors.toSet());
    }

    /** Brings the broker into a state in which it processes the request, and returns the values of the request. */
    private static Map<String, Object> prepare(RequestList list) throws IOException {
        String id = "id-" + ++ids;
        Map<String, Object> values = new HashMap<>();
        set(values, TOPIC, "name", "topic", "resource_name");
        set(values, SUBSCRIBED, "subscribed_topic_names", "source_topics");
        set(values, id, "group_id", "groups", "group_ids", "groups_names", "coordinator_keys");
        set(values, -1, "replica_id", "session_epoch", "last_fetched_epoch", "current_leader_epoch", "duration_filter");
        set(
                values,
                -1,
                "producer_id",
                "producer_epoch",
                "generation_id",
                "generation_id_or_member_epoch",
                "member_epoch");
        set(values, 600_000, "session_timeout_ms", "rebalance_timeout_ms", "transaction_timeout_ms", "max_bytes");
        set(values, 1, "acks", "broker_ids", "replicas");
        set(values, 2, "resource_type", "resource_type_filter", "resource_types", "operation");
        set(values, 3, "resource_pattern_type", "pattern_type_filter", "permission_type");
        set(values, true, "validate_only", "include_authorized_operations", "include_synonyms");
        values.put("topic_id", topicId);
        values.put("records", MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1])));
        switch (list.api()) {
            case "Metadata" -> values.put("topic_id", Uuid.ZERO_UUID);
            case "DeleteTopics" -> values.putAll(Map.of("topic_id", Uuid.ZERO_UUID, "name", id, "topic_names", id));
            case "CreateTopics" -> {
                boolean assigns = list.path().contains("assignments");
                set(values, assigns ? -1 : 1, "num_partitions", "replication_factor");
                values.putAll(Map.of("name", id, "value", "1", "#assignments", 0, "#configs", 0));
            }
            case "CreatePartitions" -> values.putAll(Map.of("count", 2));
            case "AlterConfigs", "IncrementalAlterConfigs" ->
                values.putAll(Map.of("name", "retention.ms", "value", "1"));

            case "DescribeConfigs" -> values.put("configuration_keys", "retention.ms");
            case "DescribeClientQuotas", "AlterClientQuotas" ->
                values.putAll(Map.of("entity_type", "user", "match_type", 1, "key", "producer_byte_rate", "value", 1));
            case "AlterReplicaLogDirs" -> values.put("path", cluster.logs(1).toString());
            case "CreateAcls" -> values.putAll(Map.of("principal", "User:a", "host", "*"));
            case "OffsetCommit", "OffsetFetch", "OffsetDelete", "DescribeGroups", "DeleteGroups" ->
                send(ApiKeys.OFFSET_COMMIT.id, 9, values);
            case "JoinGroup" -> values.putAll(Map.of("protocol_type", "test", "group_instance_id", id));
            case "SyncGroup", "LeaveGroup" -> {
                values.putAll(Map.of("protocol_type", "test", "protocol_name", TOPIC, "group_instance_id", id));
                copy(send(ApiKeys.JOIN_GROUP.id, 9, values), values, "member_id", "generation_id");
            }
            case "AddPartitionsToTxn", "TxnOffsetCommit", "DescribeTransactions", "WriteTxnMarkers" -> {
                set(values, id, "transactional_id", "transactional_ids", "v3_and_below_transactional_id");
                copy(send(ApiKeys.INIT_PRODUCER_ID.id, 4, values), values, "producer_id", "producer_epoch");
                values.put("v3_and_below_producer_id", values.get("producer_id"));
                send(ApiKeys.ADD_OFFSETS_TO_TXN.id, 3, values);
            }
            case "ConsumerGroupHeartbeat", "ConsumerGroupDescribe" ->
                join(list, Kafka4Api.CONSUMER_GROUP_HEARTBEAT, values);
            case "StreamsGroupHeartbeat", "StreamsGroupDescribe" ->
                join(list, Kafka4Api.STREAMS_GROUP_HEARTBEAT, values);
            default -> {}
        }
        return values;
    }

    /** Lets a member join a modern group, unless the list is one that only a joining member sends. */
    private static void join(RequestList list, Kafka4Api api, Map<String, Object> values) throws IOException {
        values.putAll(Map.of("member_id", "member", "member_epoch", 0, "process_id", "process"));
        set(values, 0, "#topic_partitions", "#active_tasks", "#standby_tasks", "#warmup_tasks", "#source_topic_regex");
        set(values, 0, "#state_changelog_topics", "#repartition_sink_topics", "#repartition_source_topics");
        set(values, RequestList.NULL, "#task_offsets", "#task_end_offsets", "#user_endpoint");
        values.putAll(Map.of("#copartition_groups", 0, "name", "internal", "repartition_sink_topics", "internal"));
        if (list.path().matches("topology.*(re|co)partition.*")) {
            set(values, 1, "#repartition_source_topics", "#repartition_sink_topics", "partitions");
        }
        if (!list.path().startsWith("topology")) {
            copy(send(api.id(), 1, values), values, "member_epoch");
            values.put("#topology", RequestList.NULL);
        }
    }

    private static void set(Map<String, Object> values, Object value, String... fields) {
        Stream.of(fields).forEach(field -> values.put(field, value));
    }

    private static String send(short apiKey, int version, Map<String, Object> values) throws IOException {
        RequestList request = new RequestList(apiKey, (short) version, "none");
        ByteBuffer response = call(request, request.body(values, 0, Keys.DISTINCT));
        assertThat(errorsOf(request, response.duplicate())).as(request.api()).isEmpty();
        return textOf(request, response);
    }

    private static void copy(String response, Map<String, Object> values, String... fields) {
        for (String field : fields) {
            String value = Pattern.compile("\\b" + field + "=([^,}]*)")
                    .matcher(response)
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group(1);
            values.put(field, field.equals("member_id") ? value : Long.valueOf(value));
        }
    }
}
