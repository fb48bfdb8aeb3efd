package io.regent.broker.log.power;

import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.ResumePoints;
import io.regent.broker.log.manager.EagerSeals;
import io.regent.broker.log.manager.FutureLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/** Takes steps on a broker's log, and keeps track of what they {@link Promise promise}. */
final class Workload {
    enum Step {
        APPEND(14),
        NEW_EPOCH(2),
        ROLL(3),
        FLUSH(2),
        /** Flushes no indexes, as a leader does before a commit. */
        FLUSH_RECORDS(3),
        BACKGROUND_TASKS(3),
        CHECKPOINTS(3),
        /** Makes a resume point as for a busy log, while a producer writes. */
        RESUME_POINT(4),
        /** Flushes for a resume point, which other steps may overtake before it is published. */
        DRAFT(2),
        PUBLISH(3),
        /** Lets so much time pass that the log is sealed, however small it is. */
        IDLE(3),
        /** Kills the broker. The next one neither sees nor changes the resume point, like Kafka. */
        OTHER_BROKER(2),
        TRUNCATE(4),
        /** Truncates up to the moment before the checkpoint, so no other step may follow. */
        BEGIN_TRUNCATION(0),
        /** Flushes the resume point, as the kernel does after a while. */
        WRITE_BACK(0),
        TRUNCATE_FULLY(1),
        DELETE_RECORDS(1),
        RETENTION(2),
        COMPACT(3),
        /** Begins or continues a copy in the other directory. */
        COPY(2),
        /** Copies likewise, and finishes the move if the copy has caught up. */
        MOVE(3),
        DELETE_LOG(1),
        STOP(2),
        KILL(2),
        /** The {@link Simulation} continues from a cut of the last step, so that the next cuts interrupt a recovery. */
        POWER_CUT(4),
        /** This step follows each end of the process. */
        START(0);

        private final int weight;

        Step(int weight) {
            this.weight = weight;
        }
    }

    private static final long IDLE_MS = 120_000;
    private static final int KEYS = 4;
    private static final int COPY_BYTES = 1500;

    /** Batches of this size end with a sector, so that a lost sector can leave only valid ones. */
    private static final int EVEN_BATCH_BYTES = 256;

    final Properties topicConfig = new Properties();

    private final Path root;
    private final Random random;
    private final List<Step> choices = new ArrayList<>();
    private final boolean copiesCompactedLog;
    private final boolean evenBatches;
    private final List<List<RecordBatch>> formerHistories = new ArrayList<>();
    private List<RecordBatch> history = new ArrayList<>();
    private Broker broker;
    private PartitionLog drafted;
    private ResumePoints.Draft draft;
    private final HiddenResumePoint hidden = new HiddenResumePoint();
    private final TreeSet<Integer> usedEpochs = new TreeSet<>(Set.of(0));
    private int epoch;
    private int sequence;
    private long timestamp = LogFixture.START_MS;
    private long flushedTo;
    private long minStart;
    private long maxStart;
    private long cleanedTo;

    /** What the next start must find, if the power was cut. */
    private Optional<Promise> beforeCut = Optional.empty();

    Workload(Path root, Random random) {
        this.root = root;
        this.random = random;
        this.copiesCompactedLog = random.nextInt(3) == 0;
        this.evenBatches = random.nextBoolean();
        topicConfig.putAll(Map.of(
                "segment.bytes", "1536",
                "segment.index.bytes", "120",
                "index.interval.bytes", random.nextBoolean() ? "200" : "4096",
                "retention.bytes", "2500",
                "min.cleanable.dirty.ratio", "0",
                "preallocate", String.valueOf(random.nextInt(5) == 0),
                "cleanup.policy", random.nextBoolean() ? "compact,delete" : "delete"));
        // Each workload omits some kinds of step, so that the others meet more often.
        for (Step step : Step.values()) {
            if (step == Step.APPEND || random.nextInt(4) > 0) {
                choices.addAll(Collections.nCopies(step.weight, step));
            }
        }
    }

    Step nextStep() {
        Step step = choices.get(random.nextInt(choices.size()));
        return broker == null && step != Step.POWER_CUT ? Step.START : step;
    }

    Promise promise() {
        List<List<RecordBatch>> histories = new ArrayList<>(formerHistories);
        histories.add(List.copyOf(history));
        List<RecordBatch> flushed = history.stream()
                .filter(batch -> batch.nextOffset() <= flushedTo)
                .toList();
        return beforeCut.orElse(new Promise(histories, flushed, minStart, maxStart, cleanedTo));
    }

