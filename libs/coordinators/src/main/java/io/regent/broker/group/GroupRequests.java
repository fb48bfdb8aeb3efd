package io.regent.broker.group;

import io.regent.broker.group.convert.ClassicMessages;
import io.regent.broker.group.convert.GroupErrors;
import io.regent.broker.group.convert.Relocated;
import io.regent.broker.group.convert.TopicSnapshot;
import io.regent.broker.group.port.GroupContext;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorResult;
import io.regent.kafka4.coordinator.group.GroupCoordinatorShard;
import io.regent.kafka4.coordinator.group.classic.ClassicGroupState;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResultCollection;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.server.record.BrokerCompressionType;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/**
 * Serves the requests of the classic group protocol with the groups that this broker coordinates.
 *
 * <p>The calling thread runs a request itself if the partition has no other event, so it must hold no lock, and may
 * block on a disk. The returned futures never fail: errors are codes in the responses, the same as Apache Kafka's in
 * ZooKeeper mode.
 */
public final class GroupRequests {
    private static final short COMMIT_WITH_TIMESTAMPS = 1;

    private final LocalGroupCoordinator coordinator;
    private final GroupCoordinatorConfig config;
    private final GroupContext cluster;

    GroupRequests(LocalGroupCoordinator coordinator, GroupCoordinatorConfig config, GroupContext cluster) {
        this.cluster = cluster;
        this.coordinator = coordinator;
        this.config = config;
    }

    public CompletableFuture<JoinGroupResponseData> join(RequestContext context, JoinGroupRequestData request) {
        var joined = new CompletableFuture<io.regent.kafka4.common.message.JoinGroupResponseData>();
        return on(
                        partitionOfNamed(request.groupId()),
                        (partition, here) -> partition.changeAsClassic(request.groupId(), here, groups -> {
                            requireSessionTimeout(request.sessionTimeoutMs());
                            var join = ClassicMessages.of(request);
                            partition.memory().admitMember(join, context);
                            var result = groups.classicGroupJoin(Relocated.context(context), join, joined, true);
                            Errors refusal = joined.isDone() && result.records().isEmpty()
                                    ? Errors.forCode(joined.join().errorCode())
                                    : Errors.NONE;
                            if (refusal == Errors.GROUP_MAX_SIZE_REACHED) {
                                // The state machine has removed the refused member, but does not check whether the
                                // others were waiting only for that one (KAFKA-21362).
                                return ShardInternals.maybeCompleteJoin(groups, request.groupId());
                            }
                            if (refusal == Errors.UNKNOWN_MEMBER_ID) {
                                // For an unknown member, the state machine drops an empty modern group and writes
                                // no tombstones. Throwing makes the writer revert that change.
                                throw Errors.UNKNOWN_MEMBER_ID.exception();
                            }
                            return result;
                        }))
                .exceptionallyCompose(failure -> joined.isDone() && Relocated.error(failure) == Errors.UNKNOWN_MEMBER_ID
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(failure))
                .thenCompose(accepted -> joined)
                .thenApply(ClassicMessages.to(JoinGroupResponseData::new))
                .exceptionally(failure -> new JoinGroupResponseData()
                        .setMemberId(request.memberId())
                        .setErrorCode(GroupErrors.of("JoinGroup", failure).code()));
    }

    private <T> CompletableFuture<T> change(
            String groupId, Function<GroupCoordinatorShard, CoordinatorResult<T, CoordinatorRecord>> request) {
        return on(partitionOfNamed(groupId), (partition, here) -> partition.changeAsClassic(groupId, here, request));
    }

    /**
     * Passes a request to its partition, and says whether the calling thread may run it. After a wait, the thread is no
     * longer the request's own.
     */
    private static <T> CompletableFuture<T> on(
            CompletableFuture<GroupPartition> found,
            BiFunction<GroupPartition, Boolean, CompletableFuture<T>> request) {
        boolean mayRunHere = found.isDone();
        return found.thenCompose(partition -> request.apply(partition, mayRunHere));
    }

