package io.regent.broker.protocol;

import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import java.util.List;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResultCollection;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;

/** Reports errors in responses, however long the lists of the request are. Stateless. */
public final class ErrorResponses {

    /** The longest message. Messages quote names and lists from clients, and must fit the protocol's 32,767 bytes. */
    private static final int MAX_MESSAGE_LENGTH = 8_000;

    private static final short LAST_ADD_PARTITIONS_OF_CLIENTS = 3;

    private ErrorResponses() {}

    /** The beginning of a message that is too long; any other message, or null, as it is. */
    public static String shortened(String message) {
        return message == null ? null : Ascii.truncate(message, MAX_MESSAGE_LENGTH, "...");
    }

    /**
     * The response of {@link AbstractRequest#getErrorResponse(Throwable)}. For some requests that method takes
     * quadratic time: see {@link KeyedLists}.
     */
    public static AbstractResponse of(AbstractRequest request, Throwable cause) {
        return switch (request) {
            case MetadataRequest query when !query.isAllTopics() -> of(query, Errors.forException(cause));
            case DeleteTopicsRequest deletion -> of(deletion, Errors.forException(cause));
            case AddPartitionsToTxnRequest addition
            when addition.version() <= LAST_ADD_PARTITIONS_OF_CLIENTS -> of(addition, Errors.forException(cause));
            default -> request.getErrorResponse(cause);
        };
    }

    private static MetadataResponse of(MetadataRequest request, Errors error) {
        MetadataResponseData response = new MetadataResponseData();
        for (var topic : request.data().topics()) {
            response.topics()
                    .add(KeyedLists.refusedTopic()
                            .setName(Strings.nullToEmpty(topic.name()))
                            .setTopicId(topic.topicId())
                            .setErrorCode(error.code()));
        }
        return new MetadataResponse(response, request.version());
    }

    private static DeleteTopicsResponse of(DeleteTopicsRequest request, Errors error) {
        DeleteTopicsResponseData response = new DeleteTopicsResponseData();
        for (var topic : request.topics()) {
            response.responses()
                    .add(KeyedLists.deletedTopic()
                            .setName(topic.name())
                            .setTopicId(topic.topicId())
                            .setErrorCode(error.code()));
        }
        return new DeleteTopicsResponse(response);
    }

    private static AddPartitionsToTxnResponse of(AddPartitionsToTxnRequest request, Errors error) {
        List<AddPartitionsToTxnTopicResult> topics = request.data().v3AndBelowTopics().stream()
                .map(topic -> of(topic, error))
                .toList();
        return new AddPartitionsToTxnResponse(new AddPartitionsToTxnResponseData()
                .setResultsByTopicV3AndBelow(KeyedLists.of(AddPartitionsToTxnTopicResultCollection::new, topics)));
    }

    private static AddPartitionsToTxnTopicResult of(AddPartitionsToTxnTopic topic, Errors error) {
        AddPartitionsToTxnTopicResult result = new AddPartitionsToTxnTopicResult().setName(topic.name());
        for (int partition : topic.partitions()) {
            result.resultsByPartition()
                    .add(KeyedLists.addedPartition()
                            .setPartitionIndex(partition)
                            .setPartitionErrorCode(error.code()));
        }
        return result;
    }
}