    void take(Step step) {
        switch (step) {
            case APPEND -> IntStream.range(0, random.nextInt(1, 4)).forEach(i -> append());
            case NEW_EPOCH -> log().assignEpochStartOffset(raiseEpoch(), log().logEndOffset());
            case ROLL -> LogFixture.roll(log());
            case FLUSH -> {
                log().flush();
                flushedTo = log().logEndOffset();
            }
            case FLUSH_RECORDS -> {
                log().flushRecords();
                flushedTo = log().logEndOffset();
            }
            case BACKGROUND_TASKS -> broker.scheduler.advance(random.nextBoolean() ? 0 : 1_000);
            case CHECKPOINTS -> checkpoint();
            case RESUME_POINT -> {
                take(Step.DRAFT);
                if (random.nextBoolean()) {
                    append();
                }
                take(Step.PUBLISH);
            }
            case DRAFT -> {
                drafted = log();
                draft = random.nextInt(3) == 0
                        ? drafted.maintenance().seal()
                        : drafted.maintenance().flushForResume();
            }
            case PUBLISH -> {
                checkpoint();
                if (log().equals(drafted)) {
                    draft.publish();
                }
            }
            case IDLE ->
                EagerSeals.runAfter(
                        IDLE_MS, broker.time, broker.manager, () -> broker.scheduler.runEarly("log-recovery-points"));
            case OTHER_BROKER -> {
                Path dir = log().dir().toPath();
                kill();
                hidden.hideIn(dir);
            }
            case TRUNCATE -> truncate();
            case BEGIN_TRUNCATION -> {
                long offset = history.getFirst().nextOffset();
                beginHistoryAt(offset);
                log().truncateTo(offset);
            }
            case WRITE_BACK ->
                log().store().status().onDisk("writing back", () -> {
                    Utils.flushFileIfExists(log().dir().toPath().resolve(HiddenResumePoint.FILE));
                    Utils.flushDir(log().dir().toPath());
                    return null;
                });
            case TRUNCATE_FULLY -> {
                long offset = random.nextLong(log().logEndOffset() + 10);
                beginEmptyHistory();
                broker.manager.truncateFullyAndStartAt(Broker.PARTITION, offset);
            }
            case DELETE_RECORDS ->
                committed()
                        .maybeIncrementLogStartOffset(
                                someBatchEnd(0), LogStartOffsetIncrementReason.ClientRecordDeletion);
            case RETENTION -> committed().deleteOldSegments();
            case COMPACT -> compact();
            case COPY -> futureLog().copy(log(), COPY_BYTES);
            case MOVE -> move();
            case DELETE_LOG -> {
                beginEmptyHistory();
                broker.manager.deleteAsync(List.of(Broker.PARTITION));
                formerHistories.clear();
                maxStart = 0;
            }
            case STOP -> stop();
            case KILL, POWER_CUT -> kill();
            case START -> start();
        }
        if (broker != null) {
            flushedTo = Math.max(flushedTo, log().store().flushes().recoveryPoint());
            maxStart = Math.max(maxStart, log().logStartOffset());
        }
    }

    private PartitionLog log() {
        return broker.log();
    }

    private PartitionLog committed() {
        log().updateHighWatermark(log().logEndOffset());
        return log();
    }

    private void append() {
        long offset = log().logEndOffset() + (copiesCompactedLog ? random.nextInt(3) : 0);
        timestamp += random.nextInt(-1, 4);
        MemoryRecords records = nextBatch(offset);
        if (copiesCompactedLog || records.firstBatch().hasProducerId()) {
            log().appendAsFollower(records, epoch);
        } else {
            log().appendAsLeader(records, epoch, AppendOrigin.COORDINATOR, VerificationGuard.SENTINEL);
        }
        history.add(records.firstBatch());
    }

    /** Producer 0 is idempotent, and producers 1 and 2 write transactions. */
    private MemoryRecords nextBatch(long offset) {
        long producer = random.nextInt(-1, evenBatches ? 1 : 3);
        var known = log().producers().active().get(producer);
        if (known != null && known.currentTxnFirstOffset().isPresent() && random.nextInt(3) > 0) {
            ControlRecordType outcome = random.nextInt(3) == 0 ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
            return MemoryRecords.withEndTransactionMarker(
                    offset, timestamp, epoch, producer, (short) 0, new EndTransactionMarker(outcome, 0));
        }
        SimpleRecord[] records = new SimpleRecord[evenBatches ? 1 : random.nextInt(1, 3)];
        int overheadBytes = DefaultRecordBatch.RECORD_BATCH_OVERHEAD + 10;
        for (int i = 0; i < records.length; i++) {
            byte[] value = new byte[evenBatches ? EVEN_BATCH_BYTES - overheadBytes : random.nextInt(150)];
            random.nextBytes(value);
            records[i] = new SimpleRecord(timestamp, new byte[] {(byte) random.nextInt(KEYS)}, value);
        }
        sequence += records.length;
        if (producer == RecordBatch.NO_PRODUCER_ID) {
            return MemoryRecords.withRecords(offset, Compression.NONE, epoch, records);
        }
        return producer == 0
                ? MemoryRecords.withIdempotentRecords(
                        offset, Compression.NONE, producer, (short) 0, sequence, epoch, records)
                : MemoryRecords.withTransactionalRecords(
                        offset, Compression.NONE, producer, (short) 0, sequence, epoch, records);
    }

