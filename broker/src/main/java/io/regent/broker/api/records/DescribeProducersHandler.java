package io.regent.broker.api.records;

import io.regent.broker.api.routing.Repetitions;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.broker.replica.PartitionRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;

/**
 * Serves DescribeProducers: the producer state of a partition, from this broker's replica, leader or not (KIP-664).
 *
 * <p>Any request thread may call it.
 */
public record DescribeProducersHandler(PartitionRegistry partitions) implements RequestHandler {
    private static final int NO_OFFSET = -1;

    @Override
    public void handle(Request request) {
        DescribeProducersRequest body = request.body(DescribeProducersRequest.class);
        List<TopicResponse> topics = new ArrayList<>();
        Predicate<String> readable = request.access()
                .allowsEach(AclOperation.READ, ResourceType.TOPIC, body.data().topics(), TopicRequest::name);
        Repetitions repetitions = new Repetitions();
        for (TopicRequest topic : body.data().topics()) {
            topics.add(new TopicResponse()
                    .setName(topic.name())
                    .setPartitions(topic.partitionIndexes().stream()
                            .map(partition -> new TopicPartition(topic.name(), partition))
                            .filter(repetitions::admits)
                            .map(id -> describe(id, readable))
                            .toList()));
        }
        request.reply(new DescribeProducersResponse(new DescribeProducersResponseData().setTopics(topics)));
    }

    private PartitionResponse describe(TopicPartition id, Predicate<String> readable) {
        PartitionResponse response = new PartitionResponse().setPartitionIndex(id.partition());
        try {
            Topic.validate(id.topic());
            if (!readable.test(id.topic())) {
                throw Errors.TOPIC_AUTHORIZATION_FAILED.exception();
            }
            return response.setActiveProducers(partitions.requireLog(id).producers().active().values().stream()
                    .map(DescribeProducersHandler::producer)
                    .toList());
        } catch (ApiException refusal) {
            Errors error = Errors.forException(refusal);
            return response.setErrorCode(error.code()).setErrorMessage(refusal.getMessage());
        }
    }

    private static ProducerState producer(ProducerStateEntry entry) {
        return new ProducerState()
                .setProducerId(entry.producerId())
                .setProducerEpoch(entry.producerEpoch())
                .setLastSequence(entry.lastSeq())
                .setLastTimestamp(entry.lastTimestamp())
                .setCoordinatorEpoch(entry.coordinatorEpoch())
                .setCurrentTxnStartOffset(entry.currentTxnFirstOffset().orElse(NO_OFFSET));
    }
}
