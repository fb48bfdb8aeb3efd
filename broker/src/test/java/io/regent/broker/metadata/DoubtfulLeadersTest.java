package io.regent.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataBroker;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DoubtfulLeadersTest {
    private static final Map<String, Uuid> IDS = Map.of("orders", Uuid.randomUuid(), "bills", Uuid.randomUuid());

    private final MetadataCache cache = new MetadataCache();
    private final Set<Integer> doubtful = ConcurrentHashMap.newKeySet();
    private final DoubtfulLeaders leaders = new DoubtfulLeaders(cache, doubtful::contains, 60_000);

    private List<Integer> live = List.of(1, 2);

    @BeforeEach
    void twoTopics() {
        lead("orders", 1, 4);
        lead("bills", 2, 4);
    }

    private void lead(String topic, int leader, int epoch) {
        UpdateMetadataPartitionState state = new UpdateMetadataPartitionState()
                .setTopicName(topic)
                .setPartitionIndex(0)
                .setLeader(leader)
                .setLeaderEpoch(epoch)
                .setIsr(List.of(1, 2))
                .setReplicas(List.of(1, 2))
                .setOfflineReplicas(List.of());
        var _ = cache.update(new UpdateMetadataRequest.Builder(
                        (short) 8,
                        7,
                        3,
                        100,
                        List.of(state),
                        live.stream()
                                .map(id -> new UpdateMetadataBroker().setId(id))
                                .toList(),
                        IDS)
                .build());
    }

    @Test
    void nothingWaitsWhileNoLeaderIsDoubtful() {
        assertThat(leaders.awaitFailover(() -> List.of("orders", "bills"))).isDone();
    }

    @Test
    void theAnswerWaitsUntilAnotherBrokerLeadsThePartitionsOfADoubtfulLeader() throws Exception {
        doubtful.add(1);
        CompletableFuture<Void> settled = leaders.awaitFailover(() -> List.of("orders"));
        assertThat(settled).isNotDone();

        lead("orders", 2, 5);

        settled.get(10, TimeUnit.SECONDS);
    }

    @Test
    void topicsWithoutADoubtfulLeaderAreAnsweredAtOnce() {
        doubtful.add(1);

        assertThat(leaders.awaitFailover(() -> List.of("bills", "nowhere"))).isDone();
    }

    @Test
    void aPartitionWithoutALeaderIsNotWaitedFor() {
        doubtful.add(1);
        lead("orders", -1, 5);

        assertThat(leaders.awaitFailover(() -> List.of("orders"))).isDone();
    }

    @Test
    void theWaitEndsWhenTheDoubtfulLeaderIsAlive() throws Exception {
        doubtful.add(1);
        CompletableFuture<Void> settled = leaders.awaitFailover(() -> List.of("orders"));
        assertThat(settled).isNotDone();

        doubtful.clear();

        settled.get(10, TimeUnit.SECONDS);
    }

    @Test
    void theWaitEndsAtItsTimeout() throws Exception {
        doubtful.add(1);

        new DoubtfulLeaders(cache, doubtful::contains)
                .awaitFailover(() -> List.of("orders"))
                .get(10, TimeUnit.SECONDS);
    }

    @Test
    void aSinglePartitionWaitsOnlyForItsOwnLeader() throws Exception {
        doubtful.add(1);
        assertThat(leaders.awaitFailoverOf(List.of(new TopicPartition("bills", 0), new TopicPartition("orders", 1))))
                .isDone();
        CompletableFuture<Void> settled = leaders.awaitFailoverOf(List.of(new TopicPartition("orders", 0)));
        assertThat(settled).isNotDone();

        lead("orders", 2, 5);

        settled.get(10, TimeUnit.SECONDS);
    }

    @Test
    void aLeaderThatIsAnnouncedAsDeadIsWaitedForOnlyIfAMemberOfTheIsrCanReplaceIt() throws Exception {
        live = List.of(3);
        lead("orders", 1, 4);
        assertThat(leaders.awaitFailover(() -> List.of("orders"))).isDone();

        live = List.of(2);
        lead("orders", 1, 4);
        CompletableFuture<Void> settled = leaders.awaitFailover(() -> List.of("orders"));
        assertThat(settled).isNotDone();

        lead("orders", 2, 5);
        settled.get(10, TimeUnit.SECONDS);
    }
}