    private void checkpoint() {
        broker.scheduler.runEarly("log-recovery-points");
        if (random.nextBoolean()) {
            broker.scheduler.runEarly("log-starts");
            minStart = log().logStartOffset();
        }
    }

    /** The end of one of the last batches, or the log end if none ends at or above the offset. */
    private long someBatchEnd(long lowest) {
        List<Long> ends = history.reversed().stream()
                .map(RecordBatch::nextOffset)
                .filter(end -> end >= lowest)
                .limit(8)
                .toList();
        return ends.isEmpty() ? log().logEndOffset() : ends.get(random.nextInt(ends.size()));
    }

    private void truncate() {
        long offset = someBatchEnd(Math.max(cleanedTo, log().logStartOffset()));
        beginHistoryAt(offset);
        broker.manager.truncateTo(Map.of(Broker.PARTITION, offset));
        // The leader may have records of a lower epoch than the truncated ones. If those return behind even batches,
        // only the leader can tell, as the design explains.
        int lower = log().latestEpoch().orElse(epoch) + 1;
        if (!evenBatches && usedEpochs.add(lower)) {
            epoch = lower;
        }
    }

    private int raiseEpoch() {
        epoch = usedEpochs.last() + 2;
        usedEpochs.add(epoch);
        return epoch;
    }

    private void beginHistoryAt(long offset) {
        formerHistories.add(List.copyOf(history));
        history.removeIf(batch -> batch.nextOffset() > offset);
        flushedTo = Math.min(flushedTo, offset);
        raiseEpoch();
    }

    private void beginEmptyHistory() {
        maxStart = Math.max(maxStart, log().logEndOffset());
        minStart = 0;
        beginHistoryAt(0);
    }

    /** Afterwards the topic has its own policy again, so that some logs with gaps are no longer compacted. */
    private void compact() {
        Properties compacted = new Properties();
        compacted.putAll(topicConfig);
        compacted.setProperty("cleanup.policy", "compact");
        broker.manager.updateConfig(Broker.PARTITION.topic(), compacted);
        cleanedTo = Math.max(cleanedTo, committed().logEndOffset());
        broker.manager.cleaner().cleanDue();
        broker.manager.updateConfig(Broker.PARTITION.topic(), topicConfig);
    }

    private FutureLog futureLog() {
        Path other = root.resolve(log().logDir().endsWith("a") ? "b" : "a");
        return broker.manager.moves().begin(Broker.PARTITION, other.toString()).orElseThrow();
    }

    /** Makes the calls of the broker's mover, between which a producer writes. */
    private void move() {
        FutureLog copy = futureLog();
        if (copy.copy(log(), COPY_BYTES).step() == FutureLog.Step.CAUGHT_UP) {
            copy.flush();
            append();
            if (random.nextBoolean()) {
                take(Step.FLUSH);
            }
            Optional<PartitionLog> _ = broker.manager.moves().finish(copy, COPY_BYTES);
        }
    }

    private void stop() {
        flushedTo = log().logEndOffset();
        minStart = log().logStartOffset();
        formerHistories.clear();
        broker.manager.close();
        hidden.restore();
        broker = null;
    }

    void kill() {
        if (broker != null) {
            broker.kill();
            hidden.restore();
            broker = null;
        }
    }

    /** Ends the process. The caller replaces the files with an image for which the promise holds. */
    void losePower(Promise promise) {
        kill();
        hidden.restore();
        beforeCut = Optional.of(promise);
    }

    private void start() {
        broker = new Broker(root, topicConfig);
        log().assignTopicId(Broker.TOPIC_ID);
        raiseEpoch();
        beforeCut.ifPresent(promise -> {
            history = new ArrayList<>(new LogCheck(log(), promise).history());
            formerHistories.clear();
            formerHistories.addAll(promise.histories());
            flushedTo = promise.flushed().isEmpty()
                    ? 0
                    : promise.flushed().getLast().nextOffset();
            minStart = promise.minStart();
            maxStart = promise.maxStart();
        });
        beforeCut = Optional.empty();
    }
}
