package io.regent.broker.group;

import static io.regent.broker.group.LocalGroupCoordinatorTest.context;
import static io.regent.broker.group.SteppedGroups.TOPIC;
import static io.regent.broker.group.SteppedGroups.now;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.regent.broker.group.convert.GroupErrors;
import io.regent.broker.group.convert.Relocated;
import io.regent.broker.log.LogScan;
import io.regent.kafka4.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import io.regent.kafka4.common.message.ConsumerGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.ConsumerGroupHeartbeatResponseData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.group.GroupCoordinatorRecordHelpers;
import io.regent.kafka4.coordinator.group.GroupCoordinatorRecordSerde;
import io.regent.kafka4.coordinator.group.generated.GroupMetadataKey;
import io.regent.kafka4.coordinator.group.generated.GroupMetadataValue;
import io.regent.kafka4.coordinator.group.modern.consumer.ResolvedRegularExpression;
import io.regent.kafka4.server.common.ApiMessageAndVersion;
import io.regent.metadata.Feature;
import io.regent.metadata.RetirementReport;
import io.regent.metadata.znode.GroupConfigZnode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the runtime writes, replicates and loads groups of the consumer protocol. */
class ModernGroupsTest {
    private static final String GROUP = "g";
    private static final Uuid TOPIC_ID = new Uuid(7, 7);
    private static final int SESSION_TIMEOUT_MS = 45_000;
    private static final int LEAVE_EPOCH = -1;

    @TempDir
    Path dir;

    @AutoClose
    private SteppedGroups groups;

    @BeforeEach
    void start() {
        groups = new SteppedGroups(dir.resolve("first"));
        announce(2, 1, 2);
    }

    @Test
    void aMemberLearnsItsAssignmentOnlyWhenThatIsReplicated() {
        var joined = heartbeat(joining(GROUP, "a"));
        assertThat(joined).isNotDone();
        groups.replicate();
        assertThat(partitionsOf(now(joined))).containsExactly(0, 1);
    }

    @Test
    void aStableGroupDoesNotWaitForTheRecordsOfAnother() {
        int epoch = join(GROUP, "a").memberEpoch();
        var other = heartbeat(joining("other", "b"));

        assertThat(now(heartbeat(of(GROUP, "a", epoch))).memberEpoch()).isEqualTo(epoch);
        groups.expire(SteppedGroups.COMMIT_TIMEOUT_MS);
        assertThat(errorOf(other)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
    }

    @Test
    void aNewCoordinatorWaitsForLoadedRecordsThatAreNotReplicated() {
        int epoch = join(GROUP, "a").memberEpoch();
        var refused = heartbeat(joining("other", "b"));
        groups.reload();
        assertThat(errorOf(refused)).isEqualTo(Errors.NOT_COORDINATOR);

        var loaded = heartbeat(of("other", "b", epoch));
        assertThat(now(heartbeat(of(GROUP, "a", epoch))).memberEpoch()).isEqualTo(epoch);
        assertThat(loaded).isNotDone();
        groups.replicate();
        assertThat(now(loaded).memberEpoch()).isEqualTo(epoch);
    }

    @Test
    void theAssignmentFollowsTheTopicButNotTheDeathOfABroker() {
        int epoch = join(GROUP, "a").memberEpoch();
        announce(2, 1);
        assertThat(now(heartbeat(of(GROUP, "a", epoch))).memberEpoch()).isEqualTo(epoch);

        announce(3, 1);
        assertThat(partitionsOf(replicated(heartbeat(of(GROUP, "a", epoch))))).containsExactly(0, 1, 2);
    }

    @Test
    void aPluginThatWasCompiledAgainstKafkaAssigns() throws Exception {
        restartWith(Map.of(
                "group.consumer.assignors", OnePartitionAssignor.class.getName() + ",range", "one.partition", "1"));
        assertThat(partitionsOf(join(GROUP, "a"))).containsExactly(1);
        assertThat(partitionsOf(replicated(heartbeat(joining("other", "b").setServerAssignor("range")))))
                .containsExactly(0, 1);
    }

    @Test
    void aGroupsOverrideReachesOnlyItsMembers() {
        groups.settings().configure(GroupConfigZnode.name("a/b"), Map.of("consumer.heartbeat.interval.ms", " 7000"));
        assertThat(join("a/b", "a").heartbeatIntervalMs()).isEqualTo(7_000);
        assertThat(join("a%2Fb", "a").heartbeatIntervalMs()).isEqualTo(5_000);
    }

    @Test
    void theMetricsFollowChangesLoadsAndResignations() {
        join(GROUP, "a");
        replicated(groups.commit("simple", 0, 1));
        groups.expire(GroupCounter.DELAY_MS);
        Set<String> counts = Set.of(
                "group-count{protocol=classic}",
                "group-count{protocol=consumer}",
                "classic-group-count{state=Empty}",
                "consumer-group-count{state=Stable}",
                "offset-count{}");
        assertThat(metricsThatAreOne()).containsAll(counts);
        groups.reload();
        assertThat(metricsThatAreOne()).containsAll(counts);
        groups.resign();
        assertThat(metricsThatAreOne()).containsOnly("offset-commit-count{}", "consumer-group-rebalance-count{}");
    }

    private List<String> metricsThatAreOne() {
        return groups.metrics.metrics().values().stream()
                .filter(metric -> !metric.metricName().name().equals("background-thread-idle-ratio-avg"))
                .filter(metric -> ((Number) metric.metricValue()).doubleValue() == 1)
                .map(metric -> metric.metricName().name() + metric.metricName().tags())
                .toList();
    }

    private void restartWith(Map<String, String> settings) throws Exception {
        groups.close();
        groups = new SteppedGroups(dir.resolve("second"), Map.of(), settings);
        announce(2, 1, 2);
    }

    @Test
    void aRegularExpressionIsMatchedInTheBackground() {
        int epoch = replicated(heartbeat(
                        joining(GROUP, "a").setSubscribedTopicNames(List.of()).setSubscribedTopicRegex("ev.*")))
                .memberEpoch();
        assertThat(partitionsOf(replicated(heartbeat(of(GROUP, "a", epoch))))).containsExactly(0, 1);
    }

    @Test
    void aStartingBrokerLoadsUntilAllAssignedPartitionsAreAnnounced() throws Exception {
        int epoch = join(GROUP, "a").memberEpoch();
        startAnotherBrokerWith(log());
        assertThat(errorOf(heartbeat(of(GROUP, "a", epoch)))).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        announce(1, 1, 2);
        assertThat(errorOf(heartbeat(of(GROUP, "a", epoch)))).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);

        announce(2, 1, 2);

        assertThat(now(heartbeat(of(GROUP, "a", epoch))).memberEpoch()).isEqualTo(epoch);
    }