    private void requireSessionTimeout(int timeoutMs) {
        if (timeoutMs < config.classicGroupMinSessionTimeoutMs()
                || timeoutMs > config.classicGroupMaxSessionTimeoutMs()) {
            throw Errors.INVALID_SESSION_TIMEOUT.exception();
        }
    }

    public CompletableFuture<SyncGroupResponseData> sync(RequestContext context, SyncGroupRequestData request) {
        var synced = new CompletableFuture<io.regent.kafka4.common.message.SyncGroupResponseData>();
        return change(
                        request.groupId(),
                        groups -> groups.classicGroupSync(
                                Relocated.context(context), ClassicMessages.of(request), synced))
                .thenCompose(accepted -> synced)
                .thenApply(ClassicMessages.to(SyncGroupResponseData::new))
                .exceptionally(failure -> new SyncGroupResponseData()
                        .setErrorCode(GroupErrors.ofSync(failure).code()));
    }

    /** While the groups are loading, heartbeats succeed, so that members stay in their groups. */
    public CompletableFuture<HeartbeatResponseData> heartbeat(RequestContext context, HeartbeatRequestData request) {
        return change(
                        request.groupId(),
                        groups -> groups.classicGroupHeartbeat(Relocated.context(context), ClassicMessages.of(request)))
                .thenApply(ClassicMessages.to(HeartbeatResponseData::new))
                .exceptionally(failure -> {
                    Errors error = GroupErrors.of("Heartbeat", failure);
                    return new HeartbeatResponseData()
                            .setErrorCode((error == Errors.COORDINATOR_LOAD_IN_PROGRESS ? Errors.NONE : error).code());
                });
    }

    public CompletableFuture<LeaveGroupResponseData> leave(RequestContext context, LeaveGroupRequestData request) {
        return change(
                        request.groupId(),
                        groups -> groups.classicGroupLeave(Relocated.context(context), ClassicMessages.of(request)))
                .thenApply(ClassicMessages.to(LeaveGroupResponseData::new))
                .exceptionally(failure -> {
                    Errors error = GroupErrors.of("LeaveGroup", failure);
                    return error == Errors.UNKNOWN_MEMBER_ID
                            ? new LeaveGroupResponseData().setMembers(unknownMembers(request))
                            : new LeaveGroupResponseData().setErrorCode(error.code());
                });
    }

    private static List<MemberResponse> unknownMembers(LeaveGroupRequestData request) {
        return request.members().stream()
                .map(member -> new MemberResponse()
                        .setMemberId(member.memberId())
                        .setGroupInstanceId(member.groupInstanceId())
                        .setErrorCode(Errors.UNKNOWN_MEMBER_ID.code()))
                .toList();
    }

    /**
     * The topics that a commit which arrives now is meant for. They may be deleted and created again while it waits.
     */
    public TopicSnapshot topics() {
        return cluster.topics();
    }

    public CompletableFuture<OffsetCommitResponseData> commit(RequestContext context, OffsetCommitRequestData request) {
        TopicSnapshot accepted = topics();
        return on(
                        partitionOf(request.groupId()),
                        (partition, here) -> partition.commit(here, groups -> {
                            if (request.generationIdOrMemberEpoch() < 0) {
                                partition.memory().admitGroup(request.groupId(), context);
                            }
                            var result = groups.commitOffset(
                                    Relocated.context(context), ClassicMessages.of(request, accepted));
                            partition.memory().admitOffsets(result.records(), context);
                            if (context.apiVersion() == COMMIT_WITH_TIMESTAMPS) {
                                ClassicMessages.keepTimestamps(request, result.records());
                            }
                            return result;
                        }))
                .thenApply(ClassicMessages::of)
                .exceptionally(failure -> OffsetCommitRequest.getErrorResponse(request, GroupErrors.ofCommit(failure)));
    }

