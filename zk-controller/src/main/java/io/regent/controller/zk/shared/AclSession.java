package io.regent.controller.zk.shared;

import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.ZkUnreachableException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;

/** Reads and sets the ACLs of znodes, over a short session of its own. Its methods block; any thread. */
record AclSession(CuratorFramework curator, ZkSettings settings) {

    /** @throws ZkUnreachableException if ZooKeeper refuses, or does not respond in time */
    static <T> T call(ZkSettings settings, ShortSession.Work<AclSession, T> work) {
        return ShortSession.call(settings, settings.connect(), curator -> work.run(new AclSession(curator, settings)));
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