    @Test
    void retirementNamesGroupsWithMembersAndLeavesThemAlone() {
        join(GROUP, "a");
        assertThat(now(retirement().step())).isEqualTo(new RetirementReport(0, new TreeMap<>(), List.of(GROUP)));
        assertThat(describe().members()).hasSize(1);
    }

    @Test
    void retirementKeepsOnlyTheOffsetsAndIsReportedWhenReplicatedAlsoAfterAFailover() {
        replicated(heartbeat(joining(GROUP, "a").setSubscribedTopicRegex("ev.*")));
        replicated(heartbeat(of(GROUP, "a", LEAVE_EPOCH)));
        groups.write(GroupCoordinatorRecordHelpers.newConsumerGroupRegularExpressionRecord(
                GROUP, "unused.*", ResolvedRegularExpression.EMPTY));
        groups.reload();
        streamsHeartbeat("app", 0);
        streamsHeartbeat("app", LEAVE_EPOCH);
        replicated(groups.commit(GROUP, 0, 7));
        replicated(groups.commit("app", 1, 8));
        groups.time.sleep(2 * SteppedGroups.RETENTION_MS);

        assertThat(retirement().step()).isNotDone();
        assertThat(groups.budget.usedBytes())
                .as("the size of live modern records")
                .hasValue(0);
        groups.reload();
        GroupRetirement next = retirement();
        assertThat(now(next.step()).retired()).isEmpty();
        groups.replicate();

        assertThat(now(next.step()).retired()).containsOnlyKeys(0);
        groups.cleanUp();
        assertThat(groups.offsets(GROUP)).isEqualTo(Map.of(0, 7L));
        assertThat(groups.offsets("app")).isEqualTo(Map.of(1, 8L));
    }

    private GroupRetirement retirement() {
        return new GroupRetirement(
                0, List.of(Feature.values()), () -> Map.of(groups.partition(), 1), groups.partitions, groups.time);
    }

    private void streamsHeartbeat(String group, int epoch) {
        var request = new StreamsGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("s")
                .setMemberEpoch(epoch)
                .setProcessId("p")
                .setRebalanceTimeoutMs(30_000)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setTopology(new StreamsGroupHeartbeatRequestData.Topology()
                        .setSubtopologies(List.of(new StreamsGroupHeartbeatRequestData.Subtopology()
                                .setSubtopologyId("0")
                                .setSourceTopics(List.of(SteppedGroups.TOPIC)))));
        replicated(groups.partition()
                .change(
                        group,
                        shard -> shard.streamsGroupHeartbeat(
                                Relocated.context(context(ApiKeys.CONSUMER_GROUP_HEARTBEAT)), request)));
    }

