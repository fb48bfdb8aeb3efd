package io.regent.broker.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.log.FailingReads;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.SpoiledBatch;
import io.regent.broker.log.repair.RangeDiscard;
import io.regent.broker.log.repair.RangeRecheck;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.standby.LogReplay;
import io.regent.broker.standby.StandbyFixture;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DamagedStateLogTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLoadWaitsForTheRepairOrTheDiscardAndDelaysNoOther(boolean isDiscarded, @TempDir Path dir) throws Exception {
        try (var damaged = new StandbyFixture(dir.resolve("a"), Topic.TRANSACTION_STATE_TOPIC_NAME, Long.MAX_VALUE);
                var sound = new StandbyFixture(dir.resolve("b"), Topic.TRANSACTION_STATE_TOPIC_NAME, 0);
                var loader = new StateLoader(
                        id -> Optional.of((id.partition() == 0 ? damaged : sound).log()), damaged.standby, 4_096)) {
            var state = TransactionMetadata.initialized(
                    new ProducerIdAndEpoch(1, (short) 0), ProducerIdAndEpoch.NONE, 1_000, 0);
            List.of("a", "b", "c").forEach(id -> damaged.append(StateRecords.record(id, Optional.of(state), 0)));
            PartitionLog log = damaged.log();
            log.updateHighWatermark(3);
            SpoiledBatch batch = new SpoiledBatch(log, 1).with(SpoiledBatch.Flaw.VALUE);

            var waiting = loader.load(0);
            assertThat(loader.load(1)).succeedsWithin(SOON);
            damaged.time.sleep(3_600_000);
            await().during(Duration.ofMillis(2 * LogReplay.CHECK_MS)).until(() -> !waiting.isDone());

            if (isDiscarded) {
                List<DamagedRange> ranges = log.damage().ranges();
                RangeDiscard.run(log, ranges.getFirst(), ranges, RangeDiscard.Decider.OPERATOR);
            } else {
                batch.repair();
            }

            var ids = isDiscarded ? Map.of("a", state, "c", state) : Map.of("a", state, "b", state, "c", state);
            assertThat(waiting).succeedsWithin(SOON).isEqualTo(new StateLoader.Loaded(ids, 3));
        }
    }

    @Test
    void aLoadWaitsForWhatTheDiskCouldNotRead(@TempDir Path dir) throws Exception {
        try (var fixture = new StandbyFixture(dir, Topic.TRANSACTION_STATE_TOPIC_NAME, 0)) {
            var state = TransactionMetadata.initialized(
                    new ProducerIdAndEpoch(1, (short) 0), ProducerIdAndEpoch.NONE, 1_000, 0);
            List.of("a", "b", "c").forEach(id -> fixture.append(StateRecords.record(id, Optional.of(state), 0)));
            FailingReads disk = FailingReads.in(fixture.log(), 0).failAll();
            LogReplay replay = new LogReplay(fixture::log, 4_096);
            List<Long> replayed = new ArrayList<>();
            Callable<Boolean> proceed = () -> replay.proceed(() -> true, batch -> replayed.add(batch.baseOffset()));
            assertThat(proceed.call()).isFalse();
            fixture.time.sleep(40_000);
            assertThat(proceed.call()).isFalse();

            disk.recover();
            assertThat(proceed.call()).as("before the second reading").isFalse();
            RangeRecheck.confirms(fixture.log(), fixture.log().damage().ranges().getFirst());

            assertThat(proceed.call()).isTrue();
            assertThat(replayed).containsExactly(0L, 1L, 2L);
        }
    }
}
