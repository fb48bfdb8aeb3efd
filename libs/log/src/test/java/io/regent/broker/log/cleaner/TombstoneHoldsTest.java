package io.regent.broker.log.cleaner;

import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.FakeScheduler;
import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.LogSlice;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.manager.FutureLog;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.log.manager.LogManagerSettings;
import io.regent.broker.log.reader.SequentialLogReader;
import io.regent.metadata.znode.ClusterIdZnode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.storage.internals.log.AbortedTxn;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas with real logs and cleaners. The test copies the records, and reports each replica's progress. */
class TombstoneHoldsTest {
    private static final TopicPartition PARTITION = new TopicPartition("keys", 0);
    private static final long RETENTION_MS = 10_000;

    @TempDir
    Path temp;

    private final FakeTime time = new FakeTime(LogFixture.START_MS);
    private final List<Replica> replicas = new ArrayList<>();
    private int surveyedLogs;

    private final class Replica {
        private final int id = replicas.size();
        private LogManager manager;
        private PartitionLog log;
        private boolean assigned = true;
        private int restarts;

        Replica() {
            replicas.add(this);
            open();
        }

        private String dir(String name) {
            return temp.resolve(id + name).toString();
        }

        void open() {
            Map<String, String> settings = Map.of(
                    "log.dirs", dir("a") + "," + dir("b"),
                    "log.cleanup.policy", "compact",
                    "log.cleaner.enable", "false",
                    "log.cleaner.min.cleanable.ratio", "0",
                    "log.cleaner.delete.retention.ms", Long.toString(RETENTION_MS),
                    "log.index.size.max.bytes", "4096");
            manager = new LogManager(
                    LogManagerSettings.from(new AbstractConfig(AbstractKafkaConfig.CONFIG_DEF, settings, false)),
                    time,
                    FakeClocks.of(time::milliseconds),
                    new FakeScheduler(time),
                    LogFixture.silent());
            manager.claim(id, "cluster");
            manager.startup(topic -> new Properties(), _ -> false, (dir, lost) -> {});
            manager.moves().prefer(PARTITION, dir("a"));
            log = manager.getOrCreate(PARTITION, Optional.empty(), true);
        }

        void restart() {
            manager.close();
            open();
        }

        boolean cleanDue() {
            manager.cleaner().holds().setOtherReplicas(wanted -> {
                surveyedLogs += wanted.size();
                Map<Integer, Long> ends = replicas.stream()
                        .filter(other -> other.assigned && other.id != id)
                        .collect(Collectors.toMap(other -> other.id, other -> other.log.logEndOffset()));
                return wanted.isEmpty() ? Map.of() : Map.of(log, ends);
            });
            log.updateHighWatermark(log.logEndOffset());
            return manager.cleaner().cleanDue();
        }

        void clean() {
            LogFixture.roll(log);
            time.sleep(RETENTION_MS + 1);
            cleanDue();
        }

        /** A marker needs three passes: one for its records, one for its horizon, and one for itself. */
        void expire() {
            for (int pass = 0; pass < 3; pass++) {
                write("filler", "x");
                clean();
            }
        }

        void write(String key, String value) {
            LogFixture.append(log, LogFixture.batch(record(key, value)));
        }

        void transact(long producerId, String key, ControlRecordType outcome) {
            log.appendAsLeader(
                    MemoryRecords.withTransactionalRecords(
                            Compression.NONE, producerId, (short) 0, 0, record(key, "t" + producerId)),
                    LogFixture.EPOCH,
                    AppendOrigin.COORDINATOR,
                    log.producers().startVerification(producerId, 0, (short) 0));
            // With a new epoch, the marker holds the producer's state. So the cleaner empties its batch.
            log.appendAsLeader(
                    MemoryRecords.withEndTransactionMarker(producerId, (short) 1, new EndTransactionMarker(outcome, 0)),
                    LogFixture.EPOCH,
                    AppendOrigin.COORDINATOR,
                    VerificationGuard.SENTINEL);
        }

        void fetch(Replica leader, int batches) throws IOException {
            for (int i = 0; i < batches && log.logEndOffset() < leader.log.logEndOffset(); i++) {
                LogSlice slice =
                        (LogSlice) leader.log.read(log.logEndOffset(), 1, FetchIsolation.LOG_END, true).records;
                ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
                slice.inFile().readInto(bytes, 0);
                if (log.tombstones()
                        .continueFrom(leader.id, leader.log.tombstones().removedBelow())) {
                    log.appendAsFollower(MemoryRecords.readableRecords(bytes), Integer.MAX_VALUE);
                } else {
                    restarts++;
                    manager.truncateFullyAndStartAt(PARTITION, 0);
                }
            }
        }

        void catchUp(Replica leader) throws IOException {
            fetch(leader, 10_000);
            assertThat(log.logEndOffset()).isEqualTo(leader.log.logEndOffset());
        }
    }

    @AfterEach
    void close() {
        replicas.forEach(replica -> replica.manager.close());
    }

