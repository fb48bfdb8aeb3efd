package io.regent.broker.log;

import io.regent.broker.log.batch.UnexpectedAppendOffsetException;
import java.util.function.LongConsumer;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.log.LogAppendInfo;

/**
 * Appends records of another log with their offsets: of the leader's log, or of the same log in another directory.
 * Stateless; called by the one thread that copies into the log.
 */
public final class FollowerAppend {
    private FollowerAppend() {}

    /**
     * Appends records with the offsets and leader epochs that they have.
     *
     * @param newestEpoch the append stops before the first batch of a newer leader epoch
     * @param restartAt empties the log, so that it begins at the offset given
     * @throws UnexpectedAppendOffsetException when the records begin below the end of a log that is not empty
     */
    public static LogAppendInfo append(
            PartitionLog log, MemoryRecords records, int newestEpoch, LongConsumer restartAt) {
        try {
            return log.appendAsFollower(records, newestEpoch);
        } catch (UnexpectedAppendOffsetException e) {
            long end = log.logEndOffset();
            // The other log may start within a batch (DeleteRecords). An empty replica then begins at that batch.
            if (end != log.logStartOffset() || e.firstOffset() >= end || e.lastOffset() < end) {
                throw e;
            }
            restartAt.accept(e.firstOffset());
            return log.appendAsFollower(records, newestEpoch);
        }
    }
}
