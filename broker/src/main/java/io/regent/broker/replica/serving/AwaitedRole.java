package io.regent.broker.replica.serving;

import io.regent.broker.replica.DelayedOperation;
import io.regent.broker.replica.Partition;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * A produce request that came before the controller's LeaderAndIsr. The former leader names the new one to its clients
 * as soon as it knows it, and some are here first. If they were refused, they would pause for retry.backoff.ms.
 */
final class AwaitedRole extends DelayedOperation<Void> {
    /** As long as such a client would pause. */
    private static final long TIMEOUT_MS = 100;

    private final List<Partition> partitions;

    AwaitedRole(List<Partition> partitions) {
        super(TIMEOUT_MS);
        this.partitions = partitions;
    }

    @Override
    protected Collection<TopicPartition> watched() {
        return partitions.stream().map(Partition::topicPartition).toList();
    }

    @Override
    protected boolean isSatisfied() {
        return partitions.stream().noneMatch(Partition::awaitsRole);
    }

    @Override
    protected Void buildResult() {
        return null;
    }
}
