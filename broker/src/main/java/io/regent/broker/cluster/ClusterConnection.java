package io.regent.broker.cluster;

import io.regent.broker.BrokerConfig;
import io.regent.broker.StartupException;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.ZkUnreachableException;
import io.regent.zk.client.ZooKeeperSession;
import io.regent.zk.cluster.ClusterAcls;
import io.regent.zk.cluster.ClusterSearch;
import io.regent.zk.cluster.ClusterZnodes;
import io.regent.zk.cluster.OwnZnodes;
import java.util.OptionalInt;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.config.ZkConfigs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's live connection to its cluster in ZooKeeper. Thread-safe.
 *
 * @param connection the session itself, whatever cluster ZooKeeper holds
 * @param session a view of the session that works only while ZooKeeper holds this cluster; all parts of the node use
 *     this view
 */
public record ClusterConnection(
        ZooKeeperSession connection, ZkSession session, ClusterZnodes znodes, String clusterId) {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterConnection.class);

    /**
     * Opens the session, and creates the cluster in ZooKeeper if this is its first broker. Blocks.
     *
     * @throws StartupException if ZooKeeper cannot be reached or its data cannot be read, if there is no cluster for a
     *     controller-only node to join, or if the cluster is led by a KRaft controller
     */
    public static ClusterConnection open(BrokerConfig config) {
        ZkSettings configured = settings(config);
        configured
                .security()
                .keyFault()
                .ifPresent(fault ->
                        LOG.warn("{}. A ZooKeeper server that asks for a certificate will refuse this node", fault));
        LOG.info(
                "Connecting to ZooKeeper at {}, for up to {} ms",
                config.zookeeperConnect(),
                config.zookeeperConnectionTimeoutMs());
        ZkSettings settings = withClusterAcls(config, configured);
        if (!config.hasBrokerRole()) {
            // A controller-only node needs existing brokers. With a mistyped path it would wait for them forever.
            ClusterSearch.require(settings);
        }
        ZooKeeperSession connection =
                new ZooKeeperSession(settings, config.brokerId() < 0 ? "new" : Integer.toString(config.brokerId()));
        try {
            connection.connect();
            ClusterZnodes found = new ClusterZnodes(connection);
            StartupCalls.await(found.kraftController()).ifPresent(controller -> {
                throw new StartupException(ledByKRaft(controller));
            });
            if (configured.security().setsAcls()) {
                OwnZnodes.secure(
                        settings, config.hasBrokerRole() ? OptionalInt.of(config.brokerId()) : OptionalInt.empty());
            }
            StartupCalls.await(found.createRoots());
            String clusterId =
                    StartupCalls.await(found.clusterIdOrCreate(Uuid.randomUuid().toString()));
            ZkSession session = new ClusterSession(connection, clusterId);
            return new ClusterConnection(connection, session, new ClusterZnodes(session), clusterId);
        } catch (RuntimeException e) {
            connection.close();
            throw StartupException.of(e);
        }
    }

    /** A node whose file lacks {@code zookeeper.set.acl} must not create open znodes in a protected cluster. */
    public static ZkSettings withClusterAcls(BrokerConfig config, ZkSettings configured) {
        try {
            return config.given().containsKey(ZkSecurity.SET_ACL)
                    ? configured
                    : ClusterAcls.forKafkasZnodes(configured);
        } catch (ZkUnreachableException e) {
            throw StartupException.of(e);
        }
    }

    /** @throws org.apache.kafka.common.config.ConfigException if a store or the login for ZooKeeper cannot be used */
    public static ZkSettings settings(BrokerConfig config) {
        return new ZkSettings(
                config.zookeeperConnect(),
                config.zookeeperSessionTimeoutMs(),
                config.zookeeperConnectionTimeoutMs(),
                config.getInt(ZkConfigs.ZK_MAX_IN_FLIGHT_REQUESTS_CONFIG),
                ZkSecurity.of(config.given()));
    }

    /** Why a node cannot take part in a cluster whose {@code /controller} is a KRaft controller. */
    public static String ledByKRaft(int controllerId) {
        return "KRaft controller " + controllerId + " leads this cluster, which is being migrated to KRaft or has been."
                + " Regent does not support KRaft; docs/guide/leaving.md explains how to return to Apache Kafka";
    }

    /** Whether ZooKeeper can be reached now. */
    public boolean isConnected() {
        return connection.state() == ZooKeeperSession.State.CONNECTED;
    }
}
