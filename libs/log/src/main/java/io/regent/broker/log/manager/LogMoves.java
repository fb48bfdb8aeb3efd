package io.regent.broker.log.manager;

import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.PreviousCopy;
import io.regent.broker.log.directory.LogDirectories;
import io.regent.broker.log.directory.LogDirectory;
import io.regent.broker.log.disk.FileShortage;
import java.util.Collection;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.LogDirNotFoundException;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves logs between the directories of this broker (KIP-113): begins a copy, abandons it, or puts it in its log's
 * place. Any thread may call it. It copies nothing itself: the caller repeats {@link FutureLog#copy} until the copy has
 * caught up.
 *
 * <p>A copy outlives a restart, and is found again by {@link #find}.
 *
 * <p>A move copies the log to Kafka's {@code topic-partition.id-future}, and compares leader epochs, since a truncation
 * may have preceded a restart. The log is renamed to {@code -delete} before the copy gets its name, so after a crash
 * that mark shows a complete copy. Kafka renames in the other order, finds two logs, and does not start. Without the
 * mark a copy never replaces its log, which may only be offline. To keep the mark reliable, a deletion renames the copy
 * first.
 *
 * <p>No move begins while a directory is offline, as that may hold a copy already. The cleaner treats a moved log as
 * dirty.
 */
public final class LogMoves {
    private static final Logger LOG = LoggerFactory.getLogger(LogMoves.class);

    private final LogManager manager;
    private final Object lock;
    private final LogDirectories directories;
    private final LogHousekeeping housekeeping;
    private final FutureLogs futures;
    private final LogPlacement placement;

    /** @param lock the log manager's lock, under which logs are added and removed */
    LogMoves(
            LogManager manager,
            Object lock,
            LogDirectories directories,
            LogHousekeeping housekeeping,
            FutureLogs futures,
            LogPlacement placement) {
        this.manager = manager;
        this.lock = lock;
        this.directories = directories;
        this.housekeeping = housekeeping;
        this.futures = futures;
        this.placement = placement;
    }

    /**
     * Chooses the directory of a log that does not exist yet.
     *
     * @throws LogDirNotFoundException when the directory is none of log.dirs
     * @throws KafkaStorageException when it is offline
     */
    public void prefer(TopicPartition topicPartition, String logDir) {
        requireLive(logDir);
        placement.prefer(topicPartition, logDir);
    }

    /**
     * Begins to move a log to another directory. A copy in a third directory is abandoned.
     *
     * @return the copy to be filled; empty when the log is already there
     * @throws LogDirNotFoundException when the directory is none of log.dirs
     * @throws KafkaStorageException when the destination is offline, or another directory that may already hold a copy
     *     is offline, or the log has a {@link PreviousCopy}
     * @throws ReplicaNotAvailableException when there is no such log
     * @throws org.apache.kafka.common.errors.InvalidTopicException when the topic's name is too long for a copy's
     *     directory name
     */
    public Optional<FutureLog> begin(TopicPartition topicPartition, String logDir) {
        synchronized (lock) {
            LogDirectory destination = requireLive(logDir);
            PartitionLog current = manager.getLog(topicPartition)
                    .orElseThrow(() -> new ReplicaNotAvailableException("This broker has no log of " + topicPartition));
            Optional<FutureLog> known = futures.find(topicPartition);
            if (known.isPresent() && known.get().log().logDir().equals(logDir)) {
                return known;
            }
            drop(topicPartition);
            if (current.logDir().equals(logDir)) {
                return Optional.empty();
            }
            if (directories.live().size() < manager.settings().logDirs().size()) {
                throw new KafkaStorageException(
                        "A future replica of " + topicPartition + " may be in an offline log directory");
            }
            if (current.previousCopy().check()) {
                throw new KafkaStorageException(
                        "A move of " + topicPartition + " would delete its subdirectory " + PreviousCopy.NAME);
            }
            housekeeping.forgetDeparted(topicPartition, logDir);
            return Optional.of(futures.create(current, destination, current.config()));
        }
    }

    private LogDirectory requireLive(String logDir) {
        var known = manager.settings().logDirs();
        if (known.stream().noneMatch(dir -> dir.getAbsolutePath().equals(logDir))) {
            throw new LogDirNotFoundException(logDir + " is not in log.dirs, which are " + known);
        }
        return directories
                .find(logDir)
                .orElseThrow(() -> new KafkaStorageException("Log directory " + logDir + " is offline"));
    }

    /** The copy of a partition's log that is under way. A copy of a former topic of the same name is abandoned. */
    public Optional<FutureLog> find(TopicPartition topicPartition) {
        Optional<FutureLog> copy = futures.find(topicPartition);
        Optional<Uuid> copiedId = copy.flatMap(found -> found.log().topicId());
        Optional<Uuid> wantedId = copiedId.flatMap(id -> manager.getLog(topicPartition))
                .flatMap(PartitionLog::topicId)
                .filter(id -> !id.equals(copiedId.get()));
        if (wantedId.isEmpty()) {
            return copy;
        }
        LOG.warn(
                "The future replica of {} has topic id {} instead of {}",
                topicPartition,
                copiedId.get(),
                wantedId.get());
        drop(topicPartition);
        return Optional.empty();
    }

    /** All copies under way. */
    public Collection<PartitionLog> copies() {
        return futures.logs();
    }

    /** Abandons a copy, if there is one. */
    void drop(TopicPartition topicPartition) {
        synchronized (lock) {
            futures.remove(topicPartition).ifPresent(copy -> {
                LOG.info("Abandoning the future replica of {} in {}", topicPartition, copy.logDir());
                try {
                    housekeeping.retireCopy(copy);
                    housekeeping.departed(copy);
                } catch (KafkaStorageException e) {
                    LOG.error(
                            "Failed to rename the future replica {} for deletion; its remaining files are unused",
                            copy,
                            e);
                }
            });
        }
    }

    /**
     * Copies the rest and puts the copy in its log's place. The caller holds the partition's lock, so that nothing else
     * changes the log meanwhile.
     *
     * @param maxBytes the limit on the remaining bytes to copy
     * @return the partition's new log; empty when there was more to copy, or the copy was abandoned
     * @throws KafkaStorageException when a disk fails
     */
    public Optional<PartitionLog> finish(FutureLog copy, int maxBytes) {
        TopicPartition topicPartition = copy.topicPartition();
        Optional<PartitionLog> former = manager.getLog(topicPartition);
        String destination = copy.log().logDir();
        if (former.isEmpty() || copy.copy(former.get(), maxBytes).step() != FutureLog.Step.CAUGHT_UP) {
            return Optional.empty();
        }
        synchronized (lock) {
            if (!manager.getLog(topicPartition).equals(former)
                    || !futures.find(topicPartition).equals(Optional.of(copy))) {
                return Optional.empty();
            }
            if (former.get().previousCopy().check()) {
                LOG.warn("A move of {} would delete its subdirectory {}", topicPartition, PreviousCopy.NAME);
                drop(topicPartition);
                return Optional.empty();
            }
            copy.inherit(former.get());
            if (copy.log().savedLogStartOffset() < former.get().savedLogStartOffset()) {
                // Otherwise a crash after the move would bring deleted records back.
                housekeeping.checkpointLogStarts(destination);
            }
            housekeeping.requireCheckpoints(destination);
            copy.log().store().status().onDisk("finishing a move", FileShortage::probe);
            housekeeping.replace(former.get(), copy.log());
            futures.remove(topicPartition);
            manager.replace(copy.log());
        }
        // Rewrite the old directory's checkpoints, so that the log finds no stale offsets if it ever moves back.
        housekeeping.departed(former.get());
        LOG.info("Moved {} from {} to {}", topicPartition, former.get().logDir(), destination);
        return Optional.of(copy.log());
    }
}
