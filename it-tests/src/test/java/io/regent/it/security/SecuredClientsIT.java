package io.regent.it.security;

import static io.regent.it.fixtures.Settings.merged;
import static io.regent.it.security.SecuredBroker.PASSWORD;
import static io.regent.it.security.SecuredBroker.USER;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.KafkaJs;
import io.regent.it.fixtures.KafkaTool;
import io.regent.it.fixtures.Kdc;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.PeerProcess;
import io.regent.it.fixtures.PeerProcess.Result;
import io.regent.it.fixtures.Settings;
import io.regent.it.security.SecuredBroker.Listener;
import io.regent.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clients of several vendors log in to a broker by each mechanism that they have, and Kafka's tools administer it. Only
 * the user {@value SecuredBroker#USER} has ACLs, so a client that can write has been given that principal.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("thorough")
class SecuredClientsIT {
    /** The user's topics and groups have this prefix. */
    private static final String TOPIC = "hers";

    private static final String WRONG_PASSWORD = "not-her-secret";
    private static final List<String> SCRAM = List.of("SCRAM-SHA-256", "SCRAM-SHA-512");
    private static final List<String> BY_PASSWORD = List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512");
    private static final String READ = "wrote and read";
    private static final String REAUTHENTICATED = "wrote, re-authenticated and read";
    private static final String INVALID_TOKEN = "{\"status\":\"invalid_token\"}";

    private Path directory;
    private Kdc kdc;
    private SecuredBroker broker;
    private Path superUser;

    MixedLauncher launcher() {
        return new MixedLauncher();
    }

    @BeforeAll
    void startBrokerAndAddUser(@TempDir Path directory) throws Exception {
        this.directory = directory;
        kdc = new Kdc(directory.resolve("kdc"));
        broker = new SecuredBroker(directory, kdc, launcher());
        superUser =
                Settings.write(directory.resolve("super-user"), broker.cluster().clientSettings());
        broker.cluster().create(new NewTopic(TOPIC, 1, (short) 1));
        for (String mechanism : SCRAM) {
            configureUser(USER, "--alter --add-config " + mechanism + "=[password=" + PASSWORD + "]");
        }
        asSuperUser(
                        KafkaTool.ACLS,
                        "--add --allow-principal User:" + USER + " --operation All --topic " + TOPIC + " --group "
                                + TOPIC + " --resource-pattern-type prefixed")
                .succeeded();
        for (String mechanism : SCRAM) {
            Path user = clientFile(mechanism, Listener.LASTING, byPassword(mechanism, USER, PASSWORD));
            awaitOutput(() -> topicsListedFor(user), TOPIC);
        }
    }

    @AfterAll
    void stop() throws Exception {
        try (Kdc stopped = kdc;
                SecuredBroker stoppedFirst = broker) {
            if (broker != null) {
                assertThat(broker.cluster().logOf(1)).doesNotContain("secret-of-", WRONG_PASSWORD);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"kafka-3.9", "clients-4"})
    void javaClientsLogInByEachMechanism(String peer) throws Exception {
        Map<Path, String> expected = new TreeMap<>();
        Map<String, String> certificate =
                merged(broker.certificates().identity(USER), Map.of("security.protocol", "SSL"));
        expected.put(clientFile("certificate", Listener.MUTUAL, certificate), READ);
        for (String mechanism : BY_PASSWORD) {
            expected.put(
                    clientFile(mechanism, Listener.LOGINS, byPassword(mechanism, USER, PASSWORD)), REAUTHENTICATED);
            expected.put(
                    clientFile("wrong-" + mechanism, Listener.LOGINS, byPassword(mechanism, USER, WRONG_PASSWORD)),
                    "SaslAuthenticationException: " + refusalOf(mechanism));
        }
        Path token = Files.writeString(directory.resolve("token"), broker.signedToken(SecuredBroker.AUDIENCE));
        Path otherToken = Files.writeString(directory.resolve("other-token"), broker.signedToken("others"));
        expected.put(clientFile("OAUTHBEARER", Listener.LOGINS, byToken(token)), REAUTHENTICATED);
        expected.put(
                clientFile("wrong-OAUTHBEARER", Listener.LOGINS, byToken(otherToken)),
                "SaslAuthenticationException: " + INVALID_TOKEN);
        expected.put(clientFile("GSSAPI", Listener.KERBEROS, byKerberos(USER)), REAUTHENTICATED);
        expected.put(
                clientFile("without-acls", Listener.KERBEROS, byKerberos("bob")),
                "TopicAuthorizationException: Not authorized to access topics: [" + TOPIC + "]");

        List<String> jvm = List.of(
                kdc.jvmOption(),
                "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=" + token.toUri() + "," + otherToken.toUri());
        String[] files = expected.keySet().stream().map(Path::toString).toArray(String[]::new);
        Result result =
                PeerProcess.java(peer, jvm, LoginProbe.class.getName(), KafkaTool.joined(List.of(TOPIC), files));

        assertThat(result.succeeded().lines())
                .containsAll(expected.entrySet().stream()
                        .map(each -> each.getKey().getFileName() + ": " + each.getValue())
                        .toList());
    }

    private static String refusalOf(String mechanism) {
        return mechanism.equals("PLAIN")
                ? "Authentication failed: Invalid username or password"
                : "Authentication failed during authentication due to invalid credentials with SASL mechanism "
                        + mechanism;
    }

    private static Map<String, String> byPassword(String mechanism, String user, String password) {
        String module = mechanism.equals("PLAIN") ? Settings.PLAIN_MODULE : Settings.SCRAM_MODULE;
        return Settings.sasl(mechanism, Settings.login(module, user, password));
    }

    private static Map<String, String> byToken(Path token) {
        return merged(
                // Clients of one JVM share a login unless their JAAS entries differ.
                Settings.sasl("OAUTHBEARER", SecuredBroker.OAUTH_MODULE + " file=\"" + token + "\";"),
                Map.of(
                        "sasl.login.callback.handler.class",
                        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler",
                        // The default of Kafka 4.3 needs a library that only brokers come with.
                        "sasl.oauthbearer.jwt.validator.class",
                        "org.apache.kafka.common.security.oauthbearer.ClientJwtValidator",
                        "sasl.oauthbearer.token.endpoint.url",
                        token.toUri().toString()));
    }

    private Map<String, String> byKerberos(String user) throws Exception {
        return merged(Settings.sasl("GSSAPI", kdc.login(user)), Map.of("sasl.kerberos.service.name", "kafka"));
    }

    private Path clientFile(String name, Listener listener, Map<String, String> login) throws IOException {
        return Settings.write(
                directory.resolve(name),
                merged(broker.certificates().trust(), Map.of("bootstrap.servers", broker.address(listener)), login));
    }

    @Test
    void kafkajsLogsInByEachMechanism() throws Exception {
        Path script = KafkaJs.install("kafkajs-logins.js");
        Map<String, Map<String, String>> clients = new TreeMap<>();
        String identity = broker.certificates().identityPem(USER).toString();
        clients.put("certificate", kafkajsClient(Listener.MUTUAL, Map.of("identity", identity)));
        List<String> expected = new ArrayList<>(List.of("certificate: " + READ, "OAUTHBEARER: " + REAUTHENTICATED));
        for (String mechanism : BY_PASSWORD) {
            Map<String, String> user = kafkajsClient(Listener.LOGINS, Map.of("mechanism", mechanism, "username", USER));
            clients.put(mechanism, merged(user, Map.of("password", PASSWORD)));
            clients.put("wrong-" + mechanism, merged(user, Map.of("password", WRONG_PASSWORD)));
            expected.add(mechanism + ": " + REAUTHENTICATED);
            expected.add("wrong-%s: SASL %s authentication failed: %s"
                    .formatted(mechanism, mechanism.replace("SCRAM-SHA-", "SCRAM SHA"), refusalOf(mechanism)));
        }
        String token = broker.signedToken(SecuredBroker.AUDIENCE);
        clients.put("OAUTHBEARER", kafkajsClient(Listener.LOGINS, Map.of("mechanism", "OAUTHBEARER", "token", token)));
        Path file = Files.write(directory.resolve("kafkajs.json"), new ObjectMapper().writeValueAsBytes(clients));

        Result result = PeerProcess.run(List.of("node", script.toString(), TOPIC, file.toString()), "");

        assertThat(result.succeeded().lines()).containsAll(expected);
    }

    private Map<String, String> kafkajsClient(Listener listener, Map<String, String> login) throws IOException {
        String authority = broker.certificates().authorityPem().toString();
        return merged(Map.of("broker", broker.address(listener), "ca", authority), login);
    }

    @Test
    void kcatLogsInByCertificate() throws Exception {
        Path identity = broker.certificates().identityPem(USER);

        assertKcatWritesAndReads(
                Listener.MUTUAL,
                List.of(
                        "security.protocol=SSL",
                        "ssl.key.location=" + identity,
                        "ssl.certificate.location=" + identity));
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
    void kcatLogsInByPassword(String mechanism) throws Exception {
        assertKcatWritesAndReads(Listener.LASTING, kcatLogin("SASL_SSL", mechanism, PASSWORD));

        Result refused = kcat(Listener.LASTING, kcatLogin("SASL_SSL", mechanism, WRONG_PASSWORD), "refused\n", "-P");
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.output()).contains("SASL authentication error: " + refusalOf(mechanism));
    }

    @Test
    void kcatLogsInWithoutTls() throws Exception {
        assertKcatWritesAndReads(Listener.CLEAR, kcatLogin("SASL_PLAINTEXT", "SCRAM-SHA-512", PASSWORD));
    }

    private static List<String> kcatLogin(String protocol, String mechanism, String password) {
        return List.of(
                "security.protocol=" + protocol,
                "sasl.mechanism=" + mechanism,
                "sasl.username=" + USER,
                "sasl.password=" + password);
    }

    @Test
    void kcatLogsInByAnUnsignedTokenOnlyWhereNoSignatureIsRequired() throws Exception {
        List<String> login = List.of(
                "security.protocol=SASL_SSL",
                "sasl.mechanism=OAUTHBEARER",
                "enable.sasl.oauthbearer.unsecure.jwt=true",
                "sasl.oauthbearer.config=principal=" + USER);

        assertKcatWritesAndReads(Listener.LASTING, login);

        Result refused = kcat(Listener.LOGINS, login, "refused\n", "-P");
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.output()).contains(INVALID_TOKEN);
    }

    @Test
    void kcatLogsInByKerberos() throws Exception {
        Programs.requirePackage("libsasl2-modules-gssapi-mit", Path.of("/usr/share/doc/libsasl2-modules-gssapi-mit"));

        // Without kinit: MIT's library takes its ticket from the keytab that the environment names.
        assertKcatWritesAndReads(
                Listener.CLEAR,
                List.of(
                        "security.protocol=SASL_PLAINTEXT",
                        "sasl.mechanism=GSSAPI",
                        "sasl.kerberos.min.time.before.relogin=0"));
    }

    private void assertKcatWritesAndReads(Listener listener, List<String> settings) throws Exception {
        String value = "kcat-" + settings.hashCode();
        kcat(listener, settings, value + "\n", "-P").succeeded();
        assertThat(kcat(listener, settings, "", "-C", "-e", "-q", "-o", "beginning")
                        .succeeded()
                        .lines())
                .contains(value);
    }

    private Result kcat(Listener listener, List<String> settings, String input, String... arguments) throws Exception {
        Programs.require("kcat");
        List<String> command = new ArrayList<>(List.of("kcat", "-b", broker.address(listener), "-t", TOPIC));
        command.addAll(List.of("-m", Long.toString(ItCluster.TIMEOUT.toSeconds())));
        command.addAll(List.of("-X", "broker.address.family=v4"));
        command.addAll(List.of("-X", "ssl.ca.location=" + broker.certificates().authorityPem()));
        settings.forEach(setting -> command.addAll(List.of("-X", setting)));
        command.addAll(List.of(arguments));
        Map<String, String> kerberos = Map.of(
                "KRB5_CONFIG", kdc.configuration().toString(),
                "KRB5_CLIENT_KTNAME", kdc.keytab(USER).toString(),
                "KRB5CCNAME", "FILE:" + directory.resolve("tickets"));
        return PeerProcess.run(command, kerberos, input);
    }

    @Test
    void theToolsAddAndRemoveAUserAndHerAcls() throws Exception {
        Path carol = clientFile("carol", Listener.LASTING, byPassword("SCRAM-SHA-512", "carol", "secret-of-carol"));
        String acl = " --allow-principal User:carol --operation Describe --topic " + TOPIC;

        configureUser("carol", "--alter --add-config SCRAM-SHA-512=[iterations=8192,password=secret-of-carol]");
        assertThat(configureUser("carol", "--describe")).contains("SCRAM-SHA-512=iterations=8192");
        Result listed = Awaitility.await("she can log in")
                .atMost(ItCluster.TIMEOUT)
                .until(() -> topicsListedFor(carol), result -> result.exitCode() == 0);
        assertThat(listed.output()).doesNotContain(TOPIC);

        asSuperUser(KafkaTool.ACLS, "--add" + acl).succeeded();
        awaitOutput(
                () -> asSuperUser(KafkaTool.ACLS, "--list --principal User:carol"),
                "(principal=User:carol, host=*, operation=DESCRIBE, permissionType=ALLOW)");
        awaitOutput(() -> topicsListedFor(carol), TOPIC);

        asSuperUser(KafkaTool.ACLS, "--remove --force" + acl).succeeded();
        Awaitility.await("the topic is hidden again")
                .atMost(ItCluster.TIMEOUT)
                .until(() -> !topicsListedFor(carol).succeeded().contains(TOPIC));

        configureUser("carol", "--alter --delete-config SCRAM-SHA-512");
        awaitOutput(() -> topicsListedFor(carol), refusalOf("SCRAM-SHA-512"));
    }

    @Test
    void theToolCreatesRenewsAndExpiresADelegationToken() throws Exception {
        Path user = clientFile("owner", Listener.LASTING, byPassword("SCRAM-SHA-256", USER, PASSWORD));

        String[] row = tool(KafkaTool.TOKENS, Listener.LASTING, user, "--create --max-life-time-period -1")
                .succeeded()
                .lines()
                .filter(line -> line.contains("User:" + USER))
                .findFirst()
                .orElseThrow()
                .split("\\s+", -1);
        String id = row[0];
        String hmac = row[1];
        Path holder = clientFile(
                "holder",
                Listener.LASTING,
                Settings.sasl("SCRAM-SHA-256", Settings.login(Settings.SCRAM_MODULE + " tokenauth=true", id, hmac)));
        awaitOutput(() -> topicsListedFor(holder), TOPIC);
        awaitOutput(
                () -> tool(KafkaTool.TOKENS, Listener.LASTING, user, "--describe --owner-principal User:" + USER), id);
        assertThat(tool(KafkaTool.TOKENS, Listener.LASTING, user, "--renew --renew-time-period -1 --hmac " + hmac)
                        .succeeded())
                .contains("Completed renew operation");

        tool(KafkaTool.TOKENS, Listener.LASTING, user, "--expire --expiry-time-period -1 --hmac " + hmac)
                .succeeded();

        awaitOutput(() -> topicsListedFor(holder), refusalOf("SCRAM-SHA-256"));
        assertThat(broker.cluster().logOf(1)).doesNotContain(hmac);
    }

    @Test
    void theToolsAdministerTopicsGroupsAndPartitions() throws Exception {
        asSuperUser(KafkaTool.TOPICS, "--create --topic tools --partitions 1").succeeded();
        broker.cluster().awaitIsr("tools", 1);
        asSuperUser(KafkaTool.CONFIGS, "--alter --topic tools --add-config retention.ms=60000000")
                .succeeded();
        awaitOutput(() -> asSuperUser(KafkaTool.TOPICS, "--describe --topic tools"), "retention.ms=60000000");

        asSuperUser(KafkaTool.GROUPS, "--group readers --topic tools --reset-offsets --to-earliest --execute")
                .succeeded();
        assertThat(asSuperUser(KafkaTool.GROUPS, "--list").succeeded().lines()).contains("readers");

        Path plan = KafkaTool.plan(directory.resolve("plan.json"), "tools", "\"replicas\":[1]");
        assertThat(asSuperUser(KafkaTool.REASSIGN, "--execute --reassignment-json-file", plan.toString())
                        .succeeded())
                .contains("Successfully started partition reassignment for tools-0");
        awaitOutput(
                () -> asSuperUser(KafkaTool.REASSIGN, "--verify --reassignment-json-file", plan.toString()),
                "Reassignment of partition tools-0 is completed");
        String election = "--election-type preferred --topic tools --partition 0";
        assertThat(asSuperUser(KafkaTool.ELECTION, election).succeeded()).contains("Valid replica already elected");

        Path user = clientFile("no-operator", Listener.LASTING, byPassword("PLAIN", USER, PASSWORD));
        assertThat(tool(KafkaTool.GROUPS, Listener.LASTING, user, "--list").succeeded())
                .doesNotContain("readers");
        assertThat(tool(KafkaTool.ELECTION, Listener.LASTING, user, election).output())
                .contains("Not authorized to perform leader election");
    }

    private String configureUser(String user, String options) throws Exception {
        return asSuperUser(KafkaTool.CONFIGS, "--entity-type users --entity-name " + user + " " + options)
                .succeeded();
    }

    private Result topicsListedFor(Path client) throws Exception {
        return tool(KafkaTool.TOPICS, Listener.LASTING, client, "--list");
    }

    private Result asSuperUser(KafkaTool tool, String options, String... more) throws Exception {
        return tool(tool, Listener.MUTUAL, superUser, options, more);
    }

    /** @param options separated by spaces */
    private Result tool(KafkaTool tool, Listener listener, Path client, String options, String... more)
            throws Exception {
        return tool.run(
                broker.address(listener),
                client,
                Stream.concat(Stream.of(options.split(" ", -1)), Stream.of(more))
                        .toArray(String[]::new));
    }

    /** A broker applies credentials, ACLs and configurations a moment after it has responded to their change. */
    private static void awaitOutput(Callable<Result> tool, String expected) {
        Awaitility.await()
                .atMost(ItCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(tool.call().output()).contains(expected));
    }
}
