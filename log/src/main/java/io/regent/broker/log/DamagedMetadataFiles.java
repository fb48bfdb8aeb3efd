package io.regent.broker.log;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.storage.internals.checkpoint.LeaderEpochCheckpointFile;
import org.apache.kafka.storage.internals.checkpoint.PartitionMetadataFile;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a leader-epoch-checkpoint or partition.metadata that cannot be parsed, before the log is opened. Kafka's
 * classes would treat such a file as a disk failure, and take all other logs of the log directory offline. Both files
 * can be restored. Stateless.
 */
final class DamagedMetadataFiles {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedMetadataFiles.class);

    private DamagedMetadataFiles() {}

    /** @return whether the leader epochs are gone, and must be read from the records */
    static boolean dropUnreadableEpochs(File dir) throws IOException {
        return dropUnreadable(LeaderEpochCheckpointFile.newFile(dir), failures -> {
            try {
                new LeaderEpochCheckpointFile(LeaderEpochCheckpointFile.newFile(dir), failures).read();
            } catch (IOException e) {
                throw new KafkaStorageException(e);
            }
        });
    }

    /** Deletes an unreadable partition.metadata. That is safe because the controller sends the topic id again. */
    static void dropUnreadableTopicId(File dir) throws IOException {
        File file = PartitionMetadataFile.newFile(dir);
        dropUnreadable(file, failures -> new PartitionMetadataFile(file, failures).read());
    }

    private static boolean dropUnreadable(File file, Consumer<LogDirFailureChannel> reading) throws IOException {
        if (!file.exists()) {
            return false;
        }
        // An error in reading the file propagates to the caller.
        byte[] content = Files.readAllBytes(file.toPath());
        try {
            reading.accept(new LogDirFailureChannel(1));
            return false;
        } catch (RuntimeException e) {
            LOG.error("Cannot parse {} ({} bytes). Deleting it; the broker rebuilds it", file, content.length, e);
            Files.delete(file.toPath());
            return true;
        }
    }
}
