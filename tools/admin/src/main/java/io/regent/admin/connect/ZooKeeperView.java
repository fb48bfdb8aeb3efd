package io.regent.admin.connect;

import io.regent.admin.common.CommandFailure;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.zk.client.Curators;
import io.regent.zk.client.ZkRefusedException;
import io.regent.zk.client.ZkSecurity;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.kafka.common.config.ConfigException;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/**
 * Reads the active controller, partition leaders and broker registrations from ZooKeeper.
 *
 * <p>Any thread; every call is bounded by the timeout given to {@link #connect}. Writes nothing.
 */
public final class ZooKeeperView implements AutoCloseable {
    private static final int SESSION_TIMEOUT_MS = 10_000;

    private final CuratorFramework curator;

    private ZooKeeperView(CuratorFramework curator) {
        this.curator = curator;
    }

    /** Secured as ZooKeeper's system properties and the JAAS file say. */
    public static ZooKeeperView connect(String connectString, int timeoutMs) {
        return connect(connectString, timeoutMs, security(Map.of()));
    }

    /** @throws CommandFailure if ZooKeeper does not respond in time, or the TLS handshake or the login fails */
    public static ZooKeeperView connect(String connectString, int timeoutMs, ZkSecurity security) {
        return new ZooKeeperView(open(connectString, SESSION_TIMEOUT_MS, timeoutMs, security));
    }

    /** {@link ZkSecurity#of} for commands: it reports errors as {@link CommandFailure}. */
    public static ZkSecurity security(Map<String, ?> config) {
        try {
            return ZkSecurity.of(config);
        } catch (ConfigException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }

    /** Secured as ZooKeeper's system properties and the JAAS file say. */
    public static CuratorFramework open(String connectString, int sessionTimeoutMs, int timeoutMs) {
        return open(connectString, sessionTimeoutMs, timeoutMs, security(Map.of()));
    }

    /** {@link Curators#connect} for commands: it reports errors as {@link CommandFailure}. */
    public static CuratorFramework open(
            String connectString, int sessionTimeoutMs, int timeoutMs, ZkSecurity security) {
        try {
            return Curators.connect(connectString, sessionTimeoutMs, timeoutMs, security);
        } catch (ZkRefusedException e) {
            throw new CommandFailure(e.getMessage(), e);
        } catch (TimeoutException e) {
            throw new CommandFailure(
                    "ZooKeeper at " + connectString + " did not respond within " + timeoutMs + " ms", e);
        } catch (IOException e) {
            throw new CommandFailure("cannot reach ZooKeeper at " + connectString + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("interrupted while connecting to ZooKeeper", e);
        }
    }

    /**
     * Makes a call of Curator, and reports its errors as {@link CommandFailure}.
     *
     * @param action completes "cannot ...", for example "read /controller"
     */
    public static <T> T call(String action, Callable<T> call) {
        try {
            return call.call();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("interrupted while trying to " + action + " in ZooKeeper", e);
        } catch (Exception e) {
            throw new CommandFailure("cannot " + action + " in ZooKeeper: " + e.getMessage(), e);
        }
    }

    /** The client, for callers that set watches. It is closed with this view. */
    public CuratorFramework curator() {
        return curator;
    }

    /** ZooKeeper's own client under {@link #curator}. */
    public ZooKeeper client() {
        return call("open a session", curator.getZookeeperClient()::getZooKeeper);
    }

    /** The broker in {@code /controller} with the epoch in {@code /controller_epoch}. */
    public ActiveController controller() {
        int epoch = controllerEpoch();
        while (true) {
            int read = epoch;
            ActiveController controller = read(
                    ControllerZnode.PATH,
                    bytes -> new ActiveController(ControllerZnode.decode(bytes).brokerId(), read),
                    ActiveController.NONE);
            epoch = controllerEpoch();
            // If the epoch changed, an election came between the reads: id and epoch may belong to different
            // controllers.
            if (epoch == read) {
                return controller;
            }
        }
    }

    private int controllerEpoch() {
        return read(ControllerEpochZnode.PATH, ControllerEpochZnode::decode, ActiveController.UNKNOWN_EPOCH);
    }

    /**
     * The leader of a partition, or {@link ActiveController#NO_BROKER} if it has none or that broker is not registered.
     *
     * @throws CommandFailure when the partition does not exist
     */
    public int leaderOf(String topic, int partition) {
        PartitionState state = stateOf(topic, partition);
        return brokers().contains(state.leader()) ? state.leader() : ActiveController.NO_BROKER;
    }

    /** @throws CommandFailure when the partition does not exist */
    public PartitionState stateOf(String topic, int partition) {
        PartitionId id = new PartitionId(topic, partition);
        PartitionState state = read(
                PartitionStateZnode.path(id), bytes -> PartitionStateZnode.decode(id, bytes, 0), PartitionState.NONE);
        if (!state.exists()) {
            throw new CommandFailure("there is no partition " + topic + "-" + partition);
        }
        return state;
    }

    /** The ids of the registered brokers. */
    public List<Integer> brokers() {
        return call("read /brokers/ids", () -> {
            try {
                return curator.getChildren().forPath("/brokers/ids").stream()
                        .map(Integer::valueOf)
                        .sorted()
                        .toList();
            } catch (KeeperException.NoNodeException e) {
                return List.of();
            }
        });
    }

    private interface Reader<T> {
        T from(byte[] bytes) throws BadZnodeException;
    }

    private <T> T read(String path, Reader<T> reader, T whenAbsent) {
        return call("read " + path, () -> {
            try {
                return reader.from(curator.getData().forPath(path));
            } catch (KeeperException.NoNodeException e) {
                return whenAbsent;
            }
        });
    }

    @Override
    public void close() {
        curator.close();
    }
}