    /**
     * Commits offsets in a transaction.
     *
     * @param accepted the {@link #topics} when the request arrived
     * @param guard shows that the transaction's coordinator knows of the group's partition
     */
    public CompletableFuture<TxnOffsetCommitResponseData> commitInTransaction(
            RequestContext context,
            TxnOffsetCommitRequestData request,
            TopicSnapshot accepted,
            VerificationGuard guard) {
        ProducerIdAndEpoch producer = new ProducerIdAndEpoch(request.producerId(), request.producerEpoch());
        return partitionOfNamed(request.groupId())
                .thenCompose(partition -> partition.commitInTransaction(
                        groups -> {
                            if (request.generationId() < 0) {
                                partition.memory().admitGroup(request.groupId(), context);
                            }
                            var result = groups.commitTransactionalOffset(
                                    Relocated.context(context), ClassicMessages.of(request, accepted));
                            partition.memory().admitOffsets(result.records(), context);
                            return result;
                        },
                        producer,
                        guard))
                .thenApply(ClassicMessages.to(TxnOffsetCommitResponseData::new))
                .exceptionally(
                        failure -> TxnOffsetCommitRequest.getErrorResponse(request, GroupErrors.ofCommit(failure)));
    }

    /**
     * Ends a producer's transaction in a partition of {@code __consumer_offsets}.
     *
     * @return an error that transaction coordinators know, once the marker is replicated
     */
    public CompletableFuture<Errors> endTransaction(
            int partition, ProducerIdAndEpoch producer, int coordinatorEpoch, TransactionResult result) {
        return coordinator
                .partition(partition)
                .map(groups -> groups.endTransaction(producer, coordinatorEpoch, result))
                .orElseGet(() -> CompletableFuture.failedFuture(Errors.NOT_COORDINATOR.exception()))
                .handle((done, failure) -> failure == null ? Errors.NONE : GroupErrors.ofMarker(failure));
    }

    /** Reads the offsets of a group: all of them if the request names no topics. */
    public CompletableFuture<OffsetFetchResponseGroup> fetch(OffsetFetchRequestGroup request, boolean requireStable) {
        return on(
                        partitionOf(request.groupId()),
                        (partition, here) -> partition.offsets(here, ClassicMessages.of(request), requireStable))
                .thenApply(ClassicMessages::of)
                .exceptionally(failure -> new OffsetFetchResponseGroup()
                        .setGroupId(request.groupId())
                        .setErrorCode(GroupErrors.of("OffsetFetch", failure).code()));
    }

    public CompletableFuture<OffsetDeleteResponseData> deleteOffsets(
            RequestContext context, OffsetDeleteRequestData request) {
        return partitionOfNamed(request.groupId())
                .thenCompose(partition -> partition.deleteOffsets(context, ClassicMessages.piecesOf(request)))
                .thenApply(ClassicMessages::joined)
                .exceptionally(failure -> new OffsetDeleteResponseData()
                        .setErrorCode(GroupErrors.of("OffsetDelete", failure).code()));
    }

    /** Lists the groups of all loaded partitions; the error code is set if some are not loaded. */
    public CompletableFuture<ListGroupsResponseData> list(ListGroupsRequestData request) {
        if (!coordinator.isActive()) {
            return CompletableFuture.completedFuture(
                    new ListGroupsResponseData().setErrorCode(Errors.COORDINATOR_NOT_AVAILABLE.code()));
        }
        List<CompletableFuture<ListGroupsResponseData>> lists = coordinator.partitions().stream()
                .map(partition -> partition
                        .read(
                                true,
                                groups -> new ListGroupsResponseData()
                                        .setGroups(groups
                                                .listGroups(
                                                        orEmpty(request.statesFilter()),
                                                        orEmpty(request.typesFilter()),
                                                        GroupPartition.LATEST)
                                                .stream()
                                                .map(ClassicMessages::of)
                                                .toList()))
                        .exceptionally(failure -> new ListGroupsResponseData()
                                .setErrorCode(
                                        GroupErrors.of("ListGroups", failure).code())))
                .toList();
        return CompletableFuture.allOf(lists.toArray(CompletableFuture[]::new)).thenApply(done -> {
            ListGroupsResponseData all = new ListGroupsResponseData();
            lists.stream().map(CompletableFuture::join).forEach(list -> {
                all.groups().addAll(list.groups());
                if (list.errorCode() != Errors.NOT_COORDINATOR.code() && list.errorCode() != Errors.NONE.code()) {
                    all.setErrorCode(list.errorCode());
                }
            });
            return all;
        });
    }

