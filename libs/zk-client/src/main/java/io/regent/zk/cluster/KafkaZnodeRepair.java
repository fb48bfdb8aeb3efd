package io.regent.zk.cluster;

import com.google.common.collect.Iterables;
import io.regent.metadata.Assignment;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.TopicZnode;
import io.regent.zk.client.ZkSecurity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.curator.utils.ZKPaths;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.ACL;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives those of Kafka's znodes that anyone can change the ACL of their path, as Kafka's migration tool does.
 *
 * <p>That would lock out a broker without the login. So it happens only if every other broker that holds a replica is
 * running, and every registration shows an identity of this node, which is so when the last broker of a rolling restart
 * starts. A controller-only node only warns, since a cluster must be able to try one out and remain as it was.
 *
 * <p>A tree is searched only if its root is open, and the root is repaired last. An ordinary start therefore reads few
 * ACLs, and the next start continues an interrupted repair.
 */
final class KafkaZnodeRepair {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaZnodeRepair.class);

    private static final String REMEDY =
            "When all brokers run with ACLs and the same login, restart a Regent broker, or run: regent znodes secure";

    private final AclSession session;
    private final OptionalInt brokerId;

    /** @param brokerId empty on a controller-only node */
    KafkaZnodeRepair(AclSession session, OptionalInt brokerId) {
        this.session = session;
        this.brokerId = brokerId;
    }

    /**
     * A repair that fails is only logged, since the node works without it.
     *
     * @param secure the ACL that ZooKeeper stores for this node's znodes
     */
    void run(Set<ACL> secure) throws Exception {
        try {
            List<String> open = openRoots();
            Optional<String> obstacle = obstacle(secure, !open.isEmpty());
            if (obstacle.isEmpty()) {
                repairAll(open);
            } else if (!open.isEmpty()) {
                LOG.warn(
                        "{} is true, but anyone who reaches ZooKeeper can change {}. This node leaves them open, since {}. {}",
                        ZkSecurity.SET_ACL,
                        open,
                        obstacle.get(),
                        REMEDY);
            }
        } catch (KeeperException | ExecutionException | BadZnodeException e) {
            LOG.warn("Cannot check and protect Kafka's znodes: {}. {}", e.getMessage(), REMEDY);
        }
    }

    private void repairAll(List<String> open) throws Exception {
        for (String root : open) {
            LOG.info("Restricting writes to {} and Kafka's znodes below it to the brokers' ZooKeeper login", root);
            List<String> foreign = session.foreignChildren(root);
            if (!foreign.isEmpty()) {
                LOG.warn(
                        "Other applications keep the ACLs of {}, but now need the brokers' ZooKeeper login to create or delete children of {}",
                        foreign,
                        root);
            }
            session.visitBelow(root, this::repair);
            repair(root);
        }
        // A credential that anyone can replace is worth a search at each start.
        session.visitBelow(ConfigZnode.EntityType.USERS.parent(), this::repair);
        if (!session.settings().chroot().isEmpty()) {
            repair("/");
        } else if (session.isOpen("/").orElse(false)) {
            LOG.warn(
                    "Anyone who reaches ZooKeeper can delete /controller, since / is open. Other applications may use /, so this node leaves it open. To protect it, run: regent znodes secure");
        }
    }

    private List<String> openRoots() throws Exception {
        List<String> open = new ArrayList<>();
        // A tool may have protected /config before brokers that set no ACLs created its children.
        for (String root : Iterables.concat(session.knownChildren(ConfigZnode.ROOT), KnownZnodes.KAFKAS_ROOTS)) {
            if (session.isOpen(root).orElse(false)) {
                open.add(root);
            }
        }
        return open;
    }

    /** Why this node must not repair. Without open roots, a stopped broker needs the login already. */
    private Optional<String> obstacle(Set<ACL> secure, boolean hasOpenRoots) throws Exception {
        if (brokerId.isEmpty()) {
            return Optional.of("it is a controller-only node");
        }
        SortedSet<Integer> unproven = hasOpenRoots ? brokersWithReplicas(session) : new TreeSet<>();
        for (String registration : session.children(BrokerZnode.PARENT)) {
            int id = BrokerZnode.brokerId(ZKPaths.getNodeFromPath(registration));
            if (session.sharesIdentity(registration, secure)) {
                unproven.remove(id);
            } else {
                unproven.add(id);
            }
        }
        unproven.remove(brokerId.getAsInt());
        return unproven.isEmpty()
                ? Optional.empty()
                : Optional.of("the brokers " + unproven + " are stopped, set no ACLs, or have another login");
    }

    static SortedSet<Integer> brokersWithReplicas(AclSession session) throws Exception {
        SortedSet<Integer> brokers = new TreeSet<>();
        for (String topic : session.children(TopicZnode.PARENT)) {
            try {
                byte[] data = session.curator().getData().forPath(topic);
                for (Assignment assignment :
                        TopicZnode.decode(ZKPaths.getNodeFromPath(topic), data).assignments()) {
                    brokers.addAll(assignment.replicas().toList());
                }
            } catch (KeeperException.NoNodeException e) {
                LOG.debug("{} was deleted meanwhile", topic);
            }
        }
        return brokers;
    }

    /** An ACL that is not open stays, since an operator may have added other identities to it. */
    private void repair(String path) throws Exception {
        try {
            if (session.isOpen(path).orElse(false)) {
                session.setAcl(path);
            }
        } catch (KeeperException.NoNodeException e) {
            LOG.debug("{} was deleted meanwhile", path);
        } catch (KeeperException.NoAuthException e) {
            LOG.warn(
                    "Anyone can change the znode {}, and this node may not set its ACL. Set it as ZooKeeper's super user",
                    path);
        }
    }
}
