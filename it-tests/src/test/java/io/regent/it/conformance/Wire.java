package io.regent.it.conformance;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.utils.Utils;

/** A connection to a broker that sends whatever it is given. One thread at a time. */
final class Wire implements AutoCloseable {

    private final Socket socket;
    private final RequestHeaderData sent = new RequestHeaderData().setClientId("conformance");
    private Api sentApi;

    Wire(int port, Duration timeout) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) timeout.toMillis());
        socket.setTcpNoDelay(true);
    }

    /** Logs in by SASL/PLAIN, with the user's name as the password. */
    void logIn(String user) throws IOException {
        send(
                ApiKeys.SASL_HANDSHAKE,
                (short) 1,
                new Struct(SaslHandshakeRequestData.SCHEMA_1).set("mechanism", "PLAIN"));
        if (receive().isEmpty()) {
            throw new IOException("the listener has refused the SASL handshake");
        }
        ByteBuffer credentials = ByteBuffer.wrap(Utils.utf8("\0" + user + "\0" + user));
        send(
                ApiKeys.SASL_AUTHENTICATE,
                (short) 1,
                new Struct(SaslAuthenticateRequestData.SCHEMA_1).set("auth_bytes", credentials));
        if (!(receive().orElse(null) instanceof SaslAuthenticateResponseData response) || response.errorCode() != 0) {
            throw new IOException(user + " could not log in");
        }
    }

    private void send(ApiKeys key, short version, Struct body) throws IOException {
        send(new Api.Kafka3(key), version, body);
    }

    void send(Api api, short version, Struct body) throws IOException {
        sentApi = api;
        sent.setRequestApiKey(api.id()).setRequestApiVersion(version).setCorrelationId(sent.correlationId() + 1);
        ByteBuffer header = MessageUtil.toByteBuffer(sent, api.requestHeaderVersion(version));
        int size = header.remaining() + body.sizeOf();
        ByteBuffer frame =
                ByteBuffer.allocate(Integer.BYTES + size).putInt(size).put(header);
        body.writeTo(frame);
        socket.getOutputStream().write(frame.array());
    }

    /** The response to the last request; empty if the broker has closed the connection instead. */
    Optional<Object> receive() throws IOException {
        try {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] frame = new byte[in.readInt()];
            in.readFully(frame);
            return Optional.of(parse(ByteBuffer.wrap(frame)));
        } catch (EOFException | SocketException closed) {
            close();
            return Optional.empty();
        } catch (SocketTimeoutException unanswered) {
            close();
            throw unanswered;
        }
    }

    private Object parse(ByteBuffer frame) throws IOException {
        short version = sent.requestApiVersion();
        ResponseHeader header = ResponseHeader.parse(frame, sentApi.responseHeaderVersion(version));
        if (header.correlationId() != sent.correlationId()) {
            throw new IOException(header + " is not the response to " + sent);
        }
        return sentApi.parseResponse(frame, version);
    }

    /** Whether the broker still answers, and has sent nothing else before. */
    boolean isServed() throws IOException {
        send(ApiKeys.API_VERSIONS, (short) 0, new Struct(ApiVersionsRequestData.SCHEMA_0));
        return receive().isPresent();
    }

    boolean isClosed() {
        return socket.isClosed();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
