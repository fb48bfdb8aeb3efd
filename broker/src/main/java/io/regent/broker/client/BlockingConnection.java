package io.regent.broker.client;

import io.regent.broker.protocol.RawRequest;
import io.regent.controller.link.transport.ConnectionSecurity;
import io.regent.controller.link.transport.ConnectionSecurity.Login;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * Kafka's protocol on one connection to a broker: the login, the versions, and one request at a time. One thread at a
 * time. After an exception the connection must be closed, unless the exception came from {@link #build}.
 */
final class BlockingConnection implements AutoCloseable {
    /**
     * The limit on responses during the handshake. This is the default of {@code sasl.server.max.receive.size}, and
     * ample for ApiVersions.
     */
    private static final int MAX_HANDSHAKE_BYTES = 512 * 1024;

    /**
     * Responses are practically unlimited. A leader sends a batch whole, however large its topic allows it to be.
     * Kafka's clients have no limit at all.
     */
    private static final int MAX_RESPONSE_BYTES = Integer.MAX_VALUE - MAX_HANDSHAKE_BYTES;

    /** Correlation ids wrap around at this value, which is below the ids that Kafka's SASL client reserves. */
    private static final int CORRELATION_IDS = 1 << 30;

    private final String clientId;
    private final SocketLink socket;
    private Link link;
    private Optional<Login> login = Optional.empty();
    private ApiVersionsResponse versions;
    private int correlationId;

    BlockingConnection(String clientId, SocketLink socket) {
        this.clientId = clientId;
        this.socket = socket;
        this.link = socket;
    }

    /**
     * Performs the TLS handshake and the login, if configured, and queries the broker's API versions.
     *
     * @throws javax.net.ssl.SSLException if a certificate is rejected
     * @throws org.apache.kafka.common.errors.AuthenticationException if the login is refused
     */
    void handshake(Node node, ConnectionSecurity security) throws IOException {
        Optional<SSLEngine> engine = security.newEngine(node.host(), node.port());
        if (engine.isPresent()) {
            TlsLink tls = socket.withTls(engine.get());
            link = tls;
            tls.handshake();
        }
        login = security.newLogin(node.host(), node.port());
        if (login.isPresent()) {
            logIn(login.get());
        }
        versions = askVersions(ApiKeys.API_VERSIONS.latestVersion());
        if (versions.data().errorCode() == Errors.UNSUPPORTED_VERSION.code()) {
            ApiVersion offered = versions.apiVersion(ApiKeys.API_VERSIONS.id);
            versions = askVersions(offered == null ? 0 : offered.maxVersion());
        }
        if (versions.data().errorCode() != Errors.NONE.code()) {
            throw new IOException("the broker answered ApiVersions with "
                    + Errors.forCode(versions.data().errorCode()));
        }
    }

    private void logIn(Login with) throws IOException {
        link.write(with.begin());
        while (!with.isComplete()) {
            link.write(with.receive(ResponseBuffer.onHeap().readFrom(link, MAX_HANDSHAKE_BYTES)));
        }
    }

    private ApiVersionsResponse askVersions(short version) throws IOException {
        AbstractRequest request = new ApiVersionsRequest.Builder().build(version);
        return (ApiVersionsResponse)
                exchange(nextHeader(request), request, ResponseBuffer.onHeap(), MAX_HANDSHAKE_BYTES);
    }

    /** Logs in again if the session is about to expire. */
    void renewLoginIfDue() throws IOException {
        if (login.isPresent() && login.get().isRenewalDue()) {
            logIn(login.get());
        }
    }

    /** Returns false if the broker has closed the connection since the last response. The check costs a system call. */
    boolean isOpen() {
        return socket.isQuiet();
    }

    /**
     * The request in the newest version that both sides have.
     *
     * @throws UnsupportedVersionException if there is none
     */
    AbstractRequest build(AbstractRequest.Builder<?> request) {
        return NewestVersion.of(request, versions);
    }

    RequestHeader nextHeader(AbstractRequest request) {
        correlationId = (correlationId + 1) % CORRELATION_IDS;
        return new RequestHeader(request.apiKey(), request.version(), clientId, correlationId);
    }

    AbstractResponse exchange(RequestHeader header, AbstractRequest request, ResponseBuffer into) throws IOException {
        return exchange(header, request, into, MAX_RESPONSE_BYTES);
    }

    private AbstractResponse exchange(RequestHeader header, AbstractRequest request, ResponseBuffer into, int maxBytes)
            throws IOException {
        link.write(encode(header, request));
        ByteBuffer response = into.readFrom(link, maxBytes).position(Integer.BYTES);
        try {
            return AbstractResponse.parseResponse(response, header);
        } catch (RuntimeException e) {
            throw new IOException("the response to " + header.apiKey() + " cannot be parsed: " + e, e);
        }
    }

    /** Returns the body of the response. */
    ByteBuffer exchange(RawRequest request) throws IOException {
        correlationId = (correlationId + 1) % CORRELATION_IDS;
        ByteBuffer bytes = request.withHeader(clientId, correlationId);
        link.write(ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                .putInt(bytes.remaining())
                .put(bytes)
                .flip());
        return RawRequest.bodyOf(
                ResponseBuffer.onHeap().readFrom(link, MAX_RESPONSE_BYTES).position(Integer.BYTES), correlationId);
    }

    private static ByteBuffer encode(RequestHeader header, AbstractRequest request) {
        ObjectSerializationCache cache = new ObjectSerializationCache();
        int size = header.data().size(cache, header.headerVersion())
                + request.data().size(cache, request.version());
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + size).putInt(size);
        ByteBufferAccessor out = new ByteBufferAccessor(frame);
        header.data().write(out, cache, header.headerVersion());
        request.data().write(out, cache, request.version());
        return frame.flip();
    }

    @Override
    public void close() {
        link.close();
        login.ifPresent(Login::close);
    }
}
