package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.spi.FilterReply;
import com.google.common.base.Throwables;
import com.google.common.collect.ImmutableList;
import io.regent.broker.network.RequestLog;
import io.regent.broker.security.TestCertificates;
import io.regent.local.LocalAuthority.Identity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Every secret here contains a marker, which no log line, error or description may contain. */
@Tag("thorough")
class SecretsTest {
    private static final String MARKER = "s3same";
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required ";
    private static final String ADMIN = "username=\"admin\" password=\"admin-" + MARKER + "\"";
    private static final String OWN = "listener.name.sasl_ssl.";
    private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1");

    private final Identity identity = TestCertificates.identity(TestCertificates.BROKER);
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final Logger requests = (Logger) LoggerFactory.getLogger(RequestLog.LOGGER_NAME);
    private final Level level = root.getLevel();
    private final List<Appender<ILoggingEvent>> appenders = ImmutableList.copyOf(root.iteratorForAppenders());
    private final Queue<String> output = new ConcurrentLinkedQueue<>();
    private final Appender<ILoggingEvent> recorder = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            // The test's own clients log the requests that they send.
            if (!event.getThreadName().contains("test-client")) {
                output.add(event.getLoggerName() + ": " + event.getFormattedMessage()
                        + ThrowableProxyUtil.asString(event.getThrowableProxy()));
            }
        }
    };

    @TempDir
    Path dir;

    @BeforeEach
    void recordEverything() {
        appenders.forEach(root::detachAppender);
        recorder.start();
        root.addAppender(recorder);
        root.setLevel(Level.TRACE);
        requests.setLevel(Level.TRACE);
    }

    @AfterEach
    void restoreLogging() {
        root.setLevel(level);
        requests.setLevel(null);
        root.detachAppender(recorder);
        appenders.forEach(root::addAppender);
    }

    @Test
    void noSecretIsLoggedOrReturned() throws Exception {
        String tokenPassword;
        try (TestCluster cluster = new TestCluster(dir)) {
            fails(() -> cluster.start(1, settings("ssl.keystore.password", "wrong-" + MARKER)));
            fails(() -> cluster.start(
                    1, settings(OWN + "plain.sasl.jaas.config", PLAIN + "password=open " + MARKER + ";")));
            BrokerServer broker = cluster.start(1, settings("plugin.password", MARKER));
            try (Admin admin = client(broker, "PLAIN", PLAIN + ADMIN + ";")) {
                tokenPassword = logInEveryWay(broker, admin);
                alterEveryPassword(broker, admin);
                admin.describeConfigs(List.of(BROKER), new DescribeConfigsOptions().includeSynonyms(true))
                        .all()
                        .get()
                        .get(BROKER)
                        .entries()
                        .forEach(entry -> output.add(entry.name() + "=" + entry.value()
                                + entry.synonyms().stream()
                                        .map(ConfigEntry.ConfigSynonym::value)
                                        .toList()));
            }
        }

        assertThat(output)
                .as("ZooKeeper's packets are among the lines")
                .anyMatch(line -> line.startsWith("org.apache.zookeeper.ClientCnxn"));
        String privateKey = identity.keyPem().lines().toList().get(2);
        for (String secret : List.of(MARKER, privateKey, tokenPassword)) {
            String hex = HexFormat.of().formatHex(secret.getBytes(StandardCharsets.UTF_8));
            assertThat(output.stream()
                            .filter(line -> line.contains(secret) || line.contains(hex))
                            .toList())
                    .isEmpty();
        }
    }

    /** They contain what is stored of SCRAM users. */
    @Test
    void theShippedConfigurationDropsZooKeepersPacketsAtEveryLevel() throws Exception {
        LoggerContext context = new LoggerContext();
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(Path.of("..", "conf", "logback.xml").toFile());
        Logger packets = context.getLogger("org.apache.zookeeper.ClientCnxn");
        LoggingEvent event = new LoggingEvent();
        event.setLevel(Level.DEBUG);

        assertThat(packets.isAdditive()).isFalse();
        assertThat(ImmutableList.copyOf(packets.iteratorForAppenders()))
                .singleElement()
                .satisfies(appender ->
                        assertThat(appender.getFilterChainDecision(event)).isEqualTo(FilterReply.DENY));
    }

    /** Returns the password of a delegation token. */
    private String logInEveryWay(BrokerServer broker, Admin admin) throws Exception {
        ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("alice", scram, MARKER)))
                .all()
                .get();
        DelegationToken token = admin.createDelegationToken().delegationToken().get();
        for (String entry : List.of(
                "username=alice password=\"" + MARKER + "\";",
                "tokenauth=true username=\"" + token.tokenInfo().tokenId() + "\" password=\""
                        + token.hmacAsBase64String() + "\";")) {
            await().atMost(Duration.ofSeconds(90))
                    .ignoreExceptions()
                    .untilAsserted(() -> logIn(broker, "SCRAM-SHA-256", SCRAM + entry));
        }
        fails(() -> logIn(broker, "SCRAM-SHA-256", SCRAM + "username=alice password=\"wrong-" + MARKER + "\";"));
        fails(() -> logIn(broker, "PLAIN", PLAIN + "username=admin password=\"wrong-" + MARKER + "\";"));
        return token.hmacAsBase64String();
    }

    private void alterEveryPassword(BrokerServer broker, Admin admin) throws Exception {
        fails(() -> alter(admin, Map.of(OWN + "ssl.keystore.password", "wrong-" + MARKER)));
        fails(() -> alter(admin, Map.of(OWN + "ssl.key.password", "${file:" + MARKER + "}")));
        fails(() -> alter(admin, Map.of(OWN + "ssl.keystore.key", identity.keyPem())));
        fails(() -> alter(admin, Map.of(OWN + "plain.sasl.jaas.config", PLAIN + "password=open " + MARKER + ";")));
        fails(() -> alter(admin, Map.of("password.encoder.secret", MARKER)));
        fails(() -> alter(admin, Map.of("mistyped.password", MARKER)));
        alter(
                admin,
                Map.of(
                        OWN + "ssl.key.password",
                        "store-" + MARKER,
                        "listeners",
                        "SASL_SSL://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
                        "listener.name.sasl_plaintext.sasl.enabled.mechanisms",
                        "PLAIN",
                        "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                        PLAIN + "user_bob=\"" + MARKER + "\";",
                        "listener.name.later.ssl.keystore.key",
                        identity.keyPem()));
        await().atMost(Duration.ofSeconds(90)).until(() -> broker.listeners().size() == 2);
    }

    private Map<String, String> settings(String key, String value) throws IOException {
        Map<String, String> keys = TestCertificates.broker();
        identity.writeKeyStore(Path.of(keys.get("ssl.keystore.location")), "PKCS12", "store-" + MARKER);
        TestCertificates.authority()
                .writeTrustStore(Path.of(keys.get("ssl.truststore.location")), "PKCS12", "trust-" + MARKER);
        keys.put("ssl.keystore.password", "store-" + MARKER);
        keys.put("ssl.truststore.password", "trust-" + MARKER);
        keys.put("listeners", "SASL_SSL://127.0.0.1:0");
        keys.put("inter.broker.listener.name", "SASL_SSL");
        keys.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256");
        keys.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
        keys.put(OWN + "plain.sasl.jaas.config", PLAIN + ADMIN + " user_admin=\"admin-" + MARKER + "\";");
        keys.put(OWN + "scram-sha-256.sasl.jaas.config", SCRAM + ";");
        keys.put("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer");
        keys.put("super.users", "User:admin");
        keys.put("password.encoder.secret", "new-" + MARKER);
        keys.put("password.encoder.old.secret", "old-" + MARKER);
        keys.put("delegation.token.secret.key", "token-" + MARKER);
        keys.put("zookeeper.ssl.keystore.password", "zookeeper-" + MARKER);
        keys.put(key, value);
        return keys;
    }

    private void fails(ThrowingCallable action) {
        Throwable failure = catchThrowable(action);
        assertThat(failure).isNotNull();
        output.add(Throwables.getStackTraceAsString(failure));
    }

    private static void alter(Admin admin, Map<String, String> values) throws Exception {
        List<AlterConfigOp> ops = values.entrySet().stream()
                .map(entry ->
                        new AlterConfigOp(new ConfigEntry(entry.getKey(), entry.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(BROKER, ops)).all().get();
    }

    private static void logIn(BrokerServer broker, String mechanism, String entry) throws Exception {
        try (Admin admin = client(broker, mechanism, entry)) {
            admin.describeCluster().clusterId().get();
        }
    }

    private static Admin client(BrokerServer broker, String mechanism, String entry) {
        Map<String, Object> settings = new HashMap<>(TestCertificates.trust());
        settings.putAll(Map.of(
                "bootstrap.servers",
                broker.listeners().getFirst(),
                "client.id",
                "test-client",
                "security.protocol",
                "SASL_SSL",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                entry));
        return Admin.create(settings);
    }
}
