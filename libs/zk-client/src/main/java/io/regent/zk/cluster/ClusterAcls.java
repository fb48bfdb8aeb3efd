package io.regent.zk.cluster;

import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.ZkUnreachableException;
import io.regent.zk.client.ZnodeAcls;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/**
 * Lets a client protect its new znodes exactly if the cluster protects their place. A command may have another identity
 * than the brokers, such as ZooKeeper's super user, so its znodes get the owners of their place. Its methods block; any
 * thread.
 *
 * <p>A node that has a login but lacks the key {@code zookeeper.set.acl} follows the cluster in the same way. If the
 * cluster exists but no ACL shows the brokers' login, {@code regent user add} with {@code zookeeper.set.acl=true}
 * warns, and protects a new credential for its own login.
 */
public final class ClusterAcls {

    private ClusterAcls() {}

    /**
     * Returns the settings with which a node creates Kafka's znodes. If only the credentials are protected, it protects
     * only secrets.
     *
     * @throws ZkUnreachableException if ZooKeeper refuses, or does not respond in time
     */
    public static ZkSettings forKafkasZnodes(ZkSettings settings) {
        if (!settings.security().hasIdentity()) {
            return settings;
        }
        return AclSession.call(settings, session -> {
            Optional<Boolean> isClusterOpen = session.isOpen(BrokerZnode.PARENT);
            if (isClusterOpen.isPresent() && !isClusterOpen.get()) {
                return settings.settingAcls(true);
            }
            if (!session.isOpen(ConfigZnode.EntityType.USERS.parent()).orElse(true)) {
                return settings.with(settings.security().settingAcls(true).protectingOnlySecrets());
            }
            return isClusterOpen.isPresent() ? settings.settingAcls(false) : settings;
        });
    }

    /**
     * The same for a command and the znodes under {@code /regent}, which are protected earlier while a running cluster
     * is being secured.
     */
    public static ZkSettings forOwnZnodes(ZkSettings settings) {
        return following(settings, List.of(OwnZnodes.ROOT, BrokerZnode.PARENT, ClusterIdZnode.PATH));
    }

    /**
     * The same for credentials. They are also protected if the settings ask for it, or if their parent is protected.
     * Before the first broker has started, a login is enough, as with Kafka's tool. If no ACL shows the brokers' login,
     * they belong to this client.
     */
    public static ZkSettings forCredentials(ZkSettings settings) {
        ZkSecurity security = settings.security();
        if (!security.hasIdentity()) {
            return settings;
        }
        return AclSession.call(settings, session -> {
            String parent = ConfigZnode.EntityType.USERS.parent();
            if (!session.isOpen(parent).orElse(true)) {
                return ownedBy(entriesOf(parent, session), settings);
            }
            // After a restore without a backup, the cluster has an id before a broker has started.
            boolean isClusterOpen = session.isOpen(BrokerZnode.PARENT)
                    .orElse(session.isOpen(ClusterIdZnode.PATH).orElse(!security.hasLogin()));
            if (isClusterOpen && !security.setsAcls()) {
                return settings;
            }
            Set<Id> brokers = session.brokersLogin();
            // A notification that belongs to this client would be a foreign znode once the brokers set ACLs.
            return brokers.isEmpty() && session.isOpen(BrokerZnode.PARENT).orElse(false)
                    ? settings.with(security.protectingOnlySecrets())
                    : ownedBy(ZnodeAcls.ownedBy(brokers), settings);
        });
    }

    /**
     * Returns the identities that ZooKeeper gives this client, which it learns from an ephemeral znode under
     * {@code /cluster}. Empty if the client may not create that.
     */
    public static Optional<Set<Id>> identities(ZkSettings settings) {
        if (!settings.security().hasIdentity()) {
            return Optional.of(Set.of());
        }
        return AclSession.call(settings.settingAcls(true), session -> {
            try {
                return Optional.of(ZnodeAcls.writers(session.ownAcl()));
            } catch (KeeperException.InvalidACLException serverIgnoresTheIdentity) {
                return Optional.of(Set.of());
            } catch (KeeperException.NoAuthException e) {
                return Optional.empty();
            }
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
                    return open.get() ? settings.settingAcls(false) : ownedBy(entriesOf(place, session), settings);
                }
            }
            return settings;
        });
    }

    /** Whether anyone may read depends on a znode's path, and a digest whose hash ZooKeeper hides cannot be copied. */
    private static List<ACL> entriesOf(String place, AclSession session) throws Exception {
        return session.visibleAclOf(place).stream()
                .filter(entry -> !entry.getId().equals(Ids.ANYONE_ID_UNSAFE))
                .filter(entry -> !(entry.getId().getScheme().equals("digest")
                        && entry.getId().getId().endsWith(":x")))
                .toList();
    }

    private static ZkSettings ownedBy(List<ACL> owners, ZkSettings settings) {
        return owners.isEmpty()
                ? settings.settingAcls(true)
                : settings.with(settings.security().withOwners(owners));
    }
}
