package io.regent.broker.group;

import io.regent.broker.log.LogScan;
import io.regent.broker.log.PartitionLog;
import java.io.IOException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.group.CoordinatorRecord;
import org.apache.kafka.coordinator.group.CoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.runtime.CoordinatorLoader.UnknownRecordTypeException;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the groups of a partition of {@code __consumer_offsets} by replaying its log. Used once, by one thread.
 *
 * <p>Unreadable records are skipped. Loading stops when this broker resigns from the partition.
 */
final class GroupRecordLoader {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRecordLoader.class);

    private final OffsetsTopic partitions;
    private final GroupPartition target;
    private final GroupCoordinatorShard groups;
    private final LogScan scan;
    private final CoordinatorRecordSerde serde = new CoordinatorRecordSerde();
    private long records;
    private long skipped;

    /** @param bufferBytes offsets.load.buffer.size */
    GroupRecordLoader(OffsetsTopic partitions, GroupPartition target, int bufferBytes) {
        this.partitions = partitions;
        this.target = target;
        this.groups = target.loading();
        this.scan = new LogScan(this::leaderLog, bufferBytes);
    }

    /**
     * Reads to the end of the log, which is looked up again before every read, as it may still grow.
     *
     * @return how many records were read
     * @throws NotLeaderOrFollowerException when this broker does not lead the partition any more
     */
    long load() throws IOException {
        MemoryRecords read = scan.next();
        while (!target.hasResigned() && read.sizeInBytes() > 0) {
            for (RecordBatch batch : read.batches()) {
                records += LogScan.forEachRecord(batch, entry -> replay(batch, entry));
            }
            read = scan.next();
        }
        if (skipped > 0) {
            LOG.warn("Skipped {} of {} records in {} because they are unreadable", skipped, records, target.id());
        }
        return records;
    }

    private PartitionLog leaderLog() {
        return partitions
                .leaderLog(target.id())
                .orElseThrow(() -> new NotLeaderOrFollowerException(
                        "Cannot load the groups of " + target.id() + ": this broker is not its leader"));
    }

    private void replay(RecordBatch batch, Record entry) {
        try {
            if (batch.isControlBatch()) {
                replayMarker(batch, ControlRecordType.parse(entry.key()));
            } else {
                CoordinatorRecord change = keepingOffsets(serde.deserialize(entry.key(), entry.value()));
                groups.replay(entry.offset(), batch.producerId(), batch.producerEpoch(), change);
                target.openTransactions().replay(batch.producerId(), change);
            }
        } catch (UnknownRecordTypeException newer) {
            // Written by a newer version.
            skipped++;
        } catch (RuntimeException unreadable) {
            if (skipped++ == 0) {
                LOG.warn(
                        "Failed to replay the record at offset {} of {}; skipping it",
                        entry.offset(),
                        target.id(),
                        unreadable);
            }
        }
    }

    /**
     * A group's tombstone does not delete its offsets, but the shard shows no offsets without a group. So a group that
     * still has some becomes one that never had members, as in Kafka's ZooKeeper mode.
     */
    private CoordinatorRecord keepingOffsets(CoordinatorRecord change) {
        if (change.value() == null
                && change.key().message() instanceof GroupMetadataKey key
                && target.hasOffsets(key.group())) {
            GroupMetadataValue withoutMembers =
                    new GroupMetadataValue().setProtocol(null).setLeader(null);
            return new CoordinatorRecord(
                    change.key(),
                    new ApiMessageAndVersion(withoutMembers, GroupMetadataValue.LOWEST_SUPPORTED_VERSION));
        }
        return change;
    }

    private void replayMarker(RecordBatch batch, ControlRecordType type) {
        if (type == ControlRecordType.COMMIT || type == ControlRecordType.ABORT) {
            TransactionResult outcome =
                    type == ControlRecordType.COMMIT ? TransactionResult.COMMIT : TransactionResult.ABORT;
            groups.replayEndTransactionMarker(batch.producerId(), batch.producerEpoch(), outcome);
            target.openTransactions().end(batch.producerId());
        }
    }
}
