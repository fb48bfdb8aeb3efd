package io.regent.broker.txn;

import io.regent.broker.log.LogScan;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.PartitionRegistry;
import io.regent.broker.replica.serving.Appends;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code __transaction_state} in this broker's replicas. Any thread may call it; one thread of its own reads partitions.
 */
final class ReplicaStateLog implements StateLog, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaStateLog.class);
    private static final short ACKS_ALL = -1;
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    private final PartitionRegistry partitions;
    private final Appends appends;
    private final int loadBufferBytes;
    private final ExecutorService loads = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("transaction-state-loader").factory());
    private volatile boolean closed;

    /** @param loadBufferBytes transaction.state.log.load.buffer.size */
    ReplicaStateLog(PartitionRegistry partitions, Appends appends, int loadBufferBytes) {
        this.partitions = partitions;
        this.appends = appends;
        this.loadBufferBytes = loadBufferBytes;
    }

    private static TopicPartition id(int partition) {
        return new TopicPartition(Topic.TRANSACTION_STATE_TOPIC_NAME, partition);
    }

    @Override
    public Appended append(int partition, MemoryRecords records) {
        Partition.Appended appended =
                appends.appendOfCoordinator(id(partition), records, ACKS_ALL, VerificationGuard.SENTINEL);
        return new Appended(appended.info().lastOffset() + 1, appended.leaderEpoch());
    }

    @Override
    public int maxBatchBytes(int partition) {
        return partitions
                .log(id(partition))
                .map(log -> log.config().maxMessageSize())
                .orElse(Integer.MAX_VALUE);
    }

    @Override
    public OptionalLong replicatedOffset(int partition, int sinceLeaderEpoch) {
        return partitions
                .find(id(partition))
                .flatMap(Partition::commitProgress)
                .filter(progress -> progress.ledSince() <= sinceLeaderEpoch)
                .map(progress -> OptionalLong.of(progress.highWatermark()))
                .orElseGet(OptionalLong::empty);
    }

    @Override
    public boolean isFenced(int partition) {
        return partitions.find(id(partition)).map(Partition::isFenced).orElse(true);
    }

    @Override
    public CompletableFuture<Loaded> load(int partition) {
        CompletableFuture<Loaded> loaded = new CompletableFuture<>();
        try {
            loads.execute(() -> {
                try {
                    loaded.complete(read(id(partition)));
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
        return partitions
                .find(partition)
                .flatMap(Partition::leaderLog)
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
