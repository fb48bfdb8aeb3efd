package io.regent.it;

import static io.regent.it.Settings.merged;

import io.regent.cli.cluster.NodeName;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.data.Id;

/**
 * One of the usual ways in which brokers prove who they are to each other and to ZooKeeper. The brokers' principal is
 * {@code User:kafka}, and their listener has the name {@code BROKERS}.
 *
 * @param protocol of that listener
 * @param brokers keys of each server.properties
 * @param client keys of a client with the brokers' login
 * @param jvmOptions of all nodes
 * @param znodeOwner the brokers' identity in ZooKeeper
 */
record ClusterSecurity(
        String protocol,
        Map<String, String> brokers,
        Map<String, String> client,
        List<String> jvmOptions,
        Id znodeOwner,
        MixedCluster.Preparation preparation) {
    static final String PRINCIPAL = "kafka";

    private static final String SASL_PROVIDER =
            "authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider";

    /** SCRAM between brokers, and DIGEST-MD5 to ZooKeeper. */
    static ClusterSecurity passwords(Path directory, Certificates certificates) throws IOException {
        String password = "secret-of-the-brokers";
        String login = Settings.login(Settings.SCRAM_MODULE, PRINCIPAL, password);
        String digest = "org.apache.zookeeper.server.auth.DigestLoginModule required";
        List<String> jvm = List.of(jaasFile(
                directory,
                login,
                Settings.login(digest, PRINCIPAL, "secret-of-zookeeper"),
                digest + " user_" + PRINCIPAL + "=\"secret-of-zookeeper\";"));
        return new ClusterSecurity(
                "SASL_SSL",
                Map.of(
                        "sasl.enabled.mechanisms", "SCRAM-SHA-512",
                        "sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-512"),
                merged(certificates.trust(), Settings.sasl("SCRAM-SHA-512", login)),
                jvm,
                new Id("sasl", PRINCIPAL),
                cluster -> {
                    startZooKeeper(cluster, SASL_PROVIDER);
                    // Brokers cannot log in to each other before their user exists.
                    PeerProcess.java(
                                    "kafka-3.9",
                                    jvm,
                                    "kafka.admin.ConfigCommand",
                                    "--zookeeper=" + cluster.local().zooKeeperConnect(),
                                    "--alter",
                                    "--entity-type=users",
                                    "--entity-name=" + PRINCIPAL,
                                    "--add-config=SCRAM-SHA-512=[password=" + password + "]")
                            .succeeded();
                });
    }

    /** Client certificates between brokers and to ZooKeeper, whose plain port only the test uses. */
    static ClusterSecurity mutualTls(Certificates certificates) throws IOException {
        Map<String, String> identity = certificates.identity(PRINCIPAL);
        Map<String, String> ofZooKeeper = certificates.identity("zookeeper");
        int securePort = TestPorts.next();
        return new ClusterSecurity(
                "SSL",
                merged(
                        Settings.prefixed("zookeeper.", identity),
                        Map.of(
                                "listener.name.brokers.ssl.client.auth", "required",
                                "ssl.principal.mapping.rules", Certificates.USER_IS_COMMON_NAME,
                                "zookeeper.connect", "localhost:" + securePort,
                                "zookeeper.ssl.client.enable", "true",
                                "zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty")),
                merged(identity, Map.of("security.protocol", "SSL")),
                List.of(),
                new Id("x509", "CN=" + PRINCIPAL),
                cluster -> startZooKeeper(
                        cluster,
                        "secureClientPort=" + securePort,
                        "secureClientPortAddress=127.0.0.1",
                        "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
                        "authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider",
                        "ssl.keyStore.location=" + ofZooKeeper.get("ssl.keystore.location"),
                        "ssl.keyStore.password=" + Certificates.PASSWORD,
                        "ssl.trustStore.location=" + ofZooKeeper.get("ssl.truststore.location"),
                        "ssl.trustStore.password=" + Certificates.PASSWORD));
    }

    /** Kerberos between brokers and to ZooKeeper. */
    static ClusterSecurity kerberos(Path directory, Certificates certificates, Kdc kdc) throws Exception {
        String login = kdc.login(PRINCIPAL + "/localhost");
        Map<String, String> service = Map.of("sasl.kerberos.service.name", PRINCIPAL);
        return new ClusterSecurity(
                "SASL_SSL",
                service,
                merged(certificates.trust(), Settings.sasl("GSSAPI", login), service),
                List.of(kdc.jvmOption(), jaasFile(directory, login, login, kdc.login("zookeeper/localhost"))),
                new Id("sasl", PRINCIPAL),
                cluster -> startZooKeeper(
                        cluster,
                        SASL_PROVIDER,
                        "kerberos.removeHostFromPrincipal=true",
                        "kerberos.removeRealmFromPrincipal=true"));
    }

    /** All keys of brokers that also have an authorizer, and a listener for {@link SecuredUsers}. */
    Map<String, String> settingsWithUsers(Certificates certificates) throws IOException {
        return merged(
                certificates.identity(PRINCIPAL),
                Map.of(
                        "listener.security.protocol.map", "BROKERS:" + protocol + ",USERS:SASL_SSL",
                        "inter.broker.listener.name", "BROKERS",
                        "listener.name.users.sasl.enabled.mechanisms", SecuredUsers.MECHANISM,
                        "listener.name.users.scram-sha-256.sasl.jaas.config", Settings.SCRAM_MODULE + ";",
                        "authorizer.class.name", "kafka.security.authorizer.AclAuthorizer",
                        "super.users", "User:" + PRINCIPAL,
                        "zookeeper.set.acl", "true",
                        "delegation.token.secret.key", "secret-of-the-tokens",
                        "password.encoder.secret", "secret-of-the-encoder"),
                brokers);
    }

    /** The line with the listeners of such a broker. */
    static String listeners(int ofBrokers, int ofUsers) {
        return "listeners=BROKERS://127.0.0.1:" + ofBrokers + ",USERS://127.0.0.1:" + ofUsers;
    }

    /** Returns the option of a JVM that names the file. */
    private static String jaasFile(Path directory, String broker, String zooKeeperClient, String zooKeeper)
            throws IOException {
        String text =
                "KafkaServer { %s };%nClient { %s };%nServer { %s };%n".formatted(broker, zooKeeperClient, zooKeeper);
        return "-Djava.security.auth.login.config=" + Files.writeString(directory.resolve("jaas.conf"), text);
    }

    private static void startZooKeeper(ItCluster cluster, String... lines) throws IOException {
        Files.write(cluster.local().files().properties(NodeName.ZOOKEEPER), List.of(lines), StandardOpenOption.APPEND);
        cluster.startZooKeeper();
    }
}
