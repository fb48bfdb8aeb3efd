package io.regent.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.PeerProcess;
import io.regent.it.fixtures.Settings;
import io.regent.local.cluster.NodeName;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.awaitility.Awaitility;

/**
 * A cluster with an authorizer, to which several users send conformance scripts. Broker 1 is the controller. The
 * brokers use PLAINTEXT among themselves, and the users have a listener of their own.
 */
final class UsersCluster implements AutoCloseable {
    private static final List<String> USERS = List.of("nobody", "viewer", "team", "tenant", "root");
    private static final String PROTOCOLS = "PLAINTEXT:PLAINTEXT,USERS:SASL_PLAINTEXT";
    private static final String PASSWORDS =
            USERS.stream().map(user -> " user_" + user + "=\"" + user + "\"").collect(Collectors.joining());

    static final Map<String, String> SETTINGS = Settings.merged(
            ConformanceIT.SETTINGS,
            Map.of(
                    "auto.leader.rebalance.enable", "false",
                    "listener.security.protocol.map", PROTOCOLS,
                    "sasl.enabled.mechanisms", "PLAIN",
                    "listener.name.users.plain.sasl.jaas.config", Settings.PLAIN_MODULE + PASSWORDS + ";",
                    "authorizer.class.name", "kafka.security.authorizer.AclAuthorizer",
                    "super.users", "User:root;User:ANONYMOUS",
                    "delegation.token.secret.key", "conformance"));

    private final ItCluster nodes;
    private final Map<Integer, Integer> ports = new HashMap<>();
    private final ScriptUsers users;

    private UsersCluster(int brokers, Map<String, String> settings, MixedLauncher launcher) throws IOException {
        nodes = ItCluster.prepare(brokers, settings, launcher);
        for (int broker = 1; broker <= brokers; broker++) {
            ports.put(broker, TestPorts.next());
            nodes.configure(broker, "listeners=" + listenersOf(broker), "advertised.listeners=" + listenersOf(broker));
        }
        users = new ScriptUsers(ports, nodes.local().files().directory(), USERS, ItCluster.TIMEOUT);
    }

    private String listenersOf(int broker) {
        return "PLAINTEXT://127.0.0.1:" + nodes.portOf(broker) + ",USERS://127.0.0.1:" + ports.get(broker);
    }

    static UsersCluster start(int brokers, Map<String, String> settings, MixedLauncher launcher) throws IOException {
        UsersCluster cluster = new UsersCluster(brokers, settings, launcher);
        try {
            cluster.nodes.startZooKeeper();
            cluster.nodes.startBroker(1);
            cluster.nodes.awaitServing(1);
            cluster.nodes.restore();
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Starts the Apache Kafka of a peer module in KRaft mode. */
    static UsersCluster startWithKRaft(int brokers, Map<String, String> settings, String peer) throws Exception {
        String controller = "127.0.0.1:" + TestPorts.next();
        Map<String, String> kraft = Map.of(
                "process.roles", "broker",
                "controller.quorum.voters", "1@" + controller,
                "controller.listener.names", "CONTROLLER",
                "broker.session.timeout.ms", "120000",
                "initial.broker.registration.timeout.ms", "300000",
                "listener.security.protocol.map", PROTOCOLS + ",CONTROLLER:PLAINTEXT",
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        MixedLauncher launcher = new MixedLauncher();
        UsersCluster cluster = new UsersCluster(brokers, Settings.merged(settings, kraft), launcher);
        try {
            cluster.nodes.configure(
                    1,
                    "process.roles=broker,controller",
                    "listeners=" + cluster.listenersOf(1) + ",CONTROLLER://" + controller);
            String clusterId = Uuid.randomUuid().toString();
            for (int broker = 1; broker <= brokers; broker++) {
                launcher.kraft(peer, broker);
                cluster.nodes.configure(broker, "node.id=" + broker);
                String properties = cluster.nodes
                        .local()
                        .files()
                        .properties(NodeName.broker(broker))
                        .toString();
                PeerProcess.java(peer, "kafka.tools.StorageTool", "format", "-t", clusterId, "-c", properties)
                        .succeeded();
                cluster.nodes.startBroker(broker);
            }
            cluster.ports.values().forEach(UsersCluster::awaitListening);
            return cluster;
        } catch (Exception | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    /** A KRaft broker opens a listener for clients as the last step of its start. */
    private static void awaitListening(int port) {
        Awaitility.await("a listener on port " + port)
                .atMost(ItCluster.TIMEOUT.multipliedBy(2))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> new Socket(InetAddress.getLoopbackAddress(), port).close());
    }

    String addressForUsers(int broker) {
        return "127.0.0.1:" + ports.get(broker);
    }

    LoggedDecisions logDecisions() throws Exception {
        return new LoggedDecisions(nodes, ports.keySet());
    }

    /** @param unexplained returns those differences that fail the test */
    void assertRespondsLike(UsersCluster kafka, Script script, UnaryOperator<List<Difference>> unexplained)
            throws Exception {
        try (ExecutorService beside = Executors.newSingleThreadExecutor()) {
            var started = beside.submit(() -> kafka.users.run(script));
            var ofRegent = users.run(script);
            var ofKafka = started.get();

            StringBuilder report = new StringBuilder();
            for (String user : USERS) {
                List<Difference> unknown =
                        unexplained.apply(Difference.between(script, ofKafka.get(user), ofRegent.get(user)));
                report.append(unknown.isEmpty() ? "" : "\nAs " + user + ":" + Difference.report(unknown));
            }
            assertThat(report).withFailMessage(report::toString).isEmpty();
        }
    }

    @Override
    public void close() throws IOException {
        nodes.close();
        users.close();
    }
}
