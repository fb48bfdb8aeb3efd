package io.regent.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ObjectArrays;
import io.regent.admin.common.CommandFailure;
import io.regent.broker.BrokerConfig;
import io.regent.testing.Tables;
import io.regent.zk.client.ZkSecurity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What variables and volumes come to: the start script runs with a {@code regent} that saves what it gets, and
 * {@link Setup} reads that.
 */
class SetupTest {
    private static final Path CONTAINER = Path.of("../..", "dist", "container");
    private static final String ZOOKEEPER = "KAFKA_ZOOKEEPER_CONNECT=zk:2181";
    private static final String FITS = "regent.internal.topics.fit.enable";
    private static final String INSIDE_AND_OUTSIDE = "KAFKA_ADVERTISED_LISTENERS=INSIDE://h:1,OUTSIDE://h:2"
            + ";KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT"
            + ";KAFKA_INTER_BROKER_LISTENER_NAME=INSIDE";

    @TempDir
    private Path root;

    private List<String> arguments;
    private Map<String, String> environment;
    private String printed;

    /** The image as an engine starts it: with all directories, and an anonymous volume at /data. */
    @BeforeEach
    void createImage() throws IOException {
        for (String directory :
                List.of("data", "var/lib/kafka/data", "bitnami/kafka/data", "kafka", "tmp/kafka-logs")) {
            Files.createDirectories(root.resolve(directory));
        }
        write("opt/regent/server.properties", Files.readString(CONTAINER.resolve("server.properties")));
        write(
                "proc/self/mountinfo",
                "1 0 0:1 / / rw\n2 1 8:1 /var/lib/docker/volumes/" + "a".repeat(64) + "/_data /data rw\n");
        mount("/etc/hosts", "/dev/shm", "/dev/termination-log");
    }

    @Test
    void withoutVariablesOneBrokerGetsAZooKeeperOfItsOwn() throws Exception {
        Setup setup = setup();

        assertThat(setup.overrides())
                .containsEntry("advertised.listeners", "PLAINTEXT://localhost:9092")
                .containsEntry("regent.features.auto.enable", "true")
                .containsEntry(FITS, "true")
                .containsEntry("log.dirs", path("data/log"));
        OwnZooKeeper.Place place = setup.zooKeeper().orElseThrow();
        assertThat(place.address().getAddress().isLoopbackAddress()).isTrue();
        assertThat(place.data()).hasToString(path("data/log/regent-zookeeper"));
        assertThat(setup.warnings()).isEmpty();
    }

    @Test
    void aRequestedZooKeeperIsOpenToOtherContainers() throws Exception {
        Setup setup = setup("REGENT_ZOOKEEPER_PORT=2182", "KAFKA_ZOOKEEPER_CONNECT=localhost:2182/kafka");

        assertThat(setup.zooKeeper())
                .contains(new OwnZooKeeper.Place(
                        new InetSocketAddress(2182), root.resolve("data/log/regent-zookeeper"), false));
        assertThat(setup.overrides()).doesNotContainKey("advertised.listeners");
    }

    @Test
    void aNamedZooKeeperLeavesKafkasDefaults() throws Exception {
        Setup setup = setup(ZOOKEEPER);

        assertThat(setup.zooKeeper()).isEmpty();
        assertThat(setup.overrides()).containsOnlyKeys("zookeeper.connect", "log.dirs");
    }

    @ParameterizedTest
    @MethodSource
    void everyPromisedVariableHasItsEffect(String line) throws Exception {
        write("etc/kafka/secrets/word", "s3cret\n");
        for (String store :
                List.of("kafka.keystore.jks", "kafka.keystore.pem", "kafka.keystore.key", "zookeeper.truststore.pem")) {
            write("bitnami/kafka/config/certs/" + store, store);
        }
        List<List<String>> columns = Stream.of(
                        line.replace("$ROOT", root.toString()).split(" \\| ", -1))
                .map(column ->
                        column.equals("-") ? List.<String>of() : List.of(column.split(" (?=[\\w.-]+=(?!\"))", -1)))
                .toList();
        Stream<String> zooKeeper = line.contains("ZOOKEEPER_CONNECT=") ? Stream.of() : Stream.of(ZOOKEEPER);
        Map<String, String> promised = pairs(columns.get(1).stream());

        Map<String, String> effects =
                effects(setup(Stream.concat(zooKeeper, columns.get(0).stream()).toArray(String[]::new)));

        Stream.of("zookeeper.connect", "log.dirs")
                .filter(key -> !promised.containsKey(key))
                .forEach(effects::remove);
        assertThat(effects).isEqualTo(promised);
        assertThat(environment.entrySet())
                .map(entry -> entry.toString().strip())
                .containsAll(columns.get(2));
    }

