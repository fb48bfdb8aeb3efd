package io.regent.broker.api.group;

import io.regent.broker.metadata.MetadataCache;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.record.RecordBatch;

/**
 * Changes librdkafka's commit of a position in a deleted topic to the start of the new topic of that name. librdkafka
 * does not check a committed offset for truncation, so it would skip records.
 *
 * <p>Other clients' commits stay as they are: Java's checks them, and a client that does not track leader epochs may
 * send epoch 0 with every valid offset.
 */
public record StalePositions(MetadataCache metadata, ClientInformation client) {
    void rewind(OffsetCommitRequestData commit) {
        for (var topic : commit.topics()) {
            for (var partition : topic.partitions()) {
                if (isStale(topic.name(), partition.committedLeaderEpoch())) {
                    partition.setCommittedOffset(0).setCommittedLeaderEpoch(RecordBatch.NO_PARTITION_LEADER_EPOCH);
                }
            }
        }
    }

    public void rewind(TxnOffsetCommitRequestData commit) {
        for (var topic : commit.topics()) {
            for (var partition : topic.partitions()) {
                if (isStale(topic.name(), partition.committedLeaderEpoch())) {
                    partition.setCommittedOffset(0).setCommittedLeaderEpoch(RecordBatch.NO_PARTITION_LEADER_EPOCH);
                }
            }
        }
    }

    private boolean isStale(String topic, int leaderEpoch) {
        // Confluent's bindings of librdkafka report their own names.
        return metadata.isEpochOfDeletedTopic(topic, leaderEpoch)
                && (client.softwareName().contains("rdkafka")
                        || client.softwareName().startsWith("confluent-kafka-"));
    }
}
