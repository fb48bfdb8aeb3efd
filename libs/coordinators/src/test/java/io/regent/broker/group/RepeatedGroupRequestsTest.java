package io.regent.broker.group;

import static io.regent.broker.group.SteppedGroups.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.yammer.metrics.core.MetricsRegistry;
import io.regent.broker.group.convert.Relocated;
import io.regent.broker.group.message.HeartbeatChecks;
import io.regent.broker.group.message.Kafka4Request;
import io.regent.broker.group.message.Kafka4Response;
import io.regent.broker.group.port.FeatureGate;
import io.regent.broker.group.port.GroupClient;
import io.regent.broker.log.FakeClocks;
import io.regent.broker.protocol.Kafka4Api;
import io.regent.kafka4.common.message.ConsumerGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import io.regent.kafka4.common.message.ConsumerGroupHeartbeatResponseData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData.Topology;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatResponseData;
import io.regent.kafka4.common.protocol.ApiMessage;
import io.regent.kafka4.common.protocol.ByteBufferAccessor;
import io.regent.kafka4.common.protocol.MessageUtil;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Each request of a group is sent twice, and the client sees only the second response. */
class RepeatedGroupRequestsTest {
    private static final String GROUP = "g";
    private static final Uuid TOPIC_ID = new Uuid(7, 7);
    private static final short VERSION = 1;
    private static final int TIMEOUT_MS = 300_000;
    private static final int LEAVING = -1;

    enum Protocol {
        CONSUMER,
        STREAMS
    }

    private LoggedPartitions partitions;
    private LocalGroupCoordinator coordinator;
    private GroupRequests requests;
    private int leaderEpoch;
    private boolean coordinatorMoves;

    @BeforeEach
    void start(@TempDir Path dir) {
        FakeTopics topics = new FakeTopics();
        topics.announce(TOPIC, TOPIC_ID, 2, 1);
        partitions = new LoggedPartitions(dir);
        Map<String, String> settings = Map.of(
                "group.consumer.assignment.interval.ms",
                "0",
                "group.streams.assignment.interval.ms",
                "0",
                "group.streams.initial.rebalance.delay.ms",
                "0");
        coordinator = new LocalGroupCoordinator(
                1,
                LoggedPartitions.settings(dir, TIMEOUT_MS, settings),
                partitions,
                LoggedPartitions.NO_STANDBY,
                new Metrics(),
                new MetricsRegistry(),
                FakeClocks.of(System::currentTimeMillis),
                topics);
        coordinator.start(() -> 1);
        requests = coordinator.requests();
        lead();
    }

    @AfterEach
    void close() throws Exception {
        coordinator.close();
        partitions.close();
    }

    static Stream<Arguments> members() {
        return Stream.of(Protocol.values())
                .flatMap(protocol -> Stream.of(false, true)
                        .flatMap(isStatic ->
                                Stream.of(false, true).map(moves -> Arguments.of(protocol, isStatic, moves))));
    }

