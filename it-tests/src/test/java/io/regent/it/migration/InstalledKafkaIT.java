package io.regent.it.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.disk.BrokerProperties;
import io.regent.it.fixtures.Certificates;
import io.regent.it.fixtures.ClusterSecurity;
import io.regent.it.fixtures.PeerProcess;
import io.regent.it.fixtures.Settings;
import io.regent.migration.InstalledKafka;
import io.regent.migration.KRaftNode;
import io.regent.migration.NewProperties;
import io.regent.migration.Quorum;
import io.regent.migration.Snapshot;
import io.regent.migration.StepReport;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the real Kafka 4 says about new properties. No node is started. */
@Tag("thorough")
class InstalledKafkaIT {
    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final String OAUTH = "org.apache.kafka.common.security.oauthbearer.";
    private static final String POLICY = "create.topic.policy.class.name=" + FailingPolicy.class.getName() + "\n";

    /** The classes of Kafka 3.9 do not know this type of resource. */
    private static final byte GROUP = 32;

    private final Properties systemProperties =
            (Properties) System.getProperties().clone();

    @TempDir
    private Path home;

    public static final class FailingPolicy implements CreateTopicPolicy {
        @Override
        public void configure(Map<String, ?> settings) {
            if (settings.containsKey("policy.exits")) {
                Runtime.getRuntime().halt(0);
            }
            if (settings.containsKey("policy.listens")) {
                throw new UncheckedIOException(new BindException("in use"));
            }
            throw new IllegalStateException(
                    "tried " + settings.get("policy.password") + " and " + settings.get("policy.pin"));
        }

        @Override
        public void validate(RequestMetadata request) {}

        @Override
        public void close() {}
    }

    public static final class OldBuilder implements KafkaPrincipalBuilder {
        @Override
        public KafkaPrincipal build(AuthenticationContext context) {
            return KafkaPrincipal.ANONYMOUS;
        }
    }

