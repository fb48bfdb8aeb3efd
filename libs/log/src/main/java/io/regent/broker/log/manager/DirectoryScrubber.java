package io.regent.broker.log.manager;

import io.regent.broker.log.LogDamage;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.scrub.LogScrubber;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link LogScrubber} over one log directory: slowly over all flushed records every three weeks, which the
 * manual calls a pass of the scan, and quickly on request. Requests are served wherever the pass waits. One thread runs
 * it, and any other may steer it.
 *
 * <p>A pass also begins at each change of {@code regent.log.scan.bytes.per.second}, and 5 s after a start if none has
 * finished. Each segment is charged 128 KiB more than its size, so that many small logs cause no burst. A pass of less
 * than 16 MiB is not recorded. The scan reads past the page cache where the file system allows that, which excludes
 * file systems with blocks above 4 KiB.
 */
final class DirectoryScrubber implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryScrubber.class);

    static final long START_DELAY_MS = 5_000;
    static final long INTERVAL_MS = Duration.ofDays(21).toMillis();
    static final long REQUEST_BYTES_PER_SECOND = 64L << 20;

    /** What opening the files of a segment is charged, so that thousands of tiny logs are no burst of work. */
    static final int SEGMENT_BYTES = 128 << 10;

    /**
     * The work after which the progress is stored. A smaller pass leaves no trace, so the pass over a new broker's
     * empty disk does not count at its next start.
     */
    static final long STORED_BYTES = 16L << 20;

    /** The setting. Each change has a new number, also one back to an earlier rate. */
    record Rate(long bytesPerSecond, long number) {}

    /** Ends the work in progress. */
    private static final class Abandoned extends RuntimeException {}

    private final LogManager manager;
    private final String dir;
    private final Time time;
    private final Supplier<Rate> setting;
    private final LongConsumer pause;
    private final ScrubRequests requests;
    private final AtomicBoolean hasNews = new AtomicBoolean(true);
    private volatile boolean isStopped;
    private Rate rate;
    private long requestsDueMs = Long.MAX_VALUE;

    /** @param pause waits for at most this many milliseconds, and must end early when the scan is steered */
    DirectoryScrubber(LogManager manager, String dir, Time time, Supplier<Rate> setting, LongConsumer pause) {
        this.manager = manager;
        this.dir = dir;
        this.time = time;
        this.setting = setting;
        this.pause = pause;
        this.requests = new ScrubRequests(time, this::scrubRequested);
        this.rate = setting.get();
    }

    void lookForRequests() {
        hasNews.set(true);
    }

    void stop() {
        isStopped = true;
    }

    @Override
    public void run() {
        ScrubProgress progress = ScrubProgress.read(Path.of(dir), rate.bytesPerSecond());
        long delayMs = START_DELAY_MS;
        if (progress instanceof ScrubProgress.Finished(long timeMs) && timeMs < time.milliseconds() + INTERVAL_MS) {
            delayMs = Math.clamp(timeMs + INTERVAL_MS - time.milliseconds(), START_DELAY_MS, INTERVAL_MS);
        }
        ScrubProgress.At from = progress instanceof ScrubProgress.At at ? at : ScrubProgress.At.START;
        while (!isStopped) {
            try {
                serveUntil(time.hiResClockMs() + delayMs);
                if (rate.bytesPerSecond() > 0) {
                    new Pass(from).run();
                }
                delayMs = INTERVAL_MS;
            } catch (Abandoned e) {
                rate = setting.get();
                delayMs = 0;
            }
            from = ScrubProgress.At.START;
        }
    }

    /** Waits, and serves requests meanwhile. A stop or a new rate ends the pass that waits. */
    private void serveUntil(long endMs) {
        while (!isStopped && rate.equals(setting.get())) {
            if (hasNews.getAndSet(false) || time.hiResClockMs() >= requestsDueMs) {
                requestsDueMs = own(manager.logsAndCopies())
                        .mapToLong(requests::serve)
                        .min()
                        .orElse(Long.MAX_VALUE);
                continue;
            }
            long nowMs = time.hiResClockMs();
            if (nowMs >= endMs) {
                return;
            }
            pause.accept(Math.min(endMs, requestsDueMs) - nowMs);
        }
        throw new Abandoned();
    }

    private void sleepUntil(long endMs) {
        while (!isStopped && time.hiResClockMs() < endMs) {
            pause.accept(endMs - time.hiResClockMs());
        }
        if (isStopped) {
            throw new Abandoned();
        }
    }

    private Stream<PartitionLog> own(Collection<PartitionLog> logs) {
        return logs.stream().filter(log -> log.logDir().equals(dir));
    }

    private boolean scrubRequested(PartitionLog log, LogDamage.ScanRequest request) {
        Pace pace = new Pace(Math.max(REQUEST_BYTES_PER_SECOND, rate.bytesPerSecond()), this::sleepUntil);
        return scrub(
                log,
                request.firstOffset(),
                request.endOffset(),
                new LogScrubber.Reading(true, false, pace::charge, offset -> pace.charge(SEGMENT_BYTES)));
    }

    private static boolean scrub(PartitionLog log, long firstOffset, long endOffset, LogScrubber.Reading reading) {
        try {
            // The batches are judged by the stored epochs.
            log.verifyEpochsOnce();
            LogScrubber.run(log, firstOffset, endOffset, reading);
            return true;
        } catch (Abandoned e) {
            throw e;
        } catch (KafkaStorageException e) {
            LOG.info("The scan leaves {} for later: {}", log.topicPartition(), e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("The scan of {} has failed, and continues with the other logs", log.topicPartition(), e);
        }
        return false;
    }

    /** Spreads reads over time. A delay earns no burst afterwards. */
    private final class Pace {
        private static final int MAX_CREDIT_MS = 100;

        private final long bytesPerSecond;
        private final LongConsumer waitUntil;
        private double dueMs = (double) time.hiResClockMs();
        private long chargedBytes;

        Pace(long bytesPerSecond, LongConsumer waitUntil) {
            this.bytesPerSecond = bytesPerSecond;
            this.waitUntil = waitUntil;
        }

        void charge(int bytes) {
            chargedBytes += bytes;
            dueMs = Math.max(dueMs, (double) (time.hiResClockMs() - MAX_CREDIT_MS)) + 1000.0 * bytes / bytesPerSecond;
            waitUntil.accept((long) dueMs);
        }
    }

    private final class Pass {
        private final Pace pace = new Pace(rate.bytesPerSecond(), DirectoryScrubber.this::serveUntil);
        private final ScrubProgress.At from;
        private long storedAtBytes;

        Pass(ScrubProgress.At from) {
            this.from = from;
        }

        void run() {
            store(from);
            // A pass may take weeks, and must not keep deleted logs in memory.
            NavigableMap<String, TopicPartition> partitions = new TreeMap<>();
            own(manager.allLogs())
                    .forEach(log -> partitions.put(log.topicPartition().toString(), log.topicPartition()));
            partitions
                    .tailMap(from.log())
                    .forEach((name, partition) -> manager.getLog(partition)
                            .filter(log -> log.logDir().equals(dir))
                            .ifPresent(log -> verify(name, log)));
            if (storedAtBytes > 0 || !from.equals(ScrubProgress.At.START)) {
                store(new ScrubProgress.Finished(time.milliseconds()));
            }
            if (pace.chargedBytes > 0) {
                LOG.info("Finished a pass of the scan over {}", dir);
            }
        }

        private void verify(String name, PartitionLog log) {
            long first = Math.max(log.logStartOffset(), name.equals(from.log()) ? from.offset() : 0);
            if (first < log.store().flushes().recoveryPoint()) {
                boolean _ = scrub(
                        log,
                        first,
                        Long.MAX_VALUE,
                        new LogScrubber.Reading(
                                true, true, pace::charge, offset -> reached(new ScrubProgress.At(name, offset))));
            }
        }

        private void reached(ScrubProgress.At place) {
            if (pace.chargedBytes - storedAtBytes >= STORED_BYTES) {
                storedAtBytes = pace.chargedBytes;
                store(place);
            }
            pace.charge(SEGMENT_BYTES);
        }

        private void store(ScrubProgress progress) {
            try {
                // Nothing is written to a directory that has failed.
                if (own(manager.allLogs()).anyMatch(log -> log.store().status().isReadable())) {
                    progress.write(Path.of(dir), rate.bytesPerSecond());
                }
            } catch (IOException e) {
                LOG.info(
                        "Cannot store the progress of the scan in {}, so a restart may repeat it: {}",
                        dir,
                        e.toString());
            }
        }
    }
}
