package io.regent.view;

import static io.regent.view.FakeCluster.state;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.broker.cluster.insight.AdminEndpoint;
import io.regent.broker.cluster.insight.BrokerInsight.Reassignment;
import io.regent.broker.txn.OpenTransaction;
import io.regent.controller.election.fitness.Finding;
import io.regent.controller.loop.status.PastTerm;
import io.regent.testing.Tables;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A script that was written for a released commit finds every HTTP route, and every field of the JSON with its type.
 */
class PromisedRoutesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final List<String> JSON_ROUTES = List.of(
            "/cluster",
            "/cluster/partition?topic=orders&partition=0",
            "/cluster/partition?topic=orders&partition=1",
            "/cluster/topics",
            "/cluster/topic?name=sound",
            "/cluster/groups",
            "/cluster/group?id=billing",
            "/cluster/disks");

    private final FakeCluster cluster = new FakeCluster();

    @AutoClose
    private final HttpClient client = HttpClient.newHttpClient();

    @AutoClose
    private AdminEndpoint.Running endpoint;

    /** A cluster after a failover, in which no list is empty and optional values are both present and absent. */
    @BeforeEach
    void serve() throws IOException {
        cluster.reassignments = List.of(new Reassignment("orders", 0, List.of(3), List.of(1), 300, 700, List.of()));
        cluster.transactions = List.of(new OpenTransaction("payments", "Ongoing", 1, 60_000, 3));
        cluster.terms = List.of(new PastTerm(1, 1, Map.of("elected", 5L)));
        cluster.operations = Optional.of(SampleOperations.state(true));
        cluster.zooKeeperUnreachableSinceMs = OptionalLong.of(1);
        cluster.findings = List.of(
                new Finding("code", Finding.Level.ERROR, "Message.", Optional.of("key"), List.of(2), "Remedy."));
        cluster.configure("orders", Map.of());
        cluster.configure("sound", Map.of("retention.ms", "1000"));
        TopicPartition sound = new TopicPartition("sound", 0);
        cluster.brokers.groups.put(
                "billing", new FakeBrokers.StoredGroup(Map.of(sound, 0L), Map.of("one", List.of(sound))));
        cluster.brokers.failedDisk.add(1);
        endpoint = new HttpAdminEndpoint()
                .serve(InetSocketAddress.createUnresolved("127.0.0.1", 0), AdminEndpoint.Protection.NONE);
        endpoint.show(cluster.insight());
        cluster.announce(
                List.of(1, 2),
                List.of(
                        state(FakeBrokers.OFFSETS, 0, 1, List.of(1), List.of(1)),
                        state("sound", 0, 1, List.of(1), List.of(1)),
                        state("orders", 0, 2, List.of(1, 2), List.of(2, 1)),
                        state("orders", 1, 2, List.of(2), List.of(2, 4))));
        awaitLeaderless(0);
        cluster.die(2);
        cluster.announce(
                List.of(1),
                List.of(
                        state("orders", 0, 1, List.of(1), List.of(2, 1)),
                        state("orders", 1, -1, List.of(2), List.of(2, 4))));
        awaitLeaderless(1);
    }

    private void awaitLeaderless(int partitions) {
        Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> {
            JsonNode counts = json("/cluster").get("partitions");
            assertThat(counts.get("total").asInt()).isEqualTo(4);
            assertThat(counts.get("leaderless").asInt()).isEqualTo(partitions);
        });
    }

    @Test
    void everyRouteHasItsStatusAndContentType() {
        assertThat(Tables.lines(getClass(), "http-routes.txt")).allSatisfy(line -> {
            String[] words = line.split(" ", 3);
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .untilAsserted(() -> assertThat(route(words[0], words[1])).isEqualTo(line));
        });
    }

    @Test
    void everyJsonFieldHasItsPathAndType() {
        Awaitility.await()
                .atMost(TIMEOUT)
                .ignoreException(JsonParseException.class)
                .untilAsserted(() -> assertThat(fields()).containsAll(Tables.lines(getClass(), "http-json.txt")));
    }

    String route(String method, String path) throws Exception {
        HttpResponse<String> response = send(method, path);
        return method + " " + path + " " + response.statusCode() + " "
                + response.headers().firstValue("Content-Type").orElseThrow();
    }

    Set<String> fields() throws Exception {
        Set<String> fields = new TreeSet<>();
        for (String path : JSON_ROUTES) {
            Object document = new ObjectMapper().treeToValue(json(path), Object.class);
            Tables.fieldsOf(URI.create(path).getPath() + " ", document).forEach(fields::add);
        }
        return fields;
    }

    private JsonNode json(String path) throws Exception {
        return new ObjectMapper().readTree(send("GET", path).body());
    }

    private HttpResponse<String> send(String method, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(endpoint.url()).resolve(path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
