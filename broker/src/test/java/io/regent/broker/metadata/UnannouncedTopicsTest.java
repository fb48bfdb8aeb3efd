package io.regent.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataBroker;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.junit.jupiter.api.Test;

class UnannouncedTopicsTest {
    private static final Map<String, Uuid> IDS = Map.of("orders", Uuid.randomUuid(), "bills", Uuid.randomUuid());

    private final MetadataCache cache = new MetadataCache();
    private final AtomicLong nowNanos = new AtomicLong();
    private final UnannouncedTopics first =
            new UnannouncedTopics(cache, List.of("orders", "bills"), nowNanos::get, 60_000);

    private void announce(List<UpdateMetadataPartitionState> partitions) {
        var unused = cache.update(new UpdateMetadataRequest.Builder(
                        (short) 8, 7, 3, 100, partitions, List.of(new UpdateMetadataBroker().setId(2)), IDS)
                .build());
    }

    private static UpdateMetadataPartitionState leads(String topic, int leader) {
        return new UpdateMetadataPartitionState()
                .setTopicName(topic)
                .setPartitionIndex(0)
                .setLeader(leader)
                .setLeaderEpoch(1)
                .setIsr(List.of(1, 2))
                .setReplicas(List.of(1, 2))
                .setOfflineReplicas(List.of());
    }

    @Test
    void theAnswerWaitsUntilAnExistingTopicIsAnnounced() throws Exception {
        announce(List.of());
        CompletableFuture<Void> orders = first.awaitAnnounced(List.of("orders"));
        CompletableFuture<Void> all = first.awaitAllAnnounced();
        assertThat(orders).isNotDone();

        announce(List.of(leads("orders", 1)));

        orders.get(10, TimeUnit.SECONDS);
        assertThat(first.contains("orders")).isFalse();
        assertThat(first.contains("bills")).isTrue();
        assertThat(all).isNotDone();
        announce(List.of(leads("bills", 1)));
        all.get(10, TimeUnit.SECONDS);
    }

    @Test
    void theTopicsAreStillArrivingAfterALongTimeWithoutAController() {
        nowNanos.addAndGet(TimeUnit.HOURS.toNanos(1));
        assertThat(first.isArriving()).isTrue();
        announce(List.of(leads("orders", 1)));
        assertThat(first.isArriving()).isTrue();
        assertThat(first.isEmpty()).isFalse();
        nowNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(UnannouncedTopics.EXPECTED_MS));
        announce(List.of());
        assertThat(first.isArriving()).isFalse();
    }

    @Test
    void aTopicThatWasNotThereAtTheStartIsNotWaitedFor() {
        announce(List.of());

        assertThat(first.awaitAnnounced(List.of("nowhere"))).isDone();
        assertThat(first.contains("nowhere")).isFalse();
    }

    @Test
    void nothingIsAnsweredBeforeTheLiveBrokersAreKnown() throws Exception {
        CompletableFuture<Void> wait = first.awaitAnnounced(List.of());
        assertThat(wait).isNotDone();

        announce(List.of());

        wait.get(10, TimeUnit.SECONDS);
    }

    @Test
    void aTopicThatIsDeletedIsNotExpectedAnyMore() {
        announce(List.of(leads("orders", SnapshotUpdate.LEADER_DURING_DELETE)));

        assertThat(first.contains("orders")).isFalse();
        assertThat(first.awaitAnnounced(List.of("orders"))).isDone();
    }

    @Test
    void aTopicThatIsNeverAnnouncedIsExpectedForALimitedTime() {
        announce(List.of());
        nowNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(UnannouncedTopics.EXPECTED_MS));

        assertThat(first.contains("orders")).isFalse();
        assertThat(first.awaitAnnounced(List.of("orders"))).isDone();
        assertThat(first.awaitAllAnnounced()).isDone();
    }

    @Test
    void theWaitEndsAtItsTimeout() throws Exception {
        UnannouncedTopics impatient = new UnannouncedTopics(cache, List.of("orders"), nowNanos::get, 20);

        impatient.awaitAllAnnounced().get(10, TimeUnit.SECONDS);

        assertThat(impatient.contains("orders")).isTrue();
    }
}
