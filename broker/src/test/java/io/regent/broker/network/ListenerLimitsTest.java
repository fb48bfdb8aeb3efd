package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.BrokerConfig;
import io.regent.broker.log.FakeTime;
import io.regent.broker.network.transport.SocketTransport;
import io.regent.broker.quota.ClientQuotas;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits of a running server with one listener for clients and one for brokers. */
@Tag("thorough")
class ListenerLimitsTest {
    private static final ListenerName OUTER = new ListenerName("OUTER");
    private static final ListenerName INNER = new ListenerName("INNER");

    private final List<TestClient> clients = new ArrayList<>();

    @AutoClose
    private final Metrics metrics = new Metrics();

    @AutoClose
    private RequestServer server;

    @AfterEach
    void closeClients() {
        clients.forEach(client -> Utils.closeQuietly(client, "client"));
    }

    private static NetworkSettings settings(String key, int value) {
        return TestServer.config(Map.of(
                "listeners",
                "OUTER://127.0.0.1:0,INNER://127.0.0.1:0",
                "listener.security.protocol.map",
                "OUTER:PLAINTEXT,INNER:PLAINTEXT",
                "inter.broker.listener.name",
                "INNER",
                key,
                Integer.toString(value)));
    }

    private void start(String key, int value) {
        start(settings(key, value));
    }

    private void start(NetworkSettings settings) {
        server = new RequestServer(settings);
        server.measureIn(metrics);
        // Its time stands still, so that rates do not depend on the machine.
        server.limitTraffic(new ClientQuotas(
                metrics,
                new FakeTime(System.currentTimeMillis()),
                BrokerConfig.fromMap(
                        Map.of("zookeeper.connect", "127.0.0.1:1", "listeners", "PLAINTEXT://127.0.0.1:0")),
                Optional.empty()));
        server.bind();
        server.serve(request -> request.reply(RequestOrderTest.noGroups()));
    }

    private TestClient connect(ListenerName listener) throws IOException {
        clients.add(new TestClient(server.boundPort(listener)));
        return clients.getLast();
    }

    private static TestClient served(TestClient client) throws IOException {
        assertThat(client.call(RequestOrderTest.listGroups(), 1)).isNotNull();
        return client;
    }

    private void serveNew(ListenerName listener, int connections) throws IOException {
        for (int i = 0; i < connections; i++) {
            served(connect(listener));
        }
    }

    private Optional<Object> metric(String name, ListenerName listener) {
        return metrics.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals(name)
                        && metric.metricName().tags().containsValue(listener.value()))
                .findFirst()
                .map(KafkaMetric::metricValue);
    }

    @Test
    void aBrokerGetsThePlaceOfTheClientThatWasIdleLongest() throws IOException {
        start("max.connections", 2);
        TestClient busy = served(connect(OUTER));
        TestClient idle = served(connect(OUTER));
        served(busy);

        served(connect(INNER));

        assertThat(idle.isClosedByServer()).isTrue();
        served(busy);
        assertThat(metric("connection-creation-total", OUTER)).contains(2.0);
        await().untilAsserted(() ->
                assertThat(metric("connection-close-total", OUTER)).contains(1.0));
    }

    @Test
    void aLoweredLimitClosesConnectionsOfClientsOnly() throws IOException {
        start("max.connections", 2);
        TestClient broker = served(connect(INNER));
        TestClient client = served(connect(OUTER));

        server.reconfigure(settings("max.connections", 1));

        assertThat(client.isClosedByServer()).isTrue();
        served(broker);
    }

    @Test
    void oldConnectionsOfTheBrokersListenerAreExemptOnceClientsHaveTheirOwn() throws IOException {
        start(TestServer.config(Map.of(
                "listeners", "INNER://127.0.0.1:0",
                "listener.security.protocol.map", "INNER:PLAINTEXT",
                "inter.broker.listener.name", "INNER")));
        TestClient old = served(connect(INNER));
        server.reconfigure(settings("max.connections", 2));
        TestClient client = served(connect(OUTER));

        served(connect(INNER));

        served(old);
        assertThat(client.isClosedByServer()).isTrue();
    }

    @Test
    void connectionsWaitUntilTheLimitOfTheirListenerIsRaised() throws IOException {
        start("listener.name.outer.max.connections", 1);
        served(connect(OUTER));
        TestClient second = connect(OUTER);
        TestClient third = connect(OUTER);
        serveNew(INNER, 2);
        assertThat(server.connections(OUTER)).isOne();

        server.reconfigure(settings("listener.name.outer.max.connections", 3));

        served(second);
        served(third);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "listener.name.outer."})
    void clientsOverTheCreationRateAreDelayedAndBrokersAreNot(String prefix) throws IOException {
        start(prefix + "max.connection.creation.rate", 1_000);
        serveNew(OUTER, 50);
        assertThat(metric("connection-accept-throttle-time", OUTER)).isEmpty();

        server.reconfigure(settings(prefix + "max.connection.creation.rate", 5));
        serveNew(INNER, 2);
        serveNew(OUTER, 1);

        assertThat(metric("connection-accept-throttle-time", INNER)).isEmpty();
        assertThat(metric("connection-accept-throttle-time", OUTER)).isPresent();
    }

    @Test
    void aListenersThreadsGrowAndShrink() throws IOException {
        start("listener.name.outer.num.network.threads", 3);
        serveNew(OUTER, 3);
        serveNew(INNER, 3);
        awaitThreads(OUTER, 3);
        awaitThreads(INNER, 2);

        server.reconfigure(settings("num.network.threads", 1));
        awaitThreads(OUTER, 1);
        await().until(() -> server.connections(OUTER) == 1);

        server.reconfigure(settings("num.network.threads", 2));
        serveNew(OUTER, 3);
        awaitThreads(OUTER, 2);
    }

    private static void awaitThreads(ListenerName listener, int count) {
        await().untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> thread.getName().startsWith("network-" + listener.value()))
                .hasSize(count));
    }

    @Test
    void aConnectionBeyondTheLimitOfItsAddressIsClosedOnlyAfterAPause() throws Exception {
        try (TestServer limited = new TestServer(
                        SocketTransport.preferred(), request -> {}, Map.of("max.connections.per.ip", "1"));
                TestClient _ = limited.connect()) {
            for (int attempt = 0; attempt < 3; attempt++) {
                long startNs = System.nanoTime();
                try (TestClient refused = limited.connect()) {
                    assertThat(refused.isClosedByServer()).isTrue();
                }
                assertThat(Duration.ofNanos(System.nanoTime() - startNs))
                        .isGreaterThanOrEqualTo(Duration.ofMillis(100));
            }
        }
    }
}
