package io.regent.broker.assembly;

import io.regent.broker.BrokerConfig;
import io.regent.broker.cluster.ClusterConnection;
import io.regent.broker.cluster.InitialState;
import io.regent.broker.cluster.feed.ConfigFeeds;
import io.regent.broker.cluster.store.ZkConfigStore;
import io.regent.broker.config.ConfigStore;
import io.regent.broker.config.DynamicConfig;
import io.regent.broker.config.DynamicKeys;
import io.regent.broker.lifecycle.ShutdownStack;
import io.regent.zk.cluster.EntityConfigs;
import java.util.concurrent.ExecutorService;

/** A node's own settings, and its access to all settings that ZooKeeper stores. */
record Configuration(DynamicConfig dynamic, ConfigStore store, ConfigFeeds feeds) {

    static Configuration follow(
            BrokerConfig config, ShutdownStack parts, int brokerId, ClusterConnection cluster, InitialState initial) {
        ExecutorService changes = parts.startExecutor("config-changes");
        ConfigStore store = new ZkConfigStore(new EntityConfigs(cluster.session()), changes);
        DynamicConfig dynamic = new DynamicConfig(config, new DynamicKeys(BrokerConfig.definitions()), config::with);
        ConfigFeeds feeds = new ConfigFeeds(cluster, initial, changes);
        feeds.encryptPasswordsAgain(brokerId, dynamic.passwords(), store);
        feeds.brokerSettings(brokerId, dynamic);
        return new Configuration(dynamic, store, feeds);
    }

    /** Returns the node's configuration, including its dynamic values. */
    BrokerConfig current() {
        return (BrokerConfig) dynamic.layers().effective();
    }
}
