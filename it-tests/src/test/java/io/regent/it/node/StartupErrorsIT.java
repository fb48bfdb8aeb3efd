package io.regent.it.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.Certificates;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.NodeArguments;
import io.regent.it.fixtures.PeerProcess;
import io.regent.it.fixtures.PeerProcess.Result;
import io.regent.it.fixtures.Settings;
import io.regent.local.LocalAuthority;
import io.regent.local.LocalAuthority.Validity;
import io.regent.local.node.NodeStarter;
import io.regent.local.node.RegentLauncher;
import io.regent.testing.TestPorts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.curator.test.TestingServer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker that cannot start prints the reason in one line, exits with 1, and does not change files of others. */
@Tag("thorough")
class StartupErrorsIT {

    private static Certificates certificates;

    @TempDir
    Path directory;

    @AutoClose
    private TestingServer zooKeeper;

    @BeforeAll
    static void makeAuthority(@TempDir Path directory) throws Exception {
        certificates = new Certificates(directory);
    }

    @BeforeEach
    void startZooKeeper() throws Exception {
        zooKeeper = new TestingServer(TestPorts.next(), true);
    }

    @Test
    void anImpossibleValueIsNamedWithItsKey() throws Exception {
        assertThat(startWith(Map.of("num.io.threads", "many"))).contains("num.io.threads", "many");
    }

    @Test
    void aPortThatIsTakenIsNamed() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(startWith(Map.of("listeners", "PLAINTEXT://127.0.0.1:" + taken.getLocalPort())))
                    .contains(Integer.toString(taken.getLocalPort()));
        }
    }

    @Test
    void aZooKeeperThatIsNotThereIsNamed() throws Exception {
        int port = TestPorts.next();
        assertThat(startWith(
                        Map.of("zookeeper.connect", "127.0.0.1:" + port, "zookeeper.connection.timeout.ms", "1000")))
                .contains("127.0.0.1:" + port, "zookeeper.connect");
    }

    @Test
    void aLogDirectoryOfAnotherClusterIsLeftAlone() throws Exception {
        String foreign = "version=0\nbroker.id=1\ncluster.id=aaaaaaaaaaaaaaaaaaaaaa\n";
        Path meta = logDirectoryOf(foreign);
        assertThat(startWith(Map.of())).contains("aaaaaaaaaaaaaaaaaaaaaa", "meta.properties");
        assertThat(meta).hasContent(foreign);
    }

    @Test
    void aLogDirectoryOfAnotherBrokerIsLeftAlone() throws Exception {
        String foreign = "version=0\nbroker.id=77\n";
        Path meta = logDirectoryOf(foreign);
        assertThat(startWith(Map.of())).contains("77", "broker.id");
        assertThat(meta).hasContent(foreign);
    }

    @Test
    void aPropertiesFileThatIsMissingIsNamed() throws Exception {
        assertThat(run(directory.resolve("absent.properties"))).contains("absent.properties");
    }

    @Test
    void anExpiredCertificateIsNamed() throws Exception {
        Path store = keyStore(LocalAuthority.LOOPBACK_NAMES, new Validity(-10, 5));

        assertThat(startWith(tls(store, Certificates.PASSWORD)))
                .contains("ssl.keystore.location", store.toString(), "CN=broker expired at");
    }

    @Test
    void aWrongPasswordOfAKeyStoreIsNamedButNotShown() throws Exception {
        Path store = keyStore(LocalAuthority.LOOPBACK_NAMES, Validity.TEN_YEARS);

        assertThat(startWith(tls(store, "secret-of-another-store")))
                .contains(store.toString(), "ssl.keystore.password is wrong");
    }

    @Test
    void aKeyStoreWithoutAKeyIsNamed() throws Exception {
        Path store = Path.of(certificates.trust().get("ssl.truststore.location"));

        assertThat(startWith(tls(store, Certificates.PASSWORD)))
                .contains("ssl.keystore.location", store.toString(), "no private key");
    }

    /** Apache Kafka starts with it, and clients may have turned the verification of host names off. */
    @Test
    void aCertificateForAnotherHostIsAWarning() throws Exception {
        Path store = keyStore("dns:elsewhere.invalid", Validity.TEN_YEARS);
        Path log = directory.resolve("server.log");
        NodeArguments.use();

        Process broker =
                NodeStarter.start(new RegentLauncher().brokerCommand(write(tls(store, Certificates.PASSWORD))), log);

        try (ZooKeeperView view =
                ZooKeeperView.connect(zooKeeper.getConnectString(), (int) ItCluster.TIMEOUT.toMillis())) {
            Awaitility.await("the broker registers")
                    .atMost(ItCluster.TIMEOUT)
                    .until(() -> view.brokers().contains(1));
        } finally {
            broker.destroyForcibly().waitFor();
        }
        assertThat(Files.readAllLines(log))
                .anySatisfy(line -> assertThat(line)
                        .contains(
                                "WARN",
                                store.toString(),
                                "elsewhere.invalid",
                                "not for the advertised host 127.0.0.1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"com.example.AbsentAuthorizer", "java.lang.String"})
    void anAuthorizerThatCannotBeLoadedIsNamed(String name) throws Exception {
        assertThat(startWith(Map.of("authorizer.class.name", name))).contains("authorizer.class.name", name);
    }

    private Path keyStore(String names, Validity validity) throws Exception {
        return certificates
                .authority()
                .issue("CN=broker", names, validity)
                .writeKeyStore(directory.resolve("broker.jks"), "JKS", Certificates.PASSWORD);
    }

    private static Map<String, String> tls(Path keyStore, String password) {
        return Settings.merged(
                certificates.trust(),
                Map.of(
                        "listeners",
                        "SSL://127.0.0.1:" + TestPorts.next(),
                        "security.inter.broker.protocol",
                        "SSL",
                        "ssl.keystore.location",
                        keyStore.toString(),
                        "ssl.keystore.password",
                        password));
    }

    private Path logDirectoryOf(String meta) throws Exception {
        Path data = Files.createDirectories(directory.resolve("data"));
        return Files.writeString(data.resolve("meta.properties"), meta);
    }

    private String startWith(Map<String, String> settings) throws Exception {
        return run(write(settings));
    }

    private Path write(Map<String, String> settings) throws Exception {
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("broker.id", "1");
        properties.put("listeners", "PLAINTEXT://127.0.0.1:" + TestPorts.next());
        properties.put("zookeeper.connect", zooKeeper.getConnectString());
        properties.put("log.dirs", directory.resolve("data").toString());
        properties.putAll(settings);
        return Settings.write(directory.resolve("server.properties"), properties);
    }

    /** Runs a broker that has to fail, and returns its error, which must be one line. */
    private static String run(Path properties) throws Exception {
        NodeArguments.use();
        Result result = PeerProcess.run(new RegentLauncher().brokerCommand(properties), "");
        assertThat(result.exitCode()).as(result.output()).isEqualTo(1);
        assertThat(result.output()).doesNotContain("\tat ", "secret-of-");
        List<String> errors = result.output()
                .lines()
                .filter(line -> line.startsWith("regent broker: "))
                .toList();
        assertThat(errors).as(result.output()).hasSize(1);
        return errors.get(0);
    }
}
