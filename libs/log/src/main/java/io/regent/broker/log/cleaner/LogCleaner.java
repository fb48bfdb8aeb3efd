package io.regent.broker.log.cleaner;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.broker.log.LogEnvironment;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.SafeValues;
import io.regent.broker.log.directory.LogDirectories;
import io.regent.broker.log.directory.LogDirectory;
import io.regent.broker.log.disk.DiskFullException;
import io.regent.broker.log.disk.FileShortage;
import io.regent.common.EssentialThreads;
import io.regent.common.HealthFinding;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.storage.internals.log.CleanerConfig;
import org.apache.kafka.storage.internals.utils.Throttler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Compacts the logs whose cleanup.policy has compact, the dirtiest first, on log.cleaner.threads threads. Any thread
 * may call it. It needs little memory between passes, and never compacts a log while it is paused.
 */
public final class LogCleaner {
    private static final Logger LOG = LoggerFactory.getLogger(LogCleaner.class);

    /** How often the rate of log.cleaner.io.max.bytes.per.second is checked. */
    private static final long THROTTLE_CHECK_MS = 300L;

    /** How long {@link #stop} waits for running passes, which check for a stop after each chunk. */
    private static final long STOP_TIMEOUT_MS = 30_000L;

    /** How long a log is skipped after an unexpected failure, whose cause is likely to last. */
    private static final long RETRY_MS = 600_000L;

    private static final HealthFinding.Kind NO_ROOM = new HealthFinding.Kind(
            "cleaner-no-room",
            "{} cannot compact all segments of a log, because a copy does not fit on its disk; enlarge the disk,"
                    + " or move or shorten other topics on it");
    private static final HealthFinding.Kind FAILING = new HealthFinding.Kind(
            "cleaner-failing",
            "{} cannot compact a log, which therefore keeps growing; the broker's log has the reason");

    /** The last pass over a log has failed. A single failure is not reported, since it may have made room. */
    private record Failure(HealthFinding.Kind kind, boolean persists) {}

    /** The cleaner threads under one configuration. Once {@code end} is at 0, they and their passes end. */
    private record Workers(CleanerConfig config, Throttler throttler, CountDownLatch end) {
        boolean isOver() {
            return end.getCount() == 0;
        }
    }

    private final Supplier<Collection<PartitionLog>> logs;
    private final Function<TopicPartition, Optional<PartitionLog>> current;
    private final LogEnvironment environment;
    private final CleaningStates states = new CleaningStates();
    private final CleanerOffsets offsets;
    private final CleaningProgress progress;
    private final TombstoneHolds holds;
    private final LogDirectories directories;
    private final CleanerMetrics metrics;
    private final Map<TopicPartition, CleaningCandidate> uncleanable = new ConcurrentHashMap<>();
    private final Map<TopicPartition, Long> retryAtMs = new ConcurrentHashMap<>();
    private final Map<PartitionLog, Failure> failures = new ConcurrentHashMap<>();

    @GuardedBy("this")
    private final List<Thread> threads = new ArrayList<>();

    private volatile Workers shift;

    @GuardedBy("this")
    private boolean started;

    public LogCleaner(
            CleanerConfig config,
            Supplier<Collection<PartitionLog>> logs,
            Function<TopicPartition, Optional<PartitionLog>> current,
            Function<TopicPartition, Optional<PartitionLog>> futureLogs,
            LogDirectories directories,
            LogEnvironment environment) {
        this.logs = logs;
        this.current = current;
        this.environment = environment;
        this.directories = directories;
        this.metrics = new CleanerMetrics(environment.time());
        this.offsets = new CleanerOffsets(directories, current, environment.time());
        this.progress = new CleaningProgress(offsets);
        this.holds = new TombstoneHolds(futureLogs, environment.time());
        this.shift = shift(config);
    }

    public TombstoneHolds holds() {
        return holds;
    }

