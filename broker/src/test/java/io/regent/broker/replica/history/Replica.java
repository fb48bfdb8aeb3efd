package io.regent.broker.replica.history;

import static io.regent.broker.replica.control.TestBroker.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.cleaner.LogCleaner;
import io.regent.broker.log.manager.FutureLog;
import io.regent.broker.log.manager.LogMoves;
import io.regent.broker.log.manager.ManagedLogs;
import io.regent.broker.log.repair.RangeRepair;
import io.regent.broker.log.scrub.LogScrubber;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.PartitionContext;
import io.regent.broker.replica.PartitionRegistry;
import io.regent.broker.replica.control.TestBroker;
import io.regent.broker.replica.fetcher.SteppedFetcher;
import io.regent.metadata.RegistrationTag;
import java.io.File;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.LeaderAndIsrRequestData.LeaderAndIsrPartitionState;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.FetchIsolation;

/** One broker's replica in a history, with the broker's own log manager, cleaner and replication on two disks. */
final class Replica implements AutoCloseable {
    /** A member of every ISR that never fetches, so that only the history raises the high watermark. */
    private static final int SILENT_MEMBER = 9;

    private static final Uuid TOPIC_ID = new Uuid(0x1234_5678_9abc_def0L, 0x0fed_cba9_8765_4321L);

    final int id;
    private final SharedParts shared;
    private final ManagedLogs logs;
    private PartitionContext context;
    private PartitionRegistry partitions;
    private Optional<SteppedFetcher> fetcher = Optional.empty();

    Replica(int id, ManagedLogs logs, SharedParts shared) {
        this.id = id;
        this.logs = logs;
        this.shared = shared;
        start();
    }

    void start() {
        logs.start();
        logs.manager.setBrokerEpoch(() -> 1);
        logs.manager.getLog(PARTITION).ifPresent(log -> log.repairTopicId(TOPIC_ID));
        logs.manager.getOrCreate(PARTITION, Optional.of(TOPIC_ID), true);
        context = shared.contextOf(id, logs.manager, logs.time);
        partitions = new PartitionRegistry(context);
        log().updateHighWatermark(logs.manager.readHighWatermarks().getOrDefault(PARTITION, 0L));
    }

    PartitionLog log() {
        return logs.log(PARTITION);
    }

    private Partition partition() {
        return partitions.getOrCreate(PARTITION);
    }

    /** Takes the leader's role, and returns its address. */
    Node lead(int epoch) {
        stopFetching();
        partition().makeLeader(role(id, epoch), Set.of(), this::log);
        return shared.serve(id, partitions);
    }

    void follow(Node leader, int epoch, boolean isInIsr) {
        stopFetching();
        partition().makeFollower(role(leader.id(), epoch), this::log);
        fetcher = Optional.of(new SteppedFetcher(partition(), context, leader, isInIsr));
    }

    private static LeaderAndIsrPartitionState role(int leader, int epoch) {
        return TestBroker.state(leader, epoch, epoch, List.of(leader, SILENT_MEMBER))
                .setReplicas(List.of(1, 2, 3, SILENT_MEMBER));
    }

    /** See {@link SteppedFetcher#fetch}. */
    boolean fetch(Replica leader, int maxBytes) {
        return fetcher.orElseThrow().fetch(leader.partition(), maxBytes);
    }

    /** Begins or continues a move to the other disk, and returns whether this step has finished it. */
    boolean move(int maxBytes) {
        LogMoves moves = logs.manager.moves();
        FutureLog copy = moves.begin(PARTITION, logs.dir(log().logDir().equals(logs.dir("a")) ? "b" : "a"))
                .orElseThrow();
        if (copy.copy(log(), maxBytes).step() != FutureLog.Step.CAUGHT_UP) {
            return false;
        }
        copy.flush();
        return partition().replaceLog(() -> moves.finish(copy, maxBytes));
    }

    /** Runs the cleaner, which keeps the tombstones and markers that one of the others may lack. */
    void compact(Collection<Replica> others) {
        Map<Integer, Long> stored = others.stream()
                .collect(
                        Collectors.toMap(other -> other.id, other -> other.log().highWatermark()));
        LogCleaner cleaner = logs.manager.cleaner();
        cleaner.holds().setOtherReplicas(wanted -> Maps.transformValues(wanted, offset -> stored));
        cleaner.cleanDue();
        assertThat(cleaner.warnings(toString())).as("the cleaner's warnings").isEmpty();
    }

    /** Repairs a damaged range from another replica, as the broker's repair job does. */
    void repair(DamagedRange range, Replica other) throws IOException {
        var source = new RangeRepair.Source() {
            @Override
            public MemoryRecords fetch(long offset, int maxBytes) {
                return SteppedFetcher.inMemory(
                        other.log().read(offset, maxBytes, FetchIsolation.HIGH_WATERMARK, true).records);
            }

            @Override
            public OptionalLong removedBelow(long offset) {
                return OptionalLong.of(other.log().tombstones().removedBelow());
            }
        };
        RangeRepair.attempt(log(), range, source, () -> logs.manager.cleaner().truncated(log(), range.firstOffset()));
    }

    /** Runs the broker's periodic jobs: flushes, checkpoints, the deletion of segments and the expiry of producers. */
    void runJobs() {
        logs.scheduler.advance(0);
        logs.manager.writeHighWatermarks(PartitionLog::highWatermark);
        logs.manager.deleteOldSegments();
        log().producers().removeExpired(logs.time.milliseconds());
    }

    /** Does what the background scan does in a pass. */
    void scan() {
        log().verifyEpochsOnce();
        log().damage().requestScan(0, Long.MAX_VALUE);
        serveScanRequests();
    }

    void serveScanRequests() {
        for (int round = 0; round < 2; round++) {
            logs.scheduler.advance(0);
            log().damage()
                    .takeScanRequest()
                    .ifPresent(
                            request -> LogScrubber.run(log(), request.firstOffset(), request.endOffset(), bytes -> {}));
        }
    }

    /** Whether the broker tells the controller that it may have lost records. */
    boolean hasCrashed() {
        return logs.manager.previousBrokerEpoch() == RegistrationTag.UNCLEAN;
    }

    boolean isOnline() {
        return logs.manager
                .getLog(PARTITION)
                .filter(log -> log.store().status().isReadable())
                .isPresent();
    }

    void stop(boolean crashes) {
        stopFetching();
        // DeleteRecords is acknowledged only when the new log start is on disk.
        CompletableFuture<Void> saved = logs.manager.saveLogStart(log());
        logs.scheduler.advance(0);
        assertThat(saved).isCompleted();
        if (crashes) {
            logs.crash();
        } else {
            logs.manager.writeHighWatermarks(PartitionLog::highWatermark);
            logs.close();
        }
    }

    /** Empties the disks of a stopped broker. */
    void wipe() throws IOException {
        Utils.delete(new File(logs.dir("a")));
        Utils.delete(new File(logs.dir("b")));
    }

    private void stopFetching() {
        fetcher.ifPresent(SteppedFetcher::close);
        fetcher = Optional.empty();
    }

    @Override
    public void close() {
        stopFetching();
        logs.crash();
    }

    @Override
    public String toString() {
        return "broker " + id;
    }
}
