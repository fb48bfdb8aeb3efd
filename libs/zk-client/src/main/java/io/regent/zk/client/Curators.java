package io.regent.zk.client;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.ACLProvider;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;

/** Opens Apache Curator clients, for ZooKeeper access that needs no {@link ZkSession}. Any thread. */
public final class Curators {

    private Curators() {}

    /**
     * Returns a connected client, which the caller closes. The client does not retry a failed call. It gives each new
     * znode the ACL of its path, and opens a new session after a failed login.
     *
     * @param timeoutMs limit for connecting, and for each synchronous call afterwards
     * @throws TimeoutException if no server accepts the session in time
     * @throws ZkRefusedException if the TLS handshake or the login fails, or the cause of a timeout is known
     * @throws IOException if the client cannot be created, for example because the connect string is malformed
     */
    public static CuratorFramework connect(
            String connectString, int sessionTimeoutMs, int timeoutMs, ZkSecurity security)
            throws IOException, TimeoutException, InterruptedException {
        ClientConfig config = new ClientConfig(security);
        // Without this timeout a read waits forever if ZooKeeper disappears after the connection was made.
        config.setProperty(ZKClientConfig.ZOOKEEPER_REQUEST_TIMEOUT, Integer.toString(timeoutMs));
        // Unlike a node's session, Curator leaves it to ZooKeeper's client to restore watches after a reconnect.
        config.setProperty(ZKClientConfig.DISABLE_AUTO_WATCH_RESET, "false");
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(connectString)
                .zookeeperFactory((connect, sessionMs, watcher, readOnly) -> {
                    ServerRotation servers = new ServerRotation(connect, sessionMs, Optional.empty());
                    MovingClient zooKeeper = new MovingClient(
                            connect,
                            sessionMs,
                            watcher,
                            MovingClient.NEW_SESSION,
                            MovingClient.NO_PASSWORD,
                            servers,
                            config);
                    zooKeeper.monitorServers(security, false);
                    return zooKeeper;
                })
                .aclProvider(new PathAcls(security))
                .sessionTimeoutMs(sessionTimeoutMs)
                // Curator would wait this long for a connection before each call, on top of the request timeout.
                .connectionTimeoutMs(0)
                .retryPolicy(new RetryNTimes(0, 0))
                // The addresses that the ensemble knows itself by may not be reachable from here.
                .ensembleTracker(false)
                // By default, Curator stores this host's IP address in a znode that is created without data.
                .defaultData(new byte[0])
                // ZooKeeper deletes a container znode with its last child.
                .dontUseContainerParents()
                .build();
        CuratorLogin login = new CuratorLogin(client, security);
        try {
            client.start();
            // start() only logs that it could not create ZooKeeper's client; this call throws the cause.
            client.getZookeeperClient().getZooKeeper();
            Refusals.await(login.first(), connectString, security, timeoutMs);
            return client;
        } catch (TimeoutException e) {
            client.close();
            throw new TimeoutException("no response from " + connectString + " within " + timeoutMs + " ms");
        } catch (ZkRefusedException | InterruptedException e) {
            client.close();
            throw e;
        } catch (Exception e) {
            client.close();
            throw new IOException(e.getMessage(), e);
        }
    }

    private record PathAcls(ZkSecurity security) implements ACLProvider {
        @Override
        public List<ACL> getDefaultAcl() {
            return security.acls("/");
        }

        @Override
        public List<ACL> getAclForPath(String path) {
            return security.acls(path);
        }
    }
}
