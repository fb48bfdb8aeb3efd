package io.regent.broker.group.convert;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Lists;
import com.google.common.collect.Table;
import io.regent.broker.protocol.DeletedOffsets;
import io.regent.broker.protocol.KeyedLists;
import io.regent.kafka4.common.Uuid;
import io.regent.kafka4.common.message.HeartbeatRequestData;
import io.regent.kafka4.common.message.JoinGroupRequestData;
import io.regent.kafka4.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import io.regent.kafka4.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import io.regent.kafka4.common.message.LeaveGroupRequestData;
import io.regent.kafka4.common.message.OffsetCommitRequestData;
import io.regent.kafka4.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import io.regent.kafka4.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import io.regent.kafka4.common.message.OffsetDeleteRequestData;
import io.regent.kafka4.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import io.regent.kafka4.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import io.regent.kafka4.common.message.OffsetDeleteResponseData;
import io.regent.kafka4.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import io.regent.kafka4.common.message.SyncGroupRequestData;
import io.regent.kafka4.common.message.TxnOffsetCommitRequestData;
import io.regent.kafka4.common.protocol.Message;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.group.generated.OffsetCommitKey;
import io.regent.kafka4.coordinator.group.generated.OffsetCommitValue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;

/** Converts classic requests to the classes of Kafka 4, and the responses back to those of Kafka 3.9. Stateless. */
public final class ClassicMessages {
    private static final int OFFSETS_PER_DELETION = 16;

    private ClassicMessages() {}

    /**
     * The copy names each protocol once. The state machine would count a repetition as another member's support, find
     * no protocol that all members share, and never end the rebalance.
     */
    public static JoinGroupRequestData of(org.apache.kafka.common.message.JoinGroupRequestData request) {
        Set<String> names = new HashSet<>();
        List<JoinGroupRequestProtocol> protocols = request.protocols().stream()
                .filter(protocol -> names.add(protocol.name()))
                .map(protocol ->
                        new JoinGroupRequestProtocol().setName(protocol.name()).setMetadata(protocol.metadata()))
                .toList();
        return new JoinGroupRequestData()
                .setGroupId(request.groupId())
                .setSessionTimeoutMs(request.sessionTimeoutMs())
                .setRebalanceTimeoutMs(request.rebalanceTimeoutMs())
                .setMemberId(request.memberId())
                .setGroupInstanceId(request.groupInstanceId())
                .setProtocolType(request.protocolType())
                .setProtocols(KeyedLists.of(JoinGroupRequestProtocolCollection::new, protocols))
                .setReason(request.reason());
    }

    public static SyncGroupRequestData of(org.apache.kafka.common.message.SyncGroupRequestData request) {
        return Relocated.copy(request, new SyncGroupRequestData(), request.highestSupportedVersion());
    }

    public static HeartbeatRequestData of(org.apache.kafka.common.message.HeartbeatRequestData request) {
        return Relocated.copy(request, new HeartbeatRequestData(), request.highestSupportedVersion());
    }

    public static LeaveGroupRequestData of(org.apache.kafka.common.message.LeaveGroupRequestData request) {
        return Relocated.copy(request, new LeaveGroupRequestData(), request.highestSupportedVersion());
    }

    /**
     * Divides a deletion into at least one small piece, because the state machine takes quadratic time to build the
     * response: see {@link KeyedLists}.
     */
    public static List<OffsetDeleteRequestData> piecesOf(
            org.apache.kafka.common.message.OffsetDeleteRequestData request) {
        List<OffsetDeleteRequestData> pieces = new ArrayList<>();
        for (var topic : request.topics()) {
            for (var some : Lists.partition(topic.partitions(), OFFSETS_PER_DELETION)) {
                OffsetDeleteRequestData piece = new OffsetDeleteRequestData().setGroupId(request.groupId());
                piece.topics()
                        .add(new OffsetDeleteRequestTopic()
                                .setName(topic.name())
                                .setPartitions(some.stream()
                                        .map(each -> new OffsetDeleteRequestPartition()
                                                .setPartitionIndex(each.partitionIndex()))
                                        .toList()));
                pieces.add(piece);
            }
        }
        return pieces.isEmpty() ? List.of(new OffsetDeleteRequestData().setGroupId(request.groupId())) : pieces;
    }

