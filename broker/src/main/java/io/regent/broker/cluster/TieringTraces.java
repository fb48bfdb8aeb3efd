package io.regent.broker.cluster;

import com.google.common.base.Strings;
import io.regent.broker.log.directory.OffsetCheckpointFile;
import io.regent.broker.log.files.CheckedLines;
import io.regent.broker.log.files.LogDirNames;
import io.regent.metadata.TieredTopics;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.server.log.remote.storage.RemoteLogManagerConfig;
import org.apache.kafka.storage.internals.log.LogFileUtils;

/**
 * Finds what tiered storage leaves behind. Kafka 3.0 to 3.5 store {@link TieredTopics#KEY} although they have no tiered
 * storage, so that key counts only together with one of these traces. Stateless; any thread.
 *
 * <p>A log's recorded start that cannot be read counts as a trace too. A plug-in may keep its index outside
 * {@code __remote_log_metadata}, so the controller ignores the key only while a Regent broker is in an ISR of the
 * topic. With such a plug-in, a broker on new disks sees no trace but {@code remote.log.storage.manager.class.name} in
 * its file, and without that key it only warns.
 */
public final class TieringTraces {
    private TieringTraces() {}

    /**
     * Whether the cluster has the topic of remote segments, or the node's file names a remote store. The latter also
     * covers a plug-in that keeps its index elsewhere.
     */
    public static boolean inCluster(AbstractConfig config, boolean hasMetadataTopic) {
        return hasMetadataTopic
                || !Strings.isNullOrEmpty(
                        config.getString(RemoteLogManagerConfig.REMOTE_STORAGE_MANAGER_CLASS_NAME_PROP));
    }

    /**
     * Whether one of these logs may start before its first local segment. Kafka records the start of every tiered log.
     * It reads the directory, and opens no log.
     */
    public static boolean inLogs(Path logDir, Set<TopicPartition> logs) {
        if (logs.isEmpty()) {
            return false;
        }
        try {
            Map<TopicPartition, Long> starts =
                    OffsetCheckpointFile.readIfExists(logDir.toFile(), OffsetCheckpointFile.LOG_START);
            // Regent offloads nothing. Its starts are behind after a crash that follows the deletion of a segment.
            if (starts.isEmpty()
                    || CheckedLines.existIn(
                            logDir.resolve(OffsetCheckpointFile.LOG_START).toFile())) {
                return false;
            }
            return logs.stream()
                    .filter(starts::containsKey)
                    .anyMatch(log ->
                            !hasSegmentUpTo(logDir.resolve(LogDirNames.of(log)).toFile(), starts.get(log)));
        } catch (IOException unknown) {
            return true;
        }
    }

    private static boolean hasSegmentUpTo(File log, long offset) {
        // The names of segments have a fixed width, so they sort as their base offsets do.
        String last = LogFileUtils.logFile(log, offset).getName();
        return Stream.ofNullable(log.list())
                .flatMap(Stream::of)
                .anyMatch(name -> name.endsWith(LogFileUtils.LOG_FILE_SUFFIX) && name.compareTo(last) <= 0);
    }
}
