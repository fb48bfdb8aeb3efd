package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.regent.broker.assembly.PartSettings;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class BrokerConfigTest {
    private static final String STOCK_PROPERTIES = """
        # As Apache Kafka ships it.
        broker.id=0
        num.network.threads=3
        num.io.threads=8
        socket.send.buffer.bytes=102400
        socket.receive.buffer.bytes=102400
        socket.request.max.bytes=104857600
        log.dirs=/tmp/kafka-logs
        num.partitions=1
        num.recovery.threads.per.data.dir=1
        offsets.topic.replication.factor=1
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        log.retention.hours=168
        log.retention.check.interval.ms=300000
        zookeeper.connect=localhost:2181
        zookeeper.connection.timeout.ms=18000
        group.initial.rebalance.delay.ms=0
        """;

    @TempDir
    Path directory;

    private static BrokerConfig with(String... keysAndValues) {
        Map<String, String> properties = new HashMap<>(Map.of("zookeeper.connect", "127.0.0.1:2181"));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            properties.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return BrokerConfig.fromMap(properties);
    }

    @Test
    void unsetKeysHaveKafkasDefaults() {
        BrokerConfig config = with();
        assertThat(config.brokerId()).isEqualTo(-1);
        assertThat(config.zookeeperSessionTimeoutMs()).isEqualTo(18_000);
        assertThat(config.zookeeperConnectionTimeoutMs()).isEqualTo(18_000);
        assertThat(config.logDirs()).containsExactly(Path.of("/tmp/kafka-logs"));
        assertThat(config.numNetworkThreads()).isEqualTo(3);
        assertThat(config.replicaLagTimeMaxMs()).isEqualTo(30_000);
        assertThat(config.interBrokerProtocolVersion()).isEqualTo("3.9-IV0");
        assertThat(config.rack()).isEmpty();
        assertThat(config.getInt("offsets.topic.num.partitions")).isEqualTo(50);
        assertThat(new GroupCoordinatorConfig(config).offsetsTopicPartitions()).isEqualTo(50);
    }

    @Test
    void regentsOwnKeysHaveDefaultsToo() {
        BrokerConfig config = with();
        assertThat(config.failureDetectionByConnection()).isTrue();
        assertThat(config.heartbeatTimeoutMs()).isZero();
        assertThat(config.silenceTimeoutMs()).isEqualTo(2_000);
        assertThat(config.controllerPreferred()).isFalse();
        assertThat(config.hasBrokerRole()).isTrue();
        assertThat(config.hasControllerRole()).isTrue();
        BrokerConfig controllerOnly =
                with("broker.id", "9", "regent.node.roles", "controller", "regent.failure.detection", "session");
        assertThat(controllerOnly.hasBrokerRole()).isFalse();
        assertThat(controllerOnly.failureDetectionByConnection()).isFalse();
        assertThat(controllerOnly.silenceTimeoutMs()).isZero();
    }

    @Test
    void aControllerOnlyNodeNeedsAConfiguredId() {
        assertThatThrownBy(() -> with("regent.node.roles", "controller", "broker.id", "-1"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("broker.id=-1")
                .hasMessageContaining("an id that no broker uses");
    }

    @ParameterizedTest
    @ValueSource(strings = {"regent.failure.heartbeat.timeout.ms", "regent.failure.silence.timeout.ms"})
    void timeoutsOfAnswersNeedFailureDetectionByConnection(String key) {
        assertThatThrownBy(() -> with("regent.failure.detection", "session", key, "3000"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(key + "=3000")
                .hasMessageContaining("only ZooKeeper sessions detect failures");
        assertThat(with(key, "3000").getLong(key)).isEqualTo(3_000);
        assertThat(with("regent.failure.detection", "session", key, "0").getLong(key))
                .isZero();
    }

    @Test
    void aNodeWithoutTheControllerRoleCannotBePreferred() {
        assertThatThrownBy(() -> with("regent.node.roles", "broker", "regent.controller.preferred", "true"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("regent.controller.preferred=true")
                .hasMessageContaining("cannot become the controller");
    }

    @Test
    void theAdminListenerIsOffUnlessItHasAnAddress() {
        assertThat(with().adminListener()).isEmpty();
        assertThat(with("regent.admin.listener", "").adminListener()).isEmpty();
        assertThat(with("regent.admin.listener", "[::1]:9600").adminListener()).hasValueSatisfying(address -> {
            assertThat(address.getHostString()).isEqualTo("::1");
            assertThat(address.getPort()).isEqualTo(9600);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"9600", ":9600", "localhost", "::1:9600", "127.0.0.1:99999", "http://127.0.0.1:9600"})
    void anAdminListenerWithoutHostOrPortIsRefused(String value) {
        assertThatThrownBy(() -> with("regent.admin.listener", value))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("regent.admin.listener")
                .hasMessageContaining("must be host:port");
    }

    @Test
    void kafkasOwnPropertiesFileIsAcceptedAndOverridesWin() throws IOException {
        Path file = Files.writeString(directory.resolve("server.properties"), STOCK_PROPERTIES);
        BrokerConfig config = BrokerConfig.load(file, Map.of("broker.id", "7", "log.dirs", "/a, /b"));
        assertThat(config.brokerId()).isEqualTo(7);
        assertThat(config.logDirs()).containsExactly(Path.of("/a"), Path.of("/b"));
        assertThat(config.given()).containsEntry("num.io.threads", "8").containsEntry("broker.id", "7");
        assertThat(config.given()).doesNotContainKey("num.replica.fetchers");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/a,/b", "/a,,/b", ",/a,/b", "/a, ,/b", "/a,/b,", " /a , /b ", "/a,/b,/a", "/a,/c/../b,/a/,/b"})
    void logDirectoriesAreParsedTheSameEverywhere(String dirs) {
        BrokerConfig config = with("log.dirs", dirs);
        List<Path> named = config.logDirs();
        assertThat(named).extracting(Path::normalize).containsExactly(Path.of("/a"), Path.of("/b"));
        assertThat(PartSettings.logs(config, config).logDirs())
                .extracting(File::toPath)
                .isEqualTo(named);
    }

    @Test
    void valuesFromProvidersAreResolvedBeforeTheyAreChecked() throws IOException {
        Path mounted = Files.writeString(directory.resolve("broker"), "id=7\nauto=false\n");
        List<String> warnings = warningsOf(() -> {
            BrokerConfig config = with(
                    "config.providers",
                    "file",
                    "config.providers.file.class",
                    FileConfigProvider.class.getName(),
                    "broker.id",
                    "${file:" + mounted + ":id}",
                    "auto.create.topics.enable",
                    "${file:" + mounted + ":auto}");
            assertThat(config.brokerId()).isEqualTo(7);
            assertThat(config.autoCreateTopicsEnable()).isFalse();
        });
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void anEncodingThatHidesKeysIsNamed(String encoding) throws IOException {
        Path file = Files.writeString(
                directory.resolve("saved"), "\ufeffzookeeper.connect=127.0.0.1:2181", Charset.forName(encoding));
        assertThatThrownBy(() -> BrokerConfig.load(file, Map.of()))
                .hasMessageContaining(encoding.equals("UTF-8") ? "byte order mark" : "is in UTF-16");
    }

    @Test
    void aSurpriseInTheFileIsLoggedAndReadAsByKafka() throws IOException {
        Path file =
                Files.writeString(directory.resolve("saved"), "zookeeper.connect=127.0.0.1:2181\nlog.dirs=/a # fast");
        assertThat(warningsOf(() ->
                        assertThat(BrokerConfig.load(file, Map.of()).logDirs()).containsExactly(Path.of("/a # fast"))))
                .singleElement()
                .asString()
                .startsWith(file + ", line 2: the value of log.dirs");
    }

    @Test
    void aMissingFileIsNamed() {
        Path file = directory.resolve("absent.properties");
        assertThatThrownBy(() -> BrokerConfig.load(file, Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(file.toString())
                .hasMessageContaining("does not exist");
    }

    @Test
    void anUnknownKeyIsAWarningThatNamesIt() {
        assertThat(warningsOf(() -> with("num.io.thread", "8", "listener.name.internal.ssl.client.auth", "none")))
                .singleElement(InstanceOfAssertFactories.STRING)
                .contains("num.io.thread");
    }

    @Test
    void aCommaInThePathOfZooKeeperIsAWarning() {
        assertThat(warningsOf(() -> with("zookeeper.connect", "zk1:2181/kafka,zk2:2181/kafka")))
                .singleElement(InstanceOfAssertFactories.STRING)
                .contains("zookeeper.connect=zk1:2181/kafka,zk2:2181/kafka", "the chroot contains a comma");
        assertThat(warningsOf(() -> with("zookeeper.connect", "zk1:2181,zk2:2181/kafka")))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "ssl.keystore.location, /x",
        "listener.name.plaintext.ssl.client.auth, required",
        "listener.name.plaintext.ssl.client.auth, invalid",
        "sasl.enabled.mechanisms, PLAIN",
        "super.users, User:admin",
        "listener.name.plaintext.max.connections, many",
        "listener.name.other.max.connections, 2",
        "listener.name.PLAINTEXT.max.connections, 2",
        "listener.name.plaintext.num.io.threads, 2",
        "group.coordinator.append.linger.ms, 5",
        "'group.coordinator.rebalance.protocols', 'classic,consumer'"
    })
    void aKeyWithoutEffectIsAWarning(String key, String value) {
        assertThat(warningsOf(() -> with(key, value)))
                .singleElement(InstanceOfAssertFactories.STRING)
                .contains(key);
    }

    @Test
    void keysOfSecurityThatAreUsedCauseNoWarning() {
        Map<String, String> keys = secured("ssl.keystore.location", "/x");
        keys.put("listener.name.sasl_ssl.ssl.client.auth", "required");
        keys.put("listener.name.sasl_ssl.plain.sasl.jaas.config", "a.Module required;");
        keys.put("listener.name.sasl_ssl.plain.connections.max.reauth.ms", "60000");
        keys.put("listener.name.sasl_ssl.oauthbearer.sasl.oauthbearer.expected.audience", "kafka");
        keys.put("password.encoder.secret", "secret");
        keys.put("delegation.token.secret.key", "secret");
        assertThat(warningsOf(() -> BrokerConfig.fromMap(keys))).isEmpty();
    }

    @Test
    void theInterBrokerMechanismMustBeEnabled() {
        assertThatThrownBy(() -> BrokerConfig.fromMap(secured("sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-512")))
                .hasMessageContainingAll(
                        "sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512",
                        "listener.name.sasl_ssl.sasl.enabled.mechanisms=[PLAIN]");
    }

    @Test
    void anInvalidValueForASecuredListenerIsRefused() {
        assertThatThrownBy(() -> BrokerConfig.fromMap(secured("listener.name.sasl_ssl.ssl.client.auth", "always")))
                .hasMessageContaining("listener.name.sasl_ssl.ssl.client.auth");
    }

    @Test
    void aMalformedJaasEntryIsRefusedWithoutQuotingIt() {
        String key = "listener.name.sasl_ssl.plain.sasl.jaas.config";
        assertThatThrownBy(() -> BrokerConfig.fromMap(secured(key, "a.Module required password=open sesame;")))
                .hasMessageContaining(key)
                .hasMessageNotContaining("sesame");
    }

    @Test
    void aLineOfAPrivateKeyThatIsReadAsAKeyIsNotLogged() {
        String line = "MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg";
        assertThat(warningsOf(() -> with(line, "")))
                .singleElement(InstanceOfAssertFactories.STRING)
                .contains("backslash")
                .doesNotContain(line);
    }

    private static Map<String, String> secured(String key, String value) {
        Map<String, String> keys = new HashMap<>(Map.of(
                "zookeeper.connect", "127.0.0.1:2181",
                "listeners", "SASL_SSL://127.0.0.1:9092",
                "inter.broker.listener.name", "SASL_SSL",
                "sasl.mechanism.inter.broker.protocol", "PLAIN",
                "listener.name.sasl_ssl.sasl.enabled.mechanisms", "PLAIN"));
        keys.put(key, value);
        return keys;
    }

    private static List<String> warningsOf(Runnable parsing) {
        Logger logger = (Logger) LoggerFactory.getLogger(BrokerConfig.class);
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        logger.addAppender(events);
        try {
            parsing.run();
        } finally {
            logger.detachAppender(events);
        }
        return events.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "num.io.threads            | many            | num.io.threads  | Not a number",
                "num.io.threads            | 0               | num.io.threads  | at least 1",
                "auto.create.topics.enable | perhaps         | auto.create.topics.enable | true or false",
                "log.cleanup.policy        | shred           | log.cleanup.policy | shred",
                "compression.type          | rar             | compression.type | rar",
                "regent.failure.detection  | hope            | regent.failure.detection | session",
                "regent.failure.heartbeat.timeout.ms | 499   | regent.failure.heartbeat.timeout.ms | at least 500",
                "regent.failure.heartbeat.timeout.ms | -1    | regent.failure.heartbeat.timeout.ms | at least 500",
                "regent.failure.silence.timeout.ms   | 499   | regent.failure.silence.timeout.ms   | at least 500",
                "regent.failure.disk.stall.timeout.ms | 499  | regent.failure.disk.stall.timeout.ms | at least 500",
                "regent.node.roles         | observer        | regent.node.roles | observer",
                "process.roles             | broker          | process.roles   | KRaft",
                "broker.id                 | 1001            | broker.id=1001  | reserved.broker.max.id",
                "broker.id                 | -2              | broker.id=-2    | between -1",
                "zookeeper.connect         | ''              | zookeeper.connect | required",
                "log.dirs                  | ','             | log.dirs        | at least one",
                "log.retention.ms          | 0               | log.retention.ms=0 | unlimited",
                "log.cleaner.dedupe.buffer.size | 1000       | log.cleaner.dedupe.buffer.size=1000 | 1 MB",
                "replica.fetch.wait.max.ms | 40000           | replica.fetch.wait.max.ms=40000 |"
                        + " replica.lag.time.max.ms",
                "default.replication.factor | 0              | default.replication.factor=0 | at least 1",
                "inter.broker.protocol.version | 2.8-IV1     | inter.broker.protocol.version=2.8-IV1 | 3.0-IV0",
                "inter.broker.protocol.version | nine        | inter.broker.protocol.version | nine",
                "authorizer.class.name     | a.B             | authorizer.class.name=a.B | no such class",
                "create.topic.policy.class.name | java.lang.String | create.topic.policy | implement CreateTopicPolicy",
                "replica.selector.class    | a.B             | replica.selector.class=a.B | no such class",
                "replica.selector.class    | java.lang.String | replica.selector.class=java.lang.String | not"
                        + " implement ReplicaSelector",
                "max.connections.per.ip.overrides | host      | max.connections.per.ip.overrides=host | host:count",
            })
    void anInvalidValueIsRejectedWithItsKeyAndTheReason(String key, String value, String named, String reason) {
        assertThatThrownBy(() -> with(key, value))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(named)
                .hasMessageContaining(reason);
    }

    @Test
    void onlyAControllerOnlyNodeAcceptsAProtocolVersionBelow3() {
        String key = "inter.broker.protocol.version";
        String roles = RegentConfigs.NODE_ROLES_CONFIG;

        assertThat(with(key, "2.4", roles, "controller", "broker.id", "9").interBrokerProtocolVersion())
                .isEqualTo("2.4");
        assertThatThrownBy(() -> with(key, "2.3", roles, "controller", "broker.id", "9"))
                .hasMessageContaining("between 2.4-IV0 and");
        assertThatThrownBy(() -> with(key, "2.8")).hasMessageContainingAll("3.0-IV0", "broker role", "controller-only");
    }

    @Test
    void severalProblemsAreReportedTogether() {
        assertThatThrownBy(() -> with("num.io.threads", "x", "num.partitions", "0", "log.segment.bytes", "1"))
                .hasMessageContaining("3 problems")
                .hasMessageContaining("num.io.threads")
                .hasMessageContaining("num.partitions")
                .hasMessageContaining("log.segment.bytes");
        assertThatThrownBy(() -> with("broker.id", "-2", "listeners", "PLAINTEXT:9092"))
                .hasMessageContaining("2 problems")
                .hasMessageContaining("broker.id")
                .hasMessageContaining("PLAINTEXT:9092");
    }
}
