package io.regent.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.api.records.CurrentLeaders.Leader;
import io.regent.broker.metadata.MetadataCache;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataBroker;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataEndpoint;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;

class CurrentLeadersTest {
    private static final ListenerName LISTENER = new ListenerName("PLAINTEXT");
    private static final TopicPartition PARTITION = new TopicPartition("events", 0);

    private final MetadataCache metadata = new MetadataCache();

    CurrentLeadersTest() {
        var _ = metadata.update(new UpdateMetadataRequest.Builder(
                        ApiKeys.UPDATE_METADATA.latestVersion(),
                        1,
                        1,
                        1,
                        List.of(new UpdateMetadataPartitionState()
                                .setTopicName(PARTITION.topic())
                                .setPartitionIndex(0)
                                .setLeader(1)
                                .setLeaderEpoch(5)
                                .setIsr(List.of(1, 2))
                                .setReplicas(List.of(1, 2))),
                        List.of(broker(1), broker(2)),
                        Map.of())
                .build());
    }

    private static UpdateMetadataBroker broker(int id) {
        return new UpdateMetadataBroker()
                .setId(id)
                .setEndpoints(List.of(new UpdateMetadataEndpoint()
                        .setHost("127.0.0.1")
                        .setPort(9091 + id)
                        .setListener(LISTENER.value())
                        .setSecurityProtocol(SecurityProtocol.PLAINTEXT.id)));
    }

    /** Waiting requests are answered as soon as the replica becomes a follower, before the metadata is updated. */
    @Test
    void aReplicaThatFollowsKnowsTheNewLeaderFirst() {
        CurrentLeaders leaders = new CurrentLeaders(id -> Optional.of(new Leader(2, 6)), metadata.current(), LISTENER);

        assertThat(leaders.of(PARTITION)).isEqualTo(new Leader(2, 6));
        assertThat(leaders.named()).extracting(Node::id).containsExactly(2);
    }

    @Test
    void withoutAReplicaTheLeaderComesFromTheMetadata() {
        CurrentLeaders leaders = new CurrentLeaders(id -> Optional.empty(), metadata.current(), LISTENER);

        assertThat(leaders.of(PARTITION)).isEqualTo(new Leader(1, 5));
    }
}
