package io.regent.broker.group;

import io.regent.broker.group.convert.ClassicMessages;
import io.regent.broker.group.convert.Relocated;
import io.regent.broker.group.convert.TopicSnapshot;
import io.regent.broker.group.metrics.ShardMetrics;
import io.regent.broker.group.records.GroupRecords;
import io.regent.kafka4.common.utils.internals.LogContext;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorExecutorImpl;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.group.GroupCoordinatorRecordSerde;
import io.regent.kafka4.coordinator.group.GroupCoordinatorShard;
import io.regent.kafka4.coordinator.group.generated.GroupMetadataKey;
import io.regent.kafka4.coordinator.group.generated.GroupMetadataValue;
import io.regent.kafka4.server.common.ApiMessageAndVersion;
import io.regent.kafka4.timeline.SnapshotRegistry;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Loads and serves a made-up group in a state machine that is then dropped, so that a broker which coordinates no group
 * yet does not load those classes during a failover. It touches no log and no metric.
 */
final class GroupWarmUp {
    private static final String NAME = "warm-up";

    private GroupWarmUp() {}

    /** Returns the offsets that the group has committed. */
    static OffsetFetchResponseGroup run(GroupPartition.Environment environment) {
        GroupTimers timers = new GroupTimers(environment.timer(), environment.clock(), event -> {}, timeout -> {});
        LogContext context = new LogContext();
        GroupCoordinatorShard groups = GroupPartition.shardBuilder(environment, context, timers)
                .withExecutor(new CoordinatorExecutorImpl<>(
                        context, environment.background(), (name, task) -> CompletableFuture.completedFuture(null)))
                .withSnapshotRegistry(new SnapshotRegistry(context))
                .withCoordinatorMetrics(new ShardMetrics((sensor, count) -> {}, new HashMap<>()))
                .withTopicPartition(Relocated.partition(new TopicPartition(NAME, 0)))
                .build();
        try {
            replay(groups, groupWithMember());
            heartbeat(groups);
            commit(groups, environment.context().topics());
            var all = new OffsetFetchRequestGroup().setGroupId(NAME).setTopics(null);
            return ClassicMessages.to(OffsetFetchResponseGroup::new)
                    .apply(groups.fetchOffsets(ClassicMessages.of(all), GroupPartition.LATEST));
        } finally {
            timers.cancelAll();
        }
    }

    private static CoordinatorRecord groupWithMember() {
        var member = new GroupMetadataValue.MemberMetadata().setMemberId(NAME);
        var group = new GroupMetadataValue()
                .setProtocolType(NAME)
                .setProtocol(NAME)
                .setLeader(NAME)
                .setMembers(List.of(member));
        return CoordinatorRecord.record(
                new GroupMetadataKey().setGroup(NAME),
                new ApiMessageAndVersion(group, GroupMetadataValue.HIGHEST_SUPPORTED_VERSION));
    }

    private static void heartbeat(GroupCoordinatorShard groups) {
        var request = new HeartbeatRequestData().setGroupId(NAME).setMemberId(NAME);
        var result = groups.classicGroupHeartbeat(context(ApiKeys.HEARTBEAT), ClassicMessages.of(request));
        var _ = ClassicMessages.to(HeartbeatResponseData::new).apply(result.response());
    }

    private static void commit(GroupCoordinatorShard groups, TopicSnapshot topics) {
        var topic =
                new OffsetCommitRequestTopic().setName(NAME).setPartitions(List.of(new OffsetCommitRequestPartition()));
        var request = new OffsetCommitRequestData()
                .setGroupId(NAME)
                .setMemberId(NAME)
                .setGenerationIdOrMemberEpoch(0)
                .setTopics(List.of(topic));
        var result = groups.commitOffset(context(ApiKeys.OFFSET_COMMIT), ClassicMessages.of(request, topics));
        result.records().forEach(offset -> replay(groups, GroupRecords.readableByAll(offset)));
        var _ = ClassicMessages.to(OffsetCommitResponseData::new).apply(result.response());
    }

    private static void replay(GroupCoordinatorShard groups, CoordinatorRecord change) {
        GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
        CoordinatorRecord read = serde.deserialize(
                ByteBuffer.wrap(serde.serializeKey(change)), ByteBuffer.wrap(serde.serializeValue(change)));
        if (GroupRecords.modernGroupOf(read).isEmpty()) {
            groups.replay(0, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, read);
        }
    }

    private static Relocated.Context context(ApiKeys key) {
        return Relocated.context(new RequestContext(
                new RequestHeader(key, key.latestVersion(), NAME, 0),
                NAME,
                InetAddress.getLoopbackAddress(),
                KafkaPrincipal.ANONYMOUS,
                new ListenerName(NAME),
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                false));
    }
}
