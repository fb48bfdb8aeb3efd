package io.regent.it.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.cli.Main;
import io.regent.it.fixtures.ItCluster;
import io.regent.local.cluster.ClusterFiles;
import io.regent.local.cluster.NodeName;
import io.regent.testing.TestPorts;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of {@code regent cluster} on one cluster of processes. */
@Tag("thorough")
class LocalClusterIT {
    /** The brokers need consecutive ports. */
    private static final int PORT_ATTEMPTS = 20;

    @TempDir
    private Path directory;

    @AfterEach
    void stop() throws Exception {
        cluster("down", "--purge");
    }

    @Test
    void aClusterIsStartedWithWarningsRestartedKilledAndStartedAgain() throws Exception {
        int port = consecutivePorts(3);
        assertThat(cluster(
                        "up",
                        "--brokers=2",
                        "--zookeeper-port=" + port,
                        "--port=" + (port + 1),
                        "--override=num.partition=6"))
                .containsOnlyOnce("num.partition has no effect");
        try (Admin admin = Admin.create(
                Map.of("bootstrap.servers", status().get("bootstrap").asText()))) {
            admin.createTopics(List.of(new NewTopic("orders", 4, (short) 2)))
                    .all()
                    .get();
            restartsTheControllerLast();
            assertThat(admin.describeTopics(List.of("orders"))
                            .allTopicNames()
                            .get()
                            .get("orders")
                            .partitions())
                    .allSatisfy(partition -> assertThat(partition.isr()).hasSize(2));
        }
        killsSeveralNodesOrNone();
        assertThat(cluster("restart", "1", "zookeeper"))
                .contains("Started ZooKeeper", "Broker 1 is in sync")
                .doesNotContain("Stopping");
        assertThat(cluster("start", "1", "2")).contains("broker 1 is already running", "broker 2 is already running");
        printsLogsAsText();
    }

    @Test
    void anEnsembleOutlivesItsLeaderAndReturnsServerByServer() throws Exception {
        int port = consecutivePorts(4);
        cluster("up", "--brokers=1", "--port=" + port, "--zookeepers=3", "--zookeeper-port=" + (port + 1));
        assertThat(status().findValuesAsText("mode"))
                .containsExactlyInAnyOrder("leader", "follower", "follower", "null");
        assertThatThrownBy(() -> cluster("up", "--zookeepers=1"))
                .hasMessageContaining("was created with 3 ZooKeeper servers");

        cluster("kill", "zookeeper-leader");
        await().atMost(ItCluster.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(cluster("status")).contains("dead", "ZooKeeper leader", "controller, epoch"));

        cluster("kill", "1", "zookeeper");
        assertThat(cluster("start", "zookeeper-2")).contains("once a majority");
        assertThatThrownBy(() -> cluster("start", "1")).hasMessageContaining("has no quorum");
        assertThat(cluster("start", "zookeeper-1")).contains("Started ZooKeeper 1", "it serves after");
    }

    /** Returns the first of them. */
    private static int consecutivePorts(int count) {
        return Stream.generate(() -> TestPorts.next(count))
                .limit(PORT_ATTEMPTS)
                .filter(ports -> ports.getLast() - ports.getFirst() == count - 1)
                .findFirst()
                .orElseThrow()
                .getFirst();
    }

    private void restartsTheControllerLast() throws Exception {
        JsonNode before = status();
        int controller = before.at("/controller/id").asInt();
        int other = 3 - controller;

        assertThat(cluster("restart"))
                .containsSubsequence(
                        "Stopping ZooKeeper",
                        "Stopping broker " + other,
                        "Broker " + other + " is in sync",
                        "Stopping broker " + controller,
                        "Broker " + controller + " is in sync");

        JsonNode after = status();
        assertThat(after.findValuesAsText("state")).containsExactly("running", "running", "running");
        assertThat(after.findValuesAsText("pid")).doesNotContainAnyElementsOf(before.findValuesAsText("pid"));
        assertThat(after.at("/controller/id").asInt()).isEqualTo(other);
    }

    private void killsSeveralNodesOrNone() throws Exception {
        assertThatThrownBy(() -> cluster("kill", "2", "9")).hasMessageContaining("there is no broker 9");
        cluster("kill", "zookeeper", "1");

        JsonNode status = status();
        assertThat(status.findValuesAsText("state")).containsExactly("dead", "dead", "running");
        assertThat(status.findValues("registered")).allMatch(JsonNode::isNull);
        assertThat(cluster("status"))
                .contains(
                        "not known: ZooKeeper is dead",
                        status.at("/nodes/2/page").asText())
                .doesNotContain("unregistered");
        assertThatThrownBy(() -> cluster("start", "1")).hasMessageContaining("a broker needs ZooKeeper");
    }

    private void printsLogsAsText() throws Exception {
        cluster("kill", "all");
        Files.writeString(
                new ClusterFiles(directory).log(NodeName.broker(2)), "\n\tred \033[31m\n", StandardOpenOption.APPEND);

        assertThat(cluster("logs", "2", "--lines=1")).isEqualTo("\tred \\u001b[31m\n");
        assertThat(cluster("logs", "-n", "1").lines())
                .map(line -> line.substring(0, line.indexOf('|')).strip())
                .containsExactly("zookeeper", "broker-1", "broker-2");
    }

    private JsonNode status() throws Exception {
        return new ObjectMapper().readTree(cluster("status", "--json"));
    }

    /** Runs in this JVM, and returns all that the command prints. */
    private String cluster(String... arguments) {
        StringWriter text = new StringWriter();
        PrintWriter printed = new PrintWriter(text);
        String[] words = Stream.of(List.of("cluster"), List.of(arguments), List.of("--dir=" + directory))
                .flatMap(List::stream)
                .toArray(String[]::new);
        assertThat(Main.run(words, printed, printed)).as(text::toString).isZero();
        return text.toString();
    }
}
