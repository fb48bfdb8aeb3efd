package io.regent.broker.cluster.store;

import io.regent.broker.BrokerConfig;
import io.regent.broker.StartupException;
import io.regent.broker.cluster.ClusterConnection;
import io.regent.broker.config.AuthorizerKeys;
import io.regent.broker.security.acl.AclLayout;
import io.regent.broker.security.token.Token;
import io.regent.broker.security.token.TokenLayout;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.ZkUnreachableException;
import io.regent.zk.client.ZooKeeperSession;
import io.regent.zk.store.SharedStore;
import io.regent.zk.store.ZnodeLayout;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.resource.ResourcePattern;

/** Opens the stores of ACLs and delegation tokens. Stateless; the calls block. */
public final class SharedStores {
    private SharedStores() {}

    /**
     * The store of the built-in authorizer, in the ensemble that {@code authorizer.zookeeper.*} names, or else in the
     * cluster's.
     *
     * @throws StartupException if ZooKeeper cannot be reached
     */
    public static SharedStore<ResourcePattern, Set<AccessControlEntry>> ofAcls(Map<String, String> settings) {
        Map<String, String> own = AuthorizerKeys.withOwnZooKeeper(settings);
        try {
            return open("ACLs", new AclLayout(), BrokerConfig.fromMap(own));
        } catch (ConfigException e) {
            throw new StartupException("the keys authorizer.zookeeper.* are invalid: " + e.getMessage());
        }
    }

    /** @throws StartupException if ZooKeeper cannot be reached */
    public static SharedStore<String, Token> ofTokens(BrokerConfig config) {
        return open("tokens", new TokenLayout(), config);
    }

    private static <K, V> SharedStore<K, V> open(String contents, ZnodeLayout<K, V> layout, BrokerConfig config) {
        ZkSettings settings = ClusterConnection.withClusterAcls(config, ClusterConnection.settings(config));
        ZooKeeperSession session = new ZooKeeperSession(settings, "of-" + contents.toLowerCase(Locale.ROOT));
        try {
            session.connect();
        } catch (ZkUnreachableException e) {
            throw new StartupException("cannot load the " + contents + " from ZooKeeper: " + e.getMessage());
        }
        return new SharedStore<>(contents, layout, session, session::close);
    }
}
