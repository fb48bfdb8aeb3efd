package io.regent.controller.link.transport;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;

/**
 * An encoded request without its header, which the connection adds. Immutable; read by one thread at a time.
 *
 * @param bytes the total size of the parts
 * @param parts the parts in order. Each iteration returns new buffers. A large request is encoded during the iteration,
 *     so that it is never in memory as a whole
 */
public record Body(ApiKeys key, short version, int bytes, Iterable<ByteBuffer> parts) {

    /** Encodes this message. */
    public static Body of(ApiMessage message, short version) {
        return of(ApiKeys.forId(message.apiKey()), version, List.of(MessageUtil.toByteBuffer(message, version)));
    }

    /** A body of encoded parts, which other requests may share. */
    public static Body of(ApiKeys key, short version, List<ByteBuffer> parts) {
        int bytes = parts.stream().mapToInt(ByteBuffer::remaining).sum();
        return new Body(
                key,
                version,
                bytes,
                () -> parts.stream().map(ByteBuffer::duplicate).iterator());
    }

    /** Decodes the request, as a broker does. */
    public AbstractRequest parse() {
        ByteBuffer whole = ByteBuffer.allocate(bytes);
        parts.forEach(whole::put);
        whole.flip();
        return AbstractRequest.parseRequest(key, version, whole).request;
    }
}