    private static void forEachRecord(PartitionLog log, BiConsumer<RecordBatch, Record> action) {
        log.store()
                .segments()
                .values()
                .forEach(segment ->
                        segment.log().batches().forEach(batch -> batch.forEach(each -> action.accept(batch, each))));
    }

    private static List<String> contents(PartitionLog log) {
        List<String> found = new ArrayList<>();
        forEachRecord(
                log,
                (batch, each) ->
                        found.add(batch.isControlBatch() ? "marker" : Utils.utf8(each.key()) + "=" + valueOf(each)));
        found.removeIf("filler=x"::equals);
        return found;
    }

    private static String valueOf(Record entry) {
        return entry.hasValue() ? Utils.utf8(entry.value()) : null;
    }

    /** Returns a leader that holds a tombstone and a marker for replica 1, which has only the deleted value. */
    private Replica holdingLeader() throws IOException {
        Replica leader = new Replica();
        leader.write("a", "1");
        new Replica().catchUp(leader);
        leader.write("a", null);
        leader.transact(7, "b", ControlRecordType.ABORT);
        leader.expire();
        return leader;
    }

    @Test
    void onlyTombstonesAndMarkersWaitAndAnIdleLogLosesThemWhenTheReplicaHasThem() throws IOException {
        Replica leader = holdingLeader();
        assertThat(contents(leader.log)).containsExactly("a=null", "marker");
        assertThat(leader.cleanDue()).as("a pass during the hold").isFalse();

        replicas.get(1).catchUp(leader);
        assertThat(leader.cleanDue()).isTrue();

        assertThat(contents(leader.log)).isEmpty();
        assertThat(replicas.get(1).restarts).isZero();
        surveyedLogs = 0;
        assertThat(leader.cleanDue()).isFalse();
        assertThat(surveyedLogs).isZero();
    }

    @Test
    void aReleasedTombstoneStartsNoPassUntilARestoreIsFinished() throws IOException {
        Replica leader = holdingLeader();
        LogConfig usual = leader.log.config();
        leader.log.updateConfig(new LogConfig(Map.of(
                "cleanup.policy",
                "compact",
                "min.cleanable.dirty.ratio",
                "1",
                "max.compaction.lag.ms",
                ClusterIdZnode.Restore.HOLD_TEXT)));
        replicas.get(1).catchUp(leader);
        assertThat(leader.cleanDue()).isFalse();

        leader.log.updateConfig(usual);
        assertThat(leader.cleanDue()).isTrue();
    }

    @Test
    void aRestartedBrokerHoldsUntilItKnowsTheReplicas() throws IOException {
        Replica leader = holdingLeader();
        leader.restart();
        assertThat(leader.manager.cleaner().cleanDue()).isFalse();
        assertThat(leader.cleanDue()).isFalse();
        assertThat(contents(leader.log)).containsExactly("a=null", "marker");

        replicas.get(1).assigned = false;
        leader.cleanDue();

        assertThat(contents(leader.log)).isEmpty();
    }

    @Test
    void onlyALongHoldIsReportedWithItsBrokerUntilItEnds() throws IOException {
        Replica leader = holdingLeader();
        TombstoneHolds holds = leader.manager.cleaner().holds();
        assertThat(holds.warnings()).isEmpty();

        time.sleep(RETENTION_MS + 1);
        leader.cleanDue();
        assertThat(holds.warnings().get(PARTITION).sentence()).contains("keys-0", "for broker 1,", "reassign");

        replicas.get(1).catchUp(leader);
        leader.cleanDue();
        assertThat(holds.warnings()).isEmpty();
    }

    @Test
    void aTombstoneOfAnOldFormatWaitsToo() throws IOException {
        Replica leader = new Replica();
        Replica absent = new Replica();
        leader.log.appendAsFollower(
                MemoryRecords.withRecords(
                        RecordBatch.MAGIC_VALUE_V1, 0, Compression.NONE, TimestampType.CREATE_TIME, record("a", null)),
                Integer.MAX_VALUE);
        leader.log.updateConfig(new LogConfig(
                Map.of("cleanup.policy", "compact", "delete.retention.ms", "0", "min.cleanable.dirty.ratio", "0")));
        // Such a tombstone expires by the time of its file.
        time.sleep(System.currentTimeMillis());
        leader.expire();
        assertThat(contents(leader.log)).containsExactly("a=null");

        absent.catchUp(leader);
        leader.cleanDue();

        assertThat(contents(leader.log)).isEmpty();
    }

    @Test
    void aMoveBetweenDirectoriesHoldsWhatItHasNotCopied() {
        Replica only = new Replica();
        only.write("a", "1");
        FutureLog copy = only.manager.moves().begin(PARTITION, only.dir("b")).orElseThrow();
        copy.copy(only.log, 1);
        only.write("a", null);
        only.expire();

        copy.copy(only.log, 1 << 20);
        assertThat(contents(copy.log())).containsExactly("a=1", "a=null");
        only.cleanDue();
        assertThat(contents(only.log)).isEmpty();

        // A power cut takes the copy's tail.
        copy.log().truncateTo(1);
        copy.copy(only.log, 1 << 20);
        assertThat(contents(copy.log())).isEmpty();
    }

