package io.regent.controller.zk.registry;

import io.regent.controller.zk.client.Curators;
import io.regent.controller.zk.client.ZkFailure;
import io.regent.controller.zk.client.ZkSecurity;
import io.regent.controller.zk.client.ZkSettings;
import io.regent.controller.zk.client.ZkUnreachableException;
import io.regent.metadata.znode.SilenceZnodes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives {@code /regent} and all below it the brokers' ACL, when a node starts with {@code zookeeper.set.acl=true}. These znodes may
 * be older than that setting, and Kafka's migration tool does not know them. Uses a short session of its own.
 */
public final class OwnZnodes {

    private static final Logger LOG = LoggerFactory.getLogger(OwnZnodes.class);

    private static final String ROOT = "/regent";

    /** Kafka's znodes through which others could replace the controller, remove a registration, or grant themselves access. */
    private static final List<String> KAFKA_PATHS = List.of(
            "/", "/admin", "/brokers/ids", "/brokers/topics", "/config/users", "/controller_epoch", "/kafka-acl");

    private final CuratorFramework curator;
    private final ZkSecurity security;

    private OwnZnodes(CuratorFramework curator, ZkSecurity security) {
        this.curator = curator;
        this.security = security;
    }

    /**
     * Secures the znodes, and warns if Kafka's are still open. Blocks.
     *
     * @throws IllegalStateException if one belongs to another identity
     * @throws ZkUnreachableException when ZooKeeper does not respond in time
     */
    public static void secure(ZkSettings settings) {
        try (CuratorFramework curator = Curators.connect(
                settings.connect(), settings.sessionTimeoutMs(), settings.connectionTimeoutMs(), settings.security())) {
            OwnZnodes znodes = new OwnZnodes(curator, settings.security());
            znodes.secureAll();
            znodes.warnOfOpenPaths();
        } catch (KeeperException.NoAuthException | KeeperException.NoChildrenForEphemeralsException e) {
            throw new IllegalStateException(ZkSecurity.SET_ACL + "=true, but the znode " + e.getPath()
                    + " is under the control of another identity. Give this node the same ZooKeeper login as the other"
                    + " brokers. If they did not create it, delete it as ZooKeeper's super user");
        } catch (KeeperException e) {
            throw ZkUnreachableException.unusable(settings, new ZkFailure(e.code(), e.getPath()));
        } catch (TimeoutException e) {
            throw ZkUnreachableException.timedOut(settings);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ZkUnreachableException.timedOut(settings);
        } catch (Exception e) {
            throw ZkUnreachableException.unusable(settings, e);
        }
    }

    /** Secures each znode before it lists its children, so that nobody else can add one afterwards. */
    private void secureAll() throws Exception {
        createIfAbsent(ROOT);
        Set<ACL> before = aclOf(ROOT);
        // ZooKeeper replaces the creator in the ACL by this session's identities, which only it knows.
        setAcl(ROOT);
        Set<ACL> secure = aclOf(ROOT);
        // With a child, the root cannot be deleted by those who may write to its parent.
        createIfAbsent(SilenceZnodes.PARENT);
        if (!before.equals(secure) || !aclOf(SilenceZnodes.PARENT).equals(secure)) {
            setAcl(SilenceZnodes.PARENT);
            deleteReports();
            LOG.info("Restricting writes to {} and all below it to the brokers' ZooKeeper login", ROOT);
        }
        Deque<String> remaining = new ArrayDeque<>(children(ROOT));
        while (!remaining.isEmpty()) {
            String path = remaining.remove();
            try {
                if (!aclOf(path).equals(secure)) {
                    setAcl(path);
                }
                remaining.addAll(children(path));
            } catch (KeeperException.NoNodeException e) {
                LOG.debug("{} was deleted meanwhile", path);
            }
        }
    }

    /** Anybody may have written them. Each running node writes its own again. */
    private void deleteReports() throws Exception {
        for (String path : children(SilenceZnodes.PARENT)) {
            curator.delete().quietly().deletingChildrenIfNeeded().forPath(path);
        }
    }

    private void warnOfOpenPaths() throws Exception {
        List<String> open = new ArrayList<>();
        for (String path : KAFKA_PATHS) {
            try {
                if (aclOf(path).stream().anyMatch(OwnZnodes::letsAnyoneWrite)) {
                    open.add(path);
                }
            } catch (KeeperException.NoNodeException | KeeperException.NoAuthException e) {
                LOG.debug("{} is not open", path);
            }
        }
        if (!open.isEmpty()) {
            LOG.warn(
                    "{} is true, but anyone who reaches ZooKeeper can change {}. When all brokers have this setting, run"
                            + " Kafka's zookeeper-security-migration.sh --zookeeper.acl=secure",
                    ZkSecurity.SET_ACL,
                    open);
        }
    }

    private static boolean letsAnyoneWrite(ACL acl) {
        return acl.getId().equals(Ids.ANYONE_ID_UNSAFE) && (acl.getPerms() & ~Perms.READ) != 0;
    }

    private void createIfAbsent(String path) throws Exception {
        try {
            if (curator.checkExists().forPath(path) == null) {
                curator.create().forPath(path);
            }
        } catch (KeeperException.NodeExistsException e) {
            LOG.debug("Another node has created {}", path);
        }
    }

    private Set<ACL> aclOf(String path) throws Exception {
        return Set.copyOf(curator.getACL().forPath(path));
    }

    private void setAcl(String path) throws Exception {
        curator.setACL().withACL(security.acls(path)).forPath(path);
    }

    private List<String> children(String path) throws Exception {
        return curator.getChildren().forPath(path).stream()
                .map(name -> path + "/" + name)
                .toList();
    }
}
