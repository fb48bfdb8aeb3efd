package io.regent.lab.bench;

import io.regent.admin.connect.ZooKeeperView;
import io.regent.lab.bench.broker.Sessions;
import io.regent.zk.client.ZnodeAcls;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.BadVersionException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher.WatcherType;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Sends a new ZooKeeper all kinds of requests that brokers and controllers send, many times, before anything is
 * measured. In a ZooKeeper that has served a cluster for days the JIT has compiled all of this code. In one that has
 * only been filled, it would compile the code for sessions, registrations and elections during the measurements.
 *
 * <p>One thread. Leaves no znode behind.
 *
 * @param connect the connect string for further sessions
 */
record ZooKeeperWarmUp(CuratorFramework client, String connect) {
    /** Each round has nine requests; HotSpot's C2 compiles a method after 5,000 calls. */
    private static final int ROUNDS = 1_000;

    /** Rounds between two new sessions, which are rarer than other requests and take longer. */
    private static final int ROUNDS_PER_SESSION = 50;

    private static final String ROOT = "/warm-up";
    private static final String NODE = ROOT + "/node";
    private static final int ANY_VERSION = -1;
    private static final byte[] DATA = new byte[100];

    void run() {
        ZooKeeperView.call("run the warm-up", () -> {
            client.create().forPath(ROOT, DATA);
            runRounds();
            return client.delete().forPath(ROOT);
        });
    }

    private void runRounds() throws KeeperException, InterruptedException {
        try (CuratorFramework session = Sessions.open(connect)) {
            ZooKeeper watcher = Sessions.handle(session);
            for (int round = 0; round < ROUNDS; round++) {
                if (round % ROUNDS_PER_SESSION == 0) {
                    openAndCloseSession();
                    watcher.addWatch(ROOT, event -> {}, AddWatchMode.PERSISTENT_RECURSIVE);
                    watcher.removeAllWatches(ROOT, WatcherType.Any, false);
                    watcher.addWatch(ROOT, event -> {}, AddWatchMode.PERSISTENT_RECURSIVE);
                }
                runTerm(Sessions.handle(client));
            }
        }
    }

    /** A broker's session, with its registration. */
    private void openAndCloseSession() {
        try (CuratorFramework broker = Sessions.open(connect)) {
            Sessions.createEphemeral(broker, NODE, DATA);
        }
    }

    /**
     * The requests of a controller's term: election, reads, a commit, a refused commit, and the deletion of
     * {@code /controller}.
     */
    private static void runTerm(ZooKeeper zooKeeper) throws KeeperException, InterruptedException {
        zooKeeper.multi(List.of(
                ZnodeAcls.create(NODE, DATA, CreateMode.EPHEMERAL),
                Op.setData(NODE, DATA, 0),
                Op.setData(ROOT, DATA, ANY_VERSION)));
        zooKeeper.sync(ROOT, (code, path, context) -> {}, null);
        zooKeeper.exists(NODE, true);
        zooKeeper.getData(NODE, true, null);
        zooKeeper.getChildren(ROOT, true);
        zooKeeper.getChildren(ROOT, false, new Stat());
        zooKeeper.multi(List.of(Op.getData(ROOT), Op.getData(NODE), Op.getChildren(ROOT)));
        zooKeeper.multi(List.of(Op.check(NODE, 1), Op.setData(NODE, DATA, 1), Op.setData(ROOT, DATA, ANY_VERSION)));
        try {
            zooKeeper.multi(List.of(Op.check(NODE, 1), Op.setData(ROOT, DATA, ANY_VERSION)));
        } catch (BadVersionException refused) {
            // Expected: this is the commit of a replaced controller.
        }
        zooKeeper.setData(NODE, DATA, 2);
        zooKeeper.multi(List.of(Op.check(ROOT, ANY_VERSION), Op.delete(NODE, ANY_VERSION)));
    }
}
