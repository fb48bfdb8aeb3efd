package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.FakeAuthorizer.Right;
import io.regent.broker.network.TestClient;
import io.regent.kafka4.common.message.ConsumerGroupDescribeRequestData;
import io.regent.kafka4.common.message.ConsumerGroupDescribeResponseData;
import io.regent.kafka4.common.message.ConsumerGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.ConsumerGroupHeartbeatResponseData;
import io.regent.kafka4.common.message.ListGroupsRequestData;
import io.regent.kafka4.common.message.ListGroupsResponseData;
import io.regent.kafka4.common.message.ShareGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.ShareGroupHeartbeatResponseData;
import io.regent.kafka4.common.message.StreamsGroupDescribeRequestData;
import io.regent.kafka4.common.message.StreamsGroupDescribeResponseData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData.Topology;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatResponseData;
import io.regent.kafka4.common.protocol.ApiMessage;
import io.regent.kafka4.common.protocol.Errors;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The requests of consumer, streams and share groups, from the socket to the state machine. */
@Tag("thorough")
class Kafka4RequestsTest {
    private static final String TOPIC = "orders";
    private static final Right READ_GROUPS = new Right(AclOperation.READ, ResourceType.GROUP);
    private static final Right DESCRIBE_GROUPS = new Right(AclOperation.DESCRIBE, ResourceType.GROUP);
    private static final Right DESCRIBE_TOPICS = new Right(AclOperation.DESCRIBE, ResourceType.TOPIC);

    @TempDir
    private static Path dir;

    private static TestCluster cluster;
    private static BrokerServer broker;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        cluster = new TestCluster(dir);
        broker = cluster.start(
                1,
                Map.of(
                        "authorizer.class.name",
                        FakeAuthorizer.class.getName(),
                        "regent.features.auto.enable",
                        "true",
                        "offsets.topic.num.partitions",
                        "1",
                        "group.streams.initial.rebalance.delay.ms",
                        "0"));
        admin = TestCluster.admin(broker);
        admin.createTopics(List.of(new NewTopic(TOPIC, 2, (short) 1))).all().get();
        admin.listConsumerGroupOffsets("first").all().get();
        FakeAuthorizer.grantAll();
        eventually(() -> send(consumer("first")), joined -> joined.errorCode() == 0);
        eventually(() -> send(streams("second", "compact")), joined -> joined.errorCode() == 0);
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @BeforeEach
    void grantAll() {
        FakeAuthorizer.grantAll();
    }

    @Test
    void aConsumerJoinsInBothVersionsAndIsDescribedOnce() throws Exception {
        var old = call(broker, consumer("old").setMemberId(""), 0, new ConsumerGroupHeartbeatResponseData());
        assertThat(old.memberId()).isNotEmpty();
        var joined = eventually(
                () -> send(consumer("new").setServerAssignor("range")),
                response -> !response.assignment().topicPartitions().isEmpty());
        assertThat(joined.assignment().topicPartitions().getFirst().partitions())
                .containsExactlyInAnyOrder(0, 1);

        var described = describeConsumers("new", "new", "", "absent");
        assertThat(described)
                .extracting(group -> Errors.forCode(group.errorCode()))
                .containsExactly(Errors.NONE, Errors.INVALID_GROUP_ID, Errors.GROUP_ID_NOT_FOUND);
        assertThat(described.getFirst().assignorName()).isEqualTo("range");
    }

    @Test
    void groupsAreListedByType() throws Exception {
        assertThat(send(consumer("listed-consumer")).errorCode()).isZero();
        assertThat(send(streams("listed-streams", "compact")).errorCode()).isZero();
        for (String type : List.of("consumer", "streams")) {
            assertThat(call(
                                    broker,
                                    new ListGroupsRequestData().setTypesFilter(List.of(type)),
                                    5,
                                    new ListGroupsResponseData())
                            .groups())
                    .allMatch(group -> group.groupType().equals(type))
                    .anyMatch(group -> group.groupId().equals("listed-" + type));
        }
    }

    @Test
    void aHeartbeatNeedsReadOnItsGroupAndDescribeOnItsTopics() throws Exception {
        for (var expected : outcomes(READ_GROUPS).entrySet()) {
            FakeAuthorizer.grant(expected.getKey());
            assertThat(send(consumer("rights")).errorCode())
                    .isEqualTo(expected.getValue().code());
            assertThat(send(streams("streams-rights", "compact")).errorCode())
                    .isEqualTo(expected.getValue().code());
        }
    }

