package io.regent.broker.api.records;

import io.regent.broker.api.routing.Responses;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.broker.protocol.KeyedLists;
import io.regent.broker.replica.serving.RecordDeletion;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DeleteRecordsResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves DeleteRecords: responds once every live replica has deleted the records, or at the request's timeout
 * (KIP-107).
 *
 * <p>Any request thread may call it.
 */
public record DeleteRecordsHandler(RecordDeletion deletion, MetadataCache metadata) implements RequestHandler {

    @Override
    public void handle(Request request) {
        DeleteRecordsRequest body = request.body(DeleteRecordsRequest.class);
        Predicate<String> deletable = request.access()
                .allowsEach(AclOperation.DELETE, ResourceType.TOPIC, body.data().topics(), DeleteRecordsTopic::name);
        MetadataSnapshot now = metadata.current();
        Map<TopicPartition, Long> offsets = new HashMap<>();
        Map<TopicPartition, DeleteRecordsPartitionResult> results = new HashMap<>();
        body.data()
                .topics()
                .forEach(topic -> topic.partitions().forEach(requested -> {
                    TopicPartition id = new TopicPartition(topic.name(), requested.partitionIndex());
                    if (!deletable.test(topic.name())) {
                        results.put(id, refused(id, Errors.TOPIC_AUTHORIZATION_FAILED));
                    } else if (now.contains(id)) {
                        offsets.put(id, requested.offset());
                    } else {
                        results.put(id, refused(id, metadata.missingError(id.topic(), Errors.NOT_LEADER_OR_FOLLOWER)));
                    }
                }));
        Responses.sendWhenDone(deletion.delete(offsets, body.data().timeoutMs()), request, deleted -> {
            results.putAll(deleted);
            return response(results);
        });
    }

    private static DeleteRecordsPartitionResult refused(TopicPartition id, Errors error) {
        return new DeleteRecordsPartitionResult()
                .setPartitionIndex(id.partition())
                .setLowWatermark(DeleteRecordsResponse.INVALID_LOW_WATERMARK)
                .setErrorCode(error.code());
    }

    private static DeleteRecordsResponse response(Map<TopicPartition, DeleteRecordsPartitionResult> results) {
        DeleteRecordsResponseData response = new DeleteRecordsResponseData();
        results.forEach((id, result) -> {
            DeleteRecordsTopicResult topic = response.topics().find(id.topic());
            if (topic == null) {
                topic = new DeleteRecordsTopicResult().setName(id.topic());
                response.topics().add(topic);
            }
            topic.partitions()
                    .add(KeyedLists.deletedRecords()
                            .setPartitionIndex(result.partitionIndex())
                            .setLowWatermark(result.lowWatermark())
                            .setErrorCode(result.errorCode()));
        });
        return new DeleteRecordsResponse(response);
    }
}
