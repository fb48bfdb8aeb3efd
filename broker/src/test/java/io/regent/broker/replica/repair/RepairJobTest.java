package io.regent.broker.replica.repair;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.regent.broker.log.FailingReads;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.RepairableLog;
import io.regent.broker.log.repair.RangeDiscard;
import io.regent.broker.log.repair.RangeRepair;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.replica.OffsetTags;
import io.regent.broker.replica.control.TestBroker;
import io.regent.common.HealthFinding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class RepairJobTest {
    private static final RangeRepair.Source DENYING = failing(Errors.TOPIC_AUTHORIZATION_FAILED);
    private static final RangeRepair.Source DAMAGED = failing(Errors.KAFKA_STORAGE_ERROR);
    private static final RangeRepair.Source NOT_READY = failing(Errors.UNKNOWN_LEADER_EPOCH);

    @AutoClose
    private RepairableLog own;

    @AutoClose
    private RepairableLog sound;

    @AutoClose
    private TestBroker broker;

    private final ch.qos.logback.classic.Logger logger =
            (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(RepairJob.class);
    private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();

    private List<OtherReplica> outsideIsr = List.of();
    private Optional<String> finding = Optional.empty();

    private record FakeReplica(RangeRepair.Source source, long logStartOffset, long logEndOffset)
            implements OtherReplica {
        @Override
        public MemoryRecords fetch(long offset, int maxBytes) throws IOException {
            return source.fetch(offset, maxBytes);
        }

        @Override
        public OptionalLong removedBelow(long offset) {
            return OptionalLong.empty();
        }
    }

    private static OtherReplica whole(RangeRepair.Source source) {
        return new FakeReplica(source, 0, 24);
    }

    @BeforeEach
    void open(@TempDir Path root) {
        broker = new TestBroker(9, root.resolve("broker"));
        own = new RepairableLog(root.resolve("own"));
        sound = new RepairableLog(root.resolve("sound"));
        own.fill(offset -> RepairableLog.pair(offset, 5, 10));
        sound.fill(offset -> RepairableLog.pair(offset, 5, 10));
        warnings.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(warnings);
    }

    @AfterEach
    void restoreLogger() {
        logger.detachAppender(warnings);
        logger.setLevel(null);
    }

    private static RangeRepair.Source failing(Errors error) {
        return responding(FetchResponse.partitionResponse(0, error));
    }

    private static RangeRepair.Source responding(FetchResponseData.PartitionData data) {
        var topic = new FetchResponseData.FetchableTopicResponse().setPartitions(List.of(data));
        return (offset, maxBytes) -> ReplicaSource.recordsOf(
                new FetchResponse(new FetchResponseData().setResponses(List.of(topic))), offset);
    }

    /** Runs a new job, and keeps what it then tells the operator. */
    private void run(int rounds, List<DamagedRange> givenUp, RangeRepair.Source... sources) {
        List<OtherReplica> all = Stream.concat(Stream.of(sources).map(RepairJobTest::whole), outsideIsr.stream())
                .toList();
        var situation = new RepairJob.Situation(
                own.log(),
                own.findDamage(),
                5,
                IntStream.range(0, sources.length).boxed().toList(),
                IntStream.range(0, all.size()).boxed().toList(),
                givenUp);
        RepairJob job = new RepairJob(situation, broker.context.logs().cleaner(), Optional.empty());
        for (int i = 0; i < rounds; i++) {
            job.runRound(all::get);
        }
        finding = job.finding(9, id -> id == 1).map(HealthFinding::sentence);
    }

    @Test
    void aLastingFailureNamesItsRemedyAndAPassingOneNothing() throws IOException {
        String command = "regent config set --broker 9 regent.log.discard.ranges=orders-0:2-3,orders-0:6-7 --execute";
        own.flip(2, 40);
        own.flip(6, 40);
        run(RepairJob.LASTING_ROUNDS - 1, List.of(), NOT_READY);
        assertThat(finding).isEmpty();

        assertThat(lastingFinding(DAMAGED, NOT_READY))
                .contains("waits for the brokers [1]", "regent abandon 1")
                .endsWith(command);
        assertThat(lastingFinding(NOT_READY))
                .as("broker 0 is running")
                .contains("waits for the brokers [0]")
                .doesNotContain("abandon")
                .endsWith(command);
        assertThat(lastingFinding(DAMAGED)).contains("no replica can supply").endsWith(command);
        assertThat(lastingFinding()).contains("no replica can supply").endsWith(command);
        assertThat(lastingFinding(NOT_READY, DENYING)).endsWith("grant the brokers' principal READ on the topic");
        assertThat(lastingFinding(DAMAGED, (offset, maxBytes) -> RepairableLog.pair(offset, 5, 9)))
                .contains("broker 1", "Copy the replica again", "keep the old directory", "last copy");

        run(RepairJob.LASTING_ROUNDS, List.of(), sound);
        assertThat(finding).isEmpty();
    }

    @Test
    void aMissingRangeThatAnAbsentReplicaMayHaveIsDiscardedOnlyByTheOperator() throws IOException {
        loseFrom(0);
        outsideIsr = List.of(whole(NOT_READY));
        own.pass(3_600_000);
        assertThat(lastingFinding(missing(0, 20))).contains("waits for the brokers [1]", "ranges=orders-0:0-19 ");

        run(1, own.findDamage(), missing(0, 20));

        assertThat(LogFixture.values(own.log(), 0)).hasSize(4);
    }

    @Test
    void aFullDiskIsNoReasonToDiscard() throws IOException {
        loseFrom(0);
        own.log().space().reserve(own.log().dir().getTotalSpace(), () -> {});

        assertThat(lastingFinding(sound)).contains("keeps trying").doesNotContain("discard");
    }

    @Test
    void aRepairThatHasFoundNoRoomPausesUntilThereIsRoom() throws IOException {
        loseFrom(0);
        own.log().space().reserve(own.log().dir().getTotalSpace(), () -> {});
        List<Integer> fetched = new ArrayList<>();
        OtherReplica source = whole((offset, maxBytes) -> {
            fetched.add(maxBytes);
            return RepairableLog.pair(offset, 5, offset == 0 ? 3_000_000 : 10);
        });
        var situation = new RepairJob.Situation(own.log(), own.findDamage(), 5, List.of(1), List.of(1), List.of());
        var job = new RepairJob(situation, broker.context.logs().cleaner(), Optional.empty());

        IntStream.range(0, 3).forEach(_ -> job.runRound(_ -> source));
        // The smaller fetches only ask whether the source has any record.
        assertThat(fetched).filteredOn(bytes -> bytes > 64 << 10).hasSize(1);

        own.log().space().reserve(1, () -> {});
        job.runRound(_ -> source);
        assertThat(own.log().damage().ranges()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, 10, true", "10, 22, true", "0, 20, false"})
    void aReplicaWithSomeOfTheRecordsIsToBeSavedBeforeADiscard(long first, long end, boolean hasSome)
            throws IOException {
        loseFrom(0);
        RangeRepair.Source partial = (offset, maxBytes) -> missing(first, end).fetch(offset, 1);

        String advice = lastingFinding(partial, DAMAGED);

        assertThat(advice)
                .contains(hasSome ? "the brokers [0] have only some of the records" : "no replica can supply")
                .endsWith("ranges=orders-0:0-19 --execute");
    }

    @ParameterizedTest
    @CsvSource({"10, 10, 10", "3000000, 5, 1", "3000000, 10, 2"})
    void aRefusedRepairIsRepeatedLessOftenTheMoreItHasFetched(int valueBytes, int rounds, int attempts)
            throws IOException {
        own.flip(6, 40);
        List<Long> fetched = new ArrayList<>();

        run(rounds, List.of(), (offset, maxBytes) -> {
            fetched.add(offset);
            return RepairableLog.pair(offset, 4, valueBytes);
        });

        assertThat(fetched).hasSize(attempts);
        assertThat(finding.orElse("").contains("do not fit")).isEqualTo(rounds >= RepairJob.LASTING_ROUNDS);
    }

    @Test
    void aSourceThatCannotReadAnOffsetIsAskedOnlyForThatUntilItCan() throws IOException {
        loseFrom(0);
        List<Long> fetched = new ArrayList<>();

        run(5, List.of(), (offset, maxBytes) -> {
            fetched.add(offset);
            return (offset == 10 && Collections.frequency(fetched, 10L) < 5 ? DAMAGED : sound).fetch(offset, 1);
        });

        assertThat(fetched).filteredOn(offset -> offset == 8).hasSize(2);
        assertThat(LogFixture.values(own.log(), 0)).hasSize(24);
    }

    @ParameterizedTest
    @CsvSource({"false, or compaction left the gap", "true, Their records are lost on this broker"})
    void onlyAnOperatorsDiscardIsLoggedAsALoss(boolean isNamed, String ending) throws IOException {
        var discards = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(RangeDiscard.class);
        loseFrom(0);
        discards.setLevel(Level.WARN);
        discards.addAppender(warnings);
        try {
            run(1, isNamed ? own.findDamage() : List.of());
        } finally {
            discards.detachAppender(warnings);
            discards.setLevel(null);
        }

        assertThat(warnings.list).singleElement().asString().endsWith(ending);
    }

    private String lastingFinding(RangeRepair.Source... sources) {
        run(RepairJob.LASTING_ROUNDS, List.of(), sources);
        return finding.orElseThrow();
    }

    @Test
    void aDenialIsLoggedOnceAndDeletesNothing() throws IOException {
        own.flip(6, 40);
        run(10, List.of(), DENYING);
        assertThat(warnings.list).singleElement().asString().contains("6-7 of orders-0", "READ");
        assertThat(own.log().damage().ranges()).hasSize(1);
    }

    @Test
    void aRangeThatIsGivenUpIsRepairedIfAnyReplicaHasIt() throws IOException {
        own.flip(6, 40);
        run(1, own.findDamage(), DAMAGED, NOT_READY, sound);
        assertThat(LogFixture.values(own.log(), 0)).hasSize(24);
    }

    @Test
    void aRangeIsDiscardedOnlyOnceAllReplicasHaveRefused() throws IOException {
        own.flip(6, 40);
        run(10, own.findDamage(), DAMAGED, NOT_READY);
        assertThat(own.log().damage().ranges()).hasSize(1);
        run(1, own.findDamage(), DAMAGED, DAMAGED);
        assertThat(LogFixture.values(own.log(), 0)).hasSize(22);
    }

    @Test
    void aRangeThatProvesSoundEndsWithoutAnotherReplicaAlsoIfItIsGivenUp() throws ReflectiveOperationException {
        FailingReads disk = FailingReads.in(own.log(), 0).failAll();
        List<DamagedRange> named = own.findDamage();
        disk.recover();

        run(1, named);

        assertThat(LogFixture.values(own.log(), 0)).hasSize(24);
    }

    @ParameterizedTest
    @CsvSource({"0, 4", "6, 10"})
    void aSingleReplicaGivesUpAMissingRangeAtOnce(long cutAt, int remaining) throws IOException {
        loseFrom(cutAt);

        run(1, List.of());

        assertThat(own.log().logStartOffset()).isZero();
        assertThat(LogFixture.values(own.log(), 0)).hasSize(remaining);
    }

    @Test
    void aSingleReplicaKeepsARangeThatHasBytes() throws IOException {
        own.flip(6, 40);
        run(10, List.of());
        assertThat(own.log().damage().ranges()).hasSize(1);
    }

    @Test
    void aMissingRangeIsGivenUpOnceAllOtherReplicasHaveShownNoRecordOfIt() throws IOException {
        loseFrom(0);
        outsideIsr = List.of(
                new FakeReplica(NOT_READY, 0, 0),
                new FakeReplica(DAMAGED, 20, 24),
                whole((offset, maxBytes) -> sound.fetch(Math.max(offset, 20), maxBytes)),
                whole((offset, maxBytes) -> offset < 20 ? marker(offset) : sound.fetch(offset, maxBytes)));

        run(1, List.of(), missing(0, 20), missing(0, 22));

        assertThat(own.log().logStartOffset()).isZero();
        assertThat(own.log().damage().ranges()).isEmpty();
    }

    @Test
    void aMissingRangeIsAwaitedWhileAnyReplicaMayHaveARecordOfIt() throws IOException {
        loseFrom(0);
        RangeRepair.Source withALowHighWatermark = (offset, maxBytes) -> MemoryRecords.EMPTY;
        RangeRepair.Source beginningWithMarkers =
                (offset, maxBytes) -> offset < 18 ? marker(offset) : sound.fetch(offset, maxBytes);
        RangeRepair.Source unreadableThere =
                (offset, maxBytes) -> (offset < 20 ? DAMAGED : sound).fetch(offset, maxBytes);
        for (OtherReplica other : List.of(
                whole(DENYING),
                whole(NOT_READY),
                whole(unreadableThere),
                whole(withALowHighWatermark),
                whole(beginningWithMarkers),
                whole(missing(0, 18)),
                whole(missing(2, 20)),
                new FakeReplica(sound, 19, 24),
                new FakeReplica(sound, 0, 2),
                whole(sound))) {
            outsideIsr = List.of(other);
            run(RepairJob.LASTING_ROUNDS + 1, List.of(), missing(0, 20));
            assertThat(own.log().damage().ranges()).hasSize(1);
        }

        outsideIsr = List.of();
        run(1, List.of(), missing(0, 20), sound);
        assertThat(LogFixture.values(own.log(), 0)).hasSize(24);
    }

    @ParameterizedTest
    @CsvSource({"6, 20, true", "6, 6, false", "0, 20, false"})
    void aCompactedRangeStaysIfItMayHaveDeletedEarlierRecords(long cutAt, long removedThere, boolean stays)
            throws IOException {
        loseFrom(cutAt);
        own.log().updateConfig(new LogConfig(Map.of("cleanup.policy", "compact")));
        outsideIsr = List.of(new CompactedReplica(sound, removedThere));

        run(RepairJob.LASTING_ROUNDS, List.of());

        assertThat(own.log().damage().isSound()).isEqualTo(!stays);
        assertThat(finding.orElse("").contains("Copy the replica again")).isEqualTo(stays);
    }

    /** A replica whose cleaner has removed all records below offset 20. */
    private record CompactedReplica(RepairableLog log, long tombstonesRemovedBelow) implements OtherReplica {
        @Override
        public MemoryRecords fetch(long offset, int maxBytes) throws IOException {
            return log.fetch(Math.max(offset, 20), maxBytes);
        }

        @Override
        public long logStartOffset() {
            return 0;
        }

        @Override
        public long logEndOffset() {
            return 24;
        }

        @Override
        public OptionalLong removedBelow(long offset) {
            return offset < tombstonesRemovedBelow ? OptionalLong.of(tombstonesRemovedBelow) : OptionalLong.empty();
        }
    }

    private void loseFrom(long offset) throws IOException {
        own.cut(offset, 0);
        own.restart();
    }

    private static MemoryRecords marker(long offset) {
        return MemoryRecords.withEndTransactionMarker(
                offset, 0, 5, 7, (short) 0, new EndTransactionMarker(ControlRecordType.COMMIT, 0));
    }

    /** Returns a replica that has no bytes between two offsets, and says so. */
    private RangeRepair.Source missing(long firstOffset, long endOffset) {
        var refusal = FetchResponse.partitionResponse(0, Errors.KAFKA_STORAGE_ERROR);
        OffsetTags.MISSING_BELOW.addTo(refusal, endOffset);
        return (offset, maxBytes) ->
                (firstOffset <= offset && offset < endOffset ? responding(refusal) : sound).fetch(offset, maxBytes);
    }

    @Test
    void aDoubtThatNobodySettlesIsDroppedSilently() throws IOException {
        own.flip(18, Records.MAGIC_OFFSET - 1);
        assertThat(own.findDamage()).extracting(DamagedRange::kind).containsExactly(DamagedRange.Kind.DOUBTFUL_EPOCH);
        run(RepairJob.LASTING_ROUNDS, List.of(), DENYING, NOT_READY);
        assertThat(own.log().damage().rangesAndDoubts()).isEmpty();
        assertThat(warnings.list).isEmpty();
    }
}
