package io.regent.broker.group;

import static io.regent.broker.group.LocalGroupCoordinatorTest.context;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.MoreExecutors;
import com.yammer.metrics.core.MetricsRegistry;
import io.regent.broker.budget.StateBudget;
import io.regent.broker.group.convert.GroupErrors;
import io.regent.broker.group.convert.Relocated;
import io.regent.broker.group.events.GroupEvents;
import io.regent.broker.group.metrics.GroupMetrics;
import io.regent.broker.group.metrics.RuntimeMetrics;
import io.regent.broker.group.records.GroupLog;
import io.regent.broker.group.settings.GroupKeys;
import io.regent.broker.group.settings.GroupSettings;
import io.regent.broker.group.topics.GroupTopics;
import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.FakeTime;
import io.regent.broker.log.PartitionLog;
import io.regent.kafka4.common.Uuid;
import io.regent.kafka4.common.message.JoinGroupRequestData;
import io.regent.kafka4.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import io.regent.kafka4.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import io.regent.kafka4.common.message.JoinGroupResponseData;
import io.regent.kafka4.common.message.LeaveGroupRequestData;
import io.regent.kafka4.common.message.LeaveGroupRequestData.MemberIdentity;
import io.regent.kafka4.common.message.OffsetCommitRequestData;
import io.regent.kafka4.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import io.regent.kafka4.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import io.regent.kafka4.common.message.OffsetDeleteRequestData;
import io.regent.kafka4.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import io.regent.kafka4.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import io.regent.kafka4.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import io.regent.kafka4.common.message.SyncGroupRequestData;
import io.regent.kafka4.common.message.SyncGroupResponseData;
import io.regent.kafka4.common.message.TxnOffsetCommitRequestData;
import io.regent.kafka4.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import io.regent.kafka4.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;

/**
 * The groups of one partition on a real log, run by the test's thread. The test decides when writes are replicated,
 * when time passes and when the clean-up runs. Requests return the error that a client gets.
 */