    @Test
    void aScanHoldsUntilItIsClosed() throws IOException {
        Replica only = new Replica();
        only.write("a", "1");
        try (SequentialLogReader scan = new SequentialLogReader(() -> only.log, 1)) {
            scan.next();
            only.write("a", null);
            only.expire();
            assertThat(contents(only.log)).containsExactly("a=null");
        }
        only.cleanDue();
        assertThat(contents(only.log)).isEmpty();
    }

    @Test
    void aNewReplicaStartsAgainIfItsSecondLeaderHasRemovedWhatItLacks() throws IOException {
        Replica uncleaned = new Replica();
        Replica cleaned = new Replica();
        cleaned.write("a", "1");
        cleaned.write("a", null);
        uncleaned.catchUp(cleaned);
        cleaned.expire();
        Replica copyOfCleaned = new Replica();
        copyOfCleaned.catchUp(cleaned);
        copyOfCleaned.restart();

        Replica added = new Replica();
        added.fetch(uncleaned, 1);
        added.catchUp(copyOfCleaned);

        assertThat(contents(added.log)).isEmpty();
        assertThat(added.restarts).isOne();
        assertThat(copyOfCleaned.restarts).isZero();
    }

    @Test
    void aTruncationForgetsRemovalsBeyondTheNewEnd() {
        Replica only = new Replica();
        only.write("a", null);
        only.expire();
        assertThat(only.log.tombstones().removedBelow()).isPositive();

        only.manager.truncateTo(Map.of(PARTITION, 0L));

        assertThat(only.log.tombstones().removedBelow()).isZero();
    }

    @Test
    void theRemovalsOfAnEmptiedLogDoNotCostAnAbsentReplicaItsRecords() throws IOException {
        Replica emptied = new Replica();
        emptied.write("a", null);
        emptied.expire();
        Replica uncleanLeader = new Replica();
        Replica absent = new Replica();
        uncleanLeader.write("b", "1");
        absent.catchUp(uncleanLeader);
        uncleanLeader.write("c", "1");

        emptied.manager.truncateFullyAndStartAt(PARTITION, 0);
        emptied.catchUp(uncleanLeader);
        absent.catchUp(emptied);

        assertThat(absent.restarts).isZero();
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void aReplicaThatHasCaughtUpHasTheCommittedValuesWhateverItMissed(int seed) throws IOException {
        Random random = new Random(seed);
        List<Replica> all = List.of(new Replica(), new Replica(), new Replica());
        Replica leader = all.getFirst();
        Map<String, String> expected = new HashMap<>();
        boolean replacesReplicas = seed % 2 == 0;
        for (int step = 0; step < 250; step++) {
            Replica any = all.get(random.nextInt(all.size()));
            String key = "k" + (step / 20 + random.nextInt(2));
            switch (random.nextInt(replacesReplicas ? 11 : 9)) {
                case 0, 1 -> {
                    leader.transact(step, key, ControlRecordType.COMMIT);
                    expected.put(key, "t" + step);
                }
                case 2 -> leader.transact(step, key, ControlRecordType.ABORT);
                case 3 -> {
                    leader.write(key, null);
                    expected.remove(key);
                }
                case 4 -> leader.expire();
                case 5 -> any.clean();
                case 6, 7 -> any.fetch(leader, 1 + random.nextInt(3));
                case 8 -> {
                    any.assigned = true;
                    any.catchUp(leader);
                    leader = any;
                    assertThat(committedValues(any.log)).as("step %d", step).isEqualTo(expected);
                }
                case 9 -> any.assigned = any.equals(leader);
                default -> {
                    if (!any.equals(leader)) {
                        any.manager.truncateFullyAndStartAt(PARTITION, 0);
                    }
                }
            }
        }
        assertThat(all).anyMatch(each -> each.log.tombstones().removedBelow() > 0);
        assertThat(all).allMatch(each -> replacesReplicas || each.restarts == 0);
    }

    private static Map<String, String> committedValues(PartitionLog log) {
        log.updateHighWatermark(log.logEndOffset());
        assertThat(log.lastStableOffset()).isEqualTo(log.logEndOffset());
        Set<Long> aborted = log.abortedTransactions(0, log.logEndOffset()).stream()
                .map(AbortedTxn::producerId)
                .collect(Collectors.toSet());
        Map<String, String> values = new HashMap<>();
        forEachRecord(log, (batch, each) -> {
            if (!batch.isControlBatch() && !aborted.contains(batch.producerId())) {
                values.compute(Utils.utf8(each.key()), (key, old) -> valueOf(each));
            }
        });
        values.remove("filler");
        return values;
    }
}