    private static List<String> orEmpty(List<String> filter) {
        return filter == null ? List.of() : filter;
    }

    public CompletableFuture<List<DescribedGroup>> describe(RequestContext context, List<String> groupIds) {
        return each(
                groupIds,
                id -> on(
                                partitionOf(id),
                                (partition, here) -> partition.read(
                                        here,
                                        groups -> groups.describeGroups(
                                                        Relocated.context(context), List.of(id), GroupPartition.LATEST)
                                                .get(0)))
                        .thenApply(ClassicMessages.to(DescribedGroup::new))
                        .thenApply(GroupRequests::withoutOutdatedAssignments)
                        .exceptionally(failure -> DescribeGroupsRequest.getErrorDescribedGroupList(
                                        List.of(id), GroupErrors.of("DescribeGroups", failure))
                                .get(0)));
    }

    /** During a rebalance, members may have given up what they were assigned. */
    private static DescribedGroup withoutOutdatedAssignments(DescribedGroup group) {
        if (!group.groupState().equals(ClassicGroupState.STABLE.toString())) {
            group.members().forEach(member -> member.setMemberAssignment(new byte[0]));
        }
        return group;
    }

    public CompletableFuture<DeletableGroupResultCollection> delete(RequestContext context, List<String> groupIds) {
        return each(
                        groupIds,
                        id -> partitionOf(id)
                                .thenCompose(partition -> partition.deleteGroup(context, id))
                                .thenApply(ClassicMessages.to(DeletableGroupResult::new))
                                .exceptionally(failure -> new DeletableGroupResult()
                                        .setGroupId(id)
                                        .setErrorCode(GroupErrors.of("DeleteGroups", failure)
                                                .code())))
                .thenApply(results -> new DeletableGroupResultCollection(results.iterator()));
    }

    static <T> CompletableFuture<List<T>> each(List<String> groupIds, Function<String, CompletableFuture<T>> request) {
        List<CompletableFuture<T>> results = groupIds.stream().map(request).toList();
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(done -> results.stream().map(CompletableFuture::join).toList());
    }

    /** The partition of a group that may have members, and therefore must have a name. */
    CompletableFuture<GroupPartition> partitionOfNamed(String groupId) {
        return groupId != null && groupId.isEmpty()
                ? CompletableFuture.failedFuture(Errors.INVALID_GROUP_ID.exception())
                : partitionOf(groupId);
    }

    /** The partition of any group; the group with the empty name can only have offsets. */
    CompletableFuture<GroupPartition> partitionOf(String groupId) {
        if (groupId == null) {
            return CompletableFuture.failedFuture(Errors.INVALID_GROUP_ID.exception());
        }
        try {
            return coordinator
                    .awaitPartition(partitionFor(groupId))
                    .thenApply(partition -> partition.orElseThrow(Errors.NOT_COORDINATOR::exception));
        } catch (ApiException unavailable) {
            return CompletableFuture.failedFuture(unavailable);
        }
    }

    /**
     * The partition of {@code __consumer_offsets} that a group belongs to.
     *
     * @throws org.apache.kafka.common.errors.CoordinatorNotAvailableException before the coordinator starts and after
     *     it closes
     */
    public int partitionFor(String groupId) {
        return coordinator.partitionFor(groupId);
    }

    /** The topic configuration with which {@code __consumer_offsets} is created. */
    public Properties topicConfigs() {
        Properties configs = new Properties();
        configs.put(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_COMPACT);
        configs.put(TopicConfig.COMPRESSION_TYPE_CONFIG, BrokerCompressionType.PRODUCER.name);
        configs.put(TopicConfig.SEGMENT_BYTES_CONFIG, String.valueOf(config.offsetsTopicSegmentBytes()));
        return configs;
    }

    /** The assignors that members of consumer groups may ask for. */
    Set<String> assignorNames() {
        return coordinator.assignorNames();
    }
}
