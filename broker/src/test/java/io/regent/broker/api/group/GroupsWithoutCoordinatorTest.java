package io.regent.broker.api.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.yammer.metrics.core.MetricsRegistry;
import io.regent.broker.BrokerConfig;
import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.config.KeysWithoutEffect;
import io.regent.broker.coordination.MetadataGroupContext;
import io.regent.broker.group.LocalGroupCoordinator;
import io.regent.broker.group.port.OffsetsTopic;
import io.regent.broker.group.settings.GroupSettings;
import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.UnannouncedTopics;
import io.regent.broker.network.Request;
import io.regent.broker.standby.StandbyLogs;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.StoredTopic;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Group requests to a broker that coordinates no group: every version must return an error that clients understand. */
class GroupsWithoutCoordinatorTest {
    private static final String GROUP = "readers";
    private static final Map<ApiKeys, AbstractRequest.Builder<?>> REQUESTS = Map.of(
            ApiKeys.JOIN_GROUP,
            new JoinGroupRequest.Builder(new JoinGroupRequestData()
                    .setGroupId(GROUP)
                    .setSessionTimeoutMs(10_000)
                    .setRebalanceTimeoutMs(10_000)),
            ApiKeys.SYNC_GROUP,
            new SyncGroupRequest.Builder(new SyncGroupRequestData()
                    .setGroupId(GROUP)
                    .setProtocolType("consumer")
                    .setProtocolName("range")),
            ApiKeys.HEARTBEAT,
            new HeartbeatRequest.Builder(new HeartbeatRequestData().setGroupId(GROUP)),
            ApiKeys.LEAVE_GROUP,
            new LeaveGroupRequest.Builder(GROUP, List.of(new MemberIdentity().setMemberId("one"))),
            ApiKeys.OFFSET_FETCH,
            new OffsetFetchRequest.Builder(GROUP, false, List.of(new TopicPartition("events", 0)), false),
            ApiKeys.DESCRIBE_GROUPS,
            new DescribeGroupsRequest.Builder(new DescribeGroupsRequestData().setGroups(List.of(GROUP))),
            ApiKeys.DELETE_GROUPS,
            new DeleteGroupsRequest.Builder(new DeleteGroupsRequestData().setGroupsNames(List.of(GROUP))),
            ApiKeys.OFFSET_DELETE,
            new OffsetDeleteRequest.Builder(new OffsetDeleteRequestData().setGroupId(GROUP)));

    private LocalGroupCoordinator coordinator;
    private ApiRouter router;

    @BeforeEach
    void start() {
        BrokerConfig config = BrokerConfig.fromMap(new HashMap<>(
                Map.of("broker.id", "1", "zookeeper.connect", "127.0.0.1:1", "listeners", "PLAINTEXT://127.0.0.1:0")));
        coordinator = new LocalGroupCoordinator(
                1,
                new GroupSettings(config, KeysWithoutEffect::hasEffect),
                new NothingLed(),
                new StandbyLogs(partition -> Optional.empty(), 0, Time.SYSTEM),
                new Metrics(),
                new MetricsRegistry(),
                FakeClocks.of(System::currentTimeMillis),
                new MetadataGroupContext(
                        new MetadataCache(),
                        new UnannouncedTopics(new MetadataCache(), List.of()),
                        Optional.empty(),
                        asked -> CompletableFuture.completedFuture(
                                Maps.toMap(asked.keySet(), name -> new StoredTopic(TopicId.NONE, false, false)))));
        coordinator.start(() -> 1);
        MetadataCache metadata = new MetadataCache();
        ApiRouter.Builder builder = ApiRouter.builder();
        new GroupMembershipHandler(coordinator.requests()).register(builder);
        new GroupAdminHandler(coordinator.requests()).register(builder);
        new GroupOffsetsHandler(
                        coordinator.requests(),
                        new ZooKeeperOffsetsHandler(new NothingCommitted(), coordinator.requests(), metadata, 100),
                        metadata)
                .register(builder);
        router = builder.build();
    }

    @AfterEach
    void stop() {
        coordinator.close();
    }

    static Stream<AbstractRequest> inAllVersions() {
        return REQUESTS.entrySet().stream()
                .flatMap(request -> request.getKey().allVersions().stream()
                        .filter(version -> request.getKey() != ApiKeys.OFFSET_FETCH || version > 0)
                        .map(version -> request.getValue().build(version)));
    }

    @ParameterizedTest
    @MethodSource("inAllVersions")
    void everyVersionTellsThatThisIsNotTheCoordinator(AbstractRequest request) throws Exception {
        CompletableFuture<AbstractResponse> answer = new CompletableFuture<>();
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "client", 1);
        RequestContext context = new RequestContext(
                header,
                "connection",
                InetAddress.getLoopbackAddress(),
                KafkaPrincipal.ANONYMOUS,
                new ListenerName("PLAINTEXT"),
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                false);

        router.handle(new Request(context, request, new Request.Responder() {
            @Override
            public void reply(Request answered, AbstractResponse response) {
                answer.complete(response);
            }

            @Override
            public void replyNothing(Request answered) {}

            @Override
            public void disconnect(Request answered, String reason) {}
        }));

        AbstractResponse onTheWire = AbstractResponse.parseResponse(
                context.buildResponseEnvelopePayload(answer.get(10, TimeUnit.SECONDS)), header);
        assertThat(onTheWire.errorCounts()).containsKey(Errors.NOT_COORDINATOR);
    }

    private static final class NothingLed implements OffsetsTopic {
        @Override
        public long append(
                TopicPartition partition,
                int electedInEpoch,
                MemoryRecords records,
                short requiredAcks,
                VerificationGuard guard) {
            throw Errors.NOT_LEADER_OR_FOLLOWER.exception();
        }

        @Override
        public Optional<PartitionLog> leaderLog(TopicPartition partition) {
            return Optional.empty();
        }

        @Override
        public boolean isOnHold(TopicPartition partition) {
            return false;
        }

        @Override
        public void addListener(TopicPartition partition, Runnable listener) {}

        @Override
        public void removeListener(TopicPartition partition, Runnable listener) {}
    }

    private static final class NothingCommitted implements ZooKeeperOffsets {
        @Override
        public CompletableFuture<OptionalLong> read(String group, TopicPartition partition) {
            return CompletableFuture.completedFuture(OptionalLong.empty());
        }

        @Override
        public CompletableFuture<Void> write(String group, TopicPartition partition, long offset) {
            return CompletableFuture.completedFuture(null);
        }
    }
}
