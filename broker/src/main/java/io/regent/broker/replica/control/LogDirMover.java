package io.regent.broker.replica.control;

import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.disk.DiskFullException;
import io.regent.broker.log.disk.SpaceLevel;
import io.regent.broker.log.manager.FutureLog;
import io.regent.broker.log.manager.LogMoves;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.PartitionRegistry;
import io.regent.broker.replica.ReplicaSettings;
import io.regent.broker.replica.ReplicationThrottles;
import io.regent.common.HealthFinding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves replicas between the log directories of this broker (KIP-113): copies each partition's log, a chunk at a time
 * and all partitions in turn, on num.replica.alter.log.dirs.threads threads, until the copy has caught up and takes its
 * place.
 *
 * <p>Any thread may call it; nothing waits for a copy. It never holds up a partition's appends for more than one chunk.
 */
public final class LogDirMover implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirMover.class);

    /** The pause while copies are throttled, or nothing can be copied before the next append. */
    private static final long PAUSE_MS = 50;

    /** The delay before a retry after an error other than a disk error. */
    private static final long RETRY_MS = 1_000;

    /** Consecutive errors after which a copy stops, until it is requested again or the broker restarts. */
    private static final int MAX_FAILURES = 10;

    /** The most refused moves that one request logs. A million lines would delay the response by minutes. */
    private static final int MAX_LOGGED_REFUSALS = 1_000;

    private static final long CLOSE_TIMEOUT_MS = 10_000;

    private static final HealthFinding.Kind STOPPED = new HealthFinding.Kind(
            "disk-move-stopped",
            "broker {} has stopped moving a replica to another disk: {}; see \"regent disks list\"");

    private static final String FAILED =
            "the copy has failed, as the broker's log explains; repeat the move or cancel it";
    private static final String DAMAGED =
            "the replica has damaged records; the move continues once they are repaired, given up or deleted";

    /** Why a copy does not advance. */
    private record Stop(FutureLog copy, String reason) {}

    private final ReplicationThrottles throttles;
    private final PartitionRegistry partitions;
    private final LogMoves moves;
    private final int chunkBytes;
    private final ScheduledThreadPoolExecutor threads;
    private final Map<TopicPartition, FutureLog> running = new ConcurrentHashMap<>();
    private final Map<TopicPartition, Stop> stops = new ConcurrentHashMap<>();

    LogDirMover(
            ReplicaSettings settings, LogMoves moves, ReplicationThrottles throttles, PartitionRegistry partitions) {
        this.throttles = throttles;
        this.partitions = partitions;
        this.moves = moves;
        this.chunkBytes = settings.fetchers().maxBytes();
        this.threads = new ScheduledThreadPoolExecutor(
                settings.moves().threads(),
                Thread.ofPlatform()
                        .daemon()
                        .name("ReplicaAlterLogDirsThread-", 0)
                        .factory());
        threads.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /**
     * Moves logs to other directories of this broker, in the background. A log that is not here yet will be created
     * there.
     *
     * @param logDirs an absolute path for each partition, as in log.dirs
     * @param results gets the error of each partition
     */
    public void move(Map<TopicPartition, String> logDirs, BiConsumer<TopicPartition, Errors> results) {
        int refused = 0;
        for (Map.Entry<TopicPartition, String> move : logDirs.entrySet()) {
            try {
                begin(move.getKey(), move.getValue());
                results.accept(move.getKey(), Errors.NONE);
            } catch (ApiException e) {
                if (++refused <= MAX_LOGGED_REFUSALS) {
                    logRefusal(move.getKey(), move.getValue(), e);
                }
                results.accept(
                        move.getKey(),
                        e instanceof NotLeaderOrFollowerException
                                ? Errors.REPLICA_NOT_AVAILABLE
                                : Errors.forException(e));
            }
        }
        if (refused > MAX_LOGGED_REFUSALS) {
            LOG.info("{} further moves have not begun; the response has their errors", refused - MAX_LOGGED_REFUSALS);
        }
    }

    private void begin(TopicPartition topicPartition, String logDir) {
        Optional<Partition> here = partitions.find(topicPartition);
        if (here.isEmpty() || here.get().log().isEmpty()) {
            moves.prefer(topicPartition, logDir);
        }
        Partition partition = partitions.require(topicPartition);
        // Under its lock, so that a deletion finds the copy, or this finds the log deleted.
        Optional<FutureLog> copy = partition.underRead(() -> {
            if (partition.log().isEmpty()) {
                throw partition.notLeader();
            }
            return moves.begin(topicPartition, logDir);
        });
        copy.ifPresent(this::start);
    }

    private static void logRefusal(TopicPartition topicPartition, String logDir, ApiException cause) {
        if (cause instanceof NotLeaderOrFollowerException) {
            LOG.info("{} will be created in {} when it is assigned to this broker", topicPartition, logDir);
        } else {
            LOG.warn("Cannot move {} to {}: {}", topicPartition, logDir, cause.getMessage());
        }
    }

    /** Continues a copy that was found at start, now that the partition has its log. */
    void resume(TopicPartition topicPartition) {
        moves.find(topicPartition).ifPresent(this::start);
    }

    /** Returns the reason for each copy that still exists, but has failed or is held up by lasting damage. */
    public Map<TopicPartition, String> stopped() {
        stops.values().removeIf(stop -> !moves.copies().contains(stop.copy().log()));
        return stops.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().reason(), (earlier, later) -> later));
    }

    /** Returns a warning for each reason of {@link #stopped}. */
    public List<HealthFinding> warnings(int brokerId) {
        Map<String, List<String>> topics = new TreeMap<>();
        stopped()
                .forEach((partition, reason) -> topics.computeIfAbsent(reason, first -> new ArrayList<>())
                        .add(partition.topic()));
        return topics.keySet().stream()
                .map(reason -> STOPPED.of(brokerId, reason).withTopics(topics.get(reason)))
                .toList();
    }

    private void start(FutureLog copy) {
        if (running.put(copy.topicPartition(), copy) != copy) {
            stops.remove(copy.topicPartition());
            later(copy, 0, 0);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A step handles its own errors.
    private void later(FutureLog copy, long pauseMs, int failures) {
        if (!threads.isShutdown()) {
            threads.schedule(() -> step(copy, failures), pauseMs, TimeUnit.MILLISECONDS);
        }
    }

    private void step(FutureLog copy, int failures) {
        try {
            if (!isWanted(copy)) {
                end(copy);
            } else if (copy.log().space().is(SpaceLevel.TIGHT)) {
                later(copy, RETRY_MS, 0);
            } else if (throttles.holdsBackCopying()) {
                later(copy, PAUSE_MS, 0);
            } else {
                advance(copy, failures);
            }
        } catch (DiskFullException e) {
            later(copy, RETRY_MS, 0);
        } catch (KafkaStorageException e) {
            LOG.error(
                    "Aborting the move of {} to {} after a disk error",
                    copy.topicPartition(),
                    copy.log().logDir(),
                    e);
            giveUp(copy);
        } catch (Throwable e) {
            failed(copy, failures + 1, e);
        }
    }

    private boolean isWanted(FutureLog copy) {
        return moves.find(copy.topicPartition()).equals(Optional.of(copy));
    }

    private void end(FutureLog copy) {
        running.remove(copy.topicPartition(), copy);
    }

    private void failed(FutureLog copy, int failures, Throwable e) {
        LOG.error(
                "Failed to copy {} to {} ({} consecutive failures)",
                copy.topicPartition(),
                copy.log().logDir(),
                failures,
                e);
        if (failures < MAX_FAILURES) {
            later(copy, RETRY_MS, failures);
        } else {
            giveUp(copy);
        }
    }

    private void giveUp(FutureLog copy) {
        // In one step, so that a repeated request cannot start the copy in between.
        running.computeIfPresent(copy.topicPartition(), (partition, current) -> {
            if (current != copy) {
                return current;
            }
            stops.put(partition, new Stop(copy, FAILED));
            return null;
        });
    }

    /** A repair from another replica usually follows, so the first attempts report nothing. */
    private void awaitRepair(FutureLog copy, int failures) {
        if (failures >= MAX_FAILURES) {
            stops.put(copy.topicPartition(), new Stop(copy, DAMAGED));
        }
        later(copy, RETRY_MS, failures);
    }

    private void advance(FutureLog copy, int failures) {
        Optional<Partition> partition = partitions.find(copy.topicPartition());
        Optional<PartitionLog> current = partition.flatMap(Partition::log);
        if (current.isEmpty()) {
            // It is resumed when the partition has its log again.
            end(copy);
            return;
        }
        FutureLog.Copied copied = copy.copy(current.get(), chunkBytes);
        throttles.copied(copied.bytes());
        if (copied.step() != FutureLog.Step.DAMAGED) {
            stops.remove(copy.topicPartition());
        }
        switch (copied.step()) {
            case ADVANCED -> later(copy, 0, 0);
            case STUCK -> later(copy, PAUSE_MS, 0);
            case DAMAGED -> awaitRepair(copy, failures + 1);
            case CAUGHT_UP -> finish(partition.get(), copy);
        }
    }

    private void finish(Partition partition, FutureLog copy) {
        // Flushed before the lock is taken, so that appends wait for the rest only.
        copy.flush();
        if (partition.replaceLog(() -> moves.finish(copy, chunkBytes))) {
            end(copy);
        } else {
            later(copy, 0, 0);
        }
    }

    /** Ends the steps under way. Threads are not interrupted: that would close the files that they read. */
    @Override
    public void close() throws InterruptedException {
        threads.shutdown();
        if (!threads.awaitTermination(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
            LOG.warn(
                    "Copying between log directories did not stop within {} ms; continuing the shutdown",
                    CLOSE_TIMEOUT_MS);
        }
    }
}
