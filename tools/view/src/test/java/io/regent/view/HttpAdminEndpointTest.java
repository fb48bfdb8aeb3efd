package io.regent.view;

import static io.regent.view.FakeCluster.state;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.cluster.feed.TopicSettingsSnapshot;
import io.regent.broker.cluster.insight.AdminEndpoint;
import io.regent.metadata.Finding;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.metrics.Measurable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HttpAdminEndpointTest {
    private final FakeCluster cluster = new FakeCluster();

    @AutoClose
    private final HttpClient client = HttpClient.newHttpClient();

    @AutoClose
    private AdminEndpoint.Running endpoint;

    private AutoCloseable pages;

    @BeforeEach
    void serve() throws IOException {
        endpoint = new HttpAdminEndpoint()
                .serve(InetSocketAddress.createUnresolved("127.0.0.1", 0), AdminEndpoint.Protection.NONE);
        pages = endpoint.show(cluster.insight());
    }

    private HttpResponse<String> get(String path) throws Exception {
        return send(HttpRequest.newBuilder(URI.create(endpoint.url()).resolve(path)));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private JsonNode json(String path) throws Exception {
        HttpResponse<String> answer = get(path);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return new ObjectMapper().readTree(answer.body());
    }

    @Test
    void aBrokerWithAStalledDiskIsAliveButNotReady() throws Exception {
        cluster.health = HealthReport.ofStall(1);

        assertThat(get("/healthz").statusCode()).isEqualTo(200);
        assertThat(get("/readyz").statusCode()).isEqualTo(503);
        assertThat(json("/cluster").at("/writeObstacles/0").asText()).contains("has stalled");
    }

    @Test
    void aBrokerIsHealthyWhileItStartsAndReadyWhenItServes() throws Exception {
        cluster.serving = false;
        assertThat(get("/healthz").statusCode()).isEqualTo(200);
        assertThat(get("/readyz").statusCode()).isEqualTo(503);

        cluster.serving = true;
        assertThat(get("/readyz").statusCode()).isEqualTo(200);
    }

    @Test
    void aBrokerThatClosesItsLogsIsAliveButNotInSync() throws Exception {
        pages.close();

        assertThat(get("/livez").statusCode()).isEqualTo(200);
        assertThat(get("/insyncz").statusCode()).isEqualTo(503);
        assertThat(get("/cluster").body()).isEqualTo("The node is shutting down\n");
    }

    @Test
    void nothingCanBeWritten() throws Exception {
        HttpResponse<String> answer =
                send(HttpRequest.newBuilder(URI.create(endpoint.url())).POST(HttpRequest.BodyPublishers.ofString("x")));

        assertThat(answer.statusCode()).isEqualTo(405);
        assertThat(answer.headers().firstValue("Allow")).contains("GET, HEAD");
    }

    @Test
    void otherSitesMayNotReadTheAnswers() throws Exception {
        HttpResponse<String> answer =
                send(HttpRequest.newBuilder(URI.create(endpoint.url()).resolve("/cluster"))
                        .header("Origin", "http://other.example"));

        assertThat(answer.headers().map()).doesNotContainKey("access-control-allow-origin");
        assertThat(answer.headers().firstValue("Cross-Origin-Resource-Policy")).contains("same-origin");
    }

    /** A name that a foreign site has resolve to this address (DNS rebinding) is refused. */
    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:9600, 200",
        "[::1]:9600, 200",
        "localhost, 200",
        "Broker-1.example:9600, 200",
        "other.example, 421",
        "127.0.0.1.other.example:9600, 421"
    })
    void onlyTheBrokersOwnNamesAreServed(String host, int status) throws Exception {
        URI uri = URI.create(endpoint.url());
        try (Socket socket = new Socket(uri.getHost(), uri.getPort())) {
            socket.getOutputStream()
                    .write(("GET /healthz HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 " + status);
        }
    }

    @Test
    void theClusterSaysWhyTheNodeStandsBack() throws Exception {
        cluster.findings = List.of(new Finding(
                "not-authorized",
                Finding.Level.ERROR,
                "Denied.",
                Optional.of("super.users"),
                List.of(3, 2),
                "Allow it."));

        assertThat(json("/cluster").at("/findings").toString().replace('"', '\''))
                .isEqualTo("[{'code':'not-authorized','level':'error','message':'Denied.','key':'super.users',"
                        + "'nodes':[2,3],'remedy':'Allow it.'}]");
    }

    @Test
    void aLeaderOrIsrMemberThatIsNotLiveDoesNotCount() throws Exception {
        cluster.configure("followed", Map.of("min.insync.replicas", "2"));
        cluster.announce(
                List.of(1),
                List.of(
                        state("followed", 0, 1, List.of(1, 2), List.of(1, 2)),
                        state("led", 0, 2, List.of(2), List.of(2))));
        Awaitility.await().until(() -> json("/cluster").at("/partitions/total").asInt() == 2);

        JsonNode answer = json("/cluster");
        assertThat(answer.at("/partitions/leaderless").asInt()).isEqualTo(1);
        assertThat(answer.at("/partitions/belowMinIsr").asInt()).isEqualTo(1);
        assertThat(answer.at("/partitions/rows/0/leader").isNull()).isTrue();
        assertThat(answer.at("/partitions/rows/1/isr")).hasToString("[1,2]");
        assertThat(answer.at("/partitions/rows/1/inSync")).hasToString("[1]");
        assertThat(answer.at("/brokers/1/leads").asInt(-1)).isZero();
    }

    @Test
    void aLeaderThatIsStillAnnouncedIsDownWhileItIsSuspected() throws Exception {
        cluster.announce(List.of(1, 2), List.of(state("led", 0, 2, List.of(2), List.of(2))));
        Awaitility.await().until(() -> json("/cluster").at("/brokers/1/live").asBoolean());

        cluster.suspect(Set.of(2));
        Awaitility.await()
                .until(() -> json("/cluster").at("/partitions/leaderless").asInt() == 1);
        assertThat(json("/cluster").at("/brokers/1/live").asBoolean(true)).isFalse();

        cluster.suspect(Set.of());
        Awaitility.await()
                .until(() -> json("/cluster").at("/partitions/leaderless").asInt() == 0);
    }

    @Test
    void theClusterIsThereWithTheWorstPartitionsFirst() throws Exception {
        cluster.announce(
                List.of(1, 2),
                List.of(
                        state("a", 0, 1, List.of(1, 2), List.of(1, 2)),
                        state("b", 0, 2, List.of(2), List.of(1, 2)),
                        state("c", 0, -1, List.of(3), List.of(3))));
        Awaitility.await().until(() -> json("/cluster").at("/partitions/total").asInt() == 3);

        JsonNode answer = json("/cluster");

        assertThat(answer.at("/controller/id").asInt()).isEqualTo(1);
        assertThat(answer.at("/partitions/rows").findValuesAsText("topic")).containsExactly("c", "b", "a");
        assertThat(answer.at("/partitions/rows").findValuesAsText("condition"))
                .containsExactly("leaderless", "under-replicated", "in-sync");
        assertThat(answer.at("/brokers").findValuesAsText("live")).containsExactly("true", "true", "false");
        assertThat(json("/cluster?filter=b&limit=1").at("/partitions/matching").asInt())
                .isEqualTo(1);
        assertThat(json("/cluster?troubled=true&offset=1")
                        .at("/partitions/rows")
                        .findValuesAsText("topic"))
                .containsExactly("b");
        assertThat(json("/cluster/partition?topic=b&partition=0")
                        .at("/changes/0/reason")
                        .asText())
                .isEqualTo("new partition");
    }

    @Test
    void partitionsThatRefuseWritesComeAfterLeaderlessOnesAndStillCountAsUnderReplicated() throws Exception {
        cluster.settings = new TopicSettingsSnapshot(Map.of(), 2);
        cluster.configure("lenient", Map.of("min.insync.replicas", "1"));
        List.of("__consumer_offsets", "strict", "single", "without-leader")
                .forEach(topic -> cluster.configure(topic, Map.of()));
        cluster.announce(
                List.of(1),
                List.of(
                        state("__consumer_offsets", 0, 1, List.of(1), List.of(1, 2)),
                        state("lenient", 0, 1, List.of(1), List.of(1, 2)),
                        state("single", 0, 1, List.of(1), List.of(1)),
                        state("strict", 0, 1, List.of(1), List.of(1, 2)),
                        state("without-leader", 0, -1, List.of(2), List.of(2))));
        Awaitility.await().until(() -> json("/cluster").at("/partitions/total").asInt() == 5);

        JsonNode partitions = json("/cluster").get("partitions");

        assertThat(partitions.get("belowMinIsr").asInt()).isEqualTo(2);
        assertThat(partitions.get("underReplicated").asInt()).isEqualTo(3);
        assertThat(partitions.get("rows"))
                .extracting(row ->
                        row.get("topic").asText() + " " + row.get("condition").asText() + " " + row.get("belowMinIsr"))
                .containsExactly(
                        "without-leader leaderless false",
                        "strict under-replicated true",
                        "__consumer_offsets under-replicated true",
                        "lenient under-replicated false",
                        "single in-sync false");
        assertThat(get("/metrics").body().lines())
                .contains(
                        "kafka_cluster_cluster_leaderlesspartitioncount 1.0",
                        "kafka_cluster_cluster_underminisrpartitioncount 2.0");

        cluster.configure("strict", Map.of("min.insync.replicas", "1"));
        assertThat(json("/cluster").at("/partitions/belowMinIsr").asInt()).isEqualTo(1);
    }

    @Test
    void whatIsNotKnownYetIsNullAndTheResponseStillComes() throws Exception {
        cluster.hangs = true;

        JsonNode starting = json("/cluster");

        assertThat(starting.get("metadata").asText()).isEqualTo("unknown");
        assertThat(List.of(
                        "/reassignments",
                        "/transactions",
                        "/plan",
                        "/partitions/total",
                        "/partitions/leaderless",
                        "/partitions/underReplicated",
                        "/partitions/belowMinIsr"))
                .allMatch(path -> starting.at(path).isNull());
        assertThat(get("/metrics").body().lines()).contains("kafka_cluster_cluster_leaderlesspartitioncount NaN");

        cluster.announce(List.of(1), List.of(state("settings-not-read", 0, 1, List.of(1), List.of(1, 2))));
        Awaitility.await()
                .until(() -> json("/cluster").at("/partitions/underReplicated").asInt() == 1);
        assertThat(json("/cluster").at("/partitions/belowMinIsr").isNull()).isTrue();
        assertThat(json("/cluster").at("/partitions/rows/0/belowMinIsr").isNull())
                .isTrue();
    }

    @Test
    void whatAnEarlierControllerAnnouncedIsCalledOutdated() throws Exception {
        cluster.announce(List.of(1, 2), List.of());
        Awaitility.await().until(() -> json("/cluster").get("metadata").asText().equals("current"));

        cluster.elect(2, System.currentTimeMillis() - 60_000);

        assertThat(json("/cluster").get("metadata").asText()).isEqualTo("outdated");
    }

    @ParameterizedTest
    @CsvSource({
        "/cluster?limit=ten, limit must be a number",
        "/cluster?offset=-1, offset must be from 0",
        "/cluster?troubled=maybe, troubled must be true or false"
    })
    void aBadParameterIsNamed(String path, String reason) throws Exception {
        URI uri = URI.create(endpoint.url());
        try (Socket socket = new Socket(uri.getHost(), uri.getPort())) {
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 400")
                    .contains(reason);
        }
    }

    @Test
    void namesOfClientsAreTextInMetrics() throws Exception {
        String name = "a\"b\\c\nd{}";
        cluster.sensors.addMetric(
                cluster.sensors.metricName("byte-rate", "Produce", "", Map.of("user", "", "client-id", name)),
                (Measurable) (config, nowMs) -> 5);

        assertThat(get("/metrics").body())
                .contains(
                        "kafka_server_quota_byte_rate{resource=\"Produce\",client_id=\"a\\\"b\\\\c\\nd{}\",user=\"\"} 5.0\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"G", "GET /healthz HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n\r\n"})
    @Tag("thorough")
    void pausedRequestsDisplaceEachOtherAndStopNeitherProbesNorVirtualThreads(String beginning) throws Exception {
        URI uri = URI.create(endpoint.url());
        List<SocketChannel> paused = new ArrayList<>();
        try {
            while (paused.size() <= RequestThreads.MAX_THREADS) {
                paused.add(SocketChannel.open(new InetSocketAddress(uri.getHost(), uri.getPort())));
                paused.getLast().write(StandardCharsets.US_ASCII.encode(beginning));
                paused.getLast().configureBlocking(false);
            }

            assertThat(Thread.startVirtualThread(() -> {}).join(Duration.ofSeconds(30)))
                    .isTrue();
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> paused.stream()
                                    .filter(HttpAdminEndpointTest::isOpen)
                                    .count()
                            <= RequestThreads.MAX_READING);
            assertThat(get("/healthz").statusCode()).isEqualTo(200);
        } finally {
            for (SocketChannel socket : paused) {
                socket.close();
            }
        }
    }

    private static boolean isOpen(SocketChannel socket) {
        try {
            return socket.read(ByteBuffer.allocate(1_024)) >= 0;
        } catch (IOException reset) {
            return false;
        }
    }
}
