package io.regent.controller.zk.registry;

import com.google.common.base.Throwables;
import io.regent.controller.zk.client.Curators;
import io.regent.controller.zk.client.ZkFailure;
import io.regent.controller.zk.client.ZkSettings;
import io.regent.controller.zk.client.ZkUnreachableException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;

/** Reads and sets the ACLs of znodes, over a short session of its own. Its methods block; any thread. */
record AclSession(CuratorFramework curator, ZkSettings settings) {

    interface Work<T> {
        T run(AclSession session) throws Exception;
    }

    /** @throws ZkUnreachableException if ZooKeeper refuses, or does not respond in time */
    static <T> T call(ZkSettings settings, Work<T> work) {
        try (CuratorFramework curator = Curators.connect(
                settings.connect(), settings.sessionTimeoutMs(), settings.connectionTimeoutMs(), settings.security())) {
            return work.run(new AclSession(curator, settings));
        } catch (KeeperException e) {
            throw ZkUnreachableException.unusable(settings, new ZkFailure(e.code(), e.getPath()));
        } catch (TimeoutException e) {
            throw ZkUnreachableException.timedOut(settings);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ZkUnreachableException.timedOut(settings);
        } catch (Exception e) {
            Throwables.throwIfInstanceOf(e, IllegalStateException.class);
            throw ZkUnreachableException.unusable(settings, e);
        }
    }

    Set<ACL> aclOf(String path) throws Exception {
        return Set.copyOf(curator.getACL().forPath(path));
    }

    /** Whether anyone may change the znode; empty if it does not exist. */
    Optional<Boolean> isOpen(String path) throws Exception {
        try {
            return Optional.of(aclOf(path).stream().anyMatch(AclSession::letsAnyoneWrite));
        } catch (KeeperException.NoAuthException e) {
            return Optional.of(false);
        } catch (KeeperException.NoNodeException e) {
            return Optional.empty();
        }
    }

    private static boolean letsAnyoneWrite(ACL acl) {
        return acl.getId().equals(Ids.ANYONE_ID_UNSAFE) && (acl.getPerms() & ~Perms.READ) != 0;
    }

    /** Gives the znode the ACL of its path. */
    void setAcl(String path) throws Exception {
        curator.setACL().withACL(settings.security().acls(path)).forPath(path);
    }

    /** The paths of the children; none if the znode does not exist. */
    List<String> children(String path) throws Exception {
        try {
            return curator.getChildren().forPath(path).stream()
                    .map(name -> path + "/" + name)
                    .toList();
        } catch (KeeperException.NoNodeException e) {
            return List.of();
        }
    }
}
