package io.regent.broker;

import static io.regent.broker.SecuredZooKeeper.PASSWORD;
import static io.regent.broker.SecuredZooKeeper.acls;
import static io.regent.broker.SecuredZooKeeper.login;
import static io.regent.broker.SecuredZooKeeper.serverLogins;
import static io.regent.broker.SecuredZooKeeper.serverTls;
import static io.regent.broker.SecuredZooKeeper.tls;
import static io.regent.broker.SecuredZooKeeper.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.broker.security.TestCertificates;
import io.regent.local.LocalAuthority.Identity;
import io.regent.local.LocalAuthority.Validity;
import io.regent.testing.TestPorts;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ServerStatus;
import io.regent.zk.client.ZkRefusedException;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.ZkUnreachableException;
import io.regent.zk.client.ZooKeeperSession;
import io.regent.zk.server.ZkServerSecurity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.security.auth.login.Configuration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node's session and Curator's clients against real servers with TLS and SASL. */
@Tag("thorough")
class ZooKeeperLoginTest {

    private static final int TIMEOUT_MS = 30_000;
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String OF_KAFKA = "sasl:kafka:cdrwa world:anyone:r";
    private static final String OF_CERTIFICATE = "x509:CN=client:cdrwa world:anyone:r";
    private static final String KEY_STORE = "zookeeper.ssl.keystore.location";

    @TempDir
    private Path dir;

    private SecuredZooKeeper zooKeeper;
    private final AtomicInteger znodes = new AtomicInteger();

    @BeforeEach
    void prepare() {
        zooKeeper = new SecuredZooKeeper(dir.resolve("data"));
    }

    @AfterEach
    void stop() throws Exception {
        zooKeeper.close();
    }

    @Test
    void clientsInOneJvmHaveDifferentLogins() throws Exception {
        zooKeeper.start(serverLogins(PASSWORD));

        assertCreates(login("kafka", PASSWORD), OF_KAFKA);
        assertCreates(login("other", PASSWORD), "sasl:other:cdrwa world:anyone:r");
    }

