package io.regent.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.disk.BrokerProperties;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NewPropertiesTest {
    private static final Quorum QUORUM = new Quorum(Quorum.parseVoters("1@one:9093, 9@[::1]:9093"), "CONTROLLER", "pw");
    private static final String SECURED = """
            listeners=IN://:9092
            advertised.listeners=IN://one:9092
            listener.security.protocol.map=IN:SASL_SSL
            inter.broker.listener.name=in
            listener.name.in.ssl.keystore.location=/keys
            authorizer.class.name=kafka.security.authorizer.AclAuthorizer
            super.users=User:admin;
            num.partitions=6
            """;

    private final StepReport report = new StepReport();

    private static Map<String, String> parse(String text) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(text));
        return Utils.propsToStringMap(properties);
    }

    /** Node 1 has both roles, node 9 is a dedicated controller, and any other is a broker. */
    private String convert(String text, int id, Map<String, String> chosen) throws IOException {
        KRaftNode node = new KRaftNode(id, id == 9 ? List.of() : List.of(Path.of("/logs")), Path.of("/meta"));
        return new NewProperties(new BrokerProperties(text, parse(text), parse(text)), Map.of(), chosen, report)
                .complete(node, "id", QUORUM);
    }

    @Test
    void commentsOrderAndSpellingStayAndDroppedLinesBecomeComments() throws IOException {
        String text = convert(
                "# Mine\r\nplugin.key : a\\\n  b\nzookeeper.connect=x,\\\n y\nk=1\nk=2\nlog.dirs=/logs,\nlast=c\\",
                2,
                Map.of("odd key", " é\\\n"));

        assertThat(text)
                .startsWith(
                        "# Mine\nplugin.key : a\\\n  b\n#zookeeper.connect=x,\\\n# y\n#k=1\nk=2\n#log.dirs=/logs,\nlog.dirs=/logs\n");
        assertThat(parse(text))
                .containsAllEntriesOf(Map.of("last", "c", "odd key", " é\\\n", "process.roles", "broker"))
                .doesNotContainKeys("y", "#", "listeners", "sasl.mechanism.controller.protocol");
    }

    @Test
    void renamedKeysAndTheJmxReporterKeepTheirEffect() throws IOException {
        assertThat(parse(convert("broker.id=-1\ndelegation.token.master.key=k\nmetric.reporters=my.Own", 1, Map.of())))
                .containsAllEntriesOf(Map.of(
                        "node.id",
                        "1",
                        "delegation.token.secret.key",
                        "k",
                        "metric.reporters",
                        "my.Own," + JmxReporter.class.getName()))
                .doesNotContainKey("broker.id");
        assertThat(report.subjects()).containsOnlyKeys("plugin");
    }

    @Test
    void theFiltersOfJmxGetTheirNewNames() throws IOException {
        assertThat(parse(convert("metrics.jmx.blacklist=a\nmetrics.jmx.whitelist=b", 2, Map.of())))
                .containsAllEntriesOf(Map.of("metrics.jmx.exclude", "a", "metrics.jmx.include", "b"));
    }

    @Test
    void aControllerHasTheBrokersDefaultsAndTlsAndALoginOfItsOwn() throws IOException {
        assertThat(parse(convert(SECURED, 9, Map.of())))
                .containsAllEntriesOf(parse("""
                        process.roles=controller
                        listeners=CONTROLLER://[::1]:9093
                        listener.security.protocol.map=IN:SASL_SSL,CONTROLLER:SASL_SSL
                        listener.name.controller.ssl.keystore.location=/keys
                        sasl.mechanism.controller.protocol=PLAIN
                        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                        super.users=User:admin;User:kraft-id
                        log.dirs=/meta
                        num.partitions=6
                        """))
                .doesNotContainKey("advertised.listeners");
        assertThat(report.subjects()).isEmpty();
    }

    @Test
    void aControllerListenerOfTheUsersChoiceGetsNoLogin() throws IOException {
        assertThat(convert(SECURED, 1, Map.of("listener.security.protocol.map", "IN:SASL_SSL,CONTROLLER:SSL")))
                .contains("listeners=IN://:9092,CONTROLLER://one:9093")
                .doesNotContain("kraft-id");
    }

    @Test
    void aLoginWithoutTlsIsAWarning() throws IOException {
        assertThat(convert("authorizer.class.name=kafka.security.auth.SimpleAclAuthorizer", 2, Map.of()))
                .contains("CONTROLLER:SASL_PLAINTEXT")
                .doesNotContain("super.users");
        assertThat(report.subjects()).containsOnlyKeys("quorum-without-tls");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "port=9099",
                "log.segment.bytes=1024",
                "listeners=PLAINTEXT://:9093",
                "listener.security.protocol.map=CONTROLLER:SSL"
            })
    void aSettingThatKafkaWouldRejectOrMisreadIsAnError(String line) throws IOException {
        convert(line, 1, Map.of());
        assertThat(report.subjects()).containsOnlyKeys("setting-invalid");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a:1", "1@a", "1@a:0", "1@0.0.0.0:1", "1@a:1,1@b:1", "1@a:1,2@a:1"})
    void invalidControllersAreRefused(String text) {
        assertThatThrownBy(() -> Quorum.parseVoters(text)).hasMessageContaining("--controllers");
    }
}
