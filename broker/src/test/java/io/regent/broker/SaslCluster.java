package io.regent.broker;

import io.regent.broker.config.AuthorizerKeys;
import io.regent.zk.client.Curators;
import io.regent.zk.client.ZkSecurity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Brokers with an authorizer and one SASL listener. The super user admin logs in with PLAIN, all others with SCRAM. */
public final class SaslCluster implements AutoCloseable {
    public static final String TOKEN_SECRET = "the-secret-of-all-tokens";

    private static final String ADMIN_LOGIN = PlainLoginModule.class.getName()
            + " required username=\"admin\" password=\"admin-secret\" user_admin=\"admin-secret\";";

    private final TestCluster cluster;
    private final List<AutoCloseable> clients = new ArrayList<>();

    public SaslCluster(Path dir) throws Exception {
        cluster = new TestCluster(dir);
    }

    public BrokerServer start(int id, Map<String, String> overrides) {
        Map<String, String> config = new HashMap<>(Map.of(
                "listeners", "SASL_PLAINTEXT://127.0.0.1:0",
                "security.inter.broker.protocol", "SASL_PLAINTEXT",
                "sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256",
                "sasl.mechanism.inter.broker.protocol", "PLAIN",
                "listener.name.sasl_plaintext.plain.sasl.jaas.config", ADMIN_LOGIN,
                "listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config",
                        ScramLoginModule.class.getName() + " required;",
                "authorizer.class.name", AuthorizerKeys.BUILT_IN,
                "super.users", "User:admin",
                "delegation.token.secret.key", TOKEN_SECRET,
                "controlled.shutdown.enable", "false"));
        config.putAll(overrides);
        return cluster.start(id, config);
    }

    public CuratorFramework zooKeeper(String path) throws Exception {
        return keep(Curators.connect(cluster.zooKeeperConnect() + path, 30_000, 30_000, ZkSecurity.NONE));
    }

    public String zooKeeperConnect() {
        return cluster.zooKeeperConnect();
    }

    public Admin admin(BrokerServer node) {
        return keep(Admin.create(login(node, "PLAIN", ADMIN_LOGIN)));
    }

    public static String password(String user) {
        return "secret-of-" + user.hashCode();
    }

    /** Gives the user a password, and waits until the node accepts it. */
    public Admin newUser(BrokerServer node, String user) throws Exception {
        admin(node)
                .alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        user,
                        new ScramCredentialInfo(org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_256, 4096),
                        password(user))))
                .all()
                .get();
        soon().until(() -> canLogIn(asUser(node, user)));
        return keep(Admin.create(asUser(node, user)));
    }

    public static Map<String, Object> asUser(BrokerServer node, String user) {
        return scram(node, user, password(user), false);
    }

    public static Map<String, Object> withToken(BrokerServer node, DelegationToken token) {
        return scram(node, token.tokenInfo().tokenId(), token.hmacAsBase64String(), true);
    }

    private static Map<String, Object> scram(BrokerServer node, String user, String password, boolean token) {
        return login(
                node,
                "SCRAM-SHA-256",
                "%s required username=\"%s\" password=\"%s\" tokenauth=\"%s\";"
                        .formatted(ScramLoginModule.class.getName(), user, password, token));
    }

    private static Map<String, Object> login(BrokerServer node, String mechanism, String jaas) {
        return Map.of(
                "bootstrap.servers",
                node.listeners().getFirst().replace("SASL_PLAINTEXT://", ""),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                jaas);
    }

    public static boolean canLogIn(Map<String, Object> login) throws Exception {
        try (Admin client = Admin.create(login)) {
            client.describeCluster().clusterId().get();
            return true;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof SaslAuthenticationException) {
                return false;
            }
            throw e;
        }
    }

    public static ConditionFactory soon() {
        return Awaitility.await().pollDelay(Duration.ZERO).pollInSameThread().atMost(Duration.ofSeconds(90));
    }

    public <T extends AutoCloseable> T keep(T client) {
        clients.add(client);
        return client;
    }

    @Override
    public void close() {
        clients.forEach(client -> Utils.closeQuietly(client, "client"));
        cluster.close();
    }
}