    static List<String> everyPromisedVariableHasItsEffect() {
        return Tables.lines(Setup.class, "container-variables.txt");
    }

    /** The overridden keys, and the other effects in the notation of the table. */
    private static Map<String, String> effects(Setup setup) {
        Map<String, String> effects = new HashMap<>(setup.overrides());
        if (effects.remove(FITS, "true")) {
            effects.put("INTERNAL", "live");
        }
        setup.topics()
                .forEach(topic ->
                        effects.put("TOPIC." + topic.name(), topic.numPartitions() + ":" + topic.replicationFactor()));
        setup.logLevels().forEach((logger, level) -> effects.put("LOGGER." + logger, level));
        setup.scramUsers().forEach((user, password) -> effects.put("SCRAM." + user, password));
        setup.zooKeeper()
                .ifPresent(place -> effects.put(
                        "ZOOKEEPER", Integer.toString(place.address().getPort())));
        return effects;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                INSIDE_AND_OUTSIDE,
                INSIDE_AND_OUTSIDE + ";KAFKA_DEFAULT_REPLICATION_FACTOR=3",
                INSIDE_AND_OUTSIDE + ";KAFKA_ADVERTISED_HOST_NAME=h;KAFKA_ADVERTISED_PORT=1",
                "KAFKA_PORT=9092",
                "KAFKA_CFG_NUM_PARTITIONS=2",
                "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092;KAFKA_BROKER_ID=1",
                "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092;KAFKA_DEFAULT_REPLICATION_FACTOR=2",
                "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092,B://h:1;KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=PLAINTEXT:PLAINTEXT,B:PLAINTEXT",
                "KAFKA_ADVERTISED_HOST_NAME=h;KAFKA_DEFAULT_REPLICATION_FACTOR=2",
                "KAFKA_CREATE_TOPICS=a:1:1,b:1:3",
                "ALLOW_PLAINTEXT_LISTENER=yes;KAFKA_CFG_DEFAULT_REPLICATION_FACTOR=3",
                "ALLOW_PLAINTEXT_LISTENER=yes;KAFKA_MIN_INSYNC_REPLICAS=2",
                "ALLOW_PLAINTEXT_LISTENER=yes;KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=3",
                "ALLOW_PLAINTEXT_LISTENER=yes;KAFKA_TRANSACTION_STATE_LOG_MIN_ISR=2",
                "REGENT_ZOOKEEPER_PORT=2181;KAFKA_DEFAULT_REPLICATION_FACTOR=3"
            })
    void theInternalTopicsOfAClusterKeepThreeReplicas(String variables) throws Exception {
        Setup setup = setup((ZOOKEEPER + ";" + variables).split(";", -1));

        assertThat(internalReplicasAndMinIsr(setup)).containsExactly("3", "3", "2");
        assertThat(setup.overrides()).doesNotContainKey(FITS);
        assertThat(setup.notes()).anyMatch(note -> note.contains("with fewer brokers set KAFKA_"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "127.0.0.1"})
    void aBrokerWithoutAnIdThatAdvertisesOnlyLocalhostFitsTheInternalTopics(String host) throws Exception {
        Setup setup = setup(ZOOKEEPER, "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://" + host + ":9092");

        assertThat(setup.overrides()).containsEntry(FITS, "true");
    }

    @Test
    void wurstmeistersVolumeFitsTheInternalTopicsUnlessLogDirsIsSet() throws Exception {
        mount("/kafka");

        assertThat(setup(ZOOKEEPER).overrides()).containsEntry(FITS, "true");
        assertThat(setup(ZOOKEEPER, "KAFKA_LOG_DIRS=" + path("kafka/log")).overrides())
                .doesNotContainKey(FITS);
    }

    @Test
    void aBrokerThatNoOtherCanJoinAlwaysFitsTheInternalTopics() throws Exception {
        assertThat(setup("KAFKA_DEFAULT_REPLICATION_FACTOR=3").overrides()).containsEntry(FITS, "true");
    }

    /** The values in the configuration with which the broker would start. */
    private List<String> internalReplicasAndMinIsr(Setup setup) {
        BrokerConfig config = BrokerConfig.load(Path.of(arguments.get(1)), setup.overrides());
        return InternalTopics.KEYS.stream()
                .map(key -> config.get(key).toString())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SASL_HOST_SCRAM_SHA_256", "SASL__HOST_SCRAM___SHA___256", "SASL_HOST_SCRAM-SHA-256"})
    void aValueIsReadFromAFileUnderEverySpellingOfItsKey(String name) throws Exception {
        Setup setup = setup(
                ZOOKEEPER,
                "KAFKA_LISTENERS=SASL_HOST://:2",
                "KAFKA_LISTENER_NAME_" + name + "_SASL_JAAS_CONFIG_FILE=" + write("entry", "Module required;\n"));

        assertThat(setup.overrides())
                .containsEntry("listener.name.sasl_host.scram-sha-256.sasl.jaas.config", "Module required;");
    }

    @Test
    void recordsOfAnotherClusterGetNoNewZooKeeper() throws Exception {
        records("data/log", 1);

        assertRefused("name that ZooKeeper in KAFKA_ZOOKEEPER_CONNECT");
    }

    @Test
    void bitnamisVariablesAreKeys() throws Exception {
        Setup setup = setup(
                "KAFKA_CFG_ZOOKEEPER_CONNECT=zk:2181",
                "ALLOW_PLAINTEXT_LISTENER=yes",
                "KAFKA_ENABLE_KRAFT=no",
                "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CLIENT:PLAINTEXT,INTERNAL:PLAINTEXT",
                "KAFKA_CFG_ADVERTISED_LISTENERS=CLIENT://localhost:9093,INTERNAL://kafka:9092",
                "KAFKA_MAX_MESSAGE_BYTES=2000000");

        assertThat(setup.overrides())
                .containsEntry("zookeeper.connect", "zk:2181")
                .containsEntry("listeners", "CLIENT://:9093,INTERNAL://:9092")
                .containsEntry("inter.broker.listener.name", "INTERNAL")
                .containsEntry("message.max.bytes", "2000000")
                .containsEntry(FITS, "true");
        assertThat(BrokerConfig.definitions())
                .containsKeys(setup.overrides().keySet().toArray(String[]::new));
        assertThat(setup.warnings()).isEmpty();
    }

    @Test
    void thePlainVariableWinsOverBitnamis() throws Exception {
        Setup setup = setup(ZOOKEEPER, "KAFKA_CFG_NUM_PARTITIONS=2", "KAFKA_NUM_PARTITIONS=3");

        assertThat(setup.overrides()).containsEntry("num.partitions", "3");
        assertThat(setup.warnings())
                .containsExactly("KAFKA_CFG_NUM_PARTITIONS has no effect: KAFKA_NUM_PARTITIONS overrides it");
    }

    @Test
    void bitnamisUsersBecomeLoginsAndStayOutOfArgumentsAndMessages() throws Exception {
        Path file = write("run/secrets/broker", "s3cret-b\n");
        Setup setup = setup(
                ZOOKEEPER,
                "KAFKA_CFG_LISTENERS=INTERNAL://:9092,CLIENT://:9093",
                "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=INTERNAL:SASL_PLAINTEXT,CLIENT:SASL_PLAINTEXT",
                "KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL=SCRAM-SHA-512",
                "KAFKA_CLIENT_USERS=ann,bob",
                "KAFKA_CLIENT_PASSWORDS=s3cret\"a,s3cret$2",
                "KAFKA_INTER_BROKER_USER=broker",
                "KAFKA_INTER_BROKER_PASSWORD_FILE=" + file,
                "KAFKA_ZOOKEEPER_PROTOCOL=SASL",
                "KAFKA_ZOOKEEPER_USER=zk",
                "KAFKA_ZOOKEEPER_PASSWORD=s3cret-z");

        assertThat(setup.scramUsers()).isEqualTo(Map.of("ann", "s3cret\"a", "bob", "s3cret$2", "broker", "s3cret-b"));
        assertThat(options(setup, "listener.name.client.plain.sasl.jaas.config"))
                .isEqualTo(Map.of("user_ann", "s3cret\"a", "user_bob", "s3cret$2"));
        assertThat(options(setup, "listener.name.internal.scram-sha-512.sasl.jaas.config"))
                .isEqualTo(Map.of("username", "broker", "password", "s3cret-b"));
        assertThat(options(setup, ZkSecurity.JAAS_CONFIG)).isEqualTo(Map.of("username", "zk", "password", "s3cret-z"));
        assertThat(arguments + " " + setup.notes() + setup).doesNotContain("s3cret");
        assertThat(setup.warnings()).isEmpty();
    }

    @Test
    void theAddressOfAServiceIsNoPort() throws Exception {
        Setup setup = setup(ZOOKEEPER, "KAFKA_JMX_PORT=tcp://h:1", "JMX_PORT=5555", "REGENT_ZOOKEEPER_PORT=tcp://h:2");

        assertThat(environment).containsEntry("JMX_PORT", "5555");
        assertThat(setup.zooKeeper()).isEmpty();
    }

    @Test
    void aHostNameAloneDoesNotOpenJmx() throws Exception {
        var _ = setup(ZOOKEEPER, "KAFKA_JMX_PORT=9999", "KAFKA_JMX_HOSTNAME=broker1");

        assertThat(environment.values()).noneMatch(value -> value.contains("java.rmi.server.hostname"));
        assertThat(printed).contains("KAFKA_JMX_HOSTNAME has no effect", "KAFKA_JMX_OPTS");
    }

    @Test
    void bitnamisChartGetsTheScramUserOfItsBrokersAndNoDefaultUser() throws Exception {
        Setup setup = setup(
                ZOOKEEPER,
                "KAFKA_LISTENERS=SASL_PLAINTEXT://:9092",
                "KAFKA_OPTS=-Djava.security.auth.login.config=jaas.conf",
                "KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL=SCRAM-SHA-512",
                "KAFKA_ZOOKEEPER_BOOTSTRAP_SCRAM_USERS=true",
                "KAFKA_INTER_BROKER_USER=broker",
                "KAFKA_INTER_BROKER_PASSWORD=s3cret");

        assertThat(setup.scramUsers()).isEqualTo(Map.of("broker", "s3cret"));
        assertThat(setup.overrides()).doesNotContainKey("zookeeper.bootstrap.scram.users");
        assertThat(setup.warnings()).isEmpty();
    }

    @Test
    void theBrokersNeedAPasswordOfTheirOwnUnlessTheyLogInAsAClient() throws Exception {
        String[] variables = {
            ZOOKEEPER, "KAFKA_LISTENERS=SASL_PLAINTEXT://:9092", "KAFKA_CLIENT_USERS=ann", "KAFKA_CLIENT_PASSWORDS=a"
        };
        assertRefused("set KAFKA_INTER_BROKER_PASSWORD", variables);

        Setup setup = setup(ObjectArrays.concat(variables, "KAFKA_INTER_BROKER_USER=ann"));

        assertThat(options(setup, "listener.name.sasl_plaintext.plain.sasl.jaas.config"))
                .isEqualTo(Map.of("username", "ann", "password", "a", "user_ann", "a"));
    }

    @Test
    void theBrokersPasswordAloneCreatesNoClient() throws Exception {
        Setup setup = setup(
                ZOOKEEPER,
                "KAFKA_CFG_LISTENERS=SASL_PLAINTEXT://:9092",
                "KAFKA_INTER_BROKER_USER=broker",
                "KAFKA_INTER_BROKER_PASSWORD=b");

        assertThat(options(setup, "listener.name.sasl_plaintext.plain.sasl.jaas.config"))
                .isEqualTo(Map.of("username", "broker", "password", "b", "user_broker", "b"));
        assertThat(setup.scramUsers()).isEmpty();
    }

    @Test
    void brokersThatDoNotLogInNeedNoPassword() throws Exception {
        Setup setup = setup(
                ZOOKEEPER, "KAFKA_CFG_LISTENERS=PLAINTEXT://:1,SASL_PLAINTEXT://:2", "KAFKA_CLIENT_PASSWORDS=bitnami");

        assertThat(setup.scramUsers()).isEqualTo(Map.of("user", "bitnami"));
        assertThat(setup.warnings()).isEmpty();
    }

    @Test
    void aJaasFileNeedsNoPasswordsInVariables() throws Exception {
        Path jaas = write("opt/bitnami/kafka/config/kafka_jaas.conf", "");
        Setup setup = setup(ZOOKEEPER, "KAFKA_CFG_LISTENERS=SASL_PLAINTEXT://:9092");

        assertThat(setup.jaasFile()).contains(jaas);
        assertThat(setup.scramUsers()).isEmpty();
        assertThat(setup.overrides().keySet()).noneMatch(key -> key.contains("jaas"));
    }

    @Test
    void bitnamisStoresAreFoundByTheirNames() throws Exception {
        Path keys = write("opt/bitnami/kafka/config/certs/kafka.keystore.jks", "");
        Path trusted = write("bitnami/kafka/config/certs/kafka.truststore.jks", "");
        Path zooKeepers = write("bitnami/kafka/config/certs/zookeeper.truststore.jks", "");

        assertThat(setup(
                                ZOOKEEPER,
                                "KAFKA_CFG_LISTENERS=SSL://:9092",
                                "KAFKA_CERTIFICATE_PASSWORD=p",
                                "KAFKA_TLS_SSL_CLIENT_AUTH=none",
                                "KAFKA_ZOOKEEPER_PROTOCOL=SSL")
                        .overrides())
                .containsEntry("ssl.keystore.location", keys.toString())
                .containsEntry("ssl.truststore.location", trusted.toString())
                .containsEntry("ssl.keystore.password", "p")
                .containsEntry("ssl.client.auth", "required")
                .containsEntry("listener.name.ssl.ssl.client.auth", "none")
                .containsEntry("zookeeper.ssl.truststore.location", zooKeepers.toString());
    }

    @Test
    void confluentsSecretsAreReadFromTheirFiles() throws Exception {
        write("etc/kafka/secrets/creds", "s3cret\r\n");
        mount("/etc/kafka/secrets");
        Setup setup = setup(
                ZOOKEEPER,
                "KAFKA_ADVERTISED_LISTENERS=SSL://kafka:9093",
                "KAFKA_SSL_KEYSTORE_FILENAME=k.jks",
                "KAFKA_SSL_KEYSTORE_CREDENTIALS=creds");

        assertThat(setup.overrides())
                .containsEntry("ssl.keystore.location", path("etc/kafka/secrets/k.jks"))
                .containsEntry("ssl.keystore.password", "s3cret")
                .doesNotContainKeys("ssl.keystore.filename", FITS);
        assertThat(setup.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SASL_HOST_SCRAM_SHA_256", "SASL__HOST_SCRAM___SHA___256", "SASL_HOST_SCRAM-SHA-256"})
    void aJaasEntryFindsItsListenerAndLosesItsLineContinuations(String name) throws Exception {
        Setup setup = setup(
                ZOOKEEPER,
                "KAFKA_LISTENERS=SASL://:1,SASL_HOST://:2",
                "KAFKA_LISTENER_NAME_" + name + "_SASL_JAAS_CONFIG=Module required \\\n  a=\"s3cret\" \\ b=\"2\";\n");

        assertThat(setup.overrides())
                .containsEntry(
                        "listener.name.sasl_host.scram-sha-256.sasl.jaas.config",
                        "Module required a=\"s3cret\" b=\"2\";");
        assertThat(arguments.toString()).doesNotContain("s3cret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            KAFKA_ADVERTISED_HOST_NAME=h                                   | advertised.listeners | PLAINTEXT://h:9092
            KAFKA_ADVERTISED_HOST_NAME=h;KAFKA_PORT=9094                   | advertised.listeners | PLAINTEXT://h:9094
            KAFKA_ADVERTISED_HOST_NAME=h;KAFKA_PORT=9094                   | listeners            | PLAINTEXT://:9094
            KAFKA_ADVERTISED_HOST_NAME=h;KAFKA_ADVERTISED_PORT=1           | advertised.listeners | PLAINTEXT://h:1
            KAFKA_ADVERTISED_HOST_NAME=h;KAFKA_LISTENERS=PLAINTEXT://:7    | advertised.listeners | PLAINTEXT://h:7
            HOSTNAME_COMMAND=echo h$UNSET                                  | advertised.listeners | PLAINTEXT://h:9092
            HOSTNAME_COMMAND=echo h;PORT_COMMAND=echo 5;KAFKA_ADVERTISED_LISTENERS=A://_{HOSTNAME_COMMAND}:_{PORT_COMMAND} | advertised.listeners | A://h:5
            BROKER_ID_COMMAND=expr 3 + 4                                   | broker.id            | 7
            BROKER_ID_COMMAND=echo 7;KAFKA_BROKER_ID=1                     | broker.id            | 1
            RACK_COMMAND=echo r1;BROKER_ID_COMMAND=                        | broker.rack          | r1
            CUSTOM_INIT_SCRIPT=export KAFKA_BROKER_RACK=r2                 | broker.rack          | r2
            """)
    void wurstmeistersVariablesAreKeys(String variables, String key, String value) throws Exception {
        Setup setup = setup((ZOOKEEPER + ";" + variables).split(";", -1));

        assertThat(setup.overrides()).containsEntry(key, value);
        assertThat(BrokerConfig.definitions())
                .containsKeys(setup.overrides().keySet().toArray(String[]::new));
        assertThat(setup.warnings()).isEmpty();
    }

    @Test
    void kubernetesVariablesOfServicesAreNoKeys() throws Exception {
        Setup setup = setup(
                ZOOKEEPER,
                "KAFKA_PORT=tcp://10.0.0.1:9092",
                "KAFKA_SERVICE_HOST=10.0.0.1",
                "KAFKA_SERVICE_PORT_CLIENT=9092",
                "KAFKA_PORT_9092_TCP_PROTO=tcp",
                "KAFKA_UI_PORT=tcp://10.0.0.2:80",
                "KAFKA_SASL_KERBEROS_SERVICE_NAME=kafka");

        assertThat(setup.overrides()).containsOnlyKeys("zookeeper.connect", "log.dirs", "sasl.kerberos.service.name");
    }

    @ParameterizedTest
    @MethodSource
    void firstTopicsTakeEachSeparator(String list, String separator) throws Exception {
        assertThat(setup(ZOOKEEPER, "KAFKA_CREATE_TOPICS=" + list, "KAFKA_CREATE_TOPICS_SEPARATOR=" + separator)
                        .topics())
                .map(topic -> topic.name() + " " + topic.numPartitions() + " " + topic.replicationFactor() + " "
                        + topic.configs().stream()
                                .map(config -> config.name() + "=" + config.value())
                                .toList())
                .containsExactly("a 3 2 []", "b 1 1 [cleanup.policy=compact]", "n -1 -1 []");
    }

    static Stream<Arguments> firstTopicsTakeEachSeparator() {
        return Stream.of(
                Arguments.of("\"a:3:2, b:1:1:compact,n,\"", ""),
                Arguments.of("a:3:2;b:1:1:compact;n", ";"),
                Arguments.of("a:3:2 b:1:1:compact n", " "),
                Arguments.of("a:3:2\nb:1:1:compact\nn\n", "\n"),
                Arguments.of("a:3:2\nb:1:1:compact\nn\n", "$'\\n'"));
    }

    @ParameterizedTest
    @CsvSource({"warn, WARN", "FATAL, ERROR", "'INFO, stdout', INFO"})
    void theRootLevelOfLog4jIsRegents(String given, String level) throws Exception {
        var _ = setup(ZOOKEEPER, "KAFKA_LOG4J_ROOT_LOGLEVEL=" + given);

        assertThat(environment).containsEntry("REGENT_LOG_LEVEL", level);
    }

    @Test
    void anUnknownRootLevelIsNamed() throws Exception {
        var _ = setup(ZOOKEEPER, "KAFKA_LOG4J_ROOT_LOGLEVEL=LOUD");

        assertThat(environment).doesNotContainKey("REGENT_LOG_LEVEL");
        assertThat(printed).contains("KAFKA_LOG4J_ROOT_LOGLEVEL has no effect");
    }

    @Test
    void kafkasLoggersStandForRegents() throws Exception {
        assertThat(setup(
                                ZOOKEEPER,
                                "KAFKA_LOG4J_LOGGERS=kafka.controller=debug, state.change.logger=FATAL",
                                "LOG4J_LOGGER_KAFKA=WARN")
                        .logLevels())
                .isEqualTo(
                        Map.of("io.regent.controller", "DEBUG", "state.change.logger", "ERROR", "io.regent", "WARN"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CONFLUENT_METRICS_ENABLE=true;KAFKA_CONFLUENT_LICENSE=x            | CONFLUENT_METRICS_ENABLE, KAFKA_CONFLUENT_LICENSE have no effect
            KAFKA_JVM_PERFORMANCE_OPTS=-server                                 | KAFKA_JVM_PERFORMANCE_OPTS has no effect
            KAFKA_LOG4J_OPTS=-Dlog4j.configuration=x                           | KAFKA_LOG4J_OPTS has no effect
            KAFKA_LOG4J_LOGGERS=kafka.producer.async.DefaultEventHandler=INFO  | no such logger
            KAFKA_LOG4J_LOGGERS=kafka                                          | write LOGGER=LEVEL
            KAFKA_SSL_KEY_CREDENTIALS=absent                                   | no listener uses SSL
            KAFKA_CLIENT_USERS=ann                                             | KAFKA_CLIENT_USERS has no effect
            KAFKA_CFG_MAX_REQUEST_SIZE=1                                       | no producer.properties
            KAFKA_ENABLE_KRAFT=yes;KAFKA_KRAFT_CLUSTER_ID=x                    | no KRaft mode
            KAFKA_LOG_DIR=/x                                                   | the variable is KAFKA_LOG_DIRS
            KAFKA_ADVERTISED_HOST_NAME=h;KAFKA_ADVERTISED_LISTENERS=A://g:1    | advertised.listeners is set
            """)
    void whatHasNoEffectGetsOneWarning(String variables, String warning) throws Exception {
        Setup setup = setup((ZOOKEEPER + ";" + variables).split(";", -1));

        assertThat(setup.warnings()).singleElement().asString().contains(warning);
        assertThat(BrokerConfig.definitions())
                .containsKeys(setup.overrides().keySet().toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            KAFKA_CFG_PROCESS_ROLES=broker,controller                             | elects its controller in ZooKeeper
            KAFKA_ENABLE_KRAFT=yes                                                | Remove KAFKA_ENABLE_KRAFT
            KAFKA_CREATE_TOPICS=a:one:1                                           | KAFKA_CREATE_TOPICS: 'a:one:1' is not
            KAFKA_CREATE_TOPICS=a/b:1:1                                           | 'a/b' contains
            KAFKA_PORT=90920                                                      | KAFKA_PORT must be a port
            REGENT_ZOOKEEPER_PORT=yes                                             | REGENT_ZOOKEEPER_PORT must be a port
            HOSTNAME_COMMAND=false                                                | HOSTNAME_COMMAND printed nothing
            KAFKA_ADVERTISED_LISTENERS=A://_{HOSTNAME_COMMAND}:1                  | HOSTNAME_COMMAND is not set
            KAFKA_LISTENERS=SSL://:1;KAFKA_SSL_KEY_CREDENTIALS=absent             | secrets/absent, which does not exist
            KAFKA_CFG_LISTENERS=SSL://:1                                          | TLS needs the file kafka.keystore.jks
            KAFKA_CFG_LISTENERS=SASL_PLAINTEXT://:1                               | set KAFKA_INTER_BROKER_PASSWORD
            KAFKA_CFG_LISTENERS=SASL_PLAINTEXT://:1;KAFKA_CLIENT_USERS=ann        | set KAFKA_CLIENT_PASSWORDS
            KAFKA_CFG_LISTENERS=PLAINTEXT://:1,SASL_PLAINTEXT://:2                | set KAFKA_CLIENT_PASSWORDS
            KAFKA_CFG_LISTENERS=SASL_PLAINTEXT://:1;KAFKA_CLIENT_USERS=ann,bob;KAFKA_CLIENT_PASSWORDS=a | not 2 and 1
            """)
    void aMistakeIsRefusedByName(String variables, String message) {
        assertRefused(message, variables.split(";", -1));
    }

    @ParameterizedTest
    @CsvSource({
        "/var/lib/kafka/data, var/lib/kafka/data",
        "/var/lib/kafka, var/lib/kafka/data",
        "/bitnami, bitnami/kafka/data",
        "/bitnami/kafka, bitnami/kafka/data",
        "/kafka, kafka/kafka-logs-host1",
        "/tmp/kafka-logs, tmp/kafka-logs",
        "/tmp, data/log",
        "/scripts, data/log"
    })
    void aMountedVolumeOfAnotherImageGetsTheRecords(String point, String logDir) throws Exception {
        mount(point);
        Setup setup = setup(ZOOKEEPER);

        assertThat(setup.overrides()).containsEntry("log.dirs", path(logDir));
        assertThat(setup.warnings()).isEmpty();
    }

    @Test
    void recordsInTheImagesOwnDirectoryAreNeverLeftForAnotherVolume() throws Exception {
        records("data/log", 1);
        records("var/lib/kafka/data", 1);
        mount("/var/lib/kafka/data");
        Setup setup = setup(ZOOKEEPER);

        assertThat(setup.overrides()).containsEntry("log.dirs", path("data/log"));
        assertThat(setup.warnings())
                .singleElement()
                .asString()
                .startsWith("The volume at " + path("var/lib/kafka/data") + " is not used");
        assertThat(setup(ZOOKEEPER, "KAFKA_LOG_DIRS=" + path("var/lib/kafka/data"))
                        .warnings())
                .singleElement()
                .asString()
                .startsWith("The records in " + path("data/log") + " are not used");
    }

    @Test
    void aVolumeWithRecordsComesBeforeAnEmptyOneAndTwoAreRefused() throws Exception {
        mount("/var/lib/kafka/data", "/bitnami");
        records("bitnami/kafka/data", 1);
        assertThat(setup(ZOOKEEPER).overrides()).containsEntry("log.dirs", path("bitnami/kafka/data"));

        records("var/lib/kafka/data", 1);
        assertRefused("choose with KAFKA_LOG_DIRS", ZOOKEEPER);
    }

    @Test
    void theRecordsOfAnEarlierHostNameAreFoundUnlessTheyAreAnotherBrokers() throws Exception {
        mount("/kafka");
        Files.setLastModifiedTime(records("kafka/kafka-logs-old", 1), FileTime.fromMillis(1));
        Path newer = records("kafka/kafka-logs-newer", 2);

        assertThat(setup(ZOOKEEPER).overrides()).containsEntry("log.dirs", newer.toString());
        assertThat(setup(ZOOKEEPER).warnings()).singleElement().asString().contains("kafka-logs-old");
        assertThat(setup(ZOOKEEPER, "KAFKA_BROKER_ID=1").overrides())
                .containsEntry("log.dirs", path("kafka/kafka-logs-old"));
        assertThat(setup(ZOOKEEPER, "KAFKA_BROKER_ID=3").overrides())
                .containsEntry("log.dirs", path("kafka/kafka-logs-host1"));
        try (FileChannel lock =
                        FileChannel.open(newer.resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock held = lock.lock()) {
            assertThat(setup(ZOOKEEPER).overrides()).containsEntry("log.dirs", path("kafka/kafka-logs-old"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/opt/kafka/data",
                "/var/log/kafka",
                "/var/lib/kafka/data",
                "/data",
                "/docker-entrypoint-initdb.d",
                "/var/run/docker.sock"
            })
    void anUnusedMountGetsAWarning(String point) throws Exception {
        mount(point);

        assertThat(setup(ZOOKEEPER, "KAFKA_LOG_DIRS=" + path("elsewhere")).warnings())
                .singleElement()
                .asString()
                .contains(root + point);
    }

    @Test
    void aMountThatAVariableNamesIsUsed() throws Exception {
        mount("/etc/kafka/jaas.conf", "/opt/kafka/plugins/a.jar");

        assertThat(setup(
                                ZOOKEEPER,
                                "KAFKA_OPTS=-Da=" + path("etc/kafka/jaas.conf"),
                                "CLASSPATH=" + path("opt/kafka/plugins") + "/*")
                        .warnings())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/mnt/shared/config", "/bitnami/kafka/config", "/opt/bitnami/kafka/config", "/opt/kafka/config"})
    void aMountedFileIsReadAndItsKeysStay(String directory) throws Exception {
        Path file = write(
                directory.substring(1) + "/server.properties", "zookeeper.connect=zk:2181\nlog.dirs=" + path("own"));
        mount(directory + "/server.properties");
        Setup setup = setup();

        assertThat(arguments).containsExactly("broker", file.toString());
        assertThat(setup.overrides()).isEmpty();
        assertThat(setup.zooKeeper()).isEmpty();
        assertThat(setup.warnings()).isEmpty();
    }

    @Test
    void aMountedFileWithAHiddenKeyIsRefusedBeforeAZooKeeperIsChosen() throws Exception {
        Path file = write("mnt/shared/config/server.properties", "\ufeffzookeeper.connect=zk:2181\n");
        mount("/mnt/shared/config/server.properties");
        assertRefused(file + ", line 1: a byte order mark hides zookeeper.connect");

        Files.writeString(file, "zookeeper.connect=zk:2181\n", StandardCharsets.UTF_16);
        assertRefused(file + " is in UTF-16");
    }

    @Test
    void aMountedFileMayHaveAByteOrderMarkBeforeAComment() throws Exception {
        write("mnt/shared/config/server.properties", "\ufeff# Ours\r\nzookeeper.connect=zk:2181\r\n");
        mount("/mnt/shared/config/server.properties");

        assertThat(setup().zooKeeper()).isEmpty();
    }

    private void assertRefused(String message, String... variables) {
        assertThatThrownBy(() -> setup(variables))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(message);
    }

    private static Map<String, ?> options(Setup setup, String key) {
        return JaasContext.loadClientContext(Map.of(
                        "sasl.jaas.config", new Password(setup.overrides().get(key))))
                .configurationEntries()
                .getFirst()
                .getOptions();
    }

    private Setup setup(String... variables) throws Exception {
        Path regent = write("path/regent", "#!/bin/sh\nenv -0 >\"$0.env\"\nprintf '%s\\0' \"$@\" >\"$0.arguments\"\n");
        assertThat(regent.toFile().setExecutable(true)).isTrue();
        ProcessBuilder builder = new ProcessBuilder(CONTAINER.resolve("start").toString()).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "PATH",
                        regent.getParent() + ":/usr/bin:/bin",
                        "HOSTNAME",
                        "host1",
                        Container.ROOT_VARIABLE,
                        root.toString()));
        builder.environment().putAll(pairs(Stream.of(variables)));
        Process process = builder.start();
        printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(printed).isZero();

        arguments =
                List.of(Files.readString(root.resolve("path/regent.arguments")).split("\0"));
        environment = pairs(
                Stream.of(Files.readString(root.resolve("path/regent.env")).split("\0")));
        assertThat(arguments).hasSize(2);
        return Setup.of(Path.of(arguments.get(1)), Map.of(), environment, ContainerFiles.under(root));
    }

    private static Map<String, String> pairs(Stream<String> assignments) {
        return assignments.map(each -> each.split("=", 2)).collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    private void mount(String... points) throws IOException {
        for (String point : points) {
            Files.writeString(
                    root.resolve("proc/self/mountinfo"),
                    "3 1 8:1 /source " + point + " rw\n",
                    StandardOpenOption.APPEND);
        }
    }

    private Path records(String directory, int brokerId) throws IOException {
        return write(directory + "/meta.properties", "version=0\nbroker.id=" + brokerId + "\n")
                .getParent();
    }

    private Path write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        return Files.writeString(root.resolve(file), text);
    }

    private String path(String file) {
        return root.resolve(file).toString();
    }
}
