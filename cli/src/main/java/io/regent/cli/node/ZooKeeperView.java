package io.regent.cli.node;

import io.regent.cli.common.CommandFailure;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.metadata.znode.PartitionStateZnode;
import java.util.List;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/**
 * Reads the active controller, partition leaders and broker registrations from ZooKeeper.
 *
 * <p>Any thread; every call is bounded by the timeout given to {@link #connect}. Writes nothing.
 */
public final class ZooKeeperView implements AutoCloseable {
    private static final int SESSION_TIMEOUT_MS = 10_000;

    private final ZooKeeper zooKeeper;

    private ZooKeeperView(ZooKeeper zooKeeper) {
        this.zooKeeper = zooKeeper;
    }

    /**
     * Connects.
     *
     * @throws CommandFailure when ZooKeeper does not answer in time
     */
    public static ZooKeeperView connect(String connectString, int timeoutMs) {
        return new ZooKeeperView(ZooKeeperConnection.open(connectString, SESSION_TIMEOUT_MS, timeoutMs));
    }

    /** ZooKeeper's own client, for callers that set watches; closed with this view. */
    public ZooKeeper client() {
        return zooKeeper;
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
     * The leader of a partition, or {@link ActiveController#NO_BROKER}.
     *
     * @throws CommandFailure when the partition does not exist
     */
    public int leaderOf(String topic, int partition) {
        PartitionState state = stateOf(topic, partition);
        return state.hasLeader() ? state.leader() : ActiveController.NO_BROKER;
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
        try {
            return zooKeeper.getChildren("/brokers/ids", false).stream()
                    .map(Integer::valueOf)
                    .sorted()
                    .toList();
        } catch (KeeperException.NoNodeException e) {
            return List.of();
        } catch (KeeperException | NumberFormatException e) {
            throw new CommandFailure("cannot read /brokers/ids in ZooKeeper: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private interface Reader<T> {
        T from(byte[] bytes) throws BadZnodeException;
    }

    private <T> T read(String path, Reader<T> reader, T whenAbsent) {
        try {
            return reader.from(zooKeeper.getData(path, false, null));
        } catch (KeeperException.NoNodeException e) {
            return whenAbsent;
        } catch (BadZnodeException e) {
            throw new CommandFailure("ZooKeeper holds an unreadable znode: " + e.getMessage(), e);
        } catch (KeeperException e) {
            throw new CommandFailure("cannot read " + path + " in ZooKeeper: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static CommandFailure interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new CommandFailure("interrupted while reading from ZooKeeper", e);
    }

    @Override
    public void close() {
        ZooKeeperConnection.close(zooKeeper);
    }
}