    @Test
    void aDowngradeThatTheLogRefusesLeavesTheGroupAsItWas() {
        upgradeClassicGroup();
        groups.partitions.loseLeadership(SteppedGroups.ID);

        assertThat(errorOf(heartbeat(of(GROUP, "a", LEAVE_EPOCH)))).isEqualTo(Errors.NOT_COORDINATOR);

        assertThat(describe().members()).hasSize(2);
    }

    @Test
    void aMemberWhoseLeaveTheLogRefusesStillTimesOut() {
        join(GROUP, "a");
        groups.partitions.tooFewInSync = true;
        assertThat(errorOf(heartbeat(of(GROUP, "a", LEAVE_EPOCH)))).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        groups.partitions.tooFewInSync = false;
        groups.expire(SESSION_TIMEOUT_MS);
        assertThat(describe().members()).isEmpty();
    }

    @Test
    void anAssignmentWaitsForFollowersEvenIfCommitsDoNot() throws Exception {
        restartWith(Map.of("offsets.commit.required.acks", "1"));
        var joined = heartbeat(joining(GROUP, "a"));
        assertThat(now(groups.commit("simple", 0, 1))).isEqualTo(Errors.NONE);
        assertThat(joined).isNotDone();
        assertThat(partitionsOf(replicated(joined))).containsExactly(0, 1);
    }

    @Test
    void aFullBudgetLetsAStaticMemberReturnWithOtherSettings() {
        replicated(heartbeat(joining(GROUP, "a").setInstanceId("static")));
        replicated(heartbeat(of(GROUP, "a", -2).setInstanceId("static")));
        groups.budget.usedBytes().addAndGet(groups.budget.maxBytes());
        var returned = heartbeat(joining(GROUP, "b").setInstanceId("static").setRebalanceTimeoutMs(1_234));
        assertThat(partitionsOf(replicated(returned))).containsExactly(0, 1);
    }