    @ParameterizedTest(name = "{0}, static: {1}, the coordinator moves: {2}")
    @MethodSource("members")
    void membersJoinHandOverCommitAndLeave(Protocol protocol, boolean isStatic, boolean moves) {
        coordinatorMoves = moves;
        Member first = new Member(protocol, "a", isStatic ? "i" : null);
        Member second = new Member(protocol, "b", isStatic ? "j" : null);
        assertThat(first.beat()).containsExactlyInAnyOrder(0, 1);
        assertThat(second.beat()).isEmpty();
        assertThat(first.beat()).as("after the revocation").hasSize(1);
        assertThat(second.beat()).as("before the release").isEmpty();
        assertThat(first.beat()).hasSize(1);
        assertThat(second.beat()).hasSize(1).doesNotContainAnyElementsOf(first.owned);
        assertThat(second.epoch).isEqualTo(first.epoch);

        // Clients take this error for a completed leave.
        assertThat(second.send(LEAVING).error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(first.beat()).containsExactlyInAnyOrder(0, 1);
        assertCommits(first.id, first.instance, first.epoch);
        assertThat(first.send(LEAVING).error()).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertDeletes();
    }

    @ParameterizedTest
    @EnumSource
    void anInstanceIdPassesToAnotherMemberOnlyAfterALeave(Protocol protocol) {
        Member holder = new Member(protocol, "a", "i");
        Member next = new Member(protocol, "b", "i");
        assertThat(holder.beat()).hasSize(2);
        assertThat(next.send(HeartbeatChecks.JOINING).error()).isEqualTo(Errors.UNRELEASED_INSTANCE_ID);

        assertThat(holder.send(HeartbeatChecks.LEAVING_TEMPORARILY).error()).isEqualTo(Errors.NONE);

        assertThat(next.beat()).hasSize(2);
        assertThat(holder.send(holder.epoch).error()).isEqualTo(Errors.FENCED_INSTANCE_ID);
        assertThat(holder.send(HeartbeatChecks.JOINING).error()).isEqualTo(Errors.UNRELEASED_INSTANCE_ID);
    }

    @ParameterizedTest
    @EnumSource
    void aStaticMemberThatWasFencedOrHasLeftReturnsWithoutARebalance(Protocol protocol) {
        Member member = new Member(protocol, "a", "i");
        Reply joined = member.send(HeartbeatChecks.JOINING);
        assertThat(joined.assigned()).contains(List.of(0, 1));

        assertThat(member.send(joined.epoch() + 1).error()).isEqualTo(Errors.FENCED_MEMBER_EPOCH);
        assertThat(member.send(HeartbeatChecks.JOINING)).isEqualTo(joined);
        assertThat(member.send(HeartbeatChecks.LEAVING_TEMPORARILY).error()).isEqualTo(Errors.NONE);
        assertThat(member.send(HeartbeatChecks.JOINING)).isEqualTo(joined);
    }

    @Test
    void aMemberThatHasItsTasksIsNotSentThemAgain() {
        Member member = new Member(Protocol.STREAMS, "a", null);
        assertThat(member.beat()).hasSize(2);

        assertThat(member.send(member.epoch)).isEqualTo(new Reply(Errors.NONE, member.epoch, Optional.empty()));
    }

    @ParameterizedTest
    @CsvSource({",false", ",true", "i,false", "i,true"})
    void aClassicMemberJoinsSyncsCommitsAndLeaves(String instance, boolean moves) {
        JoinGroupResponseData joined = join("", instance);
        if (instance == null) {
            assertThat(joined.errorCode()).isEqualTo(Errors.MEMBER_ID_REQUIRED.code());
        } else {
            assertThat(joined.errorCode()).isZero();
        }
        String id = joined.memberId();
        int generation = join(id, instance).generationId();

        // A classic group is stored only from its first assignment on.
        coordinatorMoves = moves;
        var sync = new SyncGroupRequestData()
                .setGroupId(GROUP)
                .setMemberId(id)
                .setGroupInstanceId(instance)
                .setGenerationId(generation)
                .setAssignments(
                        List.of(new SyncGroupRequestAssignment().setMemberId(id).setAssignment(new byte[] {7})));
        assertThat(twice(() -> requests.sync(context(ApiKeys.SYNC_GROUP), sync)).assignment())
                .containsExactly(7);
        var beat = new HeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(id)
                .setGroupInstanceId(instance)
                .setGenerationId(generation);
        assertThat(twice(() -> requests.heartbeat(context(ApiKeys.HEARTBEAT), beat))
                        .errorCode())
                .isZero();
        assertCommits(id, instance, generation);

        // The load also drops the member id of the lost response, for which the group would wait.
        reload();
        var leave = new LeaveGroupRequestData()
                .setGroupId(GROUP)
                .setMembers(List.of(new MemberIdentity().setMemberId(id).setGroupInstanceId(instance)));
        assertThat(twice(() -> requests.leave(context(ApiKeys.LEAVE_GROUP), leave))
                        .members()
                        .getFirst()
                        .errorCode())
                .isEqualTo(Errors.UNKNOWN_MEMBER_ID.code());
        assertDeletes();
    }

    private JoinGroupResponseData join(String id, String instance) {
        var join = new JoinGroupRequestData()
                .setGroupId(GROUP)
                .setMemberId(id)
                .setGroupInstanceId(instance)
                .setSessionTimeoutMs(TIMEOUT_MS)
                .setRebalanceTimeoutMs(TIMEOUT_MS)
                .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE);
        join.protocols()
                .add(new JoinGroupRequestProtocol()
                        .setName("range")
                        .setMetadata(ConsumerProtocol.serializeSubscription(new Subscription(List.of(TOPIC)))
                                .array()));
        return twice(() -> requests.join(context(ApiKeys.JOIN_GROUP), join));
    }