    /** Joins the responses to the pieces of a deletion. */
    public static org.apache.kafka.common.message.OffsetDeleteResponseData joined(
            List<OffsetDeleteResponseData> pieces) {
        DeletedOffsets response = new DeletedOffsets();
        pieces.stream()
                .flatMap(piece -> piece.topics().stream())
                .forEach(topic -> topic.partitions()
                        .forEach(each ->
                                response.add(topic.name(), each.partitionIndex(), Errors.forCode(each.errorCode()))));
        return response.build();
    }

    public static OffsetFetchRequestGroup of(
            org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup request) {
        return Relocated.copy(request, new OffsetFetchRequestGroup(), request.highestSupportedVersion());
    }

    /** The copy gets topic ids, with which a modern group checks that the member owns the partition. */
    public static TxnOffsetCommitRequestData of(
            org.apache.kafka.common.message.TxnOffsetCommitRequestData request, TopicSnapshot topics) {
        TxnOffsetCommitRequestData copy =
                Relocated.copy(request, new TxnOffsetCommitRequestData(), request.highestSupportedVersion());
        copy.topics().forEach(topic -> topic.setTopicId(idOf(topic.name(), topics)));
        return copy;
    }

    /** The copy gets topic ids too. It is made field by field, since no version of the request has all fields. */
    public static OffsetCommitRequestData of(
            org.apache.kafka.common.message.OffsetCommitRequestData request, TopicSnapshot topics) {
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
                            .setTopicId(idOf(topic.name(), topics))
                            .setPartitions(partitions));
        }
        return copy;
    }

    private static Uuid idOf(String name, TopicSnapshot topics) {
        return topics.topic(name).map(topic -> Relocated.id(topic.id())).orElse(Uuid.ZERO_UUID);
    }

    /** Gives the records of a commit the timestamps of version 1 of the request, which Kafka 4 has dropped. */
    public static void keepTimestamps(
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

    // The following responses are frequent or long, and a copy by way of their bytes would cost more than their
    // content.

    public static OffsetCommitResponseData of(io.regent.kafka4.common.message.OffsetCommitResponseData response) {
        OffsetCommitResponseData copy = new OffsetCommitResponseData();
        for (var topic : response.topics()) {
            OffsetCommitResponseTopic ofTopic = new OffsetCommitResponseTopic().setName(topic.name());
            for (var partition : topic.partitions()) {
                ofTopic.partitions()
                        .add(new OffsetCommitResponsePartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode(partition.errorCode()));
            }
            copy.topics().add(ofTopic);
        }
        return copy;
    }

    public static OffsetFetchResponseGroup of(
            io.regent.kafka4.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup response) {
        OffsetFetchResponseGroup copy =
                new OffsetFetchResponseGroup().setGroupId(response.groupId()).setErrorCode(response.errorCode());
        for (var topic : response.topics()) {
            OffsetFetchResponseTopics ofTopic = new OffsetFetchResponseTopics().setName(topic.name());
            for (var partition : topic.partitions()) {
                ofTopic.partitions()
                        .add(new OffsetFetchResponsePartitions()
                                .setPartitionIndex(partition.partitionIndex())
                                .setCommittedOffset(partition.committedOffset())
                                .setCommittedLeaderEpoch(partition.committedLeaderEpoch())
                                .setMetadata(partition.metadata())
                                .setErrorCode(partition.errorCode()));
            }
            copy.topics().add(ofTopic);
        }
        return copy;
    }

    public static ListedGroup of(io.regent.kafka4.common.message.ListGroupsResponseData.ListedGroup group) {
        return new ListedGroup()
                .setGroupId(group.groupId())
                .setProtocolType(group.protocolType())
                .setGroupState(group.groupState())
                .setGroupType(group.groupType());
    }

    /** Returns a function that copies a response, or a part of one, into a new message of Kafka 3.9. */
    public static <M extends org.apache.kafka.common.protocol.Message> Function<Message, M> to(Supplier<M> empty) {
        return response -> {
            M into = empty.get();
            return Relocated.copyBack(response, into, into.highestSupportedVersion());
        };
    }
}
