package io.regent.admin.connect;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.utils.Utils;

/** A server of Kafka's protocol whose responses a test gives. Each connection has a thread. */
final class FakeBroker implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final int id;
    private final Responses responses;

    interface Responses {
        /** @throws IOException to close the connection */
        ApiMessage to(FakeBroker broker, AbstractRequest request) throws IOException;
    }

    FakeBroker(int id, Responses responses) throws IOException {
        this.id = id;
        this.responses = responses;
        var _ = Background.start(this::serve);
    }

    static ApiVersionsResponseData versions() {
        return new ApiVersionsResponseData()
                .setApiKeys(ApiVersionsResponse.collectApis(ApiKeys.apisForListener(ListenerType.ZK_BROKER), false));
    }

    int id() {
        return id;
    }

    MetadataResponseBroker node() {
        return new MetadataResponseBroker().setNodeId(id).setHost("127.0.0.1").setPort(server.getLocalPort());
    }

    ClusterClient connect(Duration timeout) {
        return ClusterClient.connect(
                new Destination(List.of("127.0.0.1:" + server.getLocalPort()), ClientSettings.NONE, Set.of(), ""),
                timeout);
    }

    /** Serves one connection, and leaves the next to another thread. */
    private Void serve() throws IOException {
        try (Socket socket = server.accept()) {
            var _ = Background.start(this::serve);
            socket.setTcpNoDelay(true);
            var in = new DataInputStream(socket.getInputStream());
            var out = new DataOutputStream(socket.getOutputStream());
            while (true) {
                byte[] response = responseTo(ByteBuffer.wrap(in.readNBytes(in.readInt())));
                out.writeInt(response.length);
                out.write(response);
            }
        }
    }

    private byte[] responseTo(ByteBuffer bytes) throws IOException {
        RequestHeader request = RequestHeader.parse(bytes);
        AbstractRequest body = AbstractRequest.parseRequest(request.apiKey(), request.apiVersion(), bytes).request;
        ResponseHeader header = request.toResponseHeader();
        return Utils.toArray(RequestUtils.serialize(
                header.data(), header.headerVersion(), responses.to(this, body), request.apiVersion()));
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