    @Test
    void aDescriptionNeedsDescribeOnItsGroupAndItsTopics() throws Exception {
        eventually(
                () -> send(consumer("seen")),
                joined -> !joined.assignment().topicPartitions().isEmpty());
        eventually(
                () -> send(streams("streams-seen", "compact")),
                joined -> joined.status().isEmpty());
        for (var expected : outcomes(DESCRIBE_GROUPS).entrySet()) {
            FakeAuthorizer.grant(expected.getKey());
            var consumers = describeConsumers("seen").getFirst();
            var streams = call(
                            broker,
                            new StreamsGroupDescribeRequestData()
                                    .setGroupIds(List.of("streams-seen"))
                                    .setIncludeAuthorizedOperations(true),
                            1,
                            new StreamsGroupDescribeResponseData())
                    .groups()
                    .getFirst();
            boolean allowed = expected.getValue() == Errors.NONE;
            assertThat(List.of(consumers.errorCode(), streams.errorCode()))
                    .containsOnly(expected.getValue().code());
            assertThat(List.of(consumers.toString(), streams.toString()))
                    .allMatch(text -> text.contains(TOPIC) == allowed);
            assertThat(List.of(consumers.authorizedOperations(), streams.authorizedOperations()))
                    .containsOnly(allowed ? 1 << AclOperation.DESCRIBE.code() : Integer.MIN_VALUE);
        }
    }

    private static Map<Set<Right>, Errors> outcomes(Right onGroup) {
        return Map.of(
                Set.of(DESCRIBE_TOPICS),
                Errors.GROUP_AUTHORIZATION_FAILED,
                Set.of(onGroup),
                Errors.TOPIC_AUTHORIZATION_FAILED,
                Set.of(onGroup, DESCRIBE_TOPICS),
                Errors.NONE);
    }

    @Test
    void internalTopicsAreCreatedOnlyForAMemberThatMayCreateThem() throws Exception {
        FakeAuthorizer.grant(Set.of(READ_GROUPS, DESCRIBE_TOPICS));
        assertThat(send(streams("app", "compact")).status().toString())
                .contains("Unauthorized to CREATE on topics app-changelog.");
        assertThat(admin.listTopics().names().get()).doesNotContain("app-changelog");

        FakeAuthorizer.grant(Set.of(READ_GROUPS, DESCRIBE_TOPICS, new Right(AclOperation.CREATE, ResourceType.TOPIC)));
        eventually(
                () -> send(streams("app", "compact")),
                joined -> !joined.activeTasks().isEmpty());
        ConfigResource changelog = new ConfigResource(ConfigResource.Type.TOPIC, "app-changelog");
        assertThat(admin.describeConfigs(List.of(changelog))
                        .all()
                        .get()
                        .get(changelog)
                        .get("cleanup.policy")
                        .value())
                .isEqualTo("compact");
    }

    @Test
    void aMemberLearnsWhyTheControllerRefusedItsTopic() {
        var refused = eventually(
                () -> send(streams("refused", "shred")),
                joined -> joined.status().toString().contains("Creation failed"));
        assertThat(refused.status().toString()).contains("refused-changelog (", "shred");
    }

    @Test
    void errorsOfKafka4ReachTheClientAndTheMetricsUnderTheirOwnNames() throws Exception {
        assertThat(send(consumer("bad").setSubscribedTopicRegex("(")).errorCode())
                .isEqualTo(Errors.INVALID_REGULAR_EXPRESSION.code());
        assertThat(send(consumer("bad").setServerAssignor("x".repeat(Short.MAX_VALUE)))
                        .errorCode())
                .isEqualTo(Errors.UNSUPPORTED_ASSIGNOR.code());
        assertThat(send(streams("a b", "compact")).errorMessage())
                .isEqualTo("Topic names a b-changelog are not valid topic names.");
        eventually(
                () -> KafkaYammerMetrics.defaultRegistry().allMetrics().keySet().toString(),
                names -> names.contains("request=StreamsGroupHeartbeat,error=STREAMS_INVALID_TOPOLOGY")
                        && names.contains("request=StreamsGroupHeartbeat,version=1"));
    }

    @Test
    void shareGroupsAreRefusedWithTheReason() throws Exception {
        var refused = call(
                broker,
                new ShareGroupHeartbeatRequestData().setGroupId("queue"),
                1,
                new ShareGroupHeartbeatResponseData());
        assertThat(refused.errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());
        assertThat(refused.errorMessage()).contains("share groups");
    }