    @Test
    void aStartingBrokerLoadsUntilThePartitionsOfAllTasksAreAnnounced() throws Exception {
        var topology = new StreamsGroupHeartbeatRequestData.Topology()
                .setSubtopologies(List.of(new StreamsGroupHeartbeatRequestData.Subtopology()
                        .setSubtopologyId("0")
                        .setSourceTopics(List.of(TOPIC))));
        var joining = new StreamsGroupHeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId("a")
                .setProcessId("p")
                .setRebalanceTimeoutMs(60_000)
                .setTopology(topology)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of());
        restartWith(Map.of("group.streams.initial.rebalance.delay.ms", "0"));
        replicated(groups.partition()
                .change(
                        GROUP,
                        shard -> shard.streamsGroupHeartbeat(
                                Relocated.context(context(ApiKeys.CONSUMER_GROUP_HEARTBEAT)), joining)));
        startAnotherBrokerWith(log());
        announce(1, 1, 2);
        assertThat(groups.partition().read(shard -> true)).isCompletedExceptionally();
        announce(2, 1, 2);
        assertThat(groups.states()).containsEntry(GROUP, "Stable");
        assertThat(metricsThatAreOne()).contains("streams-group-count{state=Stable}");
    }

    @Test
    void aTimeoutAfterARefusedDowngradeCompletesIt() {
        upgradeClassicGroup();
        groups.partitions.tooFewInSync = true;
        groups.expire(SESSION_TIMEOUT_MS);
        assertThat(describe().members()).hasSize(2);
        groups.partitions.tooFewInSync = false;
        groups.expire(GroupTimers.RETRY_BACKOFF_MS);
        assertThat(groups.states()).containsEntry(GROUP, "PreparingRebalance");
        assertThat(groups.budget.usedBytes()).hasValue(0);
    }

    /** The loader has read the log up to some point when the cleaner compacts the rest. */
    @Test
    void aLoadThatOverlapsCompactionGivesTheSameGroup() throws Exception {
        replicated(groups.commit(GROUP, 0, 42));
        upgradeClassicGroup();
        replicated(heartbeat(of(GROUP, "a", LEAVE_EPOCH)));
        join(GROUP, "b");
        DescribedGroup expected = describe();
        List<CoordinatorRecord> all = log();
        List<?> keys = Lists.transform(all, CoordinatorRecord::key);
        for (int read : IntStream.range(0, all.size()).toArray()) {
            startAnotherBrokerWith(IntStream.range(0, all.size())
                    .filter(i -> i < read || keys.lastIndexOf(keys.get(i)) == i)
                    .mapToObj(all::get)
                    .toList());
            announce(2, 1, 2);
            assertThat(describe().members())
                    .as("after %d records", read)
                    .hasSize(2)
                    .hasSameElementsAs(expected.members());
            assertThat(describe().groupEpoch()).isEqualTo(expected.groupEpoch());
            assertThat(groups.offsets(GROUP)).isEqualTo(Map.of(0, 42L));
        }
    }

    @Test
    void recordsThatAnOlderBrokerHasSupersededAreDeleted() throws IOException {
        join(GROUP, "a");
        groups.write(CoordinatorRecord.record(
                new GroupMetadataKey().setGroup(GROUP),
                new ApiMessageAndVersion(new GroupMetadataValue().setProtocolType("consumer"), (short) 3)));

        groups.reload();

        assertThat(groups.states()).isEqualTo(Map.of(GROUP, "Empty"));
        assertThat(log().stream()
                        .collect(Collectors.toMap(CoordinatorRecord::key, each -> each, (first, last) -> last))
                        .values())
                .filteredOn(each -> each.value() != null)
                .extracting(CoordinatorRecord::key)
                .containsExactly(new GroupMetadataKey().setGroup(GROUP));
    }

    @Test
    void anEmptyGroupExpiresUnlessACommitIsBeingReplicated() {
        for (String group : List.of(GROUP, "unused")) {
            join(group, "a");
            replicated(heartbeat(of(group, "a", LEAVE_EPOCH)));
        }
        var commit = groups.commit(GROUP, 0, 1);

        groups.cleanUp();

        assertThat(groups.states()).containsOnlyKeys(GROUP);
        assertThat(replicated(commit)).isEqualTo(Errors.NONE);
    }

    @Test
    void aFullBudgetRefusesNewMembersAndLetsOthersLeave() {
        join(GROUP, "a");
        groups.budget.usedBytes().addAndGet(groups.budget.maxBytes());

        assertThat(errorOf(heartbeat(joining(GROUP, "b")))).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
        replicated(heartbeat(of(GROUP, "a", LEAVE_EPOCH)));
        assertThat(groups.deleteGroup(GROUP)).isEqualTo(Errors.NONE);
        assertThat(groups.budget.usedBytes()).hasValue(groups.budget.maxBytes());
    }

    @Test
    void classicGroupsWriteOnlyWhatOldBrokersRead() throws IOException {
        replicated(groups.commit(GROUP, 0, 1));
        replicated(groups.commitInTransaction(5, GROUP, 1, 1));
        replicated(groups.sync(GROUP, now(groups.join(GROUP, "classic"))));

        assertThat(log())
                .extracting(each -> each.key().apiKey() + ":" + each.value().version())
                .containsOnly("1:3", "2:3");
    }

    private void upgradeClassicGroup() {
        replicated(groups.sync(GROUP, now(groups.join(GROUP, "classic"))));
        join(GROUP, "a");
    }

    private void startAnotherBrokerWith(List<CoordinatorRecord> log) throws Exception {
        groups.close();
        groups = new SteppedGroups(Files.createTempDirectory(dir, "broker"));
        groups.write(log.toArray(CoordinatorRecord[]::new));
        groups.replicate();
        groups.reload();
    }

    private List<CoordinatorRecord> log() throws IOException {
        List<CoordinatorRecord> all = new ArrayList<>();
        new LogScan(groups::log, 1 << 20)
                .next()
                .records()
                .forEach(each -> all.add(new GroupCoordinatorRecordSerde().deserialize(each.key(), each.value())));
        return all;
    }

    private void announce(int partitions, int... live) {
        groups.topics.announce(TOPIC, TOPIC_ID, partitions, live);
        groups.expire(GroupPartition.TOPICS_CHECK_MS);
    }

    private static ConsumerGroupHeartbeatRequestData of(String group, String member, int epoch) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setMemberEpoch(epoch);
    }

    private static ConsumerGroupHeartbeatRequestData joining(String group, String member) {
        return of(group, member, 0)
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(List.of(TOPIC))
                .setTopicPartitions(List.of());
    }

    private ConsumerGroupHeartbeatResponseData join(String group, String member) {
        return replicated(heartbeat(joining(group, member)));
    }

    private CompletableFuture<ConsumerGroupHeartbeatResponseData> heartbeat(ConsumerGroupHeartbeatRequestData request) {
        return groups.partition()
                .change(
                        request.groupId(),
                        shard -> shard.consumerGroupHeartbeat(
                                Relocated.context(context(ApiKeys.CONSUMER_GROUP_HEARTBEAT)), request));
    }

    private DescribedGroup describe() {
        return now(groups.partition().read(shard -> shard.consumerGroupDescribe(List.of(GROUP), GroupPartition.LATEST)))
                .getFirst();
    }

    private <T> T replicated(CompletableFuture<T> response) {
        groups.replicate();
        return now(response);
    }

    private static Errors errorOf(CompletableFuture<?> response) {
        return GroupErrors.of("a heartbeat", response.exceptionNow());
    }

    private static List<Integer> partitionsOf(ConsumerGroupHeartbeatResponseData response) {
        return response.assignment().topicPartitions().getFirst().partitions().stream()
                .sorted()
                .toList();
    }
}
