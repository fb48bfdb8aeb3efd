package io.regent.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.PeerProcess;
import io.regent.it.fixtures.Settings;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.curator.test.TestingServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Two released authorizers decide on Regent as on Kafka 3.9, with their own jars alone and with Kafka's beside them.
 */
@Tag("thorough")
class ReleasedAuthorizersIT {
    private static final String KAFKA_PEER = "kafka-3.9";
    private static final String OAUTH = "listener.name.users.oauthbearer.sasl.";
    private static final String ALLOWED = "allowed";
    private static final String DENIED = "TopicAuthorizationException";

    private static TestingServer zooKeeper;
    private static PolicyServers servers;

    private final int adminPort = TestPorts.next();
    private final int usersPort = TestPorts.next();

    @TempDir
    private Path dir;

    private Process process;
    private Admin admin;

    enum Broker {
        KAFKA,
        REGENT,
        REGENT_WITH_KAFKAS_JARS
    }

    @BeforeAll
    static void startServers() throws Exception {
        zooKeeper = new TestingServer(TestPorts.next());
        servers = new PolicyServers();
    }

    @AfterAll
    static void stopServers() throws IOException {
        servers.close();
        zooKeeper.close();
    }

    @AfterEach
    void stopBroker() throws InterruptedException {
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
        if (process != null) {
            process.destroyForcibly().waitFor();
            ItCluster.printLog("broker", dir.resolve("broker.log"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void openPolicyAgentDecides(Broker broker) throws Exception {
        start(
                broker,
                "opa",
                Map.of(
                        "authorizer.class.name",
                        "org.openpolicyagent.kafka.OpaAuthorizer",
                        "opa.authorizer.url",
                        servers.url("/decision"),
                        OAUTH + "jaas.config",
                        login("broker") + ";"));

        assertThatThePolicyHolds();
        // This authorizer throws an Error for each request about ACLs.
        assertThat(outcome(admin.describeAcls(AclBindingFilter.ANY).values())).isEqualTo("UnknownServerException");
    }

    @ParameterizedTest
    @EnumSource
    void keycloakDecidesAndDelegatesTheRestToAcls(Broker broker) throws Exception {
        String strimzi = "io.strimzi.kafka.oauth.server.";
        start(
                broker,
                "keycloak",
                Map.of(
                        "authorizer.class.name",
                        strimzi + "authorizer.KeycloakAuthorizer",
                        "principal.builder.class",
                        strimzi + "OAuthKafkaPrincipalBuilder",
                        "strimzi.authorization.token.endpoint.uri",
                        servers.url("/grants"),
                        "strimzi.authorization.client.id",
                        "kafka",
                        "strimzi.authorization.delegate.to.kafka.acl",
                        "true",
                        OAUTH + "server.callback.handler.class",
                        strimzi + "JaasServerOauthValidatorCallbackHandler",
                        OAUTH + "jaas.config",
                        login("broker") + " oauth.client.id=kafka oauth.client.secret=secret oauth.check.issuer=false"
                                + " oauth.access.token.is.jwt=false oauth.introspection.endpoint.uri=\""
                                + servers.url("/introspection") + "\";"));

        assertThatThePolicyHolds();

        AclBinding acl = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "payments", PatternType.LITERAL),
                new AccessControlEntry("User:bob", "*", AclOperation.WRITE, AclPermissionType.ALLOW));
        admin.createAcls(List.of(acl)).all().get();
        assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).containsExactly(acl);
        assertThat(write("bob", "payments")).isEqualTo(ALLOWED);
        assertThat(write("alice", "payments")).isEqualTo(DENIED);
        admin.deleteAcls(List.of(acl.toFilter())).all().get();
        assertThat(write("bob", "payments")).isEqualTo(DENIED);
    }

    private void assertThatThePolicyHolds() throws Exception {
        // On a slow machine, a plug-in's first call to its server may time out, which is a denial.
        await().atMost(ItCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(write("alice", "orders")).isEqualTo(ALLOWED));
        assertThat(write("alice", "payments")).isEqualTo(DENIED);
        assertThat(write("bob", "orders")).isEqualTo(DENIED);
        try (Admin alice = Admin.create(client("alice"))) {
            assertThat(alice.listTopics().names().get()).containsExactly("orders");
            assertThat(outcome(alice.deleteTopics(List.of("orders")).all())).isEqualTo(DENIED);
        }
        assertThat(dir.resolve("broker.log")).content().doesNotContain("has failed in", "Plug-ins get Regent's");
    }

    private void start(Broker broker, String plugin, Map<String, String> settings) throws Exception {
        Path file = Settings.write(
                dir.resolve("server.properties"),
                Settings.merged(
                        settings,
                        Map.of(
                                "broker.id", "1",
                                "zookeeper.connect", zooKeeper.getConnectString() + "/" + plugin + "-" + broker,
                                "log.dirs", dir.resolve("data").toString(),
                                "log.cleaner.enable", "false",
                                "listeners", "PLAINTEXT://127.0.0.1:" + adminPort + ",USERS://127.0.0.1:" + usersPort,
                                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,USERS:SASL_PLAINTEXT",
                                "sasl.enabled.mechanisms", "OAUTHBEARER",
                                "super.users", "User:ANONYMOUS")));
        String jars = PeerProcess.libraries("authorizers").resolve(plugin) + "/*"
                + (broker == Broker.REGENT_WITH_KAFKAS_JARS ? ":" + PeerProcess.libraries(KAFKA_PEER) + "/*" : "");
        List<String> command = new ArrayList<>(
                broker == Broker.KAFKA
                        ? PeerProcess.builder(KAFKA_PEER, "kafka.Kafka", file.toString())
                                .command()
                        : PeerProcess.regentCommand(List.of(), "broker", file.toString()));
        command.add(
                1,
                "-Dlog4j.configuration="
                        + PeerProcess.testClasses()
                                .resolve("kafka-log4j.properties")
                                .toUri());
        int classPath = command.indexOf("-cp") + 1;
        command.set(classPath, command.get(classPath) + ":" + jars);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("broker.log").toFile());
        builder.environment().put("CLASSPATH", jars);
        process = builder.start();

        admin = Admin.create(Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + adminPort,
                "reconnect.backoff.max.ms",
                "100",
                "default.api.timeout.ms",
                "180000"));
        Future<Void> created = admin.createTopics(
                        List.of(new NewTopic("orders", 1, (short) 1), new NewTopic("payments", 1, (short) 1)))
                .all();
        await().atMost(ItCluster.TIMEOUT.multipliedBy(3))
                .failFast(() -> !process.isAlive())
                .until(created::isDone);
        created.get();
    }

    private static String login(String user) {
        return SecuredBroker.OAUTH_MODULE + " unsecuredLoginStringClaim_sub=" + user;
    }

    private Map<String, Object> client(String user) {
        return Map.of(
                "bootstrap.servers", "127.0.0.1:" + usersPort,
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", "OAUTHBEARER",
                "sasl.jaas.config", login(user) + ";",
                "enable.idempotence", "false");
    }

    private String write(String user, String topic) throws InterruptedException {
        try (var producer = new KafkaProducer<>(client(user), new StringSerializer(), new StringSerializer())) {
            return outcome(producer.send(new ProducerRecord<>(topic, "value")));
        }
    }

    private static String outcome(Future<?> request) throws InterruptedException {
        try {
            request.get();
            return ALLOWED;
        } catch (ExecutionException e) {
            return e.getCause().getClass().getSimpleName();
        }
    }
}