    @Test
    void bothSidesTakeTheirLoginsFromTheJaasFile() throws Exception {
        Path file = Files.writeString(
                dir.resolve("jaas.conf"),
                "Server { " + serverLogins(PASSWORD).get(ZkServerSecurity.JAAS_CONFIG) + " };\nClient { "
                        + login("kafka", PASSWORD).get(ZkSecurity.JAAS_CONFIG) + " };");
        System.setProperty(ZkServerSecurity.JAAS_FILE, file.toString());
        Configuration.setConfiguration(null);
        try {
            zooKeeper.start(Map.of());

            assertCreates(login("other", PASSWORD), "sasl:other:cdrwa world:anyone:r");
            assertCreates(Map.of(), OF_KAFKA);
        } finally {
            System.clearProperty(ZkServerSecurity.JAAS_FILE);
            Configuration.setConfiguration(null);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWrongPasswordIsNamed(boolean overTls) throws Exception {
        zooKeeper.start(with(serverLogins(PASSWORD), overTls ? serverTls(TestCertificates.broker()) : Map.of()));

        assertRefused(
                with(login("kafka", "wrong-secret"), overTls ? tls(TestCertificates.client()) : Map.of()),
                "rejected the SASL login with " + ZkSecurity.JAAS_CONFIG);
    }

    @Test
    void aServerThatRequiresALoginIsNamed() throws Exception {
        zooKeeper.start(with(serverLogins(PASSWORD), "sessionRequireClientSASLAuth", "true"));

        assertRefused(Map.of(), "requires a SASL login");
        assertCreates(login("kafka", PASSWORD), OF_KAFKA);
    }

    @Test
    void aServerWithoutSaslIsNamed() throws Exception {
        zooKeeper.start(Map.of());

        assertRefused(login("kafka", PASSWORD), "that the server has SASL enabled");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @SuppressWarnings("ReferenceEquality") // A new session has a new client.
    void clientsLogInAgainAfterARejection(boolean overTls) throws Exception {
        Map<String, String> server = overTls ? serverTls(TestCertificates.broker()) : Map.of();
        Map<String, String> keys = with(login("kafka", PASSWORD), overTls ? tls(TestCertificates.client()) : Map.of());
        zooKeeper.start(with(server, serverLogins(PASSWORD)));
        try (ZooKeeperSession session = session(keys);
                CuratorFramework curator = zooKeeper.client(keys)) {
            session.connect();
            ZooKeeper first = curator.getZookeeperClient().getZooKeeper();

            zooKeeper.start(with(server, serverLogins("changed")));
            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> curator.getZookeeperClient().getZooKeeper() != first);
            assertThat(session.state()).isEqualTo(ZooKeeperSession.State.CONNECTING);
            zooKeeper.start(with(server, serverLogins(PASSWORD)));

            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> curator.checkExists().forPath("/") != null);
            await().atMost(LIMIT).until(() -> session.state() == ZooKeeperSession.State.CONNECTED);
            assertThat(acls(curator, create(session))).hasSize(1);
        }
    }

    @Test
    void kerberosLogsInAndNamesAnUnusableKeytab() throws Exception {
        SimpleKdcServer kdc = new SimpleKdcServer();
        kdc.setWorkDir(dir.toFile());
        kdc.setKdcHost("127.0.0.1");
        kdc.setKdcTcpPort(TestPorts.next());
        kdc.setAllowUdp(false);
        kdc.init();
        kdc.start();
        try {
            Path keytab = dir.resolve("all.keytab");
            kdc.createAndExportPrincipals(keytab.toFile(), "zookeeper/localhost", "kafka");
            System.setProperty("zookeeper.server.principal", "zookeeper/localhost");
            zooKeeper.start(Map.of(ZkServerSecurity.JAAS_CONFIG, kerberos(keytab, "zookeeper/localhost")));

            assertCreates(
                    Map.of(ZkSecurity.JAAS_CONFIG, kerberos(keytab, "kafka")),
                    "sasl:kafka@EXAMPLE.COM:cdrwa world:anyone:r");
            assertRefused(
                    Map.of(ZkSecurity.JAAS_CONFIG, kerberos(dir.resolve("none.keytab"), "kafka")),
                    "the login for ZooKeeper with " + ZkSecurity.JAAS_CONFIG + " failed: ");
        } finally {
            System.clearProperty("zookeeper.server.principal");
            System.clearProperty("java.security.krb5.conf");
            kdc.stop();
        }
    }

    private static String kerberos(Path keytab, String principal) {
        return "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true doNotPrompt=true"
                + " refreshKrb5Config=true keyTab=\"" + keytab + "\" principal=\"" + principal + "\";";
    }

    @ParameterizedTest
    @ValueSource(strings = {"JKS", "PKCS12", "PEM"})
    void aCertificateIsAnIdentityInEachTypeOfStore(String type) throws Exception {
        Identity identity = TestCertificates.identity(TestCertificates.CLIENT);
        Path keys = dir.resolve("keys");
        Path trust = dir.resolve("trust");
        if (type.equals("PEM")) {
            Files.writeString(keys, identity.keyPem() + identity.chainPem());
            Files.writeString(trust, TestCertificates.authority().certificatePem());
        } else {
            identity.writeKeyStore(keys, type, PASSWORD);
            TestCertificates.authority().writeTrustStore(trust, type, PASSWORD);
        }
        String password = type.equals("PEM") ? "" : PASSWORD;
        zooKeeper.start(serverTls(TestCertificates.broker()));

        assertCreates(
                tls(Map.of(
                        "ssl.keystore.location",
                        keys.toString(),
                        "ssl.keystore.type",
                        type,
                        "ssl.keystore.password",
                        password,
                        "ssl.truststore.location",
                        trust.toString(),
                        "ssl.truststore.type",
                        type,
                        "ssl.truststore.password",
                        password)),
                OF_CERTIFICATE);
    }

    @Test
    void tlsWithoutAClientCertificateCarriesALogin() throws Exception {
        zooKeeper.start(
                with(with(serverTls(TestCertificates.broker()), "ssl.clientAuth", "none"), serverLogins(PASSWORD)));

        assertCreates(with(tls(TestCertificates.trust()), login("kafka", PASSWORD)), OF_KAFKA);
    }

    @Test
    void storesAreTakenFromZooKeepersSystemProperties() throws Exception {
        zooKeeper.start(serverTls(TestCertificates.broker()));
        System.setProperty("zookeeper.client.secure", "true");
        try {
            assertCreates(Map.of(), "x509:CN=broker:cdrwa world:anyone:r");
        } finally {
            System.clearProperty("zookeeper.client.secure");
        }
    }

    @Test
    void aClientThatDoesNotFitAServerWithTlsIsToldWhy() throws Exception {
        zooKeeper.start(serverTls(TestCertificates.broker()));

        assertRefused(Map.of(), "expects TLS on this port");
        assertRefused(tls(TestCertificates.trust()), "trusts the certificate in " + KEY_STORE);
    }

    @Test
    void aServerWithoutTlsIsNamed() throws Exception {
        zooKeeper.start(Map.of());

        assertRefused(tls(TestCertificates.client()), "does not use TLS on this port");
    }

    @Test
    void anUntrustedServerIsNamed() throws Exception {
        zooKeeper.start(serverTls(TestCertificates.stores(TestCertificates.untrusted(TestCertificates.BROKER))));

        assertRefused(tls(TestCertificates.client()), "signed by one in zookeeper.ssl.truststore.location");
    }

    @Test
    void aCertificateForAnotherHostIsRefusedUnlessTheCheckIsOff() throws Exception {
        Identity elsewhere =
                TestCertificates.identity(TestCertificates.BROKER, "dns:elsewhere.example", Validity.TEN_YEARS);
        zooKeeper.start(serverTls(TestCertificates.stores(elsewhere)));
        Map<String, String> keys = tls(TestCertificates.client());

        assertRefused(keys, "name the host");
        assertCreates(with(keys, "zookeeper.ssl.endpoint.identification.algorithm", ""), OF_CERTIFICATE);
        assertCreates(with(keys, "zookeeper.ssl.endpoint.identification.algorithm", "none"), OF_CERTIFICATE);
    }

    @Test
    void aFaultOfAStoreNamesTheKeyAndTheFile() throws Exception {
        Map<String, String> keys = tls(TestCertificates.client());
        String text = Files.writeString(dir.resolve("text"), "not a store").toString();

        assertFault(with(keys, KEY_STORE, dir.resolve("none").toString()), KEY_STORE, "does not exist");
        assertFault(with(keys, KEY_STORE, text), KEY_STORE, "cannot be loaded as PKCS12");
        assertFault(with(keys, "zookeeper.ssl.keystore.type", "P13"), KEY_STORE, "type is unknown");
        assertFault(with(keys, "zookeeper.ssl.keystore.password", "wrong-secret"), KEY_STORE, "password is wrong");

        assertFault(
                with(keys, "zookeeper.ssl.truststore.password", "wrong-secret"),
                "zookeeper.ssl.truststore.location",
                "password is wrong");
        assertFault(with(keys, "zookeeper.ssl.enabled.protocols", "TLSv9"), "zookeeper.ssl.enabled.protocols", "TLSv9");
    }

    @Test
    void anUnusableKeyIsNoObstacleIfTheServerAsksForNoCertificate() throws Exception {
        zooKeeper.start(with(serverTls(TestCertificates.broker()), "ssl.clientAuth", "none"));
        Map<String, String> expired = withExpiredCertificate();
        Map<String, String> noKey = with(expired, KEY_STORE, expired.get("zookeeper.ssl.truststore.location"));

        for (Map<String, String> keys : List.of(expired, noKey)) {
            try (ZooKeeperSession session = session(keys)) {
                session.connect();
                assertThat(create(session)).isNotEmpty();
            }
        }
        assertThat(ZkSecurity.of(noKey).keyFault().orElseThrow())
                .contains(KEY_STORE + "=" + noKey.get(KEY_STORE), "no private key");
    }

    @Test
    void anExpiredCertificateIsNamedIfTheServerAsksForIt() throws Exception {
        zooKeeper.start(serverTls(TestCertificates.broker()));
        Map<String, String> keys = withExpiredCertificate();

        assertRefused(keys, KEY_STORE + "=" + keys.get(KEY_STORE) + ": the certificate of CN=client expired at");
    }

    /** The server closes the connection while the client may still be writing its part of the handshake. */
    @Test
    void everyQueryWithARejectedCertificateGetsTheServersAlert() throws Exception {
        zooKeeper.start(serverTls(TestCertificates.broker()));
        ZkSecurity security = ZkSecurity.of(withExpiredCertificate());

        for (int query = 0; query < 20; query++) {
            assertThatThrownBy(() -> ServerStatus.read("127.0.0.1", zooKeeper.port(), security, 30_000))
                    .hasMessageContaining("fatal alert");
        }
    }

    private static Map<String, String> withExpiredCertificate() {
        return tls(TestCertificates.stores(
                TestCertificates.identity(TestCertificates.CLIENT, "dns:localhost", new Validity(-10, 1))));
    }

    private static void assertFault(Map<String, String> keys, String key, String fault) {
        assertThatThrownBy(() -> ZkSecurity.of(keys))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(key + "=" + keys.get(key), fault)
                .hasMessageNotContaining("secret");
    }

    private ZooKeeperSession session(Map<String, String> keys) {
        return new ZooKeeperSession(
                new ZkSettings(zooKeeper.connect(), TIMEOUT_MS, TIMEOUT_MS, 10, ZkSecurity.of(keys)), "login");
    }

    private String create(ZooKeeperSession session) throws Exception {
        String path = "/session-" + znodes.incrementAndGet();
        return RetriedCall.call(session, handle -> handle.create(path, null, CreateMode.PERSISTENT))
                .get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    /** The first write of both kinds of clients is made under the login. */
    private void assertCreates(Map<String, String> keys, String acl) throws Exception {
        Map<String, String> withAcls = with(keys, ZkSecurity.SET_ACL, "true");
        try (ZooKeeperSession session = session(withAcls);
                CuratorFramework curator = zooKeeper.client(withAcls)) {
            session.connect();
            for (String path : List.of(create(session), curator.create().forPath("/curator-" + znodes.get()))) {
                assertThat(acls(curator, path)).containsExactly(Map.entry(path, acl));
            }
        }
    }

    private void assertRefused(Map<String, String> keys, String cause) {
        try (ZooKeeperSession session = session(keys)) {
            assertThatThrownBy(session::connect)
                    .isInstanceOf(ZkUnreachableException.class)
                    .hasMessageContainingAll(zooKeeper.connect(), cause)
                    .hasMessageNotContaining("secret");
        }
        assertThatThrownBy(() -> zooKeeper.client(keys))
                .isInstanceOf(ZkRefusedException.class)
                .hasMessageContaining(cause);
    }
}
