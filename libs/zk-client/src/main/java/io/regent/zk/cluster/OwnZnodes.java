package io.regent.zk.cluster;

import io.regent.metadata.znode.SilenceZnodes;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.ZkUnreachableException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.ACL;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives {@code /regent} and all below it the brokers' ACL, when a node starts with {@code zookeeper.set.acl=true}.
 * These znodes may be older than that setting, and Kafka's migration tool does not know them. Uses a short session of
 * its own.
 *
 * <p>It replaces any other ACL there, and deletes the reports of silent nodes if anyone could have written them. All
 * other data from before is trusted.
 */
public final class OwnZnodes {

    private static final Logger LOG = LoggerFactory.getLogger(OwnZnodes.class);

    static final String ROOT = "/regent";

    private final AclSession session;

    OwnZnodes(AclSession session) {
        this.session = session;
    }

    /**
     * Secures the znodes, and then Kafka's by {@link KafkaZnodeRepair}. Blocks.
     *
     * @param brokerId the configured {@code broker.id}; empty on a controller-only node
     * @throws IllegalStateException if one belongs to another identity
     * @throws ZkUnreachableException when ZooKeeper does not respond in time
     */
    public static void secure(ZkSettings settings, OptionalInt brokerId) {
        AclSession.call(settings, session -> {
            try {
                new OwnZnodes(session).secureAll();
                new KafkaZnodeRepair(session, brokerId).run(session.aclOf(ROOT));
                return null;
            } catch (KeeperException.NoAuthException | KeeperException.NoChildrenForEphemeralsException e) {
                throw new IllegalStateException(
                        ZkSecurity.SET_ACL + "=true, but the znode " + e.getPath()
                                + " is under the control of another identity. Give this node the same ZooKeeper login as the other"
                                + " brokers. If they did not create it, ZooKeeper's super user must give it to them, as \"regent check\" explains");
            }
        });
    }

    /** Secures each znode before it lists its children, so that nobody else can add one afterwards. */
    private void secureAll() throws Exception {
        createIfAbsent(ROOT);
        Set<ACL> before = session.aclOf(ROOT);
        // ZooKeeper replaces the creator in the ACL by this session's identities, which only it knows.
        session.setAcl(ROOT);
        Set<ACL> secure = session.aclOf(ROOT);
        // With a child, the root cannot be deleted by those who may write to its parent.
        createIfAbsent(SilenceZnodes.PARENT);
        if (!before.equals(secure) || !session.aclOf(SilenceZnodes.PARENT).equals(secure)) {
            session.setAcl(SilenceZnodes.PARENT);
            deleteReports();
            LOG.info("Restricting writes to {} and all below it to the brokers' ZooKeeper login", ROOT);
        }
        Deque<String> remaining = new ArrayDeque<>(session.children(ROOT));
        while (!remaining.isEmpty()) {
            String path = remaining.remove();
            try {
                if (!session.aclOf(path).equals(secure)) {
                    session.setAcl(path);
                }
                remaining.addAll(session.children(path));
            } catch (KeeperException.NoNodeException e) {
                LOG.debug("{} was deleted meanwhile", path);
            }
        }
    }

    /** Anybody may have written them. Each running node writes its own again. */
    void deleteReports() throws Exception {
        for (String path : session.children(SilenceZnodes.PARENT)) {
            session.curator().delete().quietly().deletingChildrenIfNeeded().forPath(path);
        }
    }

    private void createIfAbsent(String path) throws Exception {
        try {
            if (session.curator().checkExists().forPath(path) == null) {
                session.curator().create().forPath(path);
            }
        } catch (KeeperException.NodeExistsException e) {
            LOG.debug("Another node has created {}", path);
        }
    }
}
