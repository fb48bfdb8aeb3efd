package io.regent.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.admin.reading.ClusterReadings;
import io.regent.broker.cluster.insight.AdminEndpoint;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;
import org.awaitility.Awaitility;

/** The admin endpoint of a {@link FakeCluster}, and a client of it. It starts with the first request. One thread. */
final class ServedCluster implements AutoCloseable {
    static final List<Integer> BROKERS = List.of(1, 2, 3);

    final FakeCluster cluster = new FakeCluster();
    final FakeBrokers brokers = cluster.brokers;

    /** Set it before the first request. */
    AdminEndpoint.Protection protection = AdminEndpoint.Protection.NONE;

    private final HttpClient client = HttpClient.newHttpClient();
    private AdminEndpoint.Running endpoint;

    /** On a busy machine, even a fake broker can exceed the usual timeout. */
    private long brokerTimeoutMs = 60_000;

    /** Makes the endpoint wait only as long as a real one. Call it before the first request. */
    void useUsualTimeout() {
        brokerTimeoutMs = ClusterReadings.BROKER_TIMEOUT_MS;
    }

    /** Announces a topic with three replicas, whose partitions the brokers lead in turn. */
    void addTopic(String name, int partitions) {
        cluster.announce(
                BROKERS,
                IntStream.range(0, partitions)
                        .mapToObj(number ->
                                FakeCluster.state(name, number, number % BROKERS.size() + 1, BROKERS, BROKERS))
                        .toList());
    }

    HttpResponse<String> get(String path) throws Exception {
        if (endpoint == null) {
            if (!brokers.hung.isEmpty()) {
                useUsualTimeout();
            }
            endpoint = new HttpAdminEndpoint(brokerTimeoutMs)
                    .serve(InetSocketAddress.createUnresolved("127.0.0.1", 0), protection);
            endpoint.show(cluster.insight());
        }
        return client.send(
                HttpRequest.newBuilder(URI.create(endpoint.url()).resolve(path)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    JsonNode json(String path) throws Exception {
        HttpResponse<String> response = get(path);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body());
    }

    /** Asks until the assertions hold, since a reading serves for a second. */
    void awaitJson(String path, ThrowingConsumer<JsonNode> assertions) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> assertions.accept(json(path)));
    }

    /** These fields of each element, as JSON, with a space between them. */
    static List<String> columns(JsonNode elements, String... fields) {
        return elements.valueStream().map(element -> fields(element, fields)).toList();
    }

    static String fields(JsonNode object, String... fields) {
        return Stream.of(fields)
                .map(object::required)
                .map(value -> value.isTextual() ? value.asText() : value.toString())
                .collect(Collectors.joining(" "));
    }

    @Override
    public void close() {
        client.close();
        if (endpoint != null) {
            endpoint.close();
        }
    }
}
