package io.regent.broker.group;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.kafka4.common.message.HeartbeatRequestData;
import io.regent.kafka4.common.message.JoinGroupRequestData;
import io.regent.kafka4.common.message.LeaveGroupRequestData;
import io.regent.kafka4.common.message.OffsetCommitRequestData;
import io.regent.kafka4.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import io.regent.kafka4.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import io.regent.kafka4.common.message.OffsetDeleteRequestData;
import io.regent.kafka4.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import io.regent.kafka4.common.message.SyncGroupRequestData;
import io.regent.kafka4.common.message.TxnOffsetCommitRequestData;
import io.regent.kafka4.common.protocol.Message;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.group.generated.OffsetCommitKey;
import io.regent.kafka4.coordinator.group.generated.OffsetCommitValue;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.requests.OffsetCommitRequest;

/** The classic requests as the state machine takes them, and its responses as the broker sends them. Stateless. */
final class ClassicMessages {
    private ClassicMessages() {}

    static JoinGroupRequestData of(org.apache.kafka.common.message.JoinGroupRequestData request) {
        return Relocated.copy(request, new JoinGroupRequestData(), request.highestSupportedVersion());
    }

    static SyncGroupRequestData of(org.apache.kafka.common.message.SyncGroupRequestData request) {
        return Relocated.copy(request, new SyncGroupRequestData(), request.highestSupportedVersion());
    }

    static HeartbeatRequestData of(org.apache.kafka.common.message.HeartbeatRequestData request) {
        return Relocated.copy(request, new HeartbeatRequestData(), request.highestSupportedVersion());
    }

    static LeaveGroupRequestData of(org.apache.kafka.common.message.LeaveGroupRequestData request) {
        return Relocated.copy(request, new LeaveGroupRequestData(), request.highestSupportedVersion());
    }

    static OffsetDeleteRequestData of(org.apache.kafka.common.message.OffsetDeleteRequestData request) {
        return Relocated.copy(request, new OffsetDeleteRequestData(), request.highestSupportedVersion());
    }

    static OffsetFetchRequestGroup of(
            org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup request) {
        return Relocated.copy(request, new OffsetFetchRequestGroup(), request.highestSupportedVersion());
    }

    /** With the topic ids, by which a modern group checks that the member has the partition. */
    static TxnOffsetCommitRequestData of(
            org.apache.kafka.common.message.TxnOffsetCommitRequestData request, MetadataSnapshot topics) {
        TxnOffsetCommitRequestData copy =
                Relocated.copy(request, new TxnOffsetCommitRequestData(), request.highestSupportedVersion());
        copy.topics().forEach(topic -> topic.setTopicId(Relocated.id(topics.topicId(topic.name()))));
        return copy;
    }

    /** With the topic ids too. It is copied field by field, since no version of the request has all of them. */
    static OffsetCommitRequestData of(
            org.apache.kafka.common.message.OffsetCommitRequestData request, MetadataSnapshot topics) {
        OffsetCommitRequestData copy = new OffsetCommitRequestData()
                .setGroupId(request.groupId())
                .setGenerationIdOrMemberEpoch(request.generationIdOrMemberEpoch())
                .setMemberId(request.memberId())
                .setGroupInstanceId(request.groupInstanceId())
                .setRetentionTimeMs(request.retentionTimeMs());
        for (var topic : request.topics()) {
            List<OffsetCommitRequestPartition> partitions = topic.partitions().stream()
                    .map(partition -> new OffsetCommitRequestPartition()
                            .setPartitionIndex(partition.partitionIndex())
                            .setCommittedOffset(partition.committedOffset())
                            .setCommittedLeaderEpoch(partition.committedLeaderEpoch())
                            .setCommittedMetadata(partition.committedMetadata()))
                    .toList();
            copy.topics()
                    .add(new OffsetCommitRequestTopic()
                            .setName(topic.name())
                            .setTopicId(Relocated.id(topics.topicId(topic.name())))
                            .setPartitions(partitions));
        }
        return copy;
    }

    /** Gives the records of a commit the timestamps of version 1 of the request, which Kafka 4 has dropped. */
    static void keepTimestamps(
            org.apache.kafka.common.message.OffsetCommitRequestData request, List<CoordinatorRecord> commits) {
        Table<String, Integer, Long> given = HashBasedTable.create();
        request.topics()
                .forEach(topic -> topic.partitions().stream()
                        .filter(partition -> partition.commitTimestamp() != OffsetCommitRequest.DEFAULT_TIMESTAMP)
                        .forEach(partition ->
                                given.put(topic.name(), partition.partitionIndex(), partition.commitTimestamp())));
        for (CoordinatorRecord commit : commits) {
            if (commit.key() instanceof OffsetCommitKey key && given.contains(key.topic(), key.partition())) {
                ((OffsetCommitValue) commit.value().message())
                        .setCommitTimestamp(given.get(key.topic(), key.partition()));
            }
        }
    }

    /** Converts a response, or a part of one, to an empty message of 3.9. */
    static <M extends org.apache.kafka.common.protocol.Message> Function<Message, M> to(Supplier<M> empty) {
        return response -> {
            M into = empty.get();
            return Relocated.copyBack(response, into, into.highestSupportedVersion());
        };
    }
}
