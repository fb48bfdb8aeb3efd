package io.regent.admin.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.log.LogFileUtils;

/**
 * Where a log will end once its broker has recovered it. After a power cut the files can be longer than that.
 *
 * @param leaderEpoch of the last batch, or -1
 * @param largestTimestamp among the batches that were read, or -1
 */
record RecoveredEnd(long endOffset, int leaderEpoch, long largestTimestamp) {

    /**
     * Reads from the segment with the recovery point on, and verifies the checksums of the batches beyond that point.
     */
    static RecoveredEnd read(List<Path> segments, long recoveryPoint) throws IOException {
        RecoveredEnd tail = new RecoveredEnd(0, -1, -1);
        for (int i = 0; i < segments.size(); i++) {
            if (i + 1 < segments.size() && baseOffset(segments.get(i + 1)) <= recoveryPoint) {
                continue;
            }
            tail = new RecoveredEnd(baseOffset(segments.get(i)), tail.leaderEpoch, tail.largestTimestamp);
            FileRecords records = FileRecords.open(segments.get(i).toFile(), false);
            try {
                long validBytes = 0;
                for (RecordBatch batch : records.batches()) {
                    if (batch.lastOffset() >= recoveryPoint && !batch.isValid()) {
                        break;
                    }
                    tail = new RecoveredEnd(
                            batch.nextOffset(),
                            batch.partitionLeaderEpoch(),
                            Math.max(tail.largestTimestamp, batch.maxTimestamp()));
                    validBytes += batch.sizeInBytes();
                }
                if (validBytes < records.sizeInBytes()) {
                    return tail;
                }
            } catch (CorruptRecordException zerosOrGarbage) {
                return tail;
            } finally {
                // close() would trim the file.
                records.closeHandlers();
            }
        }
        return tail;
    }

    static long baseOffset(Path segment) {
        return LogFileUtils.offsetFromFile(segment.toFile());
    }
}
