package io.regent.it.node;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;

/**
 * Sends many requests to one broker before it reads their responses, which costs far less than as many real clients.
 */
final class PipelinedClient implements AutoCloseable {
    /** A broker may hold new producers back until older ones can be forgotten. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** A broker disconnects a new producer that has waited this long, and expects it to send its request again. */
    private static final Duration LONGEST_DELAY = Duration.ofSeconds(25);

    /** A broker gives fewer threads to connections that send ten requests at once. */
    private static final int PER_CONNECTION = 8;

    private static final int CONNECTIONS = 50;

    /** The most requests of one call. */
    static final int WINDOW = CONNECTIONS * PER_CONNECTION;

    private record Link(Socket socket, DataInputStream in, DataOutputStream out) {}

    private final List<Link> links = new ArrayList<>();
    private final int port;

    PipelinedClient(int port) throws IOException {
        this.port = port;
        connect();
    }

    private void connect() throws IOException {
        while (links.size() < CONNECTIONS) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.setTcpNoDelay(true);
            links.add(new Link(
                    socket,
                    new DataInputStream(new BufferedInputStream(socket.getInputStream())),
                    new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()))));
        }
    }

    /**
     * Repeats each request until it succeeds, and fails on an error that clients do not retry. The order is not kept.
     */
    List<AbstractResponse> send(List<? extends AbstractRequest> requests) throws IOException {
        List<AbstractResponse> responses = new ArrayList<>();
        Deque<AbstractRequest> open = new ArrayDeque<>(requests);
        if (!attempt(open, responses).isEmpty()) {
            Awaitility.await("responses without errors")
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(250))
                    .until(() -> attempt(open, responses), Set::isEmpty);
        }
        return responses;
    }

    private Set<Errors> attempt(Deque<AbstractRequest> open, List<AbstractResponse> responses) throws IOException {
        long startNanos = System.nanoTime();
        try {
            return exchange(open, responses);
        } catch (EOFException | SocketException e) {
            if (!(open.peek() instanceof ProduceRequest) || System.nanoTime() - startNanos < LONGEST_DELAY.toNanos()) {
                throw e;
            }
            System.out.println("Reconnecting to port " + port + " after " + e);
            close();
            connect();
            return EnumSet.of(Errors.NETWORK_EXCEPTION);
        }
    }

    /** A request stays open until its response has arrived. */
    private Set<Errors> exchange(Deque<AbstractRequest> open, List<AbstractResponse> responses) throws IOException {
        int sent = 0;
        for (AbstractRequest request : open) {
            DataOutputStream out = links.get(sent++ / PER_CONNECTION).out();
            byte[] bytes = Utils.toArray(request.serializeWithHeader(headerOf(request)));
            out.writeInt(bytes.length);
            out.write(bytes);
        }
        for (Link link : links) {
            link.out().flush();
        }
        Set<Errors> errors = EnumSet.noneOf(Errors.class);
        for (int read = 0; read < sent; read++) {
            DataInputStream in = links.get(read / PER_CONNECTION).in();
            byte[] bytes = new byte[in.readInt()];
            in.readFully(bytes);
            AbstractRequest request = open.remove();
            var response = AbstractResponse.parseResponse(ByteBuffer.wrap(bytes), headerOf(request));
            Errors error = response.errorCounts().keySet().stream()
                    .filter(each -> each != Errors.NONE)
                    .findAny()
                    .orElse(Errors.NONE);
            if (error == Errors.NONE) {
                responses.add(response);
            } else if (error.exception() instanceof RetriableException) {
                errors.add(error);
                open.add(request);
            } else {
                throw new AssertionError(request.apiKey() + " failed with " + error);
            }
        }
        return errors;
    }

    private static RequestHeader headerOf(AbstractRequest request) {
        return new RequestHeader(request.apiKey(), request.version(), "careless", 0);
    }

    @Override
    public void close() throws IOException {
        for (Link link : links) {
            link.socket().close();
        }
        links.clear();
    }
}
