package io.regent.broker.group;

import static io.regent.broker.group.LocalGroupCoordinatorTest.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.yammer.metrics.core.MetricsRegistry;
import io.regent.broker.log.FakeClocks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StaticMembersTest {
    private static final String GROUP = "readers";
    private static final int TIMEOUT_MS = 60_000;

    @TempDir
    private Path dir;

    private LoggedPartitions partitions;
    private LocalGroupCoordinator coordinator;
    private int epoch;

    @BeforeEach
    void start() {
        partitions = new LoggedPartitions(dir);
        startCoordinator();
    }

    @AfterEach
    void close() throws Exception {
        coordinator.close();
        partitions.close();
    }

    @ParameterizedTest
    @CsvSource({"leader, a b c", "follower, a b c", "follower, a", "leader, a c"})
    void aRestartWithOtherTopicsStartsNoRebalance(String instance, String topics) {
        formGroup();

        assertKeepsGeneration(instance, subscription(topics.split(" ")));
    }

    @Test
    void aWholeDeploymentAndItsRollbackUnderAnotherCoordinatorStartNoRebalance() {
        formGroup();
        assertKeepsGeneration("leader", subscription("a", "b", "c"));
        assertKeepsGeneration("follower", subscription("a", "b", "c"));

        coordinator.close();
        startCoordinator();

        assertKeepsGeneration("follower", subscription("a", "b"));
        assertKeepsGeneration("leader", subscription("a", "b"));
    }

    private void startCoordinator() {
        coordinator = new LocalGroupCoordinator(
                1,
                LoggedPartitions.settings(dir, TIMEOUT_MS, Map.of()),
                partitions,
                LoggedPartitions.NO_STANDBY,
                new Metrics(),
                new MetricsRegistry(),
                FakeClocks.of(System::currentTimeMillis),
                new FakeTopics());
        coordinator.start(() -> 1);
        partitions.lead(SteppedGroups.ID, ++epoch);
        coordinator.onLeader(SteppedGroups.ID, epoch);
        await().atMost(Duration.ofMillis(TIMEOUT_MS)).until(() -> !state().isEmpty());
    }

    /** Forms generation 2, in which "leader" and "follower" subscribe to the topics "a" and "b". */
    private void formGroup() {
        byte[] topics = subscription("a", "b");
        String leaderId = joined("leader", topics).memberId();
        var follower = join(request("follower", topics));
        sync(resultOf(join(request("leader", topics).setMemberId(leaderId))));
        sync(resultOf(follower));
    }

    private void assertKeepsGeneration(String instance, byte[] subscription) {
        var restarted = join(request(instance, subscription));
        assertThat(state()).isEqualTo("Stable");
        assertThat(resultOf(restarted).generationId()).isEqualTo(2);
    }

    private static byte[] subscription(String... topics) {
        return MessageUtil.toVersionPrefixedBytes(
                (short) 0, new ConsumerProtocolSubscription().setTopics(List.of(topics)));
    }

    private JoinGroupRequestData request(String instance, byte[] subscription) {
        var request = new JoinGroupRequestData()
                .setGroupId(GROUP)
                .setGroupInstanceId(instance)
                .setSessionTimeoutMs(TIMEOUT_MS)
                .setRebalanceTimeoutMs(TIMEOUT_MS)
                .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE);
        request.protocols().add(new JoinGroupRequestProtocol().setName("range").setMetadata(subscription));
        return request;
    }

    private CompletableFuture<JoinGroupResponseData> join(JoinGroupRequestData request) {
        return coordinator.requests().join(context(ApiKeys.JOIN_GROUP), request);
    }

    private JoinGroupResponseData joined(String instance, byte[] subscription) {
        return resultOf(join(request(instance, subscription)));
    }

    private void sync(JoinGroupResponseData member) {
        var request = new SyncGroupRequestData()
                .setGroupId(GROUP)
                .setMemberId(member.memberId())
                .setGenerationId(member.generationId());
        var synced = coordinator.requests().sync(context(ApiKeys.SYNC_GROUP), request);
        assertThat(resultOf(synced).errorCode()).isEqualTo(Errors.NONE.code());
    }

    /** The state of the group after all earlier requests, or an empty string while the coordinator loads. */
    private String state() {
        var described = coordinator.requests().describe(context(ApiKeys.DESCRIBE_GROUPS), List.of(GROUP));
        return resultOf(described).getFirst().groupState();
    }

    private static <T> T resultOf(CompletableFuture<T> response) {
        return response.orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
    }
}