    /** Names the topics whose passes keep failing. It never blocks. */
    public List<HealthFinding> warnings(String broker) {
        return Stream.of(NO_ROOM, FAILING)
                .map(kind -> kind.of(broker)
                        .withTopics(failures.entrySet().stream()
                                .filter(entry -> entry.getValue().equals(new Failure(kind, true))
                                        && entry.getKey().config().compact)
                                .map(entry -> entry.getKey().topicPartition().topic())
                                .toList()))
                .filter(finding -> !finding.topics().isEmpty())
                .toList();
    }

    private void failed(PartitionLog log, HealthFinding.Kind kind) {
        failures.put(
                log, new Failure(kind, failures.containsKey(log) || uncleanable.containsKey(log.topicPartition())));
    }

    /**
     * Each set of workers gets its own throttler, because a thread that waits in a throttler blocks all other threads
     * that use it.
     */
    private Workers shift(CleanerConfig config) {
        Throttler throttler =
                new Throttler(config.maxIoBytesPerSecond, THROTTLE_CHECK_MS, "cleaner-io", "bytes", environment.time());
        return new Workers(config, throttler, new CountDownLatch(1));
    }

    public synchronized void start() {
        started = true;
        Workers present = shift;
        if (!present.config.enableCleaner) {
            return;
        }
        List<Thread> workers = IntStream.range(0, present.config.numThreads)
                .mapToObj(i ->
                        Thread.ofPlatform().name("log-cleaner-" + i).daemon().start(() -> work(present)))
                .toList();
        workers.forEach(worker -> EssentialThreads.current().watch(worker, () -> !present.isOver()));
        threads.addAll(workers);
        metrics.show(
                workers, directories.live().stream().map(LogDirectory::path).toList(), uncleanable.values());
    }

    /**
     * Starts threads with the new configuration at once, and aborts running passes. Until such a pass notices, it keeps
     * its log and its memory.
     */
    public synchronized void reconfigure(CleanerConfig altered) {
        Workers former = shift;
        if (sameWork(former.config, altered)) {
            return;
        }
        shift = shift(altered);
        retryAtMs.clear();
        former.end.countDown();
        threads.removeIf(thread -> !thread.isAlive());
        if (started) {
            start();
        }
    }

    private static boolean sameWork(CleanerConfig one, CleanerConfig other) {
        return one.numThreads == other.numThreads
                && one.dedupeBufferSize == other.dedupeBufferSize
                && one.dedupeBufferLoadFactor == other.dedupeBufferLoadFactor
                && one.ioBufferSize == other.ioBufferSize
                && one.maxIoBytesPerSecond == other.maxIoBytesPerSecond
                && one.backoffMs == other.backoffMs;
    }

    /** Ends the passes that run. Threads are not interrupted: that would close the files they read. */
    public synchronized void stop() {
        started = false;
        metrics.hide();
        shift.end.countDown();
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STOP_TIMEOUT_MS);
        for (Thread thread : threads) {
            try {
                TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNs - System.nanoTime());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
        threads.clear();
    }

