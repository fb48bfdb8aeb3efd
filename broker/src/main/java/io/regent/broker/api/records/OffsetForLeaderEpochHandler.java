package io.regent.broker.api.records;

import io.regent.broker.network.Access;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.broker.protocol.KeyedLists;
import io.regent.broker.replica.OffsetTags;
import io.regent.broker.replica.serving.OffsetQueries;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves OffsetForLeaderEpoch, which followers and consumers use to find where their data diverges from the leader's
 * log (KIP-101, KIP-320). The cleaners of other brokers also use it to ask for the progress of a replica.
 *
 * <p>Any request thread may call it; it responds at once.
 */
public record OffsetForLeaderEpochHandler(OffsetQueries offsets) implements RequestHandler {

    @Override
    public void handle(Request request) {
        OffsetsForLeaderEpochRequest body = request.body(OffsetsForLeaderEpochRequest.class);
        OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData()
                .setTopics(new OffsetForLeaderTopicResultCollection(
                        KeyedLists.roomFor(body.data().topics().size())));
        Access access = request.access();
        boolean isBroker = access.unaudited().allowsOnCluster(AclOperation.CLUSTER_ACTION);
        Predicate<String> visible = isBroker
                ? topic -> true
                : access.allowsEach(
                        AclOperation.DESCRIBE, ResourceType.TOPIC, body.data().topics(), OffsetForLeaderTopic::topic);
        for (OffsetForLeaderTopic topic : body.data().topics()) {
            List<EpochEndOffset> partitions = topic.partitions().stream()
                    .map(requested ->
                            visible.test(topic.topic()) ? endOf(topic.topic(), requested, isBroker) : denied(requested))
                    .toList();
            response.topics()
                    .add(new OffsetForLeaderTopicResult()
                            .setTopic(topic.topic())
                            .setPartitions(partitions));
        }
        request.reply(new OffsetsForLeaderEpochResponse(response));
    }

    private EpochEndOffset endOf(String topic, OffsetForLeaderPartition requested, boolean isBroker) {
        Optional<Integer> currentEpoch = requested.currentLeaderEpoch() == RecordBatch.NO_PARTITION_LEADER_EPOCH
                ? Optional.empty()
                : Optional.of(requested.currentLeaderEpoch());
        TopicPartition partition = new TopicPartition(topic, requested.partition());
        EpochEndOffset end = offsets.lastOffsetForLeaderEpoch(partition, currentEpoch, requested.leaderEpoch());
        if (isBroker) {
            OffsetTags.WANTED
                    .in(requested)
                    .ifPresent(wanted -> OffsetTags.STORED.addTo(end, offsets.storedOffset(partition, wanted)));
        }
        return end;
    }

    private static EpochEndOffset denied(OffsetForLeaderPartition requested) {
        return new EpochEndOffset()
                .setPartition(requested.partition())
                .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }
}
