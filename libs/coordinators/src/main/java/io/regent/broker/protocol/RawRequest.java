package io.regent.broker.protocol;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/** A request for which Kafka 3.9 has no class. All such requests have the headers of flexible versions. */
public record RawRequest(short apiKey, short version, ByteBuffer body) {
    private static final short REQUEST_HEADER_VERSION = 2;
    private static final short RESPONSE_HEADER_VERSION = 1;

    /** The header and the body, without the size that precedes them on the wire. */
    public ByteBuffer withHeader(String clientId, int correlationId) {
        ByteBuffer header = MessageUtil.toByteBuffer(
                new RequestHeaderData()
                        .setRequestApiKey(apiKey)
                        .setRequestApiVersion(version)
                        .setClientId(clientId)
                        .setCorrelationId(correlationId),
                REQUEST_HEADER_VERSION);
        return ByteBuffer.allocate(header.remaining() + body.remaining())
                .put(header)
                .put(body.duplicate())
                .flip();
    }

    /** Skips the header of a response, after checking that it belongs to the request. */
    public static ByteBuffer bodyOf(ByteBuffer response, int correlationId) throws IOException {
        int found = new ResponseHeaderData(new ByteBufferAccessor(response), RESPONSE_HEADER_VERSION).correlationId();
        if (found != correlationId) {
            throw new IOException("the response has the correlation id " + found + " instead of " + correlationId);
        }
        return response;
    }
}
