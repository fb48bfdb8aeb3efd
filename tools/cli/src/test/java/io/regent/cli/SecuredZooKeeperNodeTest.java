package io.regent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ActiveController;
import io.regent.admin.connect.ZooKeeperProbe;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.local.LocalAuthority;
import io.regent.local.LocalAuthority.Validity;
import io.regent.testing.ChildJvm;
import io.regent.testing.TestPorts;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.cluster.ClusterSearch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code regent zookeeper} in processes of its own, since its settings become system properties. */
@Tag("thorough")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class SecuredZooKeeperNodeTest {

    private static final String HOST = "127.0.0.1";
    private static final String DIGEST = "org.apache.zookeeper.server.auth.DigestLoginModule required ";
    private static final String USERS = DIGEST + "user_kafka=\"login-secret\";";
    private static final String PASSWORD = "store-secret";
    private static final int TIMEOUT_MS = 30_000;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private static Path keyStore;
    /** Its certificate lists the host's name, but not the address. */
    private static Path quorumKeyStore;

    private static Path trustStore;

    @TempDir
    private Path dir;

    private final List<Process> servers = new ArrayList<>();

    @BeforeAll
    static void makeStores(@TempDir Path stores) throws IOException {
        LocalAuthority authority = LocalAuthority.in(stores, PASSWORD);
        keyStore = authority.issue("CN=zookeeper").writeKeyStore(stores.resolve("keys.p12"), "PKCS12", PASSWORD);
        String name = InetAddresses.forString(HOST).getHostName();
        quorumKeyStore = authority
                .issue("CN=zookeeper", "dns:" + name, Validity.TEN_YEARS)
                .writeKeyStore(stores.resolve("quorum.p12"), "PKCS12", PASSWORD);
        trustStore = authority.writeTrustStore(stores.resolve("trust.p12"), "PKCS12", PASSWORD);
    }

    @AfterEach
    void stopServers() throws InterruptedException {
        for (Process server : servers) {
            server.destroyForcibly().waitFor();
        }
    }

    @Test
    void aServerWithOnlyASecurePortRequiresTheLoginOfItsFile() throws Exception {
        int port = TestPorts.next();
        String connect = HOST + ":" + port;

        Path log = start(1, port, "regent.sasl.jaas.config=" + USERS, "sessionRequireClientSASLAuth=true");

        await().atMost(LIMIT).until(() -> Files.readString(log).contains("serves on " + connect + " with TLS"));
        assertThat(ZooKeeperProbe.serves(HOST, port, TIMEOUT_MS, client("login-secret")))
                .isTrue();
        try (ZooKeeperView view = ZooKeeperView.connect(connect, TIMEOUT_MS, client("login-secret"))) {
            assertThat(view.controller()).isEqualTo(ActiveController.NONE);
        }
        assertThatThrownBy(() -> ClusterSearch.require(
                        new ZkSettings(connect, TIMEOUT_MS, TIMEOUT_MS, 1, client("login-secret"))))
                .hasMessageContaining("there is no cluster under the path /");
        assertThatThrownBy(() -> ZooKeeperView.connect(connect, TIMEOUT_MS, client("wrong")))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("rejected the SASL login");
        assertThat(Files.readString(log)).doesNotContain("secret");
    }

    @Test
    void anEnsembleFormsOverTlsWithoutAddressesInItsCertificatesAndTakesLoginsFromAJaasFile() throws Exception {
        Path jaas = Files.writeString(dir.resolve("jaas.conf"), "Server { " + USERS + " };");
        List<Integer> ports = List.of(TestPorts.next(), TestPorts.next());
        String[] keys = {
            "initLimit=30",
            "syncLimit=15",
            "sslQuorum=true",
            stores("ssl.quorum.", quorumKeyStore),
            "java.security.auth.login.config=" + jaas,
            "server.1=" + HOST + ":" + TestPorts.next() + ":" + TestPorts.next(),
            "server.2=" + HOST + ":" + TestPorts.next() + ":" + TestPorts.next()
        };
        ZkSecurity client = client("login-secret");

        start(1, ports.get(0), keys);
        start(2, ports.get(1), keys);

        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> ports.stream()
                        .anyMatch(port -> ZooKeeperProbe.mode(HOST, port, TIMEOUT_MS, client)
                                .equals(Optional.of(ZooKeeperProbe.LEADER))));
        try (ZooKeeperView view = ZooKeeperView.connect(HOST + ":" + ports.get(0), TIMEOUT_MS, client)) {
            assertThat(view.curator().create().forPath("/written")).isEqualTo("/written");
        }
    }

    private static ZkSecurity client(String password) {
        return ZkSecurity.of(Map.of(
                "zookeeper.ssl.client.enable",
                "true",
                "zookeeper.ssl.truststore.location",
                trustStore.toString(),
                "zookeeper.ssl.truststore.password",
                PASSWORD,
                ZkSecurity.JAAS_CONFIG,
                DIGEST + "username=\"kafka\" password=\"" + password + "\";"));
    }

    private static String stores(String prefix, Path keys) {
        return String.join(
                "\n",
                prefix + "keyStore.location=" + keys,
                prefix + "keyStore.password=" + PASSWORD,
                prefix + "trustStore.location=" + trustStore,
                prefix + "trustStore.password=" + PASSWORD);
    }

    /** Returns the file with the server's output. */
    private Path start(int id, int port, String... keys) throws IOException {
        Path data = Files.createDirectory(dir.resolve("data-" + id));
        Files.writeString(data.resolve("myid"), Integer.toString(id));
        List<String> lines = new ArrayList<>(List.of(keys));
        lines.addAll(List.of(
                "dataDir=" + data,
                "secureClientPortAddress=" + HOST,
                "secureClientPort=" + port,
                "ssl.clientAuth=none",
                stores("ssl.", keyStore)));
        Path file = Files.write(dir.resolve(id + ".properties"), lines);
        Path log = dir.resolve(id + ".log");
        servers.add(new ProcessBuilder(ChildJvm.command(
                        List.of("-Dregent.test.log.level=DEBUG"), Main.class, "zookeeper", file.toString()))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start());
        return log;
    }
}
