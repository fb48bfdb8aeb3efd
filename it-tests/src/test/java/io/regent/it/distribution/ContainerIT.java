package io.regent.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import io.regent.it.fixtures.PeerProcess;
import io.regent.local.LocalAuthority;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.curator.test.TestingServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The image's entry point, health check and tools with real brokers, in the environments of compose files. */
@Tag("thorough")
class ContainerIT {

    private static final String SECRET = "s3cret-word";

    private static TestingServer zooKeeper;

    @TempDir
    private Path directory;

    private final int port = TestPorts.next();
    private final String bootstrap = " --bootstrap-server localhost:" + port;

    @BeforeAll
    static void startZooKeeper() throws Exception {
        zooKeeper = new TestingServer(TestPorts.next(), true);
    }

    @AfterAll
    static void stopZooKeeper() throws IOException {
        zooKeeper.close();
    }

    @Test
    void withoutAZooKeeperItRunsItsOwnStopsItLastAndEndsWithIt() throws Exception {
        try (HandRunContainer container = new HandRunContainer(
                directory, "KAFKA_LISTENERS=PLAINTEXT://:" + port, "KAFKA_CREATE_TOPICS=orders:2:1")) {
            assertThat(container.health().exitCode()).isOne();
            container.start().awaitHealthy();
            container
                    .shell("echo first | kafka-console-producer --topic orders" + bootstrap)
                    .succeeded();
            container.stop();
            assertThat(container.log())
                    .containsSubsequence("Broker 1001 has shut down", "ZooKeeper has shut down")
                    .doesNotContain("ERROR");
            assertThat(container.health().exitCode()).isOne();

            // ZooKeeper then begins a new file after every few changes.
            container.set("KAFKA_OPTS", "-Dzookeeper.snapCount=2");
            container.start().awaitHealthy();
            assertThat(container
                            .shell("kafka-console-consumer --topic orders --from-beginning --group g --max-messages 1"
                                    + bootstrap)
                            .succeeded())
                    .contains("first");

            Files.move(container.path("data/log/regent-zookeeper"), container.path("lost"));
            Admin admin = Admin.create(Map.of("bootstrap.servers", "localhost:" + port));
            try {
                // The container ends during one of these requests, so the test waits for neither.
                List<String> topics = List.of("a", "b", "c");
                var _ = admin.createTopics(topics.stream()
                                .map(name -> new NewTopic(name, 1, (short) 1))
                                .toList())
                        .all()
                        .whenComplete((_, _) -> admin.deleteTopics(topics));
                assertThat(container.awaitExitCode()).isOne();
            } finally {
                admin.close(Duration.ZERO);
            }
            assertThat(container.log()).contains("the container's ZooKeeper has failed");
        }
    }

    @Test
    void confluentsEnvironmentServesTlsQuietlyAndItsToolsWork() throws Exception {
        int tlsPort = TestPorts.next();
        try (HandRunContainer container = new HandRunContainer(
                directory,
                "KAFKA_BROKER_ID=1",
                "KAFKA_ZOOKEEPER_CONNECT=" + connect("confluent"),
                "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:" + port + ",SSL://unreachable.invalid:" + tlsPort,
                "KAFKA_SSL_KEYSTORE_FILENAME=broker.jks",
                "KAFKA_SSL_KEYSTORE_CREDENTIALS=creds",
                "KAFKA_SSL_KEY_CREDENTIALS=creds",
                "KAFKA_LOG4J_ROOT_LOGLEVEL=WARN",
                "KAFKA_LOG4J_LOGGERS=kafka.controller=INFO",
                "CONFLUENT_METRICS_ENABLE=false")) {
            container
                    .mount("/var/lib/kafka/data")
                    .mount("/etc/kafka/secrets")
                    .write("etc/kafka/secrets/creds", SECRET + "\n");
            LocalAuthority authority = LocalAuthority.in(directory, SECRET);
            authority.issue("CN=broker").writeKeyStore(container.path("etc/kafka/secrets/broker.jks"), "JKS", SECRET);
            Path client = container.write(
                    "client",
                    "security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.location="
                            + container.write("ca", authority.certificatePem()));
            container.start();

            // The first command waits for the broker.
            String create =
                    "kafka-topics --create --topic a --partitions 3 --replication-factor 1 --config retention.ms=1000 --if-not-exists";
            container
                    .shell(create + bootstrap + "; " + create + " --zookeeper " + connect("confluent"))
                    .succeeded();
            container.awaitHealthy();
            assertThat(container
                            .shell("kafka-topics --list" + bootstrap)
                            .succeeded()
                            .lines())
                    .containsExactly("a");
            assertThat(container
                            .shell("kafka-topics --describe --topic a" + bootstrap)
                            .succeeded())
                    .contains("3 partitions", "1000");
            container
                    .shell("kafka-broker-api-versions --bootstrap-server=localhost:" + tlsPort + " --command-config "
                            + client)
                    .succeeded();
            assertThat(container.shell("cub kafka-ready -b localhost:" + port + " 1 60; cub kafka-ready -b localhost:"
                            + port + " 2 0"))
                    .matches(result -> result.exitCode() == 1)
                    .extracting(PeerProcess.Result::output)
                    .asString()
                    .contains("Live brokers: 1.", "knows 1 live broker, not 2");
            assertThat(container
                            .shell("kafka-topics --delete --topic a" + bootstrap)
                            .succeeded())
                    .contains("Deleted");

            assertThat(container.path("var/lib/kafka/data/meta.properties")).exists();
            assertThat(container.log())
                    .contains("CONFLUENT_METRICS_ENABLE has no effect")
                    .doesNotContain(SECRET);
            assertThat(container.log().lines().filter(line -> line.contains("] INFO ")))
                    .isNotEmpty()
                    .allMatch(line -> line.contains("(io.regent.controller"));
        }
    }