    private void work(Workers own) {
        try {
            // Wait before the first round, because a broker is busy when it starts.
            while (!own.end.await(own.config.backoffMs, TimeUnit.MILLISECONDS)) {
                boolean more = true;
                while (more && !own.isOver()) {
                    more = cleanCatchingErrors(own);
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("Cleaner thread interrupted");
        }
    }

    private boolean cleanCatchingErrors(Workers own) {
        try {
            return cleanDue(own);
        } catch (RuntimeException | Error e) {
            // The thread must survive, or no log of this broker would be cleaned again.
            LOG.error("A cleaning round failed; retrying after log.cleaner.backoff.ms", e);
            return false;
        }
    }

    /**
     * Compacts each log that is due once, on the calling thread. @return whether another round may have work at once
     */
    public boolean cleanDue() {
        return cleanDue(shift);
    }

    /** Measures all logs once per round. Measuring them before each pass would take quadratic time. */
    private boolean cleanDue(Workers own) {
        boolean cleaned = false;
        try {
            retryAtMs.values().removeIf(dueMs -> dueMs <= environment.time().hiResClockMs());
            List<CleaningCandidate> measured = measure();
            Map<PartitionLog, Long> limits = holds.limits(measured);
            // A log that needs no pass has no failure, unless it waits for its retry.
            uncleanable
                    .values()
                    .removeIf(failed -> !limits.containsKey(failed.log())
                            && !retryAtMs.containsKey(failed.log().topicPartition()));
            failures.keySet()
                    .removeIf(log -> !limits.containsKey(log) && !uncleanable.containsKey(log.topicPartition()));
            offsets.register(limits.keySet());
            for (PartitionLog log : dirtiestFirst(measured, limits.keySet())) {
                cleaned |= !own.isOver() && cleanIfFree(log, limits.get(log), own);
            }
        } finally {
            offsets.writeChanges();
        }
        return cleaned;
    }

    private List<CleaningCandidate> measure() {
        List<CleaningCandidate> measured = new ArrayList<>();
        logs.get().forEach(log -> candidate(log).ifPresent(measured::add));
        metrics.searched(measured);
        return measured;
    }

    private static List<PartitionLog> dirtiestFirst(List<CleaningCandidate> measured, Set<PartitionLog> chosen) {
        return measured.stream()
                .filter(each -> chosen.contains(each.log()))
                .sorted(Comparator.comparingDouble(CleaningCandidate::dirtyRatio)
                        .reversed())
                .map(CleaningCandidate::log)
                .toList();
    }

    private boolean cleanIfFree(PartitionLog log, long limit, Workers own) {
        if (!states.tryBegin(log.topicPartition())) {
            return false;
        }
        try {
            // Since it was measured, the log may have been truncated, deleted, or cleaned by another thread.
            Optional<CleaningCandidate> due = Optional.of(log)
                    .filter(this::isInUse)
                    .flatMap(this::candidate)
                    .filter(each -> each.isDue() || each.releasesBelow(limit));
            return due.isPresent()
                    && clean(
                            due.get(),
                            new RemovalLimit(Math.min(limit, due.get().removableBelow())),
                            own);
        } finally {
            states.end(log.topicPartition());
        }
    }

    private static boolean isCompacted(PartitionLog log) {
        return log.config().compact && !SafeValues.suspendsCompaction(log.config());
    }

    private Optional<CleaningCandidate> candidate(PartitionLog log) {
        if (!isCompacted(log) || retryAtMs.containsKey(log.topicPartition())) {
            return Optional.empty();
        }
        try {
            var cleanedTo = offsets.of(log);
            long checkpoint = CleaningCandidate.firstDirty(log, cleanedTo);
            SparedSegments spared = SparedSegments.of(log);
            long firstDirty = progress.firstDirty(log, checkpoint, spared);
            var candidate = log.store()
                    .status()
                    .onDisk(
                            "computing the dirty ratio",
                            () -> CleaningCandidate.of(
                                    log, firstDirty, spared, environment.clock().earlierMs()));
            if (cleanedTo.isPresent() && cleanedTo.getAsLong() != checkpoint) {
                offsets.set(log, checkpoint);
            }
            return Optional.of(candidate);
        } catch (RuntimeException | Error e) {
            LOG.atLevel(isInUse(log) ? Level.WARN : Level.DEBUG)
                    .setCause(e)
                    .log("Cannot compute the dirty ratio of {}; skipping it in this round", log);
            return Optional.empty();
        }
    }

    private boolean isInUse(PartitionLog log) {
        return !environment.isOffline(log.logDir())
                && !log.store().status().hasViolation()
                && current.apply(log.topicPartition()).filter(log::equals).isPresent();
    }

    private boolean clean(CleaningCandidate candidate, RemovalLimit limit, Workers own) {
        PartitionLog log = candidate.log();
        TopicPartition topicPartition = log.topicPartition();
        CleanerConfig limits = own.config;
        int threadCount = Math.max(1, limits.numThreads);
        LogCompaction.Resources resources = new LogCompaction.Resources(
                // A smaller map only takes more passes, whereas a full heap would end the broker.
                Math.min(limits.dedupeBufferSize, Runtime.getRuntime().maxMemory() / 4) / threadCount,
                limits.dedupeBufferLoadFactor,
                limits.ioBufferSize / threadCount / 2,
                own.throttler::maybeThrottle,
                environment.clock(),
                environment.time());
        long startMs = environment.time().hiResClockMs();
        try {
            LogCompaction.Result result =
                    new LogCompaction(candidate, limit, resources, () -> throwIfUnwanted(log, own)).run();
            progress.cleaned(candidate, result.cleanedTo());
            uncleanable.remove(topicPartition);
            failures.remove(log);
            metrics.cleaned(result, startMs);
            return true;
        } catch (CleaningStates.CleaningAbortedException e) {
            LOG.debug("{}", e.getMessage());
        } catch (LogCompaction.OutdatedException e) {
            LOG.info("Cleaning of {} starts again, because the log or its known damage has changed", topicPartition);
            // Only further damage begins a round at once, so that findings which come and go cannot keep it busy.
            return SparedSegments.of(log).baseOffsets().size()
                    > candidate.spared().baseOffsets().size();
        } catch (IOException | UncheckedIOException | InternalError e) {
            diskFailed(log, e);
        } catch (OutOfMemoryError e) {
            failed(log, FAILING);
            // A compressed record may be larger than the heap. Logging the error itself would end all of its replicas,
            // and again after each restart.
            LOG.error(
                    "The cleaner ran out of memory on {} ({}) and will retry. Increase the heap or reduce log.cleaner.dedupe.buffer.size",
                    topicPartition,
                    e.getMessage());
        } catch (DiskFullException e) {
            failed(log, NO_ROOM);
            LOG.info(
                    "Cleaning of {} is incomplete: a compacted segment does not fit into {}",
                    topicPartition,
                    log.logDir());
        } catch (KafkaStorageException e) {
            failed(log, FAILING);
            LOG.error("Cleaning of {} stopped because its files cannot be used", topicPartition, e);
        } catch (RuntimeException | Error e) {
            retryAtMs.put(topicPartition, environment.time().hiResClockMs() + RETRY_MS);
            uncleanable.put(topicPartition, candidate);
            failed(log, FAILING);
            LOG.error("Cannot clean {}; the cleaner skips it for {} ms", topicPartition, RETRY_MS, e);
        }
        return false;
    }

    /**
     * Aborts the pass if its workers were stopped, the log is paused, or the topic's cleanup.policy no longer includes
     * compaction.
     */
    private void throwIfUnwanted(PartitionLog log, Workers own) {
        if (own.isOver() || !isCompacted(log)) {
            throw new CleaningStates.CleaningAbortedException(log.topicPartition());
        }
        states.throwIfAborted(log.topicPartition());
    }

    private void diskFailed(PartitionLog log, Throwable e) {
        if (FileShortage.isCauseOf(e)) {
            FileShortage.report("cleaning " + log.topicPartition(), e);
            return;
        }
        String message = "Disk error in log directory " + log.logDir() + " while cleaning " + log.topicPartition();
        environment.diskFailed(log.logDir(), message, e);
    }

    /**
     * Runs work that removes old segments, unless the log is being cleaned.
     *
     * @return whether the work ran
     */
    public boolean exclusively(TopicPartition topicPartition, Runnable work) {
        if (!states.tryBegin(topicPartition)) {
            return false;
        }
        try {
            work.run();
        } finally {
            states.end(topicPartition);
        }
        return true;
    }

    /** Runs work on a log while no pass can run. A running pass is aborted first. */
    public void paused(TopicPartition topicPartition, Runnable work) {
        states.pause(topicPartition);
        try {
            work.run();
        } finally {
            states.resume(topicPartition);
        }
    }

    /** Lowers the log's cleaned offset after a truncation to {@code offset}. */
    public void truncated(PartitionLog log, long offset) {
        progress.truncated(log, offset);
    }

    /** Drops the state of deleted logs, so that later logs with the same names are cleaned from their start. */
    public void forget(Collection<PartitionLog> gone) {
        gone.forEach(log -> uncleanable.remove(log.topicPartition()));
        gone.forEach(log -> retryAtMs.remove(log.topicPartition()));
        offsets.remove(gone);
    }

    /** The same as {@link #forget} for a deleted log that could not be opened. */
    public void forgetUnopened(TopicPartition topicPartition, String logDir) {
        offsets.remove(topicPartition, logDir);
        offsets.writeChanges();
    }
}
