package io.regent.broker.cluster.controller;

import io.regent.broker.log.directory.LogDirFailureListener;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Handles the failure of a log directory: notifies the controller, so that it elects other leaders, and stops a broker
 * without any log directory left.
 *
 * @param replicas stops serving the lost partitions
 * @param announce notifies the controller
 * @param end stops the broker
 */
public record LogDirFailureHandler(LogDirFailureListener replicas, Runnable announce, Runnable end)
        implements LogDirFailureListener {

    @Override
    public void logDirFailed(String logDir, Set<TopicPartition> lost) {
        try {
            replicas.logDirFailed(logDir, lost);
        } finally {
            announce.run();
        }
    }

    @Override
    public void noLogDirLeft() {
        end.run();
    }
}
