package io.regent.broker.group;

import static io.regent.broker.group.LocalGroupCoordinatorTest.context;
import static io.regent.broker.group.SteppedGroups.ID;
import static org.apache.kafka.common.protocol.Errors.COORDINATOR_LOAD_IN_PROGRESS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.yammer.metrics.core.MetricsRegistry;
import io.regent.broker.budget.StateBudget;
import io.regent.broker.log.FakeClocks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClassicMemoryTest {
    private static final int MAX_BYTES = 40_000;

    @TempDir
    private Path dir;

    private LoggedPartitions partitions;
    private LocalGroupCoordinator coordinator;

    @BeforeEach
    void start() {
        partitions = new LoggedPartitions(dir);
        partitions.lead(ID, 1);
        coordinate(MAX_BYTES);
    }

    @AfterEach
    void close() throws Exception {
        coordinator.close();
        partitions.close();
    }

    @Test
    void newGroupsWaitUntilOthersAreDeletedWhileExistingOnesContinue() {
        assertThat(budget().warning("broker 1")).isEmpty();
        int groups = countUntilRefused(Errors.REQUEST_TIMED_OUT, n -> commit("group-" + n, 0));

        assertThat(join("new")).isEqualTo(COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(coordinator
                        .requests()
                        .list(new ListGroupsRequestData())
                        .join()
                        .groups())
                .hasSize(groups);
        assertThat(commit("group-0", 1)).isEqualTo(Errors.NONE);
        assertThat(join("group-0")).isEqualTo(Errors.MEMBER_ID_REQUIRED);
        assertThat(budget().warning("broker 1").orElseThrow().sentence())
                .contains("new ones are refused", "'client' at ");

        List<String> unused =
                IntStream.range(1, groups).mapToObj(n -> "group-" + n).toList();
        coordinator.requests().delete(context(ApiKeys.DELETE_GROUPS), unused).join();

        assertThat(commit("new", 0)).isEqualTo(Errors.NONE);
        assertThat(budget().warning("broker 1")).isEmpty();
    }

    @Test
    void aGroupThatLeaksMembersLeavesRoomForTheMembersOfOthers() {
        assertThat(commit("steady", 0)).isEqualTo(Errors.NONE);

        assertThat(countUntilRefused(COORDINATOR_LOAD_IN_PROGRESS, n -> join("leaking")))
                .isPositive();

        assertThat(join("steady")).isEqualTo(Errors.MEMBER_ID_REQUIRED);
    }

    @Test
    void atTheCeilingOnlyKnownOffsetsAreCommitted() {
        assertThat(countUntilRefused(Errors.REQUEST_TIMED_OUT, n -> commit("wide", n)))
                .isPositive();

        assertThat(budget().usedBytes()).hasValueBetween(MAX_BYTES * 3L / 2, MAX_BYTES * 2L);
        assertThat(commit("wide", 0)).isEqualTo(Errors.NONE);
    }

    @Test
    void aCoordinatorServesInheritedGroupsThatDoNotFitAndReleasesThemWhenItResigns() throws Exception {
        int groups = countUntilRefused(Errors.REQUEST_TIMED_OUT, n -> commit("group-" + n, 0));
        coordinator.close();
        coordinate(MAX_BYTES / 10);

        assertThat(IntStream.range(0, groups)).allMatch(n -> commit("group-" + n, 0) == Errors.NONE);
        assertThat(join("group-0")).isEqualTo(Errors.MEMBER_ID_REQUIRED);
        assertThat(commit("new", 0)).as("an error that Sarama reports").isEqualTo(Errors.REQUEST_TIMED_OUT);

        coordinator.onResigned(ID, OptionalInt.of(2));
        await().until(() ->
                budget().usedBytes().get() == 0 && budget().inheritedBytes().get() == 0);
    }

    private void coordinate(int maxBytes) {
        coordinator = new LocalGroupCoordinator(
                1,
                LoggedPartitions.settings(dir, 60_000, Map.of(StateBudget.MAX_BYTES, "" + maxBytes)),
                partitions,
                LoggedPartitions.NO_STANDBY,
                new Metrics(),
                new MetricsRegistry(),
                FakeClocks.of(System::currentTimeMillis),
                new FakeTopics());
        coordinator.start(() -> 1);
        coordinator.onLeader(ID, 1);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> coordinator
                                .requests()
                                .list(new ListGroupsRequestData())
                                .join()
                                .errorCode()
                        == Errors.NONE.code());
    }

    private StateBudget budget() {
        return coordinator.budgets().getLast();
    }

    private static int countUntilRefused(Errors refusal, IntFunction<Errors> request) {
        return IntStream.range(0, 1_000)
                .filter(n -> request.apply(n) == refusal)
                .findFirst()
                .orElseThrow(() -> new AssertionError("No request was refused"));
    }

    private Errors commit(String group, int partition) {
        var offset = new OffsetCommitRequestTopic()
                .setName("events")
                .setPartitions(List.of(new OffsetCommitRequestPartition().setPartitionIndex(partition)));
        var response = coordinator
                .requests()
                .commit(
                        context(ApiKeys.OFFSET_COMMIT),
                        new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(offset)))
                .join();
        return Errors.forCode(
                response.topics().getFirst().partitions().getFirst().errorCode());
    }

    private Errors join(String group) {
        var request = new JoinGroupRequestData()
                .setGroupId(group)
                .setProtocolType("test")
                .setSessionTimeoutMs(600_000);
        request.protocols().add(new JoinGroupRequestProtocol().setName("range"));
        return Errors.forCode(coordinator
                .requests()
                .join(context(ApiKeys.JOIN_GROUP), request)
                .join()
                .errorCode());
    }
}
