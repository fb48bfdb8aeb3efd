package io.regent.view;

import static io.regent.view.FakeBrokers.SAMPLE;
import static io.regent.view.FakeCluster.state;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.cluster.insight.AdminEndpoint;
import io.regent.broker.cluster.insight.BrokerInsight.Reassignment;
import io.regent.broker.txn.OpenTransaction;
import io.regent.controller.status.PastTerm;
import io.regent.metadata.Finding;
import io.regent.metadata.Incident.Stage;
import io.regent.metadata.Incident.Step;
import io.regent.testing.Tables;
import io.regent.zk.client.EnsembleServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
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
            "/cluster/clients",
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
        cluster.zooKeeperServers = List.of(new EnsembleServer("zk1:2181", EnsembleServer.State.DOWN));
        cluster.registered = Optional.of(List.of(1, 5));
        cluster.health = HealthReport.NONE
                .withPage(Optional.of("http://127.0.0.1:9600/"))
                .with(List.of(SAMPLE.of("node 4 lacks a feature")), List.of(SAMPLE.of("topics are on hold")));
        cluster.findings = List.of(
                new Finding("code", Finding.Level.ERROR, "Message.", Optional.of("key"), List.of(2), "Remedy."));
        cluster.configure("orders", Map.of());
        cluster.configure("sound", Map.of("retention.ms", "1000"));
        TopicPartition sound = new TopicPartition("sound", 0);
        cluster.brokers.groups.put(
                "billing", new FakeBrokers.StoredGroup(Map.of(sound, 0L), Map.of("one", List.of(sound))));
        cluster.brokers.failedDisk.add(1);
        cluster.brokers.versions.put(5, "1.2.0");
        cluster.brokers.clients.put(
                1, SampleClients.listing(0, SampleClients.TILL, SampleClients.reader("one", "sound")));
        cluster.record(
                new Step(1_000, Stage.VERDICT, 2, 1, 0, "its connections closed"),
                new Step(1_005, Stage.ZOOKEEPER_LOST, 1, 0, 0, "node 1"),
                new Step(1_010, Stage.ZOOKEEPER_BACK, 1, 0),
                new Step(1_020, Stage.ELECTED, 1, 2),
                new Step(1_060, Stage.LEADERS_MOVED, 1, 2, 4, ""),
                new Step(1_090, Stage.ANNOUNCED, 1, 2),
                new Step(5_000, Stage.UNCLEAN_START, 2, 2),
                new Step(6_000, Stage.IN_SYNC, 1, 2),
                new Step(10_000_000, Stage.VERDICT, 3, 1),
                new Step(10_018_000, Stage.SESSION_ENDED, 3, 1),
                new Step(10_030_000, Stage.UNCLEAN_START, 3, 2),
                new Step(10_031_000, Stage.IN_SYNC, 1, 2));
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
                List.of(1, 5),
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
    void everyRouteHasItsStatusAndContentType() throws IOException {
        Tables.Table table = Tables.of(getClass(), "http-routes.txt");
        Set<List<String>> requests = new LinkedHashSet<>();
        table.lines().forEach(line -> requests.add(List.of(line.split(" ", 3)).subList(0, 2)));
        for (String path : pathsInTheSource()) {
            requests.add(List.of("GET", path));
            requests.add(List.of("HEAD", path));
        }
        Awaitility.await().atMost(TIMEOUT).pollDelay(Duration.ZERO).untilAsserted(() -> {
            List<String> routes = new ArrayList<>();
            for (List<String> request : requests) {
                routes.add(route(request.get(0), request.get(1)));
            }
            table.check(routes);
        });
        assertThat(table.lines())
                .filteredOn(line -> line.endsWith(" 200 application/json"))
                .map(line -> line.split("[ ?]", 3)[1])
                .as("JSON_ROUTES must have each route that serves JSON")
                .isSubsetOf(JSON_ROUTES.stream()
                        .map(path -> URI.create(path).getPath())
                        .toList());
    }

    /** The server cannot list its routes, so each string in its source that looks like a path counts as one. */
    private static List<String> pathsInTheSource() throws IOException {
        List<String> paths = Pattern.compile("\"(/[\\w/.-]*)\"")
                .matcher(Files.readString(Path.of("src/main/java/io/regent/view/Pages.java")))
                .results()
                .map(found -> found.group(1))
                .toList();
        assertThat(paths).contains("/metrics", "/cluster");
        return paths;
    }

    @Test
    void everyJsonFieldHasItsPathAndType() {
        Awaitility.await()
                .atMost(TIMEOUT)
                .ignoreException(JsonParseException.class)
                .untilAsserted(() -> Tables.of(getClass(), "http-json.txt")
                        .toleratingUnsettledJson()
                        .check(fields()));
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