    @Test
    void aVersionThatIsNotListedClosesTheConnection() {
        assertThatThrownBy(() -> call(broker, consumer("future"), 2, new ConsumerGroupHeartbeatResponseData()))
                .isInstanceOf(EOFException.class);
    }

    @Test
    void theRequestQuotaThrottlesHeartbeats() throws Exception {
        setQuota("request_percentage", 0.0001);
        try {
            eventually(() -> send(streams("throttled", "compact")), response -> response.throttleTimeMs() > 0);
        } finally {
            setQuota("request_percentage", null);
        }
    }

    @Test
    void theMutationQuotaRefusesInternalTopics() throws Exception {
        AtomicInteger groups = new AtomicInteger();
        Callable<String> nextStatus = () -> send(streams("counted-" + groups.incrementAndGet(), "compact"))
                .status()
                .toString();
        setQuota("controller_mutation_rate", 0.001);
        try {
            eventually(nextStatus, status -> status.contains("quota"));
        } finally {
            setQuota("controller_mutation_rate", null);
            eventually(nextStatus, status -> !status.contains("quota"));
        }
    }

    @Test
    void aFeatureThatIsOffIsNamedToMembersAndLetsAdminClientsFallBack(@TempDir Path logs) throws Exception {
        try (TestCluster other = new TestCluster(logs)) {
            BrokerServer off = other.start(2);
            var consumer = call(off, consumer("g"), 1, new ConsumerGroupHeartbeatResponseData());
            var streams = call(off, streams("g", "compact"), 0, new StreamsGroupHeartbeatResponseData());
            var described = call(
                    off,
                    new ConsumerGroupDescribeRequestData().setGroupIds(List.of("g")),
                    1,
                    new ConsumerGroupDescribeResponseData());
            assertThat(List.of(
                            consumer.errorCode(),
                            streams.errorCode(),
                            described.groups().getFirst().errorCode()))
                    .containsOnly(Errors.UNSUPPORTED_VERSION.code());
            assertThat(consumer.errorMessage()).contains("group.version");
            assertThat(streams.errorMessage()).contains("streams.version");
        }
    }

    private static void setQuota(String key, Double value) throws Exception {
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "test-client")),
                        List.of(new ClientQuotaAlteration.Op(key, value)))))
                .all()
                .get();
    }

    private static ConsumerGroupHeartbeatRequestData consumer(String group) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("member")
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(List.of(TOPIC))
                .setTopicPartitions(List.of());
    }

    private static StreamsGroupHeartbeatRequestData streams(String group, String cleanupPolicy) {
        TopicInfo changelog = new TopicInfo()
                .setName(group + "-changelog")
                .setTopicConfigs(List.of(new KeyValue().setKey("cleanup.policy").setValue(cleanupPolicy)));
        Subtopology counting = new Subtopology()
                .setSubtopologyId("0")
                .setSourceTopics(List.of(TOPIC))
                .setStateChangelogTopics(List.of(changelog));
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("member")
                .setProcessId("process")
                .setRebalanceTimeoutMs(60_000)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setTopology(new Topology().setSubtopologies(List.of(counting)));
    }

    private static List<ConsumerGroupDescribeResponseData.DescribedGroup> describeConsumers(String... groups)
            throws IOException {
        return call(
                        broker,
                        new ConsumerGroupDescribeRequestData()
                                .setGroupIds(List.of(groups))
                                .setIncludeAuthorizedOperations(true),
                        1,
                        new ConsumerGroupDescribeResponseData())
                .groups();
    }

    private static ConsumerGroupHeartbeatResponseData send(ConsumerGroupHeartbeatRequestData heartbeat)
            throws IOException {
        return call(broker, heartbeat, 1, new ConsumerGroupHeartbeatResponseData());
    }

    private static StreamsGroupHeartbeatResponseData send(StreamsGroupHeartbeatRequestData heartbeat)
            throws IOException {
        return call(broker, heartbeat, 1, new StreamsGroupHeartbeatResponseData());
    }

    private static <R extends ApiMessage> R call(BrokerServer node, ApiMessage request, int version, R response)
            throws IOException {
        String address = TestCluster.address(node);
        try (TestClient client = new TestClient(Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)))) {
            return client.call(request, version, response);
        }
    }

    private static <T> T eventually(Callable<T> attempt, Predicate<T> condition) {
        return Awaitility.await().atMost(Duration.ofMinutes(1)).until(attempt, condition);
    }
}
