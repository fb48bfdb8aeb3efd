package io.regent.broker.replica;

import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.disk.FileShortage;
import io.regent.broker.log.disk.FlushThreads;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes a leader's records in the background, so that it can commit them. The records that arrive during one flush
 * share the next. Any thread may call it.
 */
public final class CommitFlushes {
    /** The threads for one log directory. Flushes that run together share the commits of the file system's journal. */
    private static final int THREADS = 16;

    private static final Logger LOG = LoggerFactory.getLogger(CommitFlushes.class);

    private final Function<String, Executor> threadsIn;

    /** The logs whose flush is queued or running. */
    private final Set<PartitionLog> pending = ConcurrentHashMap.newKeySet();

    /** Gives each log directory its own threads, so that a slow disk delays no other. */
    public CommitFlushes() {
        Map<String, Executor> pools = new ConcurrentHashMap<>();
        this.threadsIn = logDir -> pools.computeIfAbsent(logDir, any -> FlushThreads.create("commit-flush", THREADS));
    }

    public CommitFlushes(Executor threads) {
        this.threadsIn = logDir -> threads;
    }

    /**
     * Returns how far the log's records are flushed, and starts a flush if there are more.
     *
     * @param afterFlush must call this method again while it waits for more records. It runs without a lock
     */
    LogOffsetMetadata advance(PartitionLog log, Runnable afterFlush) {
        if (log.flushedRecordsEnd().messageOffset < log.logEndOffset()
                && log.store().status().isReadable()
                && pending.add(log)) {
            threadsIn.apply(log.logDir()).execute(() -> flush(log, afterFlush));
        }
        return log.flushedRecordsEnd();
    }

    private void flush(PartitionLog log, Runnable afterFlush) {
        try {
            log.flushRecords();
        } catch (KafkaStorageException e) {
            // After a disk error this broker stops leading the partition. A lack of file descriptors may pass.
            LOG.debug("Cannot flush {}", log, e);
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(FileShortage.RETRY_MS));
        } finally {
            pending.remove(log);
        }
        try {
            afterFlush.run();
        } catch (KafkaStorageException e) {
            LOG.debug("{} was closed after its flush", log, e);
        }
    }
}
