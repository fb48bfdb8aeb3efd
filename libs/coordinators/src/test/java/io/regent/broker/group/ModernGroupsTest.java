package io.regent.broker.group;

import static io.regent.broker.group.LocalGroupCoordinatorTest.context;
import static io.regent.broker.group.SteppedGroups.TOPIC;
import static io.regent.broker.group.SteppedGroups.now;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.common.collect.Lists;
import io.regent.broker.group.convert.GroupErrors;
import io.regent.broker.group.convert.Relocated;
import io.regent.broker.group.message.Kafka4Error;
import io.regent.broker.group.settings.GroupKeys;
import io.regent.broker.log.reader.SequentialLogReader;
import io.regent.broker.protocol.Kafka4Api;
import io.regent.common.Blocking;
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
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** How the runtime writes, replicates and loads groups of the consumer protocol. */
class ModernGroupsTest {
    private static final String GROUP = "g";
    private static final Uuid TOPIC_ID = new Uuid(7, 7);
    private static final int SESSION_TIMEOUT_MS = 45_000;
    private static final int CLASSIC_SESSION_MS = 30_000;
    private static final int INITIAL_DELAY_MS = 3_000;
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
    void theAssignmentFollowsATopicThatWasCreatedAgainBetweenTwoCoordinators() {
        int epoch = join(GROUP, "a").memberEpoch();
        groups.resign();
        groups.topics.announce(TOPIC, Uuid.randomUuid(), 3, 1, 2);
        groups.elect();
        groups.load();

        var released = of(GROUP, "a", epoch).setTopicPartitions(List.of());
        assertThat(partitionsOf(replicated(heartbeat(released)))).containsExactly(0, 1, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAssignmentWithTheTimeOfAWrongClockDoesNotDelayTheNext(boolean coordinatorMoves) throws Exception {
        restartWith(Map.of("group.consumer.assignment.interval.ms", "1000"));
        groups.clockGapMs = SteppedGroups.RETENTION_MS;
        int epoch = join(GROUP, "a").memberEpoch();
        groups.clockGapMs = 0;
        if (coordinatorMoves) {
            groups.reload();
        }

        groups.time.sleep(1_000);
        announce(3, 1, 2);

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
    void onlyAHeartbeatThatAssignsHandsTheNetworkLoopOver() throws Exception {
        restartWith(Map.of("group.streams.initial.rebalance.delay.ms", "0"));
        int epoch = join(GROUP, "a").memberEpoch();
        Runnable beat = () -> replicated(heartbeat(of(GROUP, "a", epoch)));
        assertThat(announcesBlocking(beat)).isFalse();

        announce(3, 1, 2);
        assertThat(announcesBlocking(beat)).isTrue();
        assertThat(announcesBlocking(() -> streamsHeartbeat("streams", 0))).isTrue();
    }

    @Test
    void measuringManyOffsetsHandsTheNetworkLoopOverButAFewDoNot() {
        join(GROUP, "a");
        assertThat(announcesBlocking(groups.partition().memory()::settle)).isFalse();

        replicated(groups.commit("simple", IntStream.range(0, 10_000), 1));
        assertThat(announcesBlocking(groups.partition().memory()::settle)).isTrue();
    }

    private static boolean announcesBlocking(Runnable work) {
        boolean _ = Blocking.takeAnnouncement();
        work.run();
        return Blocking.takeAnnouncement();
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

        groups.reload();
        assertThat(groups.states()).as("after their tombstones are loaded").isEqualTo(Map.of(GROUP, "Empty"));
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
    void aFullBudgetRefusesNewGroupsAndLetsMembersLeave() {
        join(GROUP, "a");
        groups.budget.usedBytes().addAndGet(groups.budget.maxBytes());

        assertThat(errorOf(heartbeat(joining("new", "b")))).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
        replicated(heartbeat(of(GROUP, "a", LEAVE_EPOCH)));
        assertThat(groups.deleteGroup(GROUP)).isEqualTo(Errors.NONE);
        assertThat(groups.budget.usedBytes()).hasValue(groups.budget.maxBytes());
    }

    @Test
    void allMembersOfInheritedGroupsRestartFarAboveTheBudget() throws Exception {
        List<String> members = IntStream.range(0, 40).mapToObj(n -> "m" + n).toList();
        members.forEach(member -> join(GROUP, member));
        join("resting", "a");
        replicated(heartbeat(of("resting", "a", LEAVE_EPOCH)));
        List<CoordinatorRecord> inherited = log();
        restartWith(Map.of(GroupKeys.MAX_BYTES, "10000"));
        groups.write(inherited.toArray(CoordinatorRecord[]::new));
        groups.reload();
        assertThat(groups.budget.usedBytes()).hasValueGreaterThan(40_000);

        join("resting", "b");
        members.forEach(member -> replicated(heartbeat(of(GROUP, member, LEAVE_EPOCH))));
        members.forEach(member -> join(GROUP, member.replace('m', 'n')));

        assertThat(describe().members()).hasSameSizeAs(members);
        groups.resign();
        assertThat(groups.budget.usedBytes()).hasValue(0);
        assertThat(groups.budget.inheritedBytes()).hasValue(0);
    }

    @Test
    void aGroupThatOutgrowsTheBudgetWaitsForOldSessionsAndLocksNoOtherOut() throws Exception {
        restartWith(Map.of(GroupKeys.MAX_BYTES, "30000"));
        join("other", "a");
        replicated(groups.sync("upgraded", now(groups.join("upgraded", "classic"))));
        var joins = IntStream.range(0, 40)
                .mapToObj(n -> heartbeat(joining(GROUP, "m" + n)))
                .toList();
        assertThat(errorOf(joins.getLast())).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);

        assertThat(join("other", "b").memberEpoch()).isPositive();
        assertThat(join("upgraded", "b").memberEpoch()).isPositive();
        groups.expire(SESSION_TIMEOUT_MS);
        assertThat(join(GROUP, "m39").memberEpoch()).isPositive();
    }

    @Test
    void theMarginsOfExistingGroupsEndAtACeiling() {
        join(GROUP, "a");
        groups.budget.usedBytes().addAndGet(groups.budget.maxBytes() * 3 / 2);
        assertThat(errorOf(heartbeat(joining(GROUP, "b")))).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
    }

    @Test
    void refusalsForMemoryAreCountedAndLoggedOnceInAnInterval() {
        groups.budget.usedBytes().addAndGet(groups.budget.maxBytes());
        List<String> lines = loggedDuring(() -> {
            assertThat(heartbeat(joining("first", "a"))).isCompletedExceptionally();
            assertThat(heartbeat(joining("second", "a"))).isCompletedExceptionally();
            groups.time.sleep(GroupWriter.REFUSAL_LOG_INTERVAL_MS);
            assertThat(heartbeat(joining("third", "a"))).isCompletedExceptionally();
        });
        assertThat(lines).hasSize(2).last().asString().contains("third", GroupKeys.MAX_BYTES);
        assertThat(groups.budget.refusals()).hasValue(3);
    }

    @Test
    void anOversizedBatchIsLoggedAndAClassicMemberGetsKafkasError() throws Exception {
        groups.close();
        groups = new SteppedGroups(dir.resolve("small"), Map.of("message.max.bytes", "2000"));
        announce(2, 1, 2);
        join(GROUP, "a");
        String large = "x".repeat(3_000);

        List<String> lines = loggedDuring(() ->
                assertThat(now(groups.join(GROUP, large)).errorCode()).isEqualTo(Errors.UNKNOWN_SERVER_ERROR.code()));

        assertThat(lines).singleElement().asString().contains("Refused a change of group g", "max.message.bytes");
        Throwable refusal = heartbeat(joining(GROUP, large)).exceptionNow();
        assertThat(Kafka4Error.of(Kafka4Api.CONSUMER_GROUP_HEARTBEAT, refusal).message())
                .contains("max.message.bytes");
    }

    private static List<String> loggedDuring(Runnable steps) {
        Logger logger = (Logger) LoggerFactory.getLogger(GroupWriter.class);
        Level before = logger.getLevel();
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(events);
        try {
            steps.run();
        } finally {
            logger.detachAppender(events);
            logger.setLevel(before);
        }
        return Lists.transform(events.list, ILoggingEvent::getFormattedMessage);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false"})
    void offsetsAreKeptForTheRetentionTimeAfterTheLastMemberHasLeft(boolean isStreams, boolean coordinatorMoves) {
        replicated(groups.commit(GROUP, 0, 7));
        if (isStreams) {
            streamsHeartbeat(GROUP, 0);
        } else {
            join(GROUP, "a");
        }
        groups.time.sleep(2 * SteppedGroups.RETENTION_MS);
        groups.expire(SESSION_TIMEOUT_MS);
        groups.replicate();
        if (coordinatorMoves) {
            groups.reload();
        }

        groups.time.sleep(SteppedGroups.RETENTION_MS - 1);
        groups.cleanUp();
        assertThat(groups.offsets(GROUP)).hasSize(1);
        assertThat(groups.states()).isEqualTo(Map.of(GROUP, "Empty"));

        groups.time.sleep(1);
        groups.cleanUp();
        assertThat(groups.offsets(GROUP)).isEmpty();
        assertThat(groups.states()).isEmpty();
    }

    @Test
    void aGroupWithMembersLosesTheOldOffsetsOfTopicsThatItDoesNotRead() {
        replicated(groups.commit(GROUP, 0, 7));
        groups.time.sleep(SteppedGroups.RETENTION_MS);
        replicated(heartbeat(joining(GROUP, "a").setSubscribedTopicNames(List.of("other"))));

        groups.cleanUp();

        assertThat(groups.offsets(GROUP)).isEmpty();
    }

    @Test
    void groupsOfRemovedFeaturesLoseTheirMembersKeepTheirOffsetsAndWriteNothingMore() {
        replicated(groups.commit(GROUP, 0, 7));
        upgradeClassicGroup();
        replicated(heartbeat(joining(GROUP, "b").setSubscribedTopicRegex("ev.*")));
        streamsHeartbeat("app", 0);
        OrphanedGroups orphans = new OrphanedGroups(() -> List.of(groups.partition()), groups.time);
        Supplier<CompletableFuture<Void>> step =
                () -> orphans.step(feature -> true, () -> CompletableFuture.completedFuture(null));
        groups.partitions.tooFewInSync = true;
        assertThat(step.get()).isCompletedExceptionally();
        assertThat(orphans.mayExist()).isTrue();
        groups.partitions.tooFewInSync = false;

        assertThat(loggedDuring(() -> replicated(step.get())))
                .as("failed replays")
                .isEmpty();

        long end = groups.log().logEndOffset();
        IntStream.of(INITIAL_DELAY_MS, CLASSIC_SESSION_MS, SESSION_TIMEOUT_MS).forEach(groups::expire);
        assertThat(groups.expire(GroupTimers.RETRY_BACKOFF_MS))
                .as("failed timeouts")
                .isZero();
        now(step.get());
        assertThat(orphans.mayExist()).isFalse();
        assertThat(groups.states()).isEqualTo(Map.of(GROUP, "Empty", "app", "Empty"));
        groups.reload();
        assertThat(groups.log().logEndOffset()).isEqualTo(end);
        assertThat(groups.budget.usedBytes()).hasValue(0);
        assertThat(groups.offsets(GROUP)).isEqualTo(Map.of(0, 7L));
    }

    @Test
    void aGroupIsNotConvertedBecauseOfAnOutdatedCopyOfTheFeatures() {
        join(GROUP, "a");
        CompletableFuture<Void> refreshed = new CompletableFuture<>();
        var step = new OrphanedGroups(() -> List.of(groups.partition()), groups.time)
                .step(feature -> !refreshed.isDone(), () -> refreshed);
        refreshed.complete(null);
        now(step);
        assertThat(describe().members()).hasSize(1);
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
        new SequentialLogReader(groups::log, 1 << 20)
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
