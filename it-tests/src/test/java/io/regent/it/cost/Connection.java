package io.regent.it.cost;

import io.regent.it.cost.Workload.Operation;
import io.regent.it.fixtures.ItCluster;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.awaitility.Awaitility;

/**
 * A blocking connection to a broker, with one request in flight. A response with an error causes an exception, so that
 * no refusal is measured. Unless a version is given, a request has the newest stable one of Kafka 3.9. One thread.
 */
final class Connection implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;
    private final Set<Errors> accepted = EnumSet.of(Errors.NONE);
    private byte[] received = new byte[0];

    Connection(Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) ItCluster.TIMEOUT.multipliedBy(5).toMillis());
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    /** Accepts an error that belongs to the normal course of a workload, such as MEMBER_ID_REQUIRED. */
    Connection accepting(Errors error) {
        accepted.add(error);
        return this;
    }

    /** Sends a request, and returns its response. Records in the response are valid until the next request. */
    <R extends ApiMessage> R call(ApiMessage request, Class<R> response) throws IOException {
        return call(request, newestVersion(request), response);
    }

    <R extends ApiMessage> R call(ApiMessage request, int version, Class<R> response) throws IOException {
        RequestHeader header = header(request, version);
        return response.cast(checked(header, exchange(frame(header, request))));
    }

    /** Sends a request, and only checks its response. */
    void call(ApiMessage request) throws IOException {
        call(request, ApiMessage.class);
    }

    /** Repeats a request of a set-up until it has no error, as when a coordinator is still loading. */
    <R extends ApiMessage> R callUntilAccepted(ApiMessage request, Class<R> response) {
        return Awaitility.await("a response without errors to " + ApiKeys.forId(request.apiKey()))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(ItCluster.TIMEOUT.multipliedBy(5))
                .ignoreExceptionsInstanceOf(IllegalStateException.class)
                .until(() -> call(request, response), _ -> true);
    }

    /** An operation that sends the same bytes each time. It parses a response only if it differs from the last. */
    Operation repeating(ApiMessage request) {
        return repeating(request, newestVersion(request));
    }

    Operation repeating(ApiMessage request, int version) {
        RequestHeader header = header(request, version);
        byte[] frame = frame(header, request);
        return new Operation() {
            private ByteBuffer last;

            @Override
            public void run() throws IOException {
                ByteBuffer response = exchange(frame);
                if (!response.equals(last)) {
                    last = ByteBuffer.wrap(Arrays.copyOf(received, response.limit()));
                    checked(header, response);
                }
            }
        };
    }

    private static short newestVersion(ApiMessage request) {
        return ApiKeys.forId(request.apiKey()).latestVersion(false);
    }

    private static RequestHeader header(ApiMessage request, int version) {
        return new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, "cost", 0);
    }

    private static byte[] frame(RequestHeader header, ApiMessage request) {
        ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, header.apiVersion());
        return ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                .putInt(bytes.remaining())
                .put(bytes)
                .array();
    }

    private ByteBuffer exchange(byte[] frame) throws IOException {
        socket.getOutputStream().write(frame);
        int size = in.readInt();
        if (received.length < size) {
            received = new byte[size];
        }
        in.readFully(received, 0, size);
        return ByteBuffer.wrap(received, 0, size);
    }

    private ApiMessage checked(RequestHeader header, ByteBuffer bytes) {
        AbstractResponse response = AbstractResponse.parseResponse(bytes, header);
        if (!accepted.containsAll(response.errorCounts().keySet())) {
            throw new IllegalStateException(header.apiKey() + " has failed: " + response.errorCounts());
        }
        return response.data();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
