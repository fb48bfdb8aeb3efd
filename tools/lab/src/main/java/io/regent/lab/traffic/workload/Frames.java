package io.regent.lab.traffic.workload;

import io.regent.admin.common.CommandFailure;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/** The framing and the headers of Kafka's protocol. Pure. */
final class Frames {
    private Frames() {}

    /** A request with its size and its header. */
    static ByteBuffer of(ApiMessage request, short version, int correlationId) {
        RequestHeader header = new RequestHeader(ApiKeys.forId(request.apiKey()), version, "load", correlationId);
        ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, version);
        return ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                .putInt(bytes.remaining())
                .put(bytes)
                .flip();
    }

    /** @throws CommandFailure if it responds to another request */
    static ByteBufferAccessor bodyOf(ByteBuffer response, ApiKeys key, short version, int correlationId) {
        int received = ResponseHeader.parse(response, key.responseHeaderVersion(version))
                .correlationId();
        if (received != correlationId) {
            throw new CommandFailure(
                    "the response to " + key.name + " " + correlationId + " has the correlation id " + received);
        }
        return new ByteBufferAccessor(response);
    }

    /** @throws CommandFailure if the code is an error */
    static void requireSuccess(ApiKeys key, short errorCode) {
        if (errorCode != Errors.NONE.code()) {
            throw new CommandFailure(key.name + " failed with " + Errors.forCode(errorCode));
        }
    }
}