    private void assertCommits(String id, String instance, int epoch) {
        var commit = new OffsetCommitRequestData()
                .setGroupId(GROUP)
                .setMemberId(id)
                .setGroupInstanceId(instance)
                .setGenerationIdOrMemberEpoch(epoch)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(TOPIC)
                        .setPartitions(List.of(
                                new OffsetCommitRequestPartition().setCommittedOffset(5),
                                new OffsetCommitRequestPartition()
                                        .setPartitionIndex(1)
                                        .setCommittedOffset(6)))));
        assertThat(new OffsetCommitResponse(twice(() -> requests.commit(context(ApiKeys.OFFSET_COMMIT), commit)))
                        .errorCounts())
                .containsOnlyKeys(Errors.NONE);
        assertThat(offsets()).containsExactlyInAnyOrder(5L, 6L);
    }

    private void assertDeletes() {
        var deletion = new OffsetDeleteRequestData().setGroupId(GROUP);
        deletion.topics()
                .add(new OffsetDeleteRequestTopic()
                        .setName(TOPIC)
                        .setPartitions(List.of(new OffsetDeleteRequestPartition())));
        assertThat(twice(() -> requests.deleteOffsets(context(ApiKeys.OFFSET_DELETE), deletion))
                        .errorCode())
                .isZero();
        assertThat(offsets()).containsExactly(6L);

        assertThat(twice(() -> requests.delete(context(ApiKeys.DELETE_GROUPS), List.of(GROUP)))
                        .find(GROUP)
                        .errorCode())
                .isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
        assertThat(offsets()).isEmpty();
    }

    private List<Long> offsets() {
        return twice(this::fetch).topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(offset -> offset.committedOffset())
                .toList();
    }

    private CompletableFuture<OffsetFetchResponseGroup> fetch() {
        return requests.fetch(new OffsetFetchRequestGroup().setGroupId(GROUP).setTopics(null), false);
    }

    private <T> T twice(Supplier<CompletableFuture<T>> request) {
        request.get().orTimeout(30, TimeUnit.SECONDS).join();
        if (coordinatorMoves) {
            reload();
        }
        return request.get().orTimeout(30, TimeUnit.SECONDS).join();
    }

    private void reload() {
        partitions.loseLeadership(SteppedGroups.ID);
        coordinator.onResigned(SteppedGroups.ID, OptionalInt.of(++leaderEpoch));
        lead();
    }

    private void lead() {
        partitions.lead(SteppedGroups.ID, ++leaderEpoch);
        coordinator.onLeader(SteppedGroups.ID, leaderEpoch);
        await().pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofSeconds(30))
                .until(() -> fetch().get().errorCode() == Errors.NONE.code());
    }

    private static RequestContext context(ApiKeys key) {
        return LocalGroupCoordinatorTest.context(key);
    }

    private record Reply(Errors error, int epoch, Optional<List<Integer>> assigned) {}

    /** A member of a modern group. It sends the fields that Java's client sends after a failed heartbeat. */
    private final class Member {
        private final Protocol protocol;
        private final String id;
        private final String instance;
        private int epoch = HeartbeatChecks.JOINING;
        private List<Integer> owned = List.of();

        Member(Protocol protocol, String id, String instance) {
            this.protocol = protocol;
            this.id = id;
            this.instance = instance;
        }

        /** Sends a heartbeat that must succeed, and returns the partitions that the member has afterwards. */
        List<Integer> beat() {
            Reply reply = send(epoch);
            assertThat(reply.error()).isEqualTo(Errors.NONE);
            epoch = reply.epoch();
            owned = reply.assigned().orElse(owned);
            return owned;
        }

        Reply send(int inEpoch) {
            boolean ownsNothing = inEpoch == HeartbeatChecks.JOINING || owned.isEmpty();
            return protocol == Protocol.CONSUMER
                    ? asConsumer(
                            inEpoch,
                            ownsNothing
                                    ? List.of()
                                    : List.of(new TopicPartitions()
                                            .setTopicId(Relocated.id(TOPIC_ID))
                                            .setPartitions(owned)))
                    : asStreams(
                            inEpoch,
                            ownsNothing
                                    ? List.of()
                                    : List.of(
                                            new TaskIds().setSubtopologyId("0").setPartitions(owned)));
        }

        private Reply asConsumer(int inEpoch, List<TopicPartitions> reported) {
            var request = new ConsumerGroupHeartbeatRequestData()
                    .setGroupId(GROUP)
                    .setMemberId(id)
                    .setInstanceId(instance)
                    .setMemberEpoch(inEpoch)
                    .setRebalanceTimeoutMs(TIMEOUT_MS)
                    .setSubscribedTopicNames(List.of(TOPIC))
                    .setTopicPartitions(reported);
            var response = new ConsumerGroupHeartbeatResponseData(
                    exchange(Kafka4Api.CONSUMER_GROUP_HEARTBEAT, request), VERSION);
            return new Reply(
                    Errors.forCode(response.errorCode()),
                    response.memberEpoch(),
                    Optional.ofNullable(response.assignment())
                            .map(all -> all.topicPartitions().stream()
                                    .flatMap(topic -> topic.partitions().stream())
                                    .sorted()
                                    .toList()));
        }

        private Reply asStreams(int inEpoch, List<TaskIds> reported) {
            var request = new StreamsGroupHeartbeatRequestData()
                    .setGroupId(GROUP)
                    .setMemberId(id)
                    .setInstanceId(instance)
                    .setMemberEpoch(inEpoch)
                    .setActiveTasks(reported)
                    .setStandbyTasks(List.of())
                    .setWarmupTasks(List.of());
            if (inEpoch == HeartbeatChecks.JOINING) {
                request.setProcessId(id)
                        .setRebalanceTimeoutMs(TIMEOUT_MS)
                        .setTopology(new Topology()
                                .setSubtopologies(List.of(
                                        new Subtopology().setSubtopologyId("0").setSourceTopics(List.of(TOPIC)))));
            }
            var response = new StreamsGroupHeartbeatResponseData(
                    exchange(Kafka4Api.STREAMS_GROUP_HEARTBEAT, request), VERSION);
            return new Reply(
                    Errors.forCode(response.errorCode()),
                    response.memberEpoch(),
                    Optional.ofNullable(response.activeTasks())
                            .map(all -> all.stream()
                                    .flatMap(tasks -> tasks.partitions().stream())
                                    .sorted()
                                    .toList()));
        }

        private ByteBufferAccessor exchange(Kafka4Api api, ApiMessage request) {
            var heartbeats = new ModernGroupHeartbeats(
                    requests, FeatureGate.OPEN, new TrustedClient(context(ApiKeys.CONSUMER_GROUP_HEARTBEAT)));
            ResponseHeader header = new ResponseHeader(1, (short) 1);
            Kafka4Response response = twice(() -> heartbeats.serve(Kafka4Request.parse(
                    api,
                    VERSION,
                    MessageUtil.toByteBufferAccessor(request, VERSION).buffer())));
            return new ByteBufferAccessor(response.frame(header, VERSION).position(Integer.BYTES + header.size()));
        }
    }

    private record TrustedClient(RequestContext context) implements GroupClient {
        @Override
        public Predicate<String> mayDescribe(ResourceType type, Collection<String> names) {
            return name -> true;
        }

        @Override
        public int operationsOn(String groupId) {
            throw new AssertionError("No group is described");
        }

        @Override
        public CompletableFuture<Optional<String>> createTopics(List<CreatableTopic> topics, long retryMs) {
            throw new AssertionError("The topology has no internal topics");
        }
    }
}
