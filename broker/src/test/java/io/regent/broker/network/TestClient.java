package io.regent.broker.network;

import io.regent.kafka4.common.message.RequestHeaderData;
import io.regent.kafka4.common.protocol.ApiMessage;
import io.regent.kafka4.common.protocol.ByteBufferAccessor;
import io.regent.kafka4.common.requests.RequestUtils;
import io.regent.kafka4.common.requests.ResponseHeader;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;

/** A blocking client over one raw socket, which can also send what no client should. One thread at a time. */
public final class TestClient implements AutoCloseable {
    private static final int READ_TIMEOUT_MS = 20_000;
    private static final String CLIENT_ID = "test-client";

    private final Socket socket = new Socket();
    private final DataInputStream in;
    private final DataOutputStream out;

    public TestClient(int port) throws IOException {
        this(port, 0);
    }

    /** @param receiveBufferBytes 0 leaves the socket's default */
    TestClient(int port, int receiveBufferBytes) throws IOException {
        if (receiveBufferBytes > 0) {
            socket.setReceiveBufferSize(receiveBufferBytes);
        }
        socket.setSoTimeout(READ_TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), READ_TIMEOUT_MS);
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(socket.getOutputStream());
    }

    /** Waits this long for each response. */
    public TestClient withTimeout(Duration timeout) throws IOException {
        socket.setSoTimeout((int) timeout.toMillis());
        return this;
    }

    public RequestHeader send(AbstractRequest request, int correlationId) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), CLIENT_ID, correlationId);
        sendFrame(request.serializeWithHeader(header));
        return header;
    }

    /** A request with its size, so many times. */
    public static byte[] framed(AbstractRequest request, RequestHeader header, int times) {
        ByteBuffer frame = request.serializeWithHeader(header);
        ByteBuffer all = ByteBuffer.allocate(times * (Integer.BYTES + frame.remaining()));
        while (all.hasRemaining()) {
            all.putInt(frame.remaining()).put(frame.duplicate());
        }
        return all.array();
    }

    void sendFrame(ByteBuffer frame) throws IOException {
        byte[] bytes = new byte[frame.remaining()];
        frame.duplicate().get(bytes);
        out.writeInt(bytes.length);
        sendRaw(bytes);
    }

    public void sendRaw(byte[] bytes) throws IOException {
        out.write(bytes);
        out.flush();
    }

    ByteBuffer receiveFrame() throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return ByteBuffer.wrap(bytes);
    }

    /** Fails when the next response does not belong to this request. */
    public AbstractResponse receive(RequestHeader header) throws IOException {
        return AbstractResponse.parseResponse(receiveFrame(), header);
    }

    public AbstractResponse call(AbstractRequest request, int correlationId) throws IOException {
        return receive(send(request, correlationId));
    }

    /** Sends a request of Kafka 4, and returns the response. */
    public <R extends ApiMessage> R call(ApiMessage request, int version, R response) throws IOException {
        var header = new RequestHeaderData()
                .setRequestApiKey(request.apiKey())
                .setRequestApiVersion((short) version)
                .setClientId(CLIENT_ID);
        sendFrame(RequestUtils.serialize(header, (short) 2, request, (short) version));
        ByteBuffer frame = receiveFrame();
        var _ = ResponseHeader.parse(frame, (short) 1);
        response.read(new ByteBufferAccessor(frame), (short) version);
        return response;
    }

    /** Sends a body as it is, and returns the body of the response without parsing it. */
    public ByteBuffer call(RequestHeader header, ByteBuffer body) throws IOException {
        byte[] head = Utils.toArray(MessageUtil.toByteBuffer(header.data(), header.headerVersion()));
        out.writeInt(head.length + body.remaining());
        out.write(head);
        out.write(body.array(), body.arrayOffset() + body.position(), body.remaining());
        ByteBuffer frame = receiveFrame();
        var _ = ResponseHeader.parse(frame, header.toResponseHeader().headerVersion());
        return frame;
    }

    void skip(int bytes) throws IOException {
        in.skipNBytes(bytes);
    }

    void shutdownOutput() throws IOException {
        socket.shutdownOutput();
    }

    /** Closes as the kernel does for a client that has unread responses. */
    void reset() throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    /** Waits for the server to close; false when bytes came instead. */
    public boolean isClosedByServer() throws IOException {
        try {
            return in.read() == -1;
        } catch (EOFException | SocketException reset) {
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
