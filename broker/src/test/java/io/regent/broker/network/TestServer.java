package io.regent.broker.network;

import io.netty.channel.epoll.Epoll;
import io.regent.broker.BrokerConfig;
import io.regent.broker.network.memory.SlowTransfers;
import io.regent.broker.network.transport.SocketTransport;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.network.ListenerName;
import org.junit.jupiter.api.Assumptions;

/** A request server on a free loopback port, for one test. */
public final class TestServer implements AutoCloseable {
    private static final long TRANSFER_BYTES = 64 << 20;

    private final SlowTransfers transfers = new SlowTransfers(TRANSFER_BYTES);
    private final RequestServer server;

    TestServer(SocketTransport transport, RequestHandler handler, Map<String, String> overrides) {
        this(transport, handler, overrides, TrafficLimits.NONE);
    }

    TestServer(SocketTransport transport, RequestHandler handler, Map<String, String> overrides, TrafficLimits limits) {
        this(transport, handler, overrides, limits, DescriptorBudget.ofProcess());
    }

    TestServer(
            SocketTransport transport,
            RequestHandler handler,
            Map<String, String> overrides,
            TrafficLimits limits,
            DescriptorBudget descriptors) {
        server = new RequestServer(config(overrides), transport, transfers, descriptors);
        server.limitTraffic(limits);
        server.bind();
        server.serve(handler);
    }

    static TestServer start(RequestHandler handler) {
        return new TestServer(SocketTransport.preferred(), handler, Map.of());
    }

    static Stream<SocketTransport> transports() {
        return Stream.of(SocketTransport.NIO, SocketTransport.preferred()).distinct();
    }

    static SocketTransport epollOrSkip() {
        Assumptions.assumeTrue(Epoll.isAvailable(), "no epoll on this system");
        return SocketTransport.epoll();
    }

    /** Settings of a server on a free loopback port, with {@code overrides} by Kafka's keys. */
    public static NetworkSettings config(Map<String, String> overrides) {
        Map<String, String> properties = new HashMap<>(Map.of(
                "zookeeper.connect", "127.0.0.1:2181",
                "listeners", "PLAINTEXT://127.0.0.1:0",
                "num.network.threads", "2",
                "num.io.threads", "4"));
        properties.putAll(overrides);
        BrokerConfig config = BrokerConfig.fromMap(properties);
        return NetworkSettings.of(
                config, config.listeners(), config.interBrokerListenerName(), config.controlPlaneListenerName());
    }

    void setAvailability(Availability availability) {
        server.setAvailability(availability);
    }

    int port() {
        return server.boundPort(new ListenerName("PLAINTEXT"));
    }

    long directMemoryBytes() {
        return server.directMemoryBytes();
    }

    long requestBytes() {
        return server.requestBytes();
    }

    long transferBytes() {
        return transfers.totalBytes();
    }

    int connections() {
        return server.connections(new ListenerName("PLAINTEXT"));
    }

    TestClient connect() throws IOException {
        return new TestClient(port());
    }

    @Override
    public void close() {
        server.close();
    }
}
