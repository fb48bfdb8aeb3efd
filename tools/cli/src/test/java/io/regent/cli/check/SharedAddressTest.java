package io.regent.cli.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.broker.StartupException;
import io.regent.cli.Main;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.TopicZnode;
import io.regent.testing.TestPorts;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes cannot advertise one address, and {@code regent health} reports it if they do. */
@Tag("thorough")
class SharedAddressTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final int port = TestPorts.next();

    @TempDir
    private Path directory;

    @AutoClose
    private CheckedCluster cluster;

    @BeforeEach
    void createCluster() throws Exception {
        cluster = new CheckedCluster(directory);
    }

    @Test
    void theAddressOfALiveBrokerIsRefusedAndReported() throws Exception {
        cluster.startBroker(1, "PLAINTEXT", port);
        String refusal = address(port) + " is already registered by broker 1";

        assertThatThrownBy(() -> BrokerServer.start(BrokerConfig.fromMap(Map.of(
                                "zookeeper.connect", cluster.connect(),
                                "broker.id", "2",
                                "log.dirs", directory.resolve("logs-2").toString(),
                                "log.cleaner.enable", "false",
                                "listeners", listener(0),
                                "advertised.listeners", listener(port))))
                        .shutdown())
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(refusal);
        assertThat(cluster.runUnobserved("--json", "--override=advertised.listeners=" + listener(port))
                        .about("address-in-use"))
                .contains("ERROR", refusal);

        int second = TestPorts.next();
        cluster.startBroker(2, "PLAINTEXT", second);
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", address(second)))) {
            var change = new AlterConfigOp(
                    new ConfigEntry("advertised.listeners", listener(port)), AlterConfigOp.OpType.SET);
            assertThatThrownBy(() -> admin.incrementalAlterConfigs(
                                    Map.of(new ConfigResource(ConfigResource.Type.BROKER, "2"), List.of(change)))
                            .all()
                            .get())
                    .hasMessageContaining(refusal);
        }
        cluster.put(
                TopicZnode.path("led"),
                TopicZnode.encode(new TopicId(1, 1), new Assignment[] {Assignment.of(Replicas.of(1))}));
        await().atMost(TIMEOUT).until(() -> health().contains("1 partition"));
        assertThat(health()).doesNotContain("the same address", "does not advertise");

        // The shared address is on a listener that the command does not use.
        register(3, endpoint("PLAINTEXT", TestPorts.next()), endpoint("OUTSIDE", port));

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(health())
                        .contains("nodes 1, 3 advertise the same address " + address(port))
                        .contains("broker 1 does not advertise listener OUTSIDE")
                        .doesNotContain("broker 2 does not advertise"));
    }

    @Test
    void theCheckWarnsABrokerThatLacksAListenerOfTheOthers() throws Exception {
        cluster.createRoots();
        register(1, endpoint("PLAINTEXT", port), endpoint("OUTSIDE", TestPorts.next()));

        assertThat(cluster.check("regent.node.roles=broker").about("listeners-differ"))
                .contains("WARNING", "OUTSIDE");
        assertThat(cluster.check().codes()).doesNotContain("WARNING listeners-differ");
    }

    @Test
    void aReplacementUnderANewIdStartsOnceTheDeadBrokersRegistrationIsGone() throws Exception {
        cluster.createRoots();
        register(7, endpoint("PLAINTEXT", port));
        var started =
                CompletableFuture.runAsync(() -> cluster.startBroker(1, "PLAINTEXT", port), Thread.ofPlatform()::start);
        await().atMost(TIMEOUT).until(() -> isWaitingForAddress() || started.isDone());
        assertThat(cluster.zooKeeper.checkExists().forPath(BrokerZnode.path(1))).isNull();

        cluster.zooKeeper.delete().forPath(BrokerZnode.path(7));

        assertThat(started).succeedsWithin(TIMEOUT);
    }

    private static boolean isWaitingForAddress() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getClassName().endsWith(".AddressClaim"));
    }

    private String health() {
        StringWriter out = new StringWriter();
        String[] arguments = {"health", "--bootstrap-server", address(port)};
        var _ = Main.run(arguments, new PrintWriter(out), new PrintWriter(out));
        return out.toString();
    }

    private void register(int id, Endpoint... endpoints) throws Exception {
        cluster.put(
                BrokerZnode.path(id),
                BrokerZnode.encode(new BrokerRegistration(
                        id, -1, List.of(endpoints), Optional.empty(), -1, Map.of(), 0, BrokerZnode.CURRENT_VERSION)));
    }

    private static Endpoint endpoint(String listener, int port) {
        return new Endpoint(listener, "PLAINTEXT", CheckedCluster.HOST, port);
    }

    private static String listener(int port) {
        return "PLAINTEXT://" + address(port);
    }

    private static String address(int port) {
        return CheckedCluster.HOST + ":" + port;
    }
}
