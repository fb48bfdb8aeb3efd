package io.regent.broker.cluster;

import io.regent.metadata.znode.LogDirEventZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ZkSession;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies the controller that a log directory of this broker has failed, as Kafka's brokers do. The controller then
 * sends the broker a LeaderAndIsr request, learns from the errors which replicas are offline, and elects other leaders.
 * The same exchange brings replicas back after a shortage.
 *
 * <p>Thread-safe; no call blocks. It retries as long as the node runs, since otherwise the partitions would have no
 * leader.
 */
public final class LogDirFailureNotifier {

    private static final Logger LOG = LoggerFactory.getLogger(LogDirFailureNotifier.class);

    private static final long RETRY_MS = 1_000;

    private final ZkSession session;
    private final int brokerId;

    public LogDirFailureNotifier(ZkSession session, int brokerId) {
        this.session = session;
        this.brokerId = brokerId;
    }

    /**
     * Creates the notification, and its parent if somebody has removed that. If the reply is lost, there may be two,
     * which does no harm.
     */
    public void announce() {
        var _ = RetriedCall.call(
                        session,
                        handle -> Calls.createMissing(handle, List.of(LogDirEventZnode.PARENT))
                                .thenCompose(_ -> handle.create(
                                        LogDirEventZnode.SEQUENCE_PATH,
                                        LogDirEventZnode.encode(brokerId),
                                        CreateMode.PERSISTENT_SEQUENTIAL)))
                .whenComplete((path, failure) -> {
                    if (failure == null) {
                        LOG.info("Notified the controller of a log directory event in {}", path);
                    } else {
                        LOG.warn(
                                "Cannot notify the controller of a log directory event; retrying: {}",
                                failure.getMessage());
                        session.thread().schedule(RETRY_MS, this::announce);
                    }
                });
    }
}
