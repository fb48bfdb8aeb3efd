package io.regent.zk.cluster;

import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.ZkUnreachableException;
import java.util.List;
import java.util.Optional;

/** Lets a client protect its new znodes exactly if the cluster protects their place. Its methods block; any thread. */
public final class ClusterAcls {

    private ClusterAcls() {}

    /**
     * Returns the settings for creating Kafka's znodes. They are unchanged if there is no cluster yet.
     *
     * @throws ZkUnreachableException if ZooKeeper refuses, or does not respond in time
     */
    public static ZkSettings forKafkasZnodes(ZkSettings settings) {
        return following(settings, List.of(BrokerZnode.PARENT));
    }

    /**
     * The same for the znodes under {@code /regent}, which are protected earlier while a running cluster is being
     * secured.
     */
    public static ZkSettings forOwnZnodes(ZkSettings settings) {
        return following(settings, List.of(OwnZnodes.ROOT, BrokerZnode.PARENT));
    }

    /**
     * The same for credentials. They are also protected if the settings ask for it, or if their parent is protected.
     * Before the first broker has started, a login is enough, as with Kafka's tool.
     */
    public static ZkSettings forCredentials(ZkSettings settings) {
        if (settings.security().setsAcls() || !settings.security().hasIdentity()) {
            return settings;
        }
        return AclSession.call(settings, session -> {
            boolean isParentOpen =
                    session.isOpen(ConfigZnode.EntityType.USERS.parent()).orElse(true);
            boolean isClusterOpen = session.isOpen(BrokerZnode.PARENT)
                    .orElse(!settings.security().hasLogin());
            return settings.settingAcls(!isParentOpen || !isClusterOpen);
        });
    }

    /**
     * The first of the places that exists decides. A client without an identity can create nothing in a protected
     * place.
     */
    private static ZkSettings following(ZkSettings settings, List<String> places) {
        if (!settings.security().hasIdentity()) {
            return settings;
        }
        return AclSession.call(settings, session -> {
            for (String place : places) {
                Optional<Boolean> open = session.isOpen(place);
                if (open.isPresent()) {
                    return settings.settingAcls(!open.get());
                }
            }
            return settings;
        });
    }
}
