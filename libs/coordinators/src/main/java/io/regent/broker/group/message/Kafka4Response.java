package io.regent.broker.group.message;

import io.regent.broker.protocol.Kafka4Api;
import io.regent.kafka4.common.message.ConsumerGroupHeartbeatResponseData;
import io.regent.kafka4.common.message.ListConfigResourcesResponseData;
import io.regent.kafka4.common.message.ListConfigResourcesResponseData.ConfigResource;
import io.regent.kafka4.common.message.ResponseHeaderData;
import io.regent.kafka4.common.message.ShareGroupHeartbeatResponseData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatResponseData;
import io.regent.kafka4.common.protocol.ApiMessage;
import io.regent.kafka4.common.protocol.ByteBufferAccessor;
import io.regent.kafka4.common.protocol.Errors;
import io.regent.kafka4.common.protocol.ObjectSerializationCache;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ResponseHeader;

/**
 * The response to a {@link Kafka4Request}. It encodes itself, since Kafka 3.9 knows neither all of its fields nor all
 * of its errors.
 */
public final class Kafka4Response extends AbstractResponse {
    private final ApiMessage message;
    private final List<Short> errorCodes;
    private final IntConsumer throttleField;
    private int throttleTimeMs;

    Kafka4Response(ApiMessage message, List<Short> errorCodes, IntConsumer throttleField) {
        super(Kafka4Api.routingKeyOf(message.apiKey()).orElseThrow());
        this.message = message;
        this.errorCodes = errorCodes;
        this.throttleField = throttleField;
    }

    public static Kafka4Response of(ConsumerGroupHeartbeatResponseData heartbeat) {
        return new Kafka4Response(heartbeat, List.of(heartbeat.errorCode()), heartbeat::setThrottleTimeMs);
    }

    public static Kafka4Response of(StreamsGroupHeartbeatResponseData heartbeat) {
        return new Kafka4Response(heartbeat, List.of(heartbeat.errorCode()), heartbeat::setThrottleTimeMs);
    }

    static Kafka4Response of(ShareGroupHeartbeatResponseData heartbeat) {
        return new Kafka4Response(heartbeat, List.of(heartbeat.errorCode()), heartbeat::setThrottleTimeMs);
    }

    static Kafka4Response of(ListConfigResourcesResponseData listing) {
        return new Kafka4Response(listing, List.of(listing.errorCode()), listing::setThrottleTimeMs);
    }

    /** The response to ListConfigResources. */
    public static Kafka4Response ofConfigResources(Map<Byte, Collection<String>> namesByType) {
        ListConfigResourcesResponseData listing = new ListConfigResourcesResponseData();
        namesByType.forEach((type, names) -> names.forEach(name -> listing.configResources()
                .add(new ConfigResource().setResourceType(type).setResourceName(name))));
        return of(listing);
    }

    /** The whole frame: its size, the header and the body. */
    public ByteBuffer frame(ResponseHeader header, short version) {
        ResponseHeaderData head = new ResponseHeaderData().setCorrelationId(header.correlationId());
        ObjectSerializationCache cache = new ObjectSerializationCache();
        int size = head.size(cache, header.headerVersion()) + message.size(cache, version);
        ByteBufferAccessor frame = new ByteBufferAccessor(ByteBuffer.allocate(Integer.BYTES + size));
        frame.writeInt(size);
        head.write(frame, cache, header.headerVersion());
        message.write(frame, cache, version);
        return frame.buffer().flip();
    }

    /** How often each error occurs, by constants that have Kafka 4's names. */
    public Map<Enum<?>, Integer> namedErrorCounts() {
        return counts(Errors::forCode);
    }

    /** Errors that Kafka 3.9 does not know count as UNKNOWN_SERVER_ERROR here. */
    @Override
    public Map<org.apache.kafka.common.protocol.Errors, Integer> errorCounts() {
        return counts(org.apache.kafka.common.protocol.Errors::forCode);
    }

    private <E> Map<E, Integer> counts(Function<Short, E> errorOf) {
        Map<E, Integer> counts = new HashMap<>();
        errorCodes.forEach(code -> counts.merge(errorOf.apply(code), 1, Integer::sum));
        return counts;
    }

    @Override
    public int throttleTimeMs() {
        return throttleTimeMs;
    }

    @Override
    public void maybeSetThrottleTimeMs(int throttleTimeMs) {
        this.throttleTimeMs = throttleTimeMs;
        throttleField.accept(throttleTimeMs);
    }

    @Override
    public org.apache.kafka.common.protocol.ApiMessage data() {
        throw new UnsupportedOperationException(
                "Kafka 3.9's classes cannot hold a " + message.getClass().getSimpleName());
    }

    @Override
    public String toString() {
        return message.toString();
    }
}
