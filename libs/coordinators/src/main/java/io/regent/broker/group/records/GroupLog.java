package io.regent.broker.group.records;

import io.regent.broker.group.metrics.RuntimeMetrics;
import io.regent.broker.group.port.OffsetsTopic;
import io.regent.broker.log.PartitionLog;
import io.regent.common.ExpiryClock;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.group.GroupCoordinatorRecordSerde;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.AbstractRecords;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/**
 * Appends records of groups to the log of their partition. Buffers are sized by the records, not by the log's limit.
 *
 * <p>Any thread may call it.
 */
public final class GroupLog {
    /** Deletions do not wait for followers: a group that reappears after a failover is deleted again, or expires. */
    private static final short NO_ACKS = 0;
    /** The sequence number of the coordinator's batches. The log checks only those of clients. */
    private static final int SEQUENCE_OF_COORDINATORS = 0;

    private final TopicPartition partition;
    private final int electedInEpoch;
    private final OffsetsTopic partitions;
    private final Compression compression;
    private final RuntimeMetrics metrics;
    private final ExpiryClock clock;
    private final GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();

    /** @param electedInEpoch see {@link OffsetsTopic#append} */
    public GroupLog(
            TopicPartition partition,
            int electedInEpoch,
            OffsetsTopic partitions,
            Compression compression,
            RuntimeMetrics metrics,
            ExpiryClock clock) {
        this.partition = partition;
        this.electedInEpoch = electedInEpoch;
        this.partitions = partitions;
        this.compression = compression;
        this.metrics = metrics;
        this.clock = clock;
    }

    /** Appends all records in one batch, or none, and returns the offset of the first record. */
    public long append(List<CoordinatorRecord> changes, short requiredAcks) {
        byte magic = config().recordVersion().value;
        MemoryRecords batch = batch(changes, records -> MemoryRecords.withRecords(magic, compression, records));
        return appendBatch(batch, requiredAcks, VerificationGuard.SENTINEL);
    }

    /**
     * Appends offsets that take effect when the transaction is committed, and returns the log offset of the first
     * record.
     */
    public long appendInTransaction(
            List<CoordinatorRecord> offsets, ProducerIdAndEpoch producer, VerificationGuard guard, short requiredAcks) {
        MemoryRecords batch = batch(
                offsets,
                records -> MemoryRecords.withTransactionalRecords(
                        compression, producer.producerId, producer.epoch, SEQUENCE_OF_COORDINATORS, records));
        return appendBatch(batch, requiredAcks, guard);
    }

    /** Offsets get their topic ids unless the log's format or its limits leave no room for headers. */
    private MemoryRecords batch(List<CoordinatorRecord> changes, Function<SimpleRecord[], MemoryRecords> builder) {
        LogConfig config = config();
        if (config.recordVersion().value >= RecordBatch.MAGIC_VALUE_V2) {
            MemoryRecords withIds =
                    builder.apply(records(changes, OffsetTopicIds::headersOf).toArray(SimpleRecord[]::new));
            if (withIds.sizeInBytes() <= Math.min(config.maxMessageSize(), config.segmentSize)) {
                return withIds;
            }
        }
        return builder.apply(records(changes).toArray(SimpleRecord[]::new));
    }

    /** Appends the marker that ends a transaction, and returns its offset. */
    public long appendMarker(ProducerIdAndEpoch producer, EndTransactionMarker marker, short requiredAcks) {
        return appendBatch(
                MemoryRecords.withEndTransactionMarker(clock.laterMs(), producer.producerId, producer.epoch, marker),
                requiredAcks,
                VerificationGuard.SENTINEL);
    }

    /**
     * Appends deletions, in several batches if the log's max.message.bytes requires it.
     *
     * @param written gets each deletion that is in the log, also if a later batch fails
     */
    public void appendDeletions(List<CoordinatorRecord> deletions, Consumer<CoordinatorRecord> written) {
        LogConfig config = config();
        byte magic = config.recordVersion().value;
        List<SimpleRecord> records = records(deletions);
        int start = 0;
        while (start < records.size()) {
            int end = endOfBatch(records, start, magic, config.maxMessageSize());
            SimpleRecord[] some = records.subList(start, end).toArray(SimpleRecord[]::new);
            appendBatch(MemoryRecords.withRecords(magic, compression, some), NO_ACKS, VerificationGuard.SENTINEL);
            deletions.subList(start, end).forEach(written);
            start = end;
        }
    }

    /** The index after the last record that fits into one batch with the one at {@code start}. */
    private int endOfBatch(List<SimpleRecord> records, int start, byte magic, int maxBytes) {
        long bytes = 0;
        for (int next = start; next < records.size(); next++) {
            bytes += AbstractRecords.estimateSizeInBytes(magic, compression.type(), List.of(records.get(next)));
            if (next > start && bytes > maxBytes) {
                return next;
            }
        }
        return records.size();
    }

    private long appendBatch(MemoryRecords batch, short requiredAcks, VerificationGuard guard) {
        long startMs = metrics.nowMs();
        long firstOffset = partitions.append(partition, electedInEpoch, batch, requiredAcks, guard);
        metrics.recordAppendSince(startMs);
        return firstOffset;
    }

    private List<SimpleRecord> records(List<CoordinatorRecord> changes) {
        return records(changes, change -> Record.EMPTY_HEADERS);
    }

    private List<SimpleRecord> records(List<CoordinatorRecord> changes, Function<CoordinatorRecord, Header[]> headers) {
        long nowMs = clock.laterMs();
        return changes.stream()
                .map(change -> new SimpleRecord(
                        nowMs,
                        serde.serializeKey(change),
                        serde.serializeValue(GroupRecords.readableByAll(change)),
                        headers.apply(change)))
                .toList();
    }

    private LogConfig config() {
        Optional<PartitionLog> log = partitions.leaderLog(partition);
        return log.orElseThrow(() -> new NotLeaderOrFollowerException(partition + " is not led by this broker"))
                .config();
    }
}
