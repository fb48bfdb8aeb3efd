package io.regent.broker.txn;

import io.regent.broker.log.LogScan;
import io.regent.broker.log.PartitionLog;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the transactional ids of partitions of {@code __transaction_state} on its own thread. Any thread may call it.
 */
final class StateLoader implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StateLoader.class);
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    /** All ids of a partition, and the log end up to which they were read. */
    record Loaded(Map<String, TransactionMetadata> ids, long endOffset) {}

    private final Function<TopicPartition, Optional<PartitionLog>> leaderLogs;
    private final int loadBufferBytes;
    private final ExecutorService loads = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("transaction-state-loader").factory());
    private volatile boolean closed;

    /** @param loadBufferBytes transaction.state.log.load.buffer.size */
    StateLoader(Function<TopicPartition, Optional<PartitionLog>> leaderLogs, int loadBufferBytes) {
        this.leaderLogs = leaderLogs;
        this.loadBufferBytes = loadBufferBytes;
    }

    /** Reads a whole partition. The future fails if the log cannot be read, or another broker leads it. */
    CompletableFuture<Loaded> load(int partition) {
        CompletableFuture<Loaded> loaded = new CompletableFuture<>();
        try {
            loads.execute(() -> {
                try {
                    loaded.complete(read(new TopicPartition(Topic.TRANSACTION_STATE_TOPIC_NAME, partition)));
                } catch (Throwable e) {
                    loaded.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            loaded.completeExceptionally(e);
        }
        return loaded;
    }

    private Loaded read(TopicPartition partition) throws IOException {
        long startNs = System.nanoTime();
        LogScan scan = new LogScan(() -> leaderLog(partition), loadBufferBytes);
        Map<String, TransactionMetadata> ids = new LinkedHashMap<>();
        long records = 0;
        for (MemoryRecords read = scan.next(); !closed && read.sizeInBytes() > 0; read = scan.next()) {
            for (RecordBatch batch : read.batches()) {
                records += LogScan.forEachRecord(batch, entry -> take(entry, partition, ids));
            }
        }
        LOG.info(
                "Read {} records of {} in {} ms: {} transactional ids",
                records,
                partition,
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs),
                ids.size());
        return new Loaded(ids, scan.nextOffset());
    }

    /** Skips an unreadable record, so that the other ids still load. */
    private static void take(Record entry, TopicPartition partition, Map<String, TransactionMetadata> ids) {
        try {
            String id = StateRecords.id(entry.key());
            if (entry.hasValue()) {
                ids.put(id, StateRecords.value(entry.value(), entry.headers()));
            } else {
                ids.remove(id);
            }
        } catch (RuntimeException unreadable) {
            LOG.error("Cannot parse the record at offset {} of {}; skipping it", entry.offset(), partition, unreadable);
        }
    }

    private PartitionLog leaderLog(TopicPartition partition) {
        return leaderLogs
                .apply(partition)
                .orElseThrow(() -> new NotLeaderOrFollowerException(partition + " is not led by this broker"));
    }

    /** Waits for a running read: an interrupt would close the segment's file. */
    @Override
    public void close() throws InterruptedException {
        closed = true;
        loads.shutdown();
        var unused = loads.awaitTermination(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }
}
