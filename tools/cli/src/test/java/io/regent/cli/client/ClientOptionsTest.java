package io.regent.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.connect.ZooKeeperView;
import io.regent.cli.Main;
import io.regent.cli.operations.CommandCluster;
import io.regent.metadata.znode.ClusterIdZnode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

@Tag("thorough")
class ClientOptionsTest {
    private static CommandCluster cluster;
    private static String byBroker;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new CommandCluster(directory, 1, "/kafka");
        cluster.createTopic("orders", Map.of("min.insync.replicas", "1"), List.of(List.of(1)));
        byBroker = " -b " + ((List<?>) cluster.clientSettings().get("bootstrap.servers")).getFirst();
        await().atMost(CommandCluster.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(cluster.admin().listTopics().names().get()).contains("orders"));
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    private static Stream<CommandSpec> withDescendants(CommandLine command) {
        return Stream.concat(
                Stream.of(command.getCommandSpec()),
                command.getSubcommands().values().stream().flatMap(ClientOptionsTest::withDescendants));
    }

    @Test
    void everyCommandThatTakesBrokersOrZooKeeperTakesBoth() {
        assertThat(withDescendants(Main.commandLine())
                        .filter(command -> command.findOption("--zookeeper") != null
                                || command.findOption("--bootstrap-server") != null))
                .hasSizeGreaterThan(30)
                .allSatisfy(command -> assertThat(command.optionsMap())
                        .as(command.qualifiedName())
                        .containsKeys("-b", "--bootstrap-server", "--zookeeper", "--dir", "--command-config"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic list",
                "group list",
                "user list",
                "feature list",
                "health --timeout 60s",
                "replicas elect",
                "replicas status",
                "replicas plan",
                "maintenance status"
            })
    void bothWaysGiveTheSameAnswer(String command) {
        assertThat(CommandCluster.runAsTyped(command + " --json" + byBroker)
                        .exitsWith(0)
                        .out())
                .isEqualTo(cluster.run(command + " --json").exitsWith(0).out());
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic list", "user list", "replicas status"})
    void bothWaysAtOnceAreRefused(String command) {
        assertThat(cluster.run(command + byBroker).err()).contains("give only one of");
    }

    @Test
    void aClusterWhoseBrokersCannotBeFoundIsUnhealthy() throws Exception {
        CommandCluster.Result result =
                CommandCluster.runAsTyped("health --json --zookeeper " + cluster.connect() + "/other");

        assertThat(result.exitsWith(1).json().at("/problems/0").asText()).contains("cannot find the brokers");
    }

    @Test
    void aListenerWithLessSecurityIsNotUsed(@TempDir Path directory) throws Exception {
        Path settings = Files.writeString(directory.resolve("client.properties"), "security.protocol=SSL");

        assertThat(cluster.run("topic list --command-config " + settings).err())
                .contains("no broker has a listener for SSL");
    }

    @Test
    void anAddressThatLeadsToAnotherClusterIsRefused() throws Exception {
        try (ZooKeeperView view = ZooKeeperView.connect(cluster.connect(), (int) CommandCluster.TIMEOUT.toMillis())) {
            byte[] id = view.curator().getData().forPath(ClusterIdZnode.PATH);
            view.curator().setData().forPath(ClusterIdZnode.PATH, ClusterIdZnode.encode("other"));
            try {
                assertThat(cluster.run("topic list").err()).contains("belongs to another cluster");
                assertThat(CommandCluster.runAsTyped("replicas status" + byBroker)
                                .err())
                        .contains("needs ZooKeeper", "leads to another cluster", "give --zookeeper");
            } finally {
                view.curator().setData().forPath(ClusterIdZnode.PATH, id);
            }
        }
    }
}