public final class SteppedGroups implements AutoCloseable {
    static final TopicPartition ID = new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, 0);
    static final String TOPIC = "events";
    static final long RETENTION_MS = 60_000;
    static final int COMMIT_TIMEOUT_MS = 4_321;
    private static final long CLEAN_UP_MS = 12_345;

    public final FakeTime time = new FakeTime(1_700_000_000_000L);
    public final Metrics metrics = new Metrics(time);

    /** How far the later of the two clocks is ahead of {@link #time}. */
    long clockGapMs;

    final LoggedPartitions partitions;
    final FakeTopics topics = new FakeTopics();
    final StateBudget budget;
    private final Deque<GroupEvents.Event> events = new ArrayDeque<>();
    private final List<TimerTask> timeouts = new ArrayList<>();
    final GroupPartition.Environment environment;
    private GroupPartition groups;
    private int epoch;
    private boolean eventsWait;

    public SteppedGroups(Path dir) {
        this(dir, Map.of());
    }

    public SteppedGroups(Path dir, Map<String, String> logSettings) {
        this(dir, logSettings, Map.of());
    }

    public SteppedGroups(Path dir, Map<String, String> logSettings, Map<String, String> brokerSettings) {
        partitions = new LoggedPartitions(dir, logSettings);
        partitions.replicating = false;
        Map<String, String> settings = new HashMap<>(Map.of(
                "offsets.retention.minutes",
                "1",
                "offsets.retention.check.interval.ms",
                "" + CLEAN_UP_MS,
                "group.consumer.assignment.interval.ms",
                "0"));
        settings.putAll(brokerSettings);
        GroupSettings groupSettings = LoggedPartitions.settings(dir, COMMIT_TIMEOUT_MS, settings);
        budget = GroupMemory.newBudget(groupSettings.broker().getLong(GroupKeys.MAX_BYTES));
        environment = new GroupPartition.Environment(
                groupSettings.runtime(),
                groupSettings.broker().getShort("offsets.commit.required.acks"),
                partitions,
                new Events(),
                new Timeouts(),
                FakeClocks.of(time::milliseconds, () -> time.milliseconds() + clockGapMs),
                new GroupMetrics(new MetricsRegistry(), metrics),
                new RuntimeMetrics(metrics, time),
                groupSettings,
                topics,
                new GroupTopics(topics),
                budget,
                ClassicMemory.newBudget(0),
                MoreExecutors.newDirectExecutorService());
        topics.addListener(() -> groups.topicsChanged());
        elect();
        load();
    }

    /** This broker leads in a new epoch, and has not loaded the groups yet. */
    void elect() {
        partitions.lead(ID, ++epoch);
        groups = new GroupPartition(ID, epoch, environment);
    }

    void load() {
        try {
            new GroupRecordLoader(partitions::leaderLog, LoggedPartitions.NO_STANDBY, groups, 4_096).load();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        groups.loaded();
    }

    void resign() {
        partitions.loseLeadership(ID);
        groups.resign();
    }

    /** Continues with the groups that a new coordinator loads from the log. */
    void reload() {
        resign();
        elect();
        load();
    }

    GroupSettings settings() {
        return environment.settings();
    }

    GroupPartition partition() {
        return groups;
    }

    PartitionLog log() {
        return partitions.log(ID);
    }

    /** Writes records that the groups in memory do not get, as another coordinator does. */
    void write(CoordinatorRecord... records) {
        new GroupLog(ID, epoch, partitions, Compression.NONE, environment.runtimeMetrics(), environment.clock())
                .append(List.of(records), (short) 1);
    }

    public void replicate() {
        partitions.replicate(ID);
    }

    /** Events that are submitted by the steps run after the last of them, as on a busy thread. */
    void whileEventsWait(Runnable steps) {
        eventsWait = true;
        steps.run();
        runEvents();
    }

    private void runEvents() {
        eventsWait = true;
        while (!events.isEmpty()) {
            events.poll().run();
        }
        eventsWait = false;
    }

    /** Releases what cancelled timeouts refer to, as a real timer does. No earlier timeout can expire afterwards. */
    void forgetTimeouts() {
        timeouts.clear();
    }

    void cleanUp() {
        assertThat(expire(CLEAN_UP_MS)).as("clean-ups").isPositive();
    }

    /** Runs the timeouts with this delay; the groups ignore those that they have cancelled. @return how many */
    int expire(long delayMs) {
        List<TimerTask> due =
                timeouts.stream().filter(task -> task.delayMs == delayMs).toList();
        timeouts.removeAll(due);
        due.forEach(TimerTask::run);
        return due.size();
    }

    public CompletableFuture<Errors> commit(String group, int partition, long offset) {
        return commit(group, IntStream.of(partition), offset);
    }

    public CompletableFuture<Errors> commit(String group, IntStream indexes, long offset) {
        var request = new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setTopicId(topicId())
                        .setName(TOPIC)
                        .setPartitions(indexes.mapToObj(index -> new OffsetCommitRequestPartition()
                                        .setPartitionIndex(index)
                                        .setCommittedOffset(offset))
                                .toList())));
        return errorOf(
                groups.commit(
                        false, shard -> shard.commitOffset(Relocated.context(context(ApiKeys.OFFSET_COMMIT)), request)),
                GroupErrors::ofCommit);
    }

    CompletableFuture<Errors> commitInTransaction(long producerId, String group, int partition, long offset) {
        var request = new TxnOffsetCommitRequestData()
                .setGroupId(group)
                .setProducerId(producerId)
                .setTopics(List.of(new TxnOffsetCommitRequestTopic()
                        .setTopicId(topicId())
                        .setName(TOPIC)
                        .setPartitions(List.of(new TxnOffsetCommitRequestPartition()
                                .setPartitionIndex(partition)
                                .setCommittedOffset(offset)))));
        return errorOf(
                groups.commitInTransaction(
                        shard -> shard.commitTransactionalOffset(
                                Relocated.context(context(ApiKeys.TXN_OFFSET_COMMIT)), request),
                        new ProducerIdAndEpoch(producerId, (short) 0),
                        partitions.verify(ID, producerId)),
                GroupErrors::ofCommit);
    }

    private Uuid topicId() {
        return topics.topics()
                .topic(TOPIC)
                .map(topic -> Relocated.id(topic.id()))
                .orElse(Uuid.ZERO_UUID);
    }

    CompletableFuture<Errors> end(long producerId, TransactionResult result) {
        return errorOf(
                groups.endTransaction(new ProducerIdAndEpoch(producerId, (short) 0), 1, result), GroupErrors::ofMarker);
    }

    private static CompletableFuture<Errors> errorOf(CompletableFuture<?> response, Function<Throwable, Errors> error) {
        return response.handle((done, failure) -> failure == null ? Errors.NONE : error.apply(failure));
    }

    /** A new static member joins. It completes at once unless it has to wait for other members or for replication. */
    CompletableFuture<JoinGroupResponseData> join(String group, String instance) {
        var protocols = new JoinGroupRequestProtocolCollection();
        protocols.add(new JoinGroupRequestProtocol()
                .setName("range")
                .setMetadata(ConsumerProtocol.serializeSubscription(new Subscription(List.of("other")))
                        .array()));
        var request = new JoinGroupRequestData()
                .setGroupId(group)
                .setGroupInstanceId(instance)
                .setSessionTimeoutMs(30_000)
                .setRebalanceTimeoutMs(30_000)
                .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                .setProtocols(protocols);
        CompletableFuture<JoinGroupResponseData> response = new CompletableFuture<>();
        var _ = groups.changeAsClassic(
                        group,
                        false,
                        shard -> shard.classicGroupJoin(
                                Relocated.context(context(ApiKeys.JOIN_GROUP)), request, response, true))
                .exceptionally(failure -> {
                    response.complete(new JoinGroupResponseData()
                            .setErrorCode(GroupErrors.of("JoinGroup", failure).code()));
                    return null;
                });
        // group.initial.rebalance.delay.ms
        expire(0);
        return response;
    }

    CompletableFuture<Errors> sync(String group, JoinGroupResponseData member) {
        var request = new SyncGroupRequestData()
                .setGroupId(group)
                .setMemberId(member.memberId())
                .setGenerationId(member.generationId());
        CompletableFuture<SyncGroupResponseData> response = new CompletableFuture<>();
        return groups.changeAsClassic(
                        group,
                        false,
                        shard -> shard.classicGroupSync(
                                Relocated.context(context(ApiKeys.SYNC_GROUP)), request, response))
                .thenCompose(accepted -> response)
                .handle((synced, failure) ->
                        failure == null ? Errors.forCode(synced.errorCode()) : GroupErrors.ofSync(failure));
    }

    void leave(String group, JoinGroupResponseData member) {
        var request = new LeaveGroupRequestData()
                .setGroupId(group)
                .setMembers(List.of(new MemberIdentity().setMemberId(member.memberId())));
        now(groups.changeAsClassic(
                group,
                false,
                shard -> shard.classicGroupLeave(Relocated.context(context(ApiKeys.LEAVE_GROUP)), request)));
    }

    Errors deleteGroup(String group) {
        return Errors.forCode(
                now(groups.deleteGroup(context(ApiKeys.DELETE_GROUPS), group)).errorCode());
    }

    Errors deleteOffset(String group, int partition) {
        var request = new OffsetDeleteRequestData().setGroupId(group);
        request.topics()
                .add(new OffsetDeleteRequestTopic()
                        .setName(TOPIC)
                        .setPartitions(List.of(new OffsetDeleteRequestPartition().setPartitionIndex(partition))));
        return now(errorOf(
                groups.deleteOffsets(context(ApiKeys.OFFSET_DELETE), List.of(request)),
                failure -> GroupErrors.of("OffsetDelete", failure)));
    }

    void deletePartition(int partition) {
        groups.partitionsDeleted(
                Set.of(DeletedTopicOffsets.Deletion.of(new TopicPartition(TOPIC, partition), topics.topics())));
    }

    /** The committed offsets of the group, by partition. */
    Map<Integer, Long> offsets(String group) {
        var all = new OffsetFetchRequestGroup().setGroupId(group).setTopics(null);
        Map<Integer, Long> offsets = new HashMap<>();
        now(groups.offsets(false, all, false)).topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .forEach(offset -> offsets.put(offset.partitionIndex(), offset.committedOffset()));
        return offsets;
    }

    /** The state of each group, by its id. */
    Map<String, String> states() {
        Map<String, String> states = new HashMap<>();
        now(groups.read(shard -> shard.listGroups(List.of(), List.of(), GroupPartition.LATEST)))
                .forEach(group -> states.put(group.groupId(), group.groupState()));
        return states;
    }

    /** The result of a future that must be complete. */
    static <T> T now(CompletableFuture<T> result) {
        assertThat(result).isDone();
        return result.join();
    }

    @Override
    public void close() throws Exception {
        partitions.close();
    }

    private final class Events implements GroupEvents.Processor {
        @Override
        public void submit(GroupEvents.Event event, boolean mayRunHere) {
            events.add(event);
            if (!eventsWait) {
                runEvents();
            }
        }
    }

    private final class Timeouts implements Timer {
        @Override
        public void add(TimerTask task) {
            timeouts.add(task);
        }

        @Override
        public boolean advanceClock(long timeoutMs) {
            return false;
        }

        @Override
        public int size() {
            return timeouts.size();
        }

        @Override
        public void close() {}
    }
}
