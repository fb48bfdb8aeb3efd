package io.regent.broker.log.directory;

import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Is notified of log directories that went offline, each once, on the log manager's thread for failures; it must not
 * block for long. A directory that failed while the broker started is reported as soon as the start has gone through
 * the others.
 */
@FunctionalInterface
public interface LogDirFailureListener {
    /**
     * A directory failed; its logs have left the manager already.
     *
     * @param logDir its absolute path
     * @param lost the partitions that were in it
     */
    void logDirFailed(String logDir, Set<TopicPartition> lost);

    /** The directory of the last {@link #logDirFailed} was the last one: this broker can store nothing any more. */
    default void noLogDirLeft() {}
}
