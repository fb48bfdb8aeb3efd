package io.regent.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cli.cluster.NodeName;
import io.regent.it.conformance.Difference;
import io.regent.it.conformance.KnownDifferences;
import io.regent.it.conformance.Script;
import io.regent.it.conformance.ScriptUsers;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Users with different ACLs send the conformance scripts to Apache Kafka 3.9.2 and to Regent, both with AclAuthorizer. The responses differ
 * only as {@code docs/reference/conformance.md} and {@code docs/reference/request-rights.md} say.
 */
@Tag("thorough")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RightsConformanceIT {
    /** In this order. The first creates the users' ACLs. */
    private static final List<String> SCRIPTS = List.of(
            "users", "start", "cluster", "produce", "fetch", "topics", "configs", "groups", "transactions", "rights");

    private static final List<String> USERS = List.of("nobody", "viewer", "team", "tenant", "root");
    private static final List<Integer> BROKERS = List.of(1, 2, 3);

    @AutoClose
    private static Side kafka;

    @AutoClose
    private static Side regent;

    private static KnownDifferences known;
    private static KnownDifferences knownOfRights;

    /** Three brokers, of which the first is the controller. They use PLAINTEXT among themselves; the users have a listener of their own. */
    private record Side(ItCluster nodes, ScriptUsers users) implements AutoCloseable {
        static Side start(MixedLauncher launcher) throws IOException {
            ItCluster nodes = ItCluster.startZooKeeperFor(BROKERS.size(), settings(), launcher);
            try {
                Map<Integer, Integer> ports = new HashMap<>();
                for (int broker : BROKERS) {
                    ports.put(broker, addUsersListener(nodes, NodeName.broker(broker)));
                }
                nodes.startBroker(1);
                nodes.awaitServing(1);
                nodes.local().start(NodeName.broker(2));
                nodes.local().start(NodeName.broker(3));
                nodes.awaitServing(1, 2, 3);
                return new Side(
                        nodes, new ScriptUsers(ports, nodes.local().files().directory(), USERS, ItCluster.TIMEOUT));
            } catch (IOException | RuntimeException e) {
                nodes.close();
                throw e;
            }
        }

        /** @return its port */
        private static int addUsersListener(ItCluster nodes, NodeName broker) throws IOException {
            int port = TestPorts.next();
            String listeners = "PLAINTEXT://127.0.0.1:" + nodes.local().portOf(broker) + ",USERS://127.0.0.1:" + port;
            Files.write(
                    nodes.local().files().properties(broker),
                    List.of("listeners=" + listeners, "advertised.listeners=" + listeners),
                    StandardOpenOption.APPEND);
            return port;
        }

        @Override
        public void close() throws IOException {
            nodes.close();
            users.close();
        }
    }

    private static Map<String, String> settings() {
        String passwords = USERS.stream()
                .map(user -> " user_" + user + "=\"" + user + "\"")
                .collect(Collectors.joining());
        Map<String, String> settings = new HashMap<>(ConformanceIT.SETTINGS);
        settings.putAll(Map.of(
                "auto.leader.rebalance.enable", "false",
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,USERS:SASL_PLAINTEXT",
                "sasl.enabled.mechanisms", "PLAIN",
                "listener.name.users.plain.sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required" + passwords + ";",
                "authorizer.class.name", "kafka.security.authorizer.AclAuthorizer",
                "super.users", "User:root;User:ANONYMOUS",
                "delegation.token.secret.key", "conformance"));
        return settings;
    }

    @BeforeAll
    static void startClusters() throws Exception {
        Path reference = Path.of(System.getProperty("regent.home", ".."), "docs", "reference");
        known = new KnownDifferences(Files.readAllLines(reference.resolve("conformance.md")));
        knownOfRights = new KnownDifferences(Files.readAllLines(reference.resolve("request-rights.md")));
        try (ExecutorService beside = Executors.newSingleThreadExecutor()) {
            Future<?> started =
                    beside.submit(() -> kafka = Side.start(new MixedLauncher().kafka("kafka-3.9", 1, 2, 3)));
            regent = Side.start(new MixedLauncher());
            started.get();
        }
    }

    @ParameterizedTest
    @Order(1)
    @FieldSource("SCRIPTS")
    void eachUserGetsKafkasResponses(String name) throws Exception {
        Script script = script(name);
        try (ExecutorService beside = Executors.newSingleThreadExecutor()) {
            var started = beside.submit(() -> kafka.users().run(script));
            var ofRegent = regent.users().run(script);
            var ofKafka = started.get();

            StringBuilder report = new StringBuilder();
            for (String user : USERS) {
                List<Difference> unknown = knownOfRights.unexplained(
                        known.unexplained(Difference.between(script, ofKafka.get(user), ofRegent.get(user))));
                report.append(unknown.isEmpty() ? "" : "\nAs " + user + ":" + Difference.report(unknown));
            }
            assertThat(report).withFailMessage(report::toString).isEmpty();
        }
    }

    @Test
    @Order(2)
    void everyListedDifferenceWasSeen() {
        assertThat(knownOfRights.unneeded()).isEmpty();
    }

    @Test
    void theScriptsSendEveryRequest() {
        List<Script> scripts = SCRIPTS.stream().map(RightsConformanceIT::script).toList();
        assertThat(ApiKeys.zkBrokerApis())
                .allSatisfy(api -> assertThat(api.allVersions())
                        .as(api.name)
                        .anyMatch(version -> scripts.stream().anyMatch(script -> script.sends(api, version))));
    }

    /** The scripts that {@link ConformanceIT} sends in all versions would take minutes with five users. */
    private static Script script(String name) {
        return name.equals("rights") ? new Script(name) : Script.shortened(name);
    }
}
