package io.regent.broker.group.message;

import io.regent.broker.protocol.Kafka4Api;
import io.regent.kafka4.common.message.ConsumerGroupDescribeRequestData;
import io.regent.kafka4.common.message.ConsumerGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.ConsumerGroupHeartbeatResponseData;
import io.regent.kafka4.common.message.ListConfigResourcesRequestData;
import io.regent.kafka4.common.message.ListConfigResourcesResponseData;
import io.regent.kafka4.common.message.ShareGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.ShareGroupHeartbeatResponseData;
import io.regent.kafka4.common.message.StreamsGroupDescribeRequestData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatResponseData;
import io.regent.kafka4.common.protocol.ApiMessage;
import io.regent.kafka4.common.protocol.ByteBufferAccessor;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.requests.AbstractRequest;

/**
 * The body of a {@link Kafka4Api} request. The server carries it like any other, and only the coordinator reads its
 * fields.
 */
public final class Kafka4Request extends AbstractRequest {
    private final Kafka4Api api;
    private final short version;
    private final ApiMessage message;

    Kafka4Request(Kafka4Api api, short version, ApiMessage message) {
        // The superclass refuses the versions that Kafka 3.9 does not know.
        super(api.routingKey(), api.routingKey().oldestVersion());
        this.api = api;
        this.version = version;
        this.message = message;
    }

    /** @throws RuntimeException when the body does not fit the api and version */
    public static Kafka4Request parse(Kafka4Api api, short version, ByteBuffer body) {
        ApiMessage message = switch (api) {
            case CONSUMER_GROUP_HEARTBEAT -> new ConsumerGroupHeartbeatRequestData();
            case CONSUMER_GROUP_DESCRIBE -> new ConsumerGroupDescribeRequestData();
            case LIST_CONFIG_RESOURCES -> new ListConfigResourcesRequestData();
            case SHARE_GROUP_HEARTBEAT -> new ShareGroupHeartbeatRequestData();
            case STREAMS_GROUP_HEARTBEAT -> new StreamsGroupHeartbeatRequestData();
            case STREAMS_GROUP_DESCRIBE -> new StreamsGroupDescribeRequestData();
        };
        message.read(new ByteBufferAccessor(body), version);
        return new Kafka4Request(api, version, message);
    }

    public Kafka4Api api() {
        return api;
    }

    @Override
    public short version() {
        return version;
    }

    /** The groups that the request names; a heartbeat names one. */
    public List<String> groupIds() {
        return switch (api) {
            case CONSUMER_GROUP_HEARTBEAT ->
                List.of(message(ConsumerGroupHeartbeatRequestData.class).groupId());
            case CONSUMER_GROUP_DESCRIBE ->
                message(ConsumerGroupDescribeRequestData.class).groupIds();
            case LIST_CONFIG_RESOURCES -> List.of();
            case SHARE_GROUP_HEARTBEAT ->
                List.of(message(ShareGroupHeartbeatRequestData.class).groupId());
            case STREAMS_GROUP_HEARTBEAT ->
                List.of(message(StreamsGroupHeartbeatRequestData.class).groupId());
            case STREAMS_GROUP_DESCRIBE ->
                message(StreamsGroupDescribeRequestData.class).groupIds();
        };
    }

    /** The types that a ListConfigResources request names. */
    public List<Byte> resourceTypes() {
        return message(ListConfigResourcesRequestData.class).resourceTypes();
    }

    public <T extends ApiMessage> T message(Class<T> type) {
        return type.cast(message);
    }

    @Override
    public Kafka4Response getErrorResponse(int throttleTimeMs, Throwable failure) {
        Kafka4Error error = Kafka4Error.of(api, failure);
        Kafka4Response response = switch (api) {
            case CONSUMER_GROUP_HEARTBEAT ->
                Kafka4Response.of(new ConsumerGroupHeartbeatResponseData()
                        .setErrorCode(error.code())
                        .setErrorMessage(error.message()));
            case LIST_CONFIG_RESOURCES ->
                Kafka4Response.of(new ListConfigResourcesResponseData().setErrorCode(error.code()));
            case SHARE_GROUP_HEARTBEAT ->
                Kafka4Response.of(new ShareGroupHeartbeatResponseData()
                        .setErrorCode(error.code())
                        .setErrorMessage(error.message()));
            case STREAMS_GROUP_HEARTBEAT ->
                Kafka4Response.of(new StreamsGroupHeartbeatResponseData()
                        .setErrorCode(error.code())
                        .setErrorMessage(error.message()));
            case CONSUMER_GROUP_DESCRIBE, STREAMS_GROUP_DESCRIBE ->
                DescribedGroups.of(this).allRefused(groupIds(), error);
        };
        response.maybeSetThrottleTimeMs(throttleTimeMs);
        return response;
    }

    @Override
    public org.apache.kafka.common.protocol.ApiMessage data() {
        throw new UnsupportedOperationException("Kafka 3.9's classes cannot hold a " + api.requestName() + " request");
    }

    @Override
    public String toString(boolean verbose) {
        return message.toString();
    }
}
