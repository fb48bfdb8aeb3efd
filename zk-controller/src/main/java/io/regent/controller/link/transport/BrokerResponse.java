package io.regent.controller.link.transport;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.CorrelationIdMismatchException;
import org.apache.kafka.common.requests.LeaderAndIsrResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.requests.StopReplicaResponse;
import org.apache.kafka.common.requests.UpdateMetadataResponse;
import org.apache.kafka.common.utils.ByteUtils;

/** A broker's response. Immutable in effect; any thread. */
public sealed interface BrokerResponse {

    /** A response decoded by Kafka's classes. */
    record Whole(AbstractResponse response) implements BrokerResponse {}

    /**
     * A response to LeaderAndIsr from version 5 on, which identifies topics by id.
     *
     * <p>Not decoded by Kafka's classes, which would create an object for each of the 600,000 entries that a takeover
     * of 200,000 partitions returns. A test compares the result with theirs.
     *
     * @param error the error for the whole request, or {@link Errors#NONE}
     */
    record LeaderAndIsr(Errors error, List<Topic> topics) implements BrokerResponse {

        /** The first version of this form. */
        public static final short LOWEST_VERSION = 5;

        /**
         * The results for the partitions of a topic.
         *
         * @param accepted the numbers of the partitions without an error
         */
        public record Topic(Uuid id, BitSet accepted, List<Refusal> refusals) {}

        /** A partition with an error. */
        public record Refusal(int partition, Errors error) {}

        private static LeaderAndIsr read(ByteBuffer body) {
            Errors error = Errors.forCode(body.getShort());
            int count = ByteUtils.readUnsignedVarint(body) - 1;
            List<Topic> topics = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                topics.add(readTopic(body));
            }
            skipTags(body);
            return new LeaderAndIsr(error, topics);
        }

        private static Topic readTopic(ByteBuffer body) {
            Uuid id = new Uuid(body.getLong(), body.getLong());
            BitSet accepted = new BitSet();
            List<Refusal> refusals = List.of();
            int count = ByteUtils.readUnsignedVarint(body) - 1;
            for (int i = 0; i < count; i++) {
                int partition = body.getInt();
                short code = body.getShort();
                skipTags(body);
                if (code == Errors.NONE.code()) {
                    accepted.set(partition);
                } else {
                    refusals = refusals.isEmpty() ? new ArrayList<>() : refusals;
                    refusals.add(new Refusal(partition, Errors.forCode(code)));
                }
            }
            skipTags(body);
            return new Topic(id, accepted, refusals);
        }

        private static void skipTags(ByteBuffer body) {
            for (int left = ByteUtils.readUnsignedVarint(body); left > 0; left--) {
                ByteUtils.readUnsignedVarint(body);
                int size = ByteUtils.readUnsignedVarint(body);
                body.position(body.position() + size);
            }
        }
    }

    /** The decoded response to a request other than LeaderAndIsr. */
    default <T extends AbstractResponse> T as(Class<T> type) {
        return type.cast(((Whole) this).response());
    }

    /** The error with which the broker refused a whole control request, or {@link Errors#NONE}. */
    default Errors controlError() {
        return switch (this) {
            case LeaderAndIsr response -> response.error();
            case Whole(LeaderAndIsrResponse response) -> response.error();
            case Whole(UpdateMetadataResponse response) -> response.error();
            case Whole(StopReplicaResponse response) -> response.error();
            case Whole other -> Errors.NONE;
        };
    }

    /**
     * Reads the response to a request.
     *
     * @param frame begins with the header of the response
     * @throws RuntimeException if it cannot be decoded, or belongs to another request
     */
    static BrokerResponse read(ByteBuffer frame, RequestHeader request) {
        if (!isLeaderAndIsr(request.apiKey(), request.apiVersion())) {
            return new Whole(AbstractResponse.parseResponse(frame, request));
        }
        ResponseHeader header =
                ResponseHeader.parse(frame, request.apiKey().responseHeaderVersion(request.apiVersion()));
        if (header.correlationId() != request.correlationId()) {
            throw new CorrelationIdMismatchException(
                    "response has correlation id " + header.correlationId() + ", expected " + request.correlationId(),
                    request.correlationId(),
                    header.correlationId());
        }
        return LeaderAndIsr.read(frame);
    }

    /**
     * Reads a response without a header.
     *
     * @throws RuntimeException when it cannot be read
     */
    static BrokerResponse of(ApiKeys key, short version, ByteBuffer body) {
        return isLeaderAndIsr(key, version)
                ? LeaderAndIsr.read(body)
                : new Whole(AbstractResponse.parseResponse(key, body, version));
    }

    private static boolean isLeaderAndIsr(ApiKeys key, short version) {
        return key == ApiKeys.LEADER_AND_ISR && version >= LeaderAndIsr.LOWEST_VERSION;
    }
}
