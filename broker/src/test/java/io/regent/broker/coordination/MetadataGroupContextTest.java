package io.regent.broker.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.regent.broker.group.convert.TopicSnapshot;
import io.regent.broker.group.port.GroupContext;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.UnannouncedTopics;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.StoredTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataBroker;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.junit.jupiter.api.Test;

class MetadataGroupContextTest {

    private static final Map<String, Uuid> IDS = Map.of("a", new Uuid(7, 1), "b", new Uuid(7, 2));

    private final MetadataCache metadata = new MetadataCache();
    private final Map<String, StoredTopic> stored = new HashMap<>();
    private final GroupContext context = new MetadataGroupContext(
            metadata,
            new UnannouncedTopics(metadata, IDS.keySet()),
            Optional.empty(),
            names -> CompletableFuture.completedFuture(Maps.filterKeys(stored, names::containsKey)));

    @Test
    void aZooKeeperThatHasLostItsTopicsShowsNoDeletion() {
        assertThat(context.storedTopics(Map.of("a", 0L, "b", 0L))).isCompletedExceptionally();

        StoredTopic topic = new StoredTopic(TopicId.NONE, false, false);
        stored.putAll(Map.of("__consumer_offsets", topic, "a", topic));
        assertThat(context.storedTopics(Map.of("a", 0L, "b", 0L)).join())
                .containsEntry("a", topic)
                .doesNotContainKey("b");
    }

    @Test
    void listenersSeeWhetherTopicsAreStillAwaited() {
        List<Boolean> awaited = new ArrayList<>();
        context.addListener(() -> awaited.add(context.awaitsTopics()));
        announce("a", 0);
        announce("b", 0);
        assertThat(awaited).containsExactly(true, false);
        assertThat(context.isStarting()).isTrue();
    }

    @Test
    void aPartlyAnnouncedTopicCountsUpToItsHighestPartition() {
        announce("a", 2);
        TopicSnapshot.Topic topic = context.topics().topic("a").orElseThrow();
        assertThat(topic.partitionCount()).isEqualTo(3);
        assertThat(topic.replicas(1)).isEmpty();
        assertThat(topic.replicas(2)).containsExactly(1, 2);
    }

    @Test
    void onlyLiveBrokersHaveRacks() {
        announce("a", 0);
        assertThat(context.topics().racks()).isEqualTo(Map.of(1, Optional.of("east")));
    }

    @Test
    void onlyUnchangedTopicsAreEqual() {
        announce("a", 0);
        announce("b", 0);
        TopicSnapshot before = context.topics();
        announce("b", 1);
        assertThat(context.topics().topic("a")).isEqualTo(before.topic("a"));
        assertThat(context.topics().topic("b")).isNotEqualTo(before.topic("b"));
    }

    private void announce(String topic, int partition) {
        var state = new UpdateMetadataPartitionState()
                .setTopicName(topic)
                .setPartitionIndex(partition)
                .setLeader(1)
                .setReplicas(List.of(1, 2));
        var live = new UpdateMetadataBroker().setId(1).setRack("east");
        metadata.update(new UpdateMetadataRequest.Builder(
                        ApiKeys.UPDATE_METADATA.latestVersion(), 1, 1, 1, List.of(state), List.of(live), IDS)
                .build());
    }
}
