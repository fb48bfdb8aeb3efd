package io.regent.lab.bench.broker;

import io.regent.cli.common.CommandFailure;
import io.regent.cli.node.ZooKeeperConnection;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * A session of ZooKeeper's client that reports errors as {@link CommandFailure}.
 *
 * <p>Any thread.
 */
public final class ZooKeeperClient implements AutoCloseable {
    /**
     * The longest timeout that a server grants by default: the session of a simulated broker should only end when it is closed.
     */
    private static final int SESSION_TIMEOUT_MS = 40_000;

    /** For connecting, and for each call: far more than ZooKeeper needs. */
    private static final int TIMEOUT_MS = 30_000;

    private final ZooKeeper zooKeeper;

    private ZooKeeperClient(ZooKeeper zooKeeper) {
        this.zooKeeper = zooKeeper;
    }

    /** Connects, or fails after {@value #TIMEOUT_MS} ms. */
    public static ZooKeeperClient connect(String connect) {
        return new ZooKeeperClient(ZooKeeperConnection.open(connect, SESSION_TIMEOUT_MS, TIMEOUT_MS));
    }

    /** ZooKeeper's own client, for asynchronous calls. */
    public ZooKeeper client() {
        return zooKeeper;
    }

    /** Creates an ephemeral znode and returns its czxid. */
    public long createEphemeral(String path, byte[] data) {
        return call("create " + path, () -> {
            Stat stat = new Stat();
            zooKeeper.create(path, data, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL, stat);
            return stat.getCzxid();
        });
    }

    /** Creates a znode and its missing parents, unless it exists. */
    public void createPersistent(String path, byte[] data) {
        int slash = path.lastIndexOf('/');
        if (slash > 0) {
            createPersistent(path.substring(0, slash), null);
        }
        call("create " + path, () -> {
            if (zooKeeper.exists(path, false) == null) {
                zooKeeper.create(path, data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            return path;
        });
    }

    /** The data of a znode. */
    public byte[] read(String path, Stat stat) {
        return call("read " + path, () -> zooKeeper.getData(path, false, stat));
    }

    /** Adds a persistent recursive watch. */
    public void watch(String path, Watcher watcher) {
        call("watch " + path, () -> {
            zooKeeper.addWatch(path, watcher, AddWatchMode.PERSISTENT_RECURSIVE);
            return path;
        });
    }

    private interface Call<T> {
        T make() throws KeeperException, InterruptedException;
    }

    private static <T> T call(String what, Call<T> call) {
        try {
            return call.make();
        } catch (KeeperException e) {
            throw new CommandFailure("cannot " + what + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("interrupted while trying to " + what, e);
        }
    }

    @Override
    public void close() {
        ZooKeeperConnection.close(zooKeeper);
    }
}
