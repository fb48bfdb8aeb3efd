package io.regent.broker.cluster.join;

import io.regent.broker.cluster.StartupCalls;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.manager.LogManager;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.PartitionId;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.zookeeper.KeeperException.Code;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the return of a broker that an operator has abandoned. Its logs may have the only copy of records that the
 * cluster has given up. As a follower it would truncate them, and it would delete those of partitions that have moved.
 * So it sets its logs aside before it registers, and joins as an empty broker.
 */
public record AbandonedReturn(ZkSession session, int brokerId) {
    private static final Logger LOG = LoggerFactory.getLogger(AbandonedReturn.class);

    /** A write of the marks conflicts only if another write has succeeded. */
    private static final int MAX_CONFLICTS = 20;

    /**
     * If this broker is abandoned, sets its logs aside and then removes the mark. A log stays if the broker is still in
     * the partition's ISR, since nothing was written there without it. Blocks, and fails as {@link StartupCalls#await}.
     */
    public void setLogsAside(LogManager logs) {
        if (StartupCalls.await(RetriedCall.call(session, this::isAbandoned))) {
            List<TopicPartition> partitions =
                    logs.allLogs().stream().map(PartitionLog::topicPartition).toList();
            List<String> paths = partitions.stream()
                    .map(each -> PartitionStateZnode.path(each.topic(), each.partition()))
                    .toList();
            List<Optional<Znode>> states = StartupCalls.await(RetriedCall.call(
                    session,
                    handle -> Calls.readAll(handle, paths, session.settings().maxInFlight())));
            for (int i = 0; i < partitions.size(); i++) {
                if (!mayBeInIsr(partitions.get(i), states.get(i))) {
                    setAside(partitions.get(i), logs);
                }
            }
            removeMark();
        }
    }

    private static void setAside(TopicPartition partition, LogManager logs) {
        logs.setAside(partition)
                .ifPresent(dir -> LOG.warn(
                        "This broker was abandoned, so its log of {} was set aside as {}. It may have records that the"
                                + " cluster lacks; delete it when you do not need them",
                        partition,
                        dir));
    }

    private boolean mayBeInIsr(TopicPartition partition, Optional<Znode> state) {
        try {
            return state.isPresent()
                    && PartitionStateZnode.decode(
                                    new PartitionId(partition.topic(), partition.partition()),
                                    state.get().data(),
                                    state.get().version())
                            .isr()
                            .contains(brokerId);
        } catch (BadZnodeException reportedByController) {
            return true;
        }
    }

    /** A mark that stays lapses when Regent's controller sees this broker. */
    private void removeMark() {
        OperationZnodes znodes = new OperationZnodes(session);
        boolean isRemoved = false;
        for (int attempt = 0; attempt < MAX_CONFLICTS && !isRemoved; attempt++) {
            OperationZnodes.Stored stored = StartupCalls.await(znodes.read());
            isRemoved =
                    StartupCalls.await(znodes.setMarks(stored, stored.marks().withoutAbandoned(brokerId)));
        }
    }

    /**
     * Decides whether this process may register again after it has lost its registration. One that was abandoned
     * meanwhile has its logs in use, so it must start again.
     *
     * @param fail gets the reason why the node must stop
     */
    public CompletableFuture<Boolean> mayRegisterAgain(ZkHandle handle, Consumer<String> fail) {
        return isAbandoned(handle).thenApply(isAbandoned -> {
            if (isAbandoned) {
                fail.accept("broker " + brokerId + " was abandoned while it was not registered. At its next start it"
                        + " sets its logs aside, and joins the cluster as an empty broker");
            }
            return !isAbandoned;
        });
    }

    /** A broker does not need the marks for its work, so it also runs if it may not read them. */
    private CompletableFuture<Boolean> isAbandoned(ZkHandle handle) {
        return OperationZnodes.readOnce(handle)
                .thenApply(
                        stored -> Optional.ofNullable(stored.marks().abandoned().get(brokerId))
                                .filter(mark -> !mark.isSuperseded(brokerId, stored.known()))
                                .isPresent())
                .exceptionallyCompose(thrown ->
                        Errors.maybeUnwrapException(thrown) instanceof ZkFailure failure && failure.is(Code.NOAUTH)
                                ? CompletableFuture.completedFuture(false)
                                : CompletableFuture.failedFuture(thrown));
    }
}
