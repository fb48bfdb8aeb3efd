package io.regent.it.random;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.PartitionStateZnode;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;

/** Reads leaders and ISRs from ZooKeeper, since the metadata of a broker may be stale. Any thread. */
final class StoredStates implements AutoCloseable {
    private final Supplier<ZooKeeperView> zooKeeper;
    private ZooKeeperView view;

    StoredStates(Supplier<ZooKeeperView> zooKeeper) {
        this.zooKeeper = zooKeeper;
    }

    /** Returns nothing if the partition has no state, or if ZooKeeper does not respond. */
    synchronized Optional<PartitionState> of(TopicPartition partition) throws InterruptedException, BadZnodeException {
        PartitionId id = new PartitionId(partition.topic(), partition.partition());
        try {
            if (view == null) {
                view = zooKeeper.get();
            }
            Stat stat = new Stat();
            byte[] data = view.client().getData(PartitionStateZnode.path(id), false, stat);
            return Optional.of(PartitionStateZnode.decode(id, data, stat.getVersion()));
        } catch (KeeperException | CommandFailure e) {
            close();
            return Optional.empty();
        }
    }

    /** Describes the partitions that a text names. A failure is part of the result, so that it hides no other. */
    String describeThoseIn(String text) throws InterruptedException {
        StringBuilder lines = new StringBuilder("The states in ZooKeeper:");
        for (TopicPartition partition : Topic.partitionsOf(List.of(Topic.values()))) {
            if (text.contains(partition.toString())) {
                lines.append("\n  ").append(partition).append(": ");
                try {
                    lines.append(of(partition).map(Object::toString).orElse("unknown"));
                } catch (BadZnodeException e) {
                    lines.append(e);
                }
            }
        }
        return lines.toString();
    }

    /** Names a partition that this broker leads. */
    Optional<String> ledBy(int broker) throws InterruptedException, BadZnodeException {
        for (TopicPartition partition : Topic.partitionsOf(Topic.LASTING)) {
            if (of(partition).filter(state -> state.leader() == broker).isPresent()) {
                return Optional.of(partition.toString());
            }
        }
        return Optional.empty();
    }

    /** Describes the first partition that lacks a leader or an in-sync replica. */
    Optional<String> unhealthy() throws InterruptedException, BadZnodeException {
        for (TopicPartition partition : Topic.partitionsOf(List.of(Topic.values()))) {
            Optional<PartitionState> state = of(partition);
            if (state.isEmpty()
                    || !state.get().hasLeader()
                    || state.get().isr().size() < Topic.of(partition).replicas()) {
                return Optional.of(partition + " has not recovered: "
                        + state.map(Object::toString).orElse("its state is unknown"));
            }
        }
        return Optional.empty();
    }

    @Override
    public synchronized void close() {
        if (view != null) {
            view.close();
            view = null;
        }
    }
}
