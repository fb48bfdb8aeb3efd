package io.regent.broker.replica.serving;

import io.regent.broker.replica.DelayedOperation;
import io.regent.broker.replica.Partition;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.MutableRecordBatch;
import org.apache.kafka.common.record.RecordBatch;

/**
 * A producer's batch that came before an earlier one. When leadership moves, the former leader refuses one batch after
 * the other, and the producer sends its next batch to the new leader before it has heard of all. If that one were
 * refused for its sequence number, the producer would pause for retry.backoff.ms. The result is whether the batch is
 * next in sequence now.
 */
final class EarlyBatch extends DelayedOperation<Boolean> {
    /** Far more than the earlier batch needs, and less than the pause. */
    private static final long TIMEOUT_MS = 50;

    private final Partition partition;
    private final MemoryRecords records;
    private final MutableRecordBatch batch;

    /** @param refused is copied, since the buffer of a request is used again once its handler has returned */
    EarlyBatch(Partition partition, MemoryRecords refused) {
        super(TIMEOUT_MS);
        this.partition = partition;
        this.records = MemoryRecords.readableRecords(
                ByteBuffer.allocate(refused.sizeInBytes()).put(refused.buffer()).flip());
        this.batch = records.batches().iterator().next();
    }

    MemoryRecords records() {
        return records;
    }

    @Override
    protected Collection<TopicPartition> watched() {
        return List.of(partition.topicPartition());
    }

    /** Whether this broker could append it if it had the earlier ones. */
    static boolean isEarly(Partition partition, RecordBatch batch) {
        return partition.isLeader()
                && partition.log().filter(log -> log.producers().misses(batch)).isPresent();
    }

    @Override
    protected boolean isSatisfied() {
        return !isEarly(partition, batch);
    }

    @Override
    protected Boolean buildResult() {
        return isSatisfied();
    }
}
