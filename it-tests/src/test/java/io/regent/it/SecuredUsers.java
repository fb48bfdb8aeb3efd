package io.regent.it;

import static io.regent.it.Settings.merged;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cli.cluster.NodeName;
import io.regent.cli.common.ClientSettings;
import io.regent.cli.node.BrokerProbe;
import io.regent.local.LocalAuthority.Identity;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreateDelegationTokenRequest;
import org.apache.kafka.common.requests.CreateDelegationTokenResponse;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.awaitility.Awaitility;

/**
 * Users of a secured cluster, each with a SCRAM password, a delegation token and ACLs. A test chooses the broker that
 * stores them, and checks that the others honour them.
 *
 * <p>One thread.
 */
final class SecuredUsers {
    static final String MECHANISM = "SCRAM-SHA-256";

    private static final String PASSWORD = "secret-of-a-user";

    /** Topics that do not exist: the response says so only if she may describe them. */
    private static final String ALLOWED = "shared-allowed";

    private static final String DENIED = "shared-denied";

    private record User(String name, List<String> logins, List<String> describable) {}

    private final ItCluster cluster;
    private final Map<String, String> trust;
    private final Map<Integer, Integer> ports;
    private final List<User> users = new ArrayList<>();

    /** @param ports of each broker's listener for users, by broker id */
    SecuredUsers(ItCluster cluster, Map<String, String> trust, Map<Integer, Integer> ports) {
        this.cluster = cluster;
        this.trust = trust;
        this.ports = ports;
    }

    /** The active controller stores the password, and this broker the ACLs and the token. */
    void add(String name, int broker) throws Exception {
        storePassword(name);
        var acls = new CreateAclsRequestData()
                .setCreations(
                        List.of(CreateAclsRequest.aclCreation(allow(name)), CreateAclsRequest.aclCreation(deny(name))));
        asSuperUser(broker, new CreateAclsRequest.Builder(acls));
        var owner = new CreateDelegationTokenRequestData()
                .setOwnerPrincipalType("User")
                .setOwnerPrincipalName(name)
                .setMaxLifetimeMs(-1);
        var token = ((CreateDelegationTokenResponse)
                        asSuperUser(broker, new CreateDelegationTokenRequest.Builder(owner)))
                .data();
        remember(name, token.tokenId(), Base64.getEncoder().encodeToString(token.hmac()));
    }

    /** As {@link #add}, but the user requests her own token, as brokers before Kafka 3.3 demand. */
    void addWithOwnToken(String name) throws Exception {
        storePassword(name);
        try (Admin admin = cluster.admin()) {
            admin.createAcls(List.of(allow(name), deny(name))).all().get();
        }
        Map<String, String> login = merged(
                trust,
                Settings.sasl(MECHANISM, Settings.login(Settings.SCRAM_MODULE, name, PASSWORD)),
                Map.of("bootstrap.servers", "127.0.0.1:" + ports.get(1)));
        DelegationToken token = Awaitility.await("a token of " + name)
                .atMost(ItCluster.TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> {
                            try (Admin user = Admin.create(Map.<String, Object>copyOf(login))) {
                                return user.createDelegationToken()
                                        .delegationToken()
                                        .get();
                            }
                        },
                        Objects::nonNull);
        remember(name, token.tokenInfo().tokenId(), token.hmacAsBase64String());
    }

