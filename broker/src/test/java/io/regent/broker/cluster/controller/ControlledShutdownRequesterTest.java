package io.regent.broker.cluster.controller;

import static io.regent.broker.cluster.controller.ControlledShutdownRequester.ELECTION_MS;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.regent.broker.BrokerConfig;
import io.regent.broker.CapturedLog;
import io.regent.broker.log.FakeTime;
import io.regent.broker.metadata.MetadataSnapshot;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ControlledShutdownResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ControlledShutdownRequesterTest {
    private static final long BACKOFF_MS = 60_000;
    private static final long NEVER = Long.MAX_VALUE;

    private final FakeTime time = new FakeTime(0);
    private final long startMs = time.milliseconds();
    private int requests;
    private List<Integer> replicas = List.of(1, 2);
    private List<Integer> isr = List.of(1);
    private long followerLeavesAtMs = NEVER;
    private long controllerElectedAtMs;
    private long zooKeeperBackAtMs;
    private boolean controllerHangs;
    private Runnable pendingResponse = () -> {};

    @Test
    void oneAttemptLastsAsLongAsTheControllerMovesLeaders() {
        assertThat(stop(1, 8_000, 3)).isLessThan(BACKOFF_MS);
        assertThat(requests).isEqualTo(3);
    }

    @Test
    void aControllerThatNeverFinishesDoesNotPreventTheStop() {
        assertThat(stop(1, 8_000, 100)).isLessThan(BACKOFF_MS);
    }

    @Test
    void aLiveFollowerGetsAllAttemptsToJoinTheIsr() {
        assertThat(stop(3, 0, 100)).isEqualTo(2 * BACKOFF_MS);
        assertThat(requests).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_000})
    void theBackOffEndsWhenTheLastOtherReplicaIsGone(long goneAtMs) {
        followerLeavesAtMs = goneAtMs;
        assertThat(stop(3, 0, 100)).isEqualTo(goneAtMs);
        assertThat(requests).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theStopWarnsOnlyIfTheOtherMemberIsDead(boolean isDead) {
        isr = List.of(1, 2);
        followerLeavesAtMs = isDead ? 0 : NEVER;

        try (CapturedLog log = new CapturedLog(ControlledShutdownRequester.class.getName(), Level.INFO)) {
            assertThat(stop(3, 0, 1)).isLessThan(ELECTION_MS);
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains(isDead ? "no other replica is left" : "has moved all leaders");
        }
    }

    @Test
    void anElectionOfTheControllerIsAwaited() {
        controllerElectedAtMs = 4_000;
        assertThat(stop(1, 0, 1)).isLessThan(ELECTION_MS);
        assertThat(requests).isOne();
    }

    @Test
    void anElectionInZooKeeperIsAwaited() {
        zooKeeperBackAtMs = 2_500;
        assertThat(stop(1, 0, 1)).isLessThan(ELECTION_MS);
        assertThat(requests).isOne();
    }

    @Test
    void aMissingControllerIsAwaitedForOneElection() {
        controllerElectedAtMs = NEVER;
        assertThat(stop(3, 0, 1)).isEqualTo(ELECTION_MS);
    }

    @Test
    void aMissingZooKeeperIsAwaitedForOneElection() {
        zooKeeperBackAtMs = NEVER;
        assertThat(stop(3, 0, 1)).isEqualTo(ControlledShutdownRequester.ZOOKEEPER_ELECTION_MS);
    }

    @Test
    void aBrokerWithoutReplicatedPartitionsAwaitsNoElection() {
        replicas = List.of(1);
        controllerElectedAtMs = NEVER;
        assertThat(stop(3, 0, 1)).isZero();
    }

    @Test
    void aHungControllerIsAwaitedOnlyWhileThereIsASuccessor() {
        controllerHangs = true;
        assertThat(stop(3, 0, 1)).isGreaterThan(2 * BACKOFF_MS);

        followerLeavesAtMs = 0;
        assertThat(stop(3, 0, 1)).isLessThan(ELECTION_MS);
    }

    /** Returns how many milliseconds the stop takes. */
    private long stop(int attempts, long heldMs, int neededRequests) {
        BrokerConfig config = BrokerConfig.fromMap(Map.of(
                "zookeeper.connect", "localhost:2181",
                "controlled.shutdown.max.retries", String.valueOf(attempts),
                "controlled.shutdown.retry.backoff.ms", String.valueOf(BACKOFF_MS)));
        long sinceMs = time.milliseconds();
        new ControlledShutdownRequester(
                        1,
                        config,
                        () -> 7,
                        (request, timeoutMs) -> send(timeoutMs, heldMs, neededRequests),
                        this::view,
                        time)
                .run();
        return time.milliseconds() - sinceMs;
    }

    /** Broker 1 leads the only partition. */
    private ControlledShutdownRequester.View view() {
        long elapsedMs = time.milliseconds() - startMs;
        if (elapsedMs >= Math.max(controllerElectedAtMs, zooKeeperBackAtMs)) {
            pendingResponse.run();
            pendingResponse = () -> {};
        }
        MetadataResponseData data = new MetadataResponseData();
        for (int id : elapsedMs < followerLeavesAtMs ? List.of(1, 2) : List.of(1)) {
            data.brokers().add(new MetadataResponseBroker().setNodeId(id));
        }
        var partition = new MetadataResponsePartition()
                .setLeaderId(1)
                .setReplicaNodes(replicas)
                .setIsrNodes(isr);
        data.topics().add(new MetadataResponseTopic().setName("orders").setPartitions(List.of(partition)));
        return new ControlledShutdownRequester.View(
                MetadataSnapshot.of(data, "PLAINTEXT"),
                elapsedMs >= controllerElectedAtMs,
                elapsedMs >= zooKeeperBackAtMs ? OptionalLong.empty() : OptionalLong.of(startMs));
    }

    private CompletableFuture<ClientResponse> send(long timeoutMs, long heldMs, int neededRequests) {
        if (controllerHangs) {
            time.sleep(timeoutMs);
            return CompletableFuture.failedFuture(Errors.REQUEST_TIMED_OUT.exception());
        }
        if (controllerElectedAtMs == 0 && zooKeeperBackAtMs == 0) {
            return CompletableFuture.completedFuture(respond(heldMs, neededRequests));
        }
        CompletableFuture<ClientResponse> response = new CompletableFuture<>();
        pendingResponse = () -> response.complete(respond(heldMs, neededRequests));
        return response;
    }

    private ClientResponse respond(long heldMs, int neededRequests) {
        time.sleep(heldMs);
        requests++;
        ControlledShutdownResponse body = ControlledShutdownResponse.prepareResponse(
                Errors.NONE, requests < neededRequests ? Set.of(new TopicPartition("orders", 0)) : Set.of());
        return new ClientResponse(null, null, "1", 0, 0, false, null, null, body);
    }
}
