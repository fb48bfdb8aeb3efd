package io.regent.lab.bench.broker;

import io.regent.admin.connect.ZooKeeperView;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** The ZooKeeper sessions of a benchmark. Errors are thrown as {@code CommandFailure}. Any thread. */
public final class Sessions {

    /**
     * The longest timeout that a server grants by default: a simulated broker's session should end only when it is
     * closed.
     */
    private static final int SESSION_TIMEOUT_MS = 40_000;

    /** For connecting, and for each call: far more than ZooKeeper needs. */
    private static final int TIMEOUT_MS = 30_000;

    private Sessions() {}

    public static CuratorFramework open(String connectString) {
        return ZooKeeperView.open(connectString, SESSION_TIMEOUT_MS, TIMEOUT_MS);
    }

    /** ZooKeeper's own client, for calls that must be exactly those of a controller. */
    public static ZooKeeper handle(CuratorFramework session) {
        return ZooKeeperView.call("open a session", session.getZookeeperClient()::getZooKeeper);
    }

    /** Creates an ephemeral znode and returns its czxid. */
    public static long createEphemeral(CuratorFramework session, String path, byte[] data) {
        Stat stat = new Stat();
        ZooKeeperView.call(
                "create " + path,
                () -> session.create()
                        .storingStatIn(stat)
                        .withMode(CreateMode.EPHEMERAL)
                        .forPath(path, data));
        return stat.getCzxid();
    }
}
