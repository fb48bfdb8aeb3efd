package io.regent.broker.network;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelState;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;

/** One connection by the network layer of Kafka's Java client, with its TLS, its logins and its re-authentications. */
final class JavaClient implements AutoCloseable {
    private static final String ID = "1";
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

    private final Metrics metrics = new Metrics();
    private final Selector selector;
    private final String clientId;
    private int correlationId;

    /** @throws org.apache.kafka.common.errors.AuthenticationException as an application would get it */
    JavaClient(InetSocketAddress address, Map<String, String> keys) throws IOException {
        Map<String, String> all = new HashMap<>(keys);
        all.put("bootstrap.servers", "localhost:1");
        clientId = keys.getOrDefault("client.id", "test-client");
        LogContext log = new LogContext();
        selector = new Selector(
                Selector.NO_IDLE_TIMEOUT_MS,
                metrics,
                Time.SYSTEM,
                "test",
                ClientUtils.createChannelBuilder(new AdminClientConfig(all), Time.SYSTEM, log),
                log);
        try {
            selector.connect(ID, address, Selectable.USE_DEFAULT_BUFFER_SIZE, Selectable.USE_DEFAULT_BUFFER_SIZE);
            do {
                poll();
                pollUntil(() -> selector.isChannelReady(ID));
            } while (!selector.channel(ID).isConnected());
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    void metadata() throws IOException {
        call(MetadataRequest.Builder.allTopics().build());
    }

    AbstractResponse call(AbstractRequest request) throws IOException {
        return receive(send(request));
    }

    RequestHeader send(AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), clientId, correlationId++);
        selector.send(new NetworkSend(ID, request.toSend(header)));
        poll();
        pollUntil(() -> !selector.completedSends().isEmpty());
        return header;
    }

    AbstractResponse receive(RequestHeader header) throws IOException {
        pollUntil(() -> !selector.completedReceives().isEmpty());
        AbstractResponse response = AbstractResponse.parseResponse(
                selector.completedReceives().iterator().next().payload(), header);
        selector.clearCompletedReceives();
        return response;
    }

    private void pollUntil(BooleanSupplier condition) throws IOException {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNs > TIMEOUT_NS) {
                throw new AssertionError("The server neither responded nor closed");
            }
            poll();
        }
    }

    private void poll() throws IOException {
        selector.poll(10);
        ChannelState ended = selector.disconnected().get(ID);
        if (ended != null && ended.exception() != null) {
            throw ended.exception();
        } else if (ended != null) {
            throw new EOFException("The server closed the connection");
        }
    }

    @Override
    public void close() {
        selector.close();
        metrics.close();
    }
}