    @Test
    void bitnamisEnvironmentGetsItsUsersAndFirstTopicsWithoutAPlaintextListener() throws Exception {
        int internal = TestPorts.next();
        try (HandRunContainer container = new HandRunContainer(
                directory,
                "KAFKA_CFG_ZOOKEEPER_CONNECT=" + connect("bitnami"),
                "KAFKA_ENABLE_KRAFT=no",
                "KAFKA_CFG_LISTENERS=INTERNAL://localhost:" + internal + ",CLIENT://localhost:" + port,
                "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=INTERNAL:SASL_SSL,CLIENT:SASL_PLAINTEXT",
                "KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL=SCRAM-SHA-256",
                "KAFKA_TLS_TYPE=PEM",
                "KAFKA_INTER_BROKER_USER=broker",
                "KAFKA_INTER_BROKER_PASSWORD=" + SECRET + "1",
                "KAFKA_CLIENT_USERS=ann@example.org",
                "KAFKA_CLIENT_PASSWORDS=" + SECRET,
                "KAFKA_CREATE_TOPICS=prices:1:1:compact")) {
            LocalAuthority authority = LocalAuthority.in(directory, SECRET);
            LocalAuthority.Identity broker = authority.issue("CN=broker");
            container.mount("/bitnami").write("bitnami/kafka/config/certs/kafka.keystore.pem", broker.chainPem());
            container.write("bitnami/kafka/config/certs/kafka.keystore.key", broker.keyPem());
            container.write("bitnami/kafka/config/certs/kafka.truststore.pem", authority.certificatePem());
            container.start().awaitHealthy();

            for (var login : Map.of("PLAIN", PlainLoginModule.class, "SCRAM-SHA-512", ScramLoginModule.class)
                    .entrySet()) {
                Path client = container.write(
                        "client",
                        "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=" + login.getKey() + "\nsasl.jaas.config="
                                + login.getValue().getName() + " required username=\"ann@example.org\" password=\""
                                + SECRET + "\";");
                assertThat(container
                                .shell("kafka-topics.sh --describe --command-config " + client + bootstrap)
                                .succeeded())
                        .contains("prices", "compact");
            }
            assertThat(container.path("bitnami/kafka/data/prices-0")).exists();
            assertThat(container.log()).doesNotContain(SECRET, "no effect");
        }
    }

    @Test
    void wurstmeistersEnvironmentFindsItsRecordsUnderANewHostName() throws Exception {
        try (HandRunContainer container = new HandRunContainer(
                directory,
                "KAFKA_ZOOKEEPER_CONNECT=" + connect("wurstmeister"),
                "HOSTNAME=first",
                "HOSTNAME_COMMAND=echo localhost",
                "KAFKA_PORT=" + port,
                "KAFKA_CREATE_TOPICS=orders:1:1")) {
            container.mount("/kafka").start().awaitHealthy();
            container.shell("echo kept | regent produce orders" + bootstrap).succeeded();
            container.stop();

            container.set("HOSTNAME", "second");
            container.set("KAFKA_CREATE_TOPICS", "orders:1:1,wide:1:2");
            assertThat(container.start().awaitHealth("wide: Replication factor").exitCode())
                    .isOne();
            assertThat(container
                            .shell("regent consume orders --group g --exit-at-end" + bootstrap)
                            .succeeded())
                    .contains("kept");
            assertThat(container.log()).containsOnlyOnce("Cannot create all of KAFKA_CREATE_TOPICS");
        }
    }

    @Test
    void aVolumeThatTheUserCannotWriteIsRefusedWithItsOwner() throws Exception {
        try (HandRunContainer container =
                new HandRunContainer(directory, "KAFKA_ZOOKEEPER_CONNECT=" + connect("refused"))) {
            Path volume = container.mount("/bitnami/kafka/data").path("bitnami/kafka/data");
            String start = HandRunContainer.SCRIPTS.resolve("start").toString();
            if (Files.getAttribute(volume, "unix:uid").equals(0)) {
                Files.setAttribute(volume, "unix:uid", 1001);
                container.start("setpriv", "--bounding-set=-dac_override", "--inh-caps=-dac_override", start);
                assertThat(container.awaitExitCode()).isOne();
                assertThat(container.log()).contains("user: \"1001\"");
            } else {
                assertThat(volume.toFile().setWritable(false)).isTrue();
                assertThat(container.start().awaitExitCode()).isOne();
            }
            assertThat(container.log()).contains("cannot write " + volume);
        }
    }

