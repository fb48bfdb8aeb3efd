package io.regent.cli.znodes;

import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.ZnodeAcls;
import io.regent.zk.cluster.ClusterAcls;
import java.io.IOException;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;

/** The shell's client. If {@code create} has no ACL argument, it protects the znode as the cluster protects its own. */
@SuppressWarnings("try") // ZooKeeper's close() may be interrupted.
final class ProtectingClient extends ZooKeeperAdmin {
    private final ZkSettings settings;

    ProtectingClient(ZkSettings settings, Watcher watcher, ZKClientConfig config) throws IOException {
        super(settings.connect(), settings.sessionTimeoutMs(), watcher, config);
        this.settings = settings;
    }

    @Override
    public String create(String path, byte[] data, List<ACL> acl, CreateMode mode)
            throws KeeperException, InterruptedException {
        return super.create(path, data, aclOf(path, acl), mode);
    }

    @Override
    public String create(String path, byte[] data, List<ACL> acl, CreateMode mode, Stat stat, long ttl)
            throws KeeperException, InterruptedException {
        return super.create(path, data, aclOf(path, acl), mode, stat, ttl);
    }

    private List<ACL> aclOf(String path, List<ACL> given) {
        return ZnodeAcls.isShellsDefault(given)
                ? ClusterAcls.forOwnZnodes(settings).security().acls(path)
                : given;
    }
}
