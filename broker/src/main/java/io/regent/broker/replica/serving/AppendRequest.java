package io.regent.broker.replica.serving;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.log.AppendOrigin;

/**
 * Records to append to partitions that this broker leads.
 *
 * @param requiredAcks 0, 1, or -1 for all of the ISR
 * @param timeoutMs how long to wait for the ISR
 * @param internalTopicsAllowed whether __consumer_offsets and __transaction_state may be written to
 * @param writes one for each partition
 */
public record AppendRequest(
        short requiredAcks,
        int timeoutMs,
        boolean internalTopicsAllowed,
        AppendOrigin origin,
        List<PartitionWrite> writes) {

    /** The marker that ends a transaction, for several partitions. */
    public static AppendRequest ofMarker(int timeoutMs, Map<TopicPartition, MemoryRecords> records) {
        List<PartitionWrite> writes = records.entrySet().stream()
                .map(entry -> new PartitionWrite(entry.getKey(), entry.getValue()))
                .toList();
        return new AppendRequest((short) -1, timeoutMs, true, AppendOrigin.COORDINATOR, writes);
    }

    /** A request on the same terms for one partition. */
    AppendRequest only(PartitionWrite write) {
        return new AppendRequest(requiredAcks, timeoutMs, internalTopicsAllowed, origin, List.of(write));
    }
}
