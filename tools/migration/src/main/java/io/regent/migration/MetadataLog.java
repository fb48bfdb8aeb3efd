package io.regent.migration;

import com.google.common.collect.Iterables;
import io.regent.admin.disk.DurableFiles;
import io.regent.admin.disk.LogFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.apache.kafka.common.metadata.BrokerRegistrationChangeRecord;
import org.apache.kafka.common.metadata.MetadataRecordType;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.utils.ByteUtils;
import org.apache.kafka.metadata.BrokerRegistrationFencingChange;

/**
 * A node's KRaft metadata log, and what it tells of how far Kafka 4 has come.
 *
 * @param snapshot the file with which {@code apply} has begun it
 */
record MetadataLog(Path snapshot) {
    Path directory() {
        return snapshot.getParent();
    }

    /** Whether Kafka 4 has started on it. */
    boolean isUsed() throws IOException {
        return !Set.of(snapshot, DurableFiles.unfinished(snapshot)).containsAll(DurableFiles.list(directory()));
    }

    /**
     * Whether the controllers may have unfenced any broker, which they do when it has opened its logs. Kafka deletes
     * the first snapshot together with the beginning of the log, and then it can no longer be ruled out.
     */
    boolean mayHaveServed() throws IOException {
        if (!Files.exists(snapshot)) {
            return isUsed();
        }
        for (Path segment : LogFiles.segments(directory())) {
            FileRecords records = FileRecords.open(segment.toFile(), false);
            try {
                for (RecordBatch batch : records.batches()) {
                    if (!batch.isControlBatch() && Iterables.any(batch, record -> unfences(record.value()))) {
                        return true;
                    }
                }
            } finally {
                // A full close would flush and trim the file.
                records.closeHandlers();
            }
        }
        return false;
    }

    /** Reads the frame itself, since Kafka 3.9's classes cannot parse all records of Kafka 4. */
    private static boolean unfences(ByteBuffer record) {
        int unusedFrameVersion = ByteUtils.readUnsignedVarint(record);
        if (ByteUtils.readUnsignedVarint(record) != MetadataRecordType.BROKER_REGISTRATION_CHANGE_RECORD.id()) {
            return false;
        }
        // Later versions add only tagged fields, which the parser skips.
        short version = (short) Math.min(
                ByteUtils.readUnsignedVarint(record), BrokerRegistrationChangeRecord.HIGHEST_SUPPORTED_VERSION);
        return new BrokerRegistrationChangeRecord(new ByteBufferAccessor(record), version).fenced()
                == BrokerRegistrationFencingChange.UNFENCE.value();
    }

    /** The snapshot goes last, so that {@link #mayHaveServed} stays false after an interruption. */
    void delete() throws IOException {
        for (Path file : DurableFiles.list(directory())) {
            if (!file.equals(snapshot)) {
                DurableFiles.delete(file);
            }
        }
        DurableFiles.delete(snapshot);
        DurableFiles.delete(directory());
    }
}