    private void storePassword(String name) throws Exception {
        try (Admin admin = cluster.admin()) {
            var scram = new ScramCredentialInfo(ScramMechanism.fromMechanismName(MECHANISM), 4096);
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(name, scram, PASSWORD)))
                    .all()
                    .get();
        }
    }

    private void remember(String name, String tokenId, String hmac) {
        users.add(new User(
                name,
                List.of(
                        Settings.login(Settings.SCRAM_MODULE, name, PASSWORD),
                        Settings.login(Settings.SCRAM_MODULE + " tokenauth=true", tokenId, hmac)),
                new ArrayList<>(List.of(ALLOWED))));
    }

    /** This broker deletes the ACL that denies a topic to the user. */
    void liftDenial(String name, int broker) throws IOException {
        var filters = new DeleteAclsRequestData()
                .setFilters(
                        List.of(DeleteAclsRequest.deleteAclsFilter(deny(name).toFilter())));
        asSuperUser(broker, new DeleteAclsRequest.Builder(filters));
        users.stream()
                .filter(user -> user.name().equals(name))
                .forEach(user -> user.describable().add(DENIED));
    }

    private static AclBinding allow(String user) {
        return describe(
                user,
                new ResourcePattern(ResourceType.TOPIC, "shared-", PatternType.PREFIXED),
                AclPermissionType.ALLOW);
    }

    private static AclBinding deny(String user) {
        return describe(
                user, new ResourcePattern(ResourceType.TOPIC, DENIED, PatternType.LITERAL), AclPermissionType.DENY);
    }

    private static AclBinding describe(String user, ResourcePattern topics, AclPermissionType permission) {
        return new AclBinding(topics, new AccessControlEntry("User:" + user, "*", AclOperation.DESCRIBE, permission));
    }

    private AbstractResponse asSuperUser(int broker, AbstractRequest.Builder<?> request) throws IOException {
        try (BrokerProbe probe = cluster.probe(NodeName.broker(broker))) {
            AbstractRequest built = request.build();
            AbstractResponse response = probe.send(built.apiKey(), built.version(), built);
            assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE);
            return response;
        }
    }

    /** Waits until each user can log in at each broker by password and by token, and sees what her ACLs allow. */
    void awaitHonoured() {
        ports.forEach((broker, port) -> users.forEach(user -> user.logins()
                .forEach(login -> Awaitility.await("broker " + broker + " knows " + user.name())
                        .pollDelay(Duration.ZERO)
                        .atMost(ItCluster.TIMEOUT)
                        .ignoreExceptions()
                        .untilAsserted(
                                () -> assertThat(describable(port, login)).hasSameElementsAs(user.describable())))));
    }

    private List<String> describable(int port, String login) throws IOException {
        List<String> topics = List.of(ALLOWED, DENIED, OperatorSteps.TOPIC);
        ClientSettings user = ClientSettings.of(merged(trust, Settings.sasl(MECHANISM, login)));
        try (BrokerProbe probe = BrokerProbe.connect("127.0.0.1", port, user, (int) ItCluster.TIMEOUT.toMillis())) {
            Map<String, Errors> errors = probe.metadata(topics).errors();
            return topics.stream()
                    .filter(topic -> errors.get(topic) != Errors.TOPIC_AUTHORIZATION_FAILED)
                    .toList();
        }
    }

    /**
     * Gives the users' listener of a broker a key store with a new password, which that broker stores encrypted.
     * Returns the new certificate once the broker serves it.
     */
    Certificate changeKeyStore(int broker, Certificates certificates, Path file) throws Exception {
        Identity identity = certificates.authority().issue("CN=" + ClusterSecurity.PRINCIPAL);
        String password = "secret-of-" + file.getFileName();
        Path store = identity.writeKeyStore(file, "JKS", password);
        List<AlterConfigOp> changes = List.of(
                set("listener.name.users.ssl.keystore.location", store.toString()),
                set("listener.name.users.ssl.keystore.password", password));
        try (Admin admin = cluster.admin()) {
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker)), changes))
                    .all()
                    .get();
        }
        return Awaitility.await("the certificate of " + store)
                .atMost(ItCluster.TIMEOUT)
                .until(() -> servedCertificate(broker), identity.chain().getFirst()::equals);
    }

    private static AlterConfigOp set(String key, String value) {
        return new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    }

    Certificate servedCertificate(int broker) throws Exception {
        TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        Path trustStore = Path.of(trust.get("ssl.truststore.location"));
        managers.init(KeyStore.getInstance(trustStore.toFile(), Certificates.PASSWORD.toCharArray()));
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, managers.getTrustManagers(), null);
        try (SSLSocket socket =
                (SSLSocket) tls.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), ports.get(broker))) {
            socket.setSoTimeout((int) ItCluster.TIMEOUT.toMillis());
            return socket.getSession().getPeerCertificates()[0];
        }
    }
}
