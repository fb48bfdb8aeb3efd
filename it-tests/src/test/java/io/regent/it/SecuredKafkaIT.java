package io.regent.it;

import static io.regent.it.Settings.merged;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.security.local.LocalAuthority.Identity;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Regent controls a secured cluster of Apache Kafka, and then replaces one of its brokers, with Kafka's own files. The cluster has no
 * PLAINTEXT listener, an authorizer, and ACLs on its znodes.
 */
class SecuredKafkaIT {
    private static final String PEER = "kafka-3.9";
    private static final int KAFKA = 1;
    private static final int REPLACED = 2;

    /** Needs escaping in the name of a znode, in a token and in SCRAM's messages. */
    private static final String FIRST_USER = "kafka's user,1=@";

    private final MixedLauncher launcher = new MixedLauncher().kafka(PEER, KAFKA, REPLACED);
    private final Map<Integer, Integer> usersPorts = Map.of(KAFKA, TestPorts.next(), REPLACED, TestPorts.next());

    @TempDir
    private Path directory;

    @AutoClose
    private MixedCluster cluster;

    private Certificates certificates;
    private ClusterSecurity security;
    private SecuredUsers users;

    @BeforeEach
    void makeAuthority() throws IOException {
        certificates = new Certificates(directory);
    }

    @Test
    void withScramBetweenBrokersAndDigestToZooKeeper() throws Exception {
        launcher.kafkasZooKeeper(PEER);
        controlsAndReplaces(ClusterSecurity.passwords(directory, certificates));
    }

    @Test
    @Tag("thorough")
    void withMutualTlsBetweenBrokersAndToZooKeeper() throws Exception {
        controlsAndReplaces(ClusterSecurity.mutualTls(certificates));
    }

    @Test
    @Tag("thorough")
    void withKerberosBetweenBrokersAndToZooKeeper() throws Exception {
        try (Kdc kdc = new Kdc(directory.resolve("kdc"))) {
            controlsAndReplaces(ClusterSecurity.kerberos(directory, certificates, kdc));
        }
    }

    private void controlsAndReplaces(ClusterSecurity chosen) throws Exception {
        security = chosen;
        startKafka();
        users = new SecuredUsers(cluster.nodes(), certificates.trust(), usersPorts);
        users.add(FIRST_USER, KAFKA);
        try (OperatorSteps operator = new OperatorSteps(cluster)) {
            operator.createTopic();
            try (AckedLoad load = AckedLoad.inLargeBursts(cluster.nodes(), OperatorSteps.TOPIC)) {
                load.awaitMore(100);
                controls(operator, load);
                replacesABroker(operator, load);
                load.stopAndVerify();
                assertThat(load.failures()).isZero();
            }
        }
        assertThat(cluster.nodes().logOf(REPLACED)).doesNotContain("secret-of-");
    }

    private void startKafka() throws Exception {
        List<String> jvm = new ArrayList<>(security.jvmOptions());
        jvm.add(ZnodeAcls.jvmOption());
        Map<String, String> settings = merged(
                certificates.identity(ClusterSecurity.PRINCIPAL),
                Map.of(
                        "listener.security.protocol.map", "BROKERS:" + security.protocol() + ",USERS:SASL_SSL",
                        "inter.broker.listener.name", "BROKERS",
                        "listener.name.users.sasl.enabled.mechanisms", SecuredUsers.MECHANISM,
                        "listener.name.users.scram-sha-256.sasl.jaas.config", Settings.SCRAM_MODULE + ";",
                        "authorizer.class.name", "kafka.security.authorizer.AclAuthorizer",
                        "super.users", "User:" + ClusterSecurity.PRINCIPAL,
                        "zookeeper.set.acl", "true",
                        "delegation.token.secret.key", "secret-of-the-tokens",
                        "password.encoder.secret", "secret-of-the-encoder"),
                security.brokers());
        cluster = MixedCluster.startWithController(KAFKA, 2, launcher.jvmOptions(jvm), settings, nodes -> {
            for (int broker : usersPorts.keySet()) {
                nodes.configure(broker, listeners(nodes.portOf(broker), usersPorts.get(broker)));
            }
            nodes.connectWith(security.client());
            security.preparation().startZooKeeperOf(nodes);
        });
    }

    private static String listeners(int ofBrokers, int ofUsers) {
        return "listeners=BROKERS://127.0.0.1:" + ofBrokers + ",USERS://127.0.0.1:" + ofUsers;
    }

