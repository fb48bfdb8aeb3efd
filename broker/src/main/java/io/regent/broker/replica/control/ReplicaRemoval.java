package io.regent.broker.replica.control;

import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.replica.DelayedOperations;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.PartitionRegistry;
import io.regent.broker.replica.TopicTraffic;
import io.regent.broker.replica.fetcher.ReplicaFetchers;
import java.io.File;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes replicas that do not belong to this broker any more. Called by {@link ControlRequestProcessor}, one at a
 * time, which decides which they are.
 */
record ReplicaRemoval(
        LogManager logs,
        DelayedOperations operations,
        TopicTraffic traffic,
        PartitionRegistry partitions,
        HighWatermarkCheckpoints watermarks,
        ReplicaFetchers fetchers,
        TieredReplicas tiered,
        MissingLogs missing,
        LeadershipListeners listeners) {
    private static final Logger LOG = LoggerFactory.getLogger("state.change.logger");

    /** Stops leading or following the partition. Its log stays. */
    void forget(TopicPartition topicPartition) {
        partitions.remove(topicPartition).ifPresent(Partition::delete);
        watermarks.forget(topicPartition);
        tiered.forget(topicPartition);
        missing.forget(topicPartition);
    }

    /** Completes requests that wait on a partition that is not led here any more, and notifies listeners. */
    void resigned(TopicPartition topicPartition, OptionalInt leaderEpoch) {
        operations.checkAndCompleteAll(topicPartition);
        listeners.resigned(topicPartition, leaderEpoch);
    }

    /** @return the errors of those that could not be deleted: a disk that fails affects only its own logs */
    Map<TopicPartition, Errors> deleteLogs(List<TopicPartition> deleted) {
        Map<TopicPartition, Errors> errors = new HashMap<>();
        Map<Optional<String>, List<TopicPartition>> byDir = deleted.stream()
                .collect(Collectors.groupingBy(
                        partition -> logs.getLog(partition).map(PartitionLog::logDir)));
        byDir.forEach((dir, partitionsThere) -> {
            try {
                logs.deleteAsync(partitionsThere);
            } catch (RuntimeException e) {
                LOG.error("Failed to delete the logs of {} in {}", partitionsThere, dir.orElse("no directory"), e);
                partitionsThere.forEach(partition -> errors.put(partition, Errors.forException(e)));
            }
        });
        return errors;
    }

    /**
     * Renames a log that a deleted topic of the same name left, to make room for the new topic's. The log is kept: if
     * the topic got its new id by mistake, an operator can put it back.
     *
     * @throws org.apache.kafka.common.errors.KafkaStorageException when the disk fails
     */
    void setAside(TopicPartition topicPartition, Uuid formerId, Uuid newId) {
        fetchers.remove(List.of(topicPartition));
        forget(topicPartition);
        resigned(topicPartition, OptionalInt.empty());
        traffic.forget(topicPartition.topic());
        Optional<File> kept = logs.setAside(topicPartition);
        LOG.warn(
                "{} belongs to a new topic with id {}. The log of an earlier topic with the same name and id {}"
                        + " was set aside as {}; it can be deleted",
                topicPartition,
                newId,
                formerId,
                kept.map(File::getPath).orElse("nothing"));
    }
}