    @Test
    void aZooKeeperServerIsAliveWithoutAQuorumAndInSyncOnceItHasJoinedOne() throws Exception {
        String servers = "initLimit=30\nsyncLimit=30\nserver.1=127.0.0.1:%d:%d\nserver.2=127.0.0.1:%d:%d\n"
                .formatted(TestPorts.next(), TestPorts.next(), TestPorts.next(), TestPorts.next());
        try (HandRunContainer first = startMember(1, servers)) {
            assertThat(first.awaitHealth("join a quorum", "in-sync").exitCode()).isOne();
            first.health("live").succeeded();

            try (HandRunContainer second = startMember(2, servers)) {
                second.awaitInSync();
                first.awaitInSync();
            }
            first.health("in-sync").succeeded();
        }
    }

    private HandRunContainer startMember(int id, String servers) throws IOException {
        HandRunContainer member = new HandRunContainer(directory.resolve("server" + id));
        member.write("data/myid", id + "\n");
        Path file = member.write(
                "zoo.cfg", servers + "clientPort=" + TestPorts.next() + "\ndataDir=" + member.path("data"));
        return member.start("zookeeper", file.toString());
    }

    @Test
    void aBrokerThatHasNotReportedForLongIsUnhealthy() throws Exception {
        try (HandRunContainer container = new HandRunContainer(directory)) {
            container.write(
                    "dev/shm/regent-health",
                    ProcessHandle.current().pid() + " healthy " + (Instant.now().getEpochSecond() - 60)
                            + " Broker 1 serves\n");

            assertThat(container.health().exitCode()).isOne();
            assertThat(container.health().output()).contains("has not reported");
        }
    }

    @Test
    void thePathsOfTheOtherImagesLeadToTheScripts() throws Exception {
        Assumptions.assumeTrue(Files.getAttribute(directory, "unix:uid").equals(0), "only root can set owners");
        try (HandRunContainer container = new HandRunContainer(directory, "KAFKA_PROCESS_ROLES=broker")) {
            container
                    .run(HandRunContainer.SCRIPTS.resolve("install").toString(), directory.toString())
                    .succeeded();

            assertThat(container
                            .shell(container.path("etc/confluent/docker/run").toString())
                            .output())
                    .contains("Remove KAFKA_PROCESS_ROLES");
            assertThat(container
                            .shell(container
                                    .path("opt/bitnami/kafka/bin/kafka-acls.sh")
                                    .toString())
                            .output())
                    .contains("does not have kafka-acls.sh");
        }
    }

    @Test
    void theServicesOfTheComposeExampleFormACluster() throws Exception {
        String example = Files.readString(HandRunContainer.SCRIPTS.resolve("compose.yaml"))
                .replace("zookeeper:2181", "localhost:2181")
                .replace("2181", Integer.toString(TestPorts.next()))
                .replace("/data/zookeeper", directory.resolve("zookeeper/data").toString());
        for (int id = 1; id <= 3; id++) {
            example = example.replace("broker" + id + ":9092", "localhost:" + TestPorts.next())
                    .replace("localhost:" + id + "9092", "localhost:" + (id == 1 ? port : TestPorts.next()));
        }
        try (Closer all = Closer.create()) {
            HandRunContainer ensemble = new HandRunContainer(directory.resolve("zookeeper"));
            all.register(ensemble::close);
            ensemble.start(
                    example.replaceFirst("(?s).*\n +command: ([^\n]+).*", "$1").split(" ", -1));
            List<HandRunContainer> brokers = new ArrayList<>();
            for (int id = 1; id <= 3; id++) {
                String[] variables = Stream.concat(
                                variables(example, "x-settings"), variables(example, "  broker" + id))
                        .toArray(String[]::new);
                HandRunContainer broker = new HandRunContainer(directory.resolve("broker" + id), variables);
                all.register(broker::close);
                brokers.add(broker.start());
            }

            brokers.forEach(HandRunContainer::awaitHealthy);
            ensemble.health().succeeded();
            ensemble.awaitInSync();
            brokers.forEach(HandRunContainer::awaitInSync);
            assertThat(ensemble.shell("echo one | regent produce orders" + bootstrap + "; regent topic describe orders"
                                    + bootstrap)
                            .succeeded())
                    .contains("Wrote 1 record", "6 partitions, replication factor 3");
        }
    }

    /** The variables in the block of a compose file that begins with this key. */
    private static Stream<String> variables(String yaml, String key) {
        String block = yaml.substring(yaml.indexOf("\n" + key + ":")).split("\n\n", 2)[0];
        return Pattern.compile("(KAFKA_\\w+): (.+)")
                .matcher(block)
                .results()
                .map(found -> found.group(1) + "=" + found.group(2));
    }

    private static String connect(String chroot) {
        return zooKeeper.getConnectString() + "/" + chroot;
    }
}
