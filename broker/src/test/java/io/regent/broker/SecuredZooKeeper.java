package io.regent.broker;

import static org.awaitility.Awaitility.await;

import io.regent.broker.security.TestCertificates;
import io.regent.local.FreePorts;
import io.regent.testing.TestPorts;
import io.regent.zk.client.Curators;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.server.InProcessServer;
import io.regent.zk.server.ZkServerSecurity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZKUtil;

/**
 * A ZooKeeper server with TLS or SASL for one test, and the keys of servers and clients. Every map is new and mutable.
 */
final class SecuredZooKeeper implements AutoCloseable {

    static final String PASSWORD = "kafka-secret";

    private static final String DIGEST = "org.apache.zookeeper.server.auth.DigestLoginModule required ";
    private static final int TICK_MS = 2_000;
    private static final int TIMEOUT_MS = 30_000;

    private final Path data;
    private final int port = TestPorts.next();
    private InProcessServer server;

    SecuredZooKeeper(Path data) {
        this.data = data;
    }

    /** Starts the server, or restarts it with its data and sessions. */
    void start(Map<String, String> keys) throws Exception {
        start(keys, TICK_MS);
    }

    /** @param tickMs the server allows session timeouts of 2 to 20 ticks */
    void start(Map<String, String> keys, int tickMs) throws Exception {
        close();
        server = InProcessServer.start(port, data, tickMs, keys);
    }

    int port() {
        return port;
    }

    String connect() {
        return "127.0.0.1:" + port;
    }

    CuratorFramework client(Map<String, String> keys) throws Exception {
        return Curators.connect(connect(), TIMEOUT_MS, TIMEOUT_MS, ZkSecurity.of(keys));
    }

    /** A server that knows the users kafka, with this password, and other. */
    static Map<String, String> serverLogins(String password) {
        return with(
                Map.of(),
                ZkServerSecurity.JAAS_CONFIG,
                DIGEST + "user_kafka=\"" + password + "\" user_other=\"" + PASSWORD + "\";");
    }

    static Map<String, String> login(String user, String password) {
        return with(
                Map.of(), ZkSecurity.JAAS_CONFIG, DIGEST + "username=\"" + user + "\" password=\"" + password + "\";");
    }

    /** @param stores keys of {@link TestCertificates} */
    static Map<String, String> serverTls(Map<String, String> stores) {
        Map<String, String> keys = new HashMap<>();
        stores.forEach((key, value) -> keys.put(key.replace("store.", "Store."), value));
        return keys;
    }

    /** @param stores keys of {@link TestCertificates} */
    static Map<String, String> tls(Map<String, String> stores) {
        // Without the empty value, a client would take the key of the server in this JVM from the system properties.
        Map<String, String> keys =
                new HashMap<>(Map.of("zookeeper.ssl.client.enable", "true", "zookeeper.ssl.keystore.location", ""));
        keys.putAll(TestCertificates.prefixed("zookeeper.", stores));
        return keys;
    }

    static Map<String, String> with(Map<String, String> keys, String key, String value) {
        return with(keys, Map.of(key, value));
    }

    static Map<String, String> with(Map<String, String> keys, Map<String, String> more) {
        Map<String, String> all = new HashMap<>(keys);
        all.putAll(more);
        return all;
    }

    /** The ACL of this znode and of each below it, by path, such as {@code sasl:kafka:cdrwa world:anyone:r}. */
    static Map<String, String> acls(CuratorFramework client, String path) throws Exception {
        Map<String, String> acls = new TreeMap<>();
        try {
            acls.put(
                    path,
                    client.getACL().forPath(path).stream()
                            .map(acl -> acl.getId().getScheme() + ":"
                                    + acl.getId().getId() + ":" + ZKUtil.getPermString(acl.getPerms()))
                            .collect(Collectors.joining(" ")));
            for (String child : client.getChildren().forPath(path)) {
                acls.putAll(acls(client, path + "/" + child));
            }
        } catch (KeeperException.NoNodeException deletedMeanwhile) {
            acls.clear();
        }
        return acls;
    }

    /** Stops the server, and waits until another one can listen on its port. */
    @Override
    public void close() throws IOException {
        if (server != null) {
            server.close();
            server = null;
            await("the release of port " + port)
                    .pollDelay(Duration.ZERO)
                    .atMost(Duration.ofMillis(TIMEOUT_MS))
                    .until(() -> FreePorts.isFree(port));
        }
    }
}
