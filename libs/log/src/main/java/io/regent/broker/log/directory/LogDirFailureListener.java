package io.regent.broker.log.directory;

import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Receives one notification for each log directory that goes offline. The listener runs on the log manager's failure
 * thread and must not block for long. A failure during startup is reported once the other directories are loaded.
 */
@FunctionalInterface
public interface LogDirFailureListener {
    /**
     * A directory failed; its logs have left the manager already. The scheduler also calls this for a single log that
     * has violated an invariant, whose directory stays online.
     *
     * @param logDir its absolute path
     * @param lost the partitions that are offline now
     */
    void logDirFailed(String logDir, Set<TopicPartition> lost);

    /**
     * Called after {@link #logDirFailed} if no online directory is left, so that this broker can no longer store
     * anything.
     */
    default void noLogDirLeft() {}
}
