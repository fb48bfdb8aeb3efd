package io.regent.lab.traffic.workload;

import io.regent.admin.common.Units;
import io.regent.lab.node.StoredLogs;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.RecordBatch;

/**
 * What each replica of a topic with a retention by size must hold. Immutable.
 *
 * @param acknowledged the number of records that were written to each partition
 */
record RetainedRecords(String topic, List<Long> acknowledged, long retentionBytes) {

    /** The last valid batches of a log that have no gap between them. */
    private record Tail(long startOffset, long endOffset, long bytes) {
        Tail followedBy(RecordBatch batch) {
            return batch.baseOffset() == endOffset
                    ? new Tail(startOffset, batch.nextOffset(), bytes + batch.sizeInBytes())
                    : new Tail(batch.baseOffset(), batch.nextOffset(), batch.sizeInBytes());
        }
    }

    /** Describes the first fault in the files of a broker, which may be deleting old segments meanwhile. */
    Optional<String> faultIn(Path logDir) {
        StoredLogs logs = new StoredLogs(logDir);
        Tail[] tails = new Tail[acknowledged.size()];
        Arrays.fill(tails, new Tail(0, 0, 0));
        logs.scan(topic, tails.length, (batch, partition) -> {
            if (batch.isValid()) {
                tails[partition] = tails[partition].followedBy(batch);
            }
        });
        for (int partition = 0; partition < tails.length; partition++) {
            Tail tail = tails[partition];
            if (tail.endOffset != acknowledged.get(partition)) {
                return Optional.of("partition " + partition + " ends after " + Units.count(tail.endOffset, "record")
                        + " instead of the " + Units.number(acknowledged.get(partition)) + " acknowledged");
            }
            boolean hasGap = tail.startOffset > logs.firstOffset(new TopicPartition(topic, partition));
            if (hasGap || (tail.startOffset > 0 && tail.bytes < retentionBytes)) {
                return Optional.of("partition " + partition + " has lost records before offset " + tail.startOffset);
            }
        }
        return Optional.empty();
    }
}