    @BeforeEach
    void install() throws IOException {
        for (File jar : PeerProcess.libraries("kafka-4").toFile().listFiles()) {
            Files.createSymbolicLink(home.resolve(jar.getName()), jar.toPath());
        }
        try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(home.resolve("plugins.jar")))) {
            for (Class<?> plugin : List.of(FailingPolicy.class, OldBuilder.class)) {
                String name = plugin.getName().replace('.', '/') + ".class";
                jar.putNextEntry(new ZipEntry(name));
                Files.copy(PeerProcess.testClasses().resolve(name), jar);
            }
        }
    }

    @AfterEach
    void restoreSystemProperties() {
        System.setProperties(systemProperties);
    }

    @Test
    void eachValueThatKafkaCannotParseIsNamed() throws IOException {
        String file = broker("""
                ssl.enabled.protocols=TLSv1.2,
                ssl.cipher.suites=TLS_AES_128_GCM_SHA256,
                sasl.enabled.mechanisms=PLAIN,
                log.dir=
                principal.builder.class=org.apache.kafka.common.security.auth.DefaultPrincipalBuilder
                """, Map.of("log.retention.ms", "7d", "num.replica.fetchers", "0"));

        assertThat(rejected(file, setting(ConfigResource.Type.TOPIC, "orders", "segment.bytes", "100")))
                .map(subject -> subject.substring(0, subject.indexOf(" (")))
                .containsExactlyInAnyOrder(
                        "ssl.enabled.protocols",
                        "ssl.cipher.suites",
                        "sasl.enabled.mechanisms",
                        "log.dir",
                        "principal.builder.class",
                        "log.retention.ms",
                        "num.replica.fetchers",
                        "topic orders");
    }

    @Test
    void pluginsAndListenersAreConfiguredAndTheirFailuresShowNoSecret() throws IOException {
        String keys = "file:" + Files.writeString(home.resolve("keys"), "{\"keys\":[]}");
        System.setProperty(ALLOWED_URLS, keys);
        String file = broker(
                POLICY + oauth("old", "secured.") + oauth("lax", "") + oauth("good", "") + """
                listeners=PLAINTEXT://127.0.0.1:1,OLD://127.0.0.1:2,LAX://127.0.0.1:3,GOOD://127.0.0.1:4
                listener.security.protocol.map=PLAINTEXT:PLAINTEXT,OLD:SASL_PLAINTEXT,LAX:SASL_PLAINTEXT,GOOD:SASL_PLAINTEXT
                authorizer.class.name=kafka.security.authorizer.AclAuthorizer
                sasl.enabled.mechanisms=OAUTHBEARER
                sasl.oauthbearer.expected.audience=kafka
                listener.name.good.sasl.oauthbearer.expected.issuer=us
                policy.password=hush
                config.providers=file
                config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
                """,
                Map.of(
                        "sasl.oauthbearer.jwks.endpoint.url",
                        keys,
                        "listener.name.plaintext.principal.builder.class",
                        OldBuilder.class.getName(),
                        "policy.pin",
                        "${file:" + Files.writeString(home.resolve("vault"), "pin=4711") + ":pin}"));

        assertThat(rejected(
                        file,
                        setting(ConfigResource.Type.BROKER, "", "metric.reporters", "my.Missing"),
                        setting(ConfigResource.Type.BROKER, "", "log.local.retention.ms", "-1"),
                        setting(ConfigResource.Type.BROKER, "1", "log.segment.bytes", "100")))
                .satisfiesExactly(
                        each -> assertThat(each).contains("create.topic.policy", "tried (hidden) and (hidden)"),
                        each -> assertThat(each).contains("listener LAX", "sasl.oauthbearer.expected.issuer"),
                        each -> assertThat(each).contains("listener OLD", OAUTH + "secured."),
                        each -> assertThat(each).contains("listener PLAINTEXT", "KafkaPrincipalSerde"),
                        each -> assertThat(each).contains("metric.reporters", "my.Missing"),
                        each -> assertThat(each).contains("the dynamic settings", "log.local.retention.ms"),
                        each -> assertThat(each).contains("the node's dynamic settings", "log.segment.bytes"));
    }

    @Test
    @Tag("long")
    void aBrokerWithTlsLoginsAndAclsHasNoFinding() throws Exception {
        Certificates certificates = new Certificates(home);
        ClusterSecurity security = ClusterSecurity.passwords(home, certificates);
        // The option names a JAAS file, as KAFKA_OPTS would.
        for (String option : security.jvmOptions()) {
            System.setProperty(
                    option.substring("-D".length(), option.indexOf('=')), option.substring(option.indexOf('=') + 1));
        }
        Path secured = Settings.write(home.resolve("secured"), security.settingsWithUsers(certificates));
        String file = broker(Files.readString(secured) + "\n" + ClusterSecurity.listeners(1, 2), Map.of());

        assertThat(findings(
                        home,
                        file,
                        setting(ConfigResource.Type.BROKER, "", "log.retention.ms", "-1"),
                        setting(ConfigResource.Type.BROKER, "1", "leader.replication.throttled.rate", "1000"),
                        setting(ConfigResource.Type.UNKNOWN, "billing", "consumer.session.timeout.ms", "50000")
                                .setResourceType(GROUP)))
                .isEmpty();
    }

    @Test
    @Tag("long")
    void aBrokersListenersAreRejectedForADedicatedController() throws IOException {
        String file = new NewProperties(
                        old(""), Map.of(), Map.of("listeners", "PLAINTEXT://127.0.0.1:1"), new StepReport())
                .complete(
                        new KRaftNode(1, List.of(), home),
                        "id",
                        new Quorum(Quorum.parseVoters("1@127.0.0.1:2"), "CONTROLLER", "pw"));

        assertThat(rejected(file)).singleElement().asString().contains("listeners", "process.roles=controller");
    }

    @Test
    @Tag("long")
    void aPluginThatExitsIsRejectedButOneWhosePortIsTakenIsNot() throws IOException {
        assertThat(rejected(broker(POLICY + "policy.exits=", Map.of())))
                .singleElement()
                .asString()
                .contains("create.topic.policy", "exited");
        assertThat(findings(home, broker(POLICY + "policy.listens=", Map.of()))).containsOnlyKeys("not-checked");
    }

    @Test
    void damagedJarsAreRefusedAndAnUntestedReleaseIsNamed(@TempDir Path damaged) throws IOException {
        Files.createFile(damaged.resolve("kafka_2.13-4.10.0.jar"));

        assertThat(findings(damaged, broker("", Map.of()))).containsOnlyKeys("kafka-unsupported", "not-checked");
    }

    private static String oauth(String listener, String subpackage) {
        return """
                listener.name.%1$s.oauthbearer.sasl.jaas.config=%2$sOAuthBearerLoginModule required;
                listener.name.%1$s.oauthbearer.sasl.server.callback.handler.class=%2$s%3$sOAuthBearerValidatorCallbackHandler
                """.formatted(listener, OAUTH, subpackage);
    }

    private static ConfigRecord setting(ConfigResource.Type type, String owner, String key, String value) {
        return new ConfigRecord()
                .setResourceType(type.id())
                .setResourceName(owner)
                .setName(key)
                .setValue(value);
    }

    private BrokerProperties old(String text) throws IOException {
        return BrokerProperties.read(
                Files.writeString(home.resolve("old"), "zookeeper.connect=unused\n" + text), Map.of());
    }

    private String broker(String text, Map<String, String> chosen) throws IOException {
        return NewProperties.preview(old(text), Map.of(), chosen, new KRaftNode(1, List.of(home), home));
    }

    private Collection<String> rejected(String file, ApiMessage... settings) throws IOException {
        Map<String, Collection<String>> findings = findings(home, file, settings);
        assertThat(findings).containsOnlyKeys("setting-invalid");
        return findings.get("setting-invalid");
    }

    private static Map<String, Collection<String>> findings(Path kafka, String file, ApiMessage... settings)
            throws IOException {
        StepReport report = new StepReport();
        new InstalledKafka(kafka).check(file, 1, new Snapshot(List.of(settings)), report);
        return report.subjects();
    }
}