    private void controls(OperatorSteps operator, AckedLoad load) throws Exception {
        try (ControllerNode regent =
                ControllerNode.likeBrokers(cluster, directory, listeners(TestPorts.next(), TestPorts.next()))) {
            regent.start();
            operator.expandTopic();
            operator.changeConfigAndAwaitItsEffect();
            operator.movePartitionAlong(KAFKA, REPLACED);
            users.add("under-regent", KAFKA);
            users.liftDenial("under-regent", REPLACED);
            users.awaitHonoured();
            assertThat(cluster.errorsOf(KAFKA)).as("errors of Kafka").isEmpty();
            assertThat(cluster.errorsOf(REPLACED)).as("errors of Kafka").isEmpty();
            assertThat(regent.log()).doesNotContain("its connections closed");

            operator.killAndRestart(REPLACED, load);
            assertThat(regent.log())
                    .contains("broker " + REPLACED
                            + " is suspected; electing new leaders for its partitions: its connections closed")
                    .doesNotContain("secret-of-");
            operator.electPreferredLeaders();
            assertZnodesAreProtected("/regent/controllers/" + ControllerNode.ID, "/config/users/under-regent");
            assertThat(cluster.nodes().controller().brokerId()).isEqualTo(ControllerNode.ID);

            regent.kill();
            assertThat(regent.awaitOtherController()).isIn(KAFKA, REPLACED);
        }
        operator.deleteTopic("moved");
        load.awaitMore(100);
    }

    private void replacesABroker(OperatorSteps operator, AckedLoad load) throws Exception {
        Certificate storedByKafka = changeKeyStore("kafkas");

        launcher.regent(REPLACED);
        operator.shutDownAndRestart(REPLACED, load);
        assertThat(servedCertificate()).isEqualTo(storedByKafka);
        operator.electPreferredLeaders();
        load.awaitMore(100);
        users.add("by-regent", REPLACED);
        users.add("beside-regent", KAFKA);
        users.liftDenial(FIRST_USER, REPLACED);
        users.liftDenial("by-regent", KAFKA);
        users.awaitHonoured();
        Certificate storedByRegent = changeKeyStore("regents");
        assertZnodesAreProtected("/brokers/ids/" + REPLACED, "/config/brokers/" + REPLACED);

        launcher.kafka(PEER, REPLACED);
        operator.shutDownAndRestart(REPLACED, load);
        assertThat(servedCertificate()).isEqualTo(storedByRegent);
        users.awaitHonoured();
        operator.electPreferredLeaders();
        load.awaitMore(100);
    }

    private void assertZnodesAreProtected(String... among) throws Exception {
        assertThat(ZnodeAcls.assertAsKafkaSetsThem(cluster.nodes(), security.znodeOwner()))
                .contains(among);
        ZnodeAcls.assertClosedToOthers(cluster.nodes());
    }

    /**
     * Gives the users' listener of the replaced broker a key store with a new password, which that broker stores encrypted. Returns the
     * new certificate once the broker serves it.
     */
    private Certificate changeKeyStore(String name) throws Exception {
        Identity identity = certificates.authority().issue("CN=" + ClusterSecurity.PRINCIPAL);
        String password = "secret-of-" + name;
        Path store = identity.writeKeyStore(directory.resolve(name + ".jks"), "JKS", password);
        List<AlterConfigOp> changes = List.of(
                set("listener.name.users.ssl.keystore.location", store.toString()),
                set("listener.name.users.ssl.keystore.password", password));
        try (Admin admin = cluster.nodes().admin()) {
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(REPLACED)), changes))
                    .all()
                    .get();
        }
        return Awaitility.await("the certificate of " + store)
                .atMost(ItCluster.TIMEOUT)
                .until(this::servedCertificate, identity.chain().getFirst()::equals);
    }

    private static AlterConfigOp set(String key, String value) {
        return new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    }

    private Certificate servedCertificate() throws Exception {
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        Path trustStore = Path.of(certificates.trust().get("ssl.truststore.location"));
        trust.init(KeyStore.getInstance(trustStore.toFile(), Certificates.PASSWORD.toCharArray()));
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        try (SSLSocket socket = (SSLSocket)
                tls.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), usersPorts.get(REPLACED))) {
            socket.setSoTimeout((int) ItCluster.TIMEOUT.toMillis());
            return socket.getSession().getPeerCertificates()[0];
        }
    }
}
