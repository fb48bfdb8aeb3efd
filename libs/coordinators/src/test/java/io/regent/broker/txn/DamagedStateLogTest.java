package io.regent.broker.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.FailingReads;
import io.regent.broker.log.SpoiledBatch;
import io.regent.broker.log.repair.RangeRecheck;
import io.regent.broker.standby.LogReplay;
import io.regent.broker.standby.StandbyFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamagedStateLogTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    @Test
    void aWaitingLoadDelaysNoOtherAndAsksForAReloadAfterALateRepair(@TempDir Path dir) throws Exception {
        CompletableFuture<Integer> repaired = new CompletableFuture<>();
        try (var damaged = new StandbyFixture(dir.resolve("a"), Topic.TRANSACTION_STATE_TOPIC_NAME, Long.MAX_VALUE);
                var sound = new StandbyFixture(dir.resolve("b"), Topic.TRANSACTION_STATE_TOPIC_NAME, 0);
                var loader = new StateLoader(
                        id -> Optional.of((id.partition() == 0 ? damaged : sound).log()),
                        damaged.standby,
                        4_096,
                        repaired::complete)) {
            var state = TransactionMetadata.initialized(
                    new ProducerIdAndEpoch(1, (short) 0), ProducerIdAndEpoch.NONE, 1_000, 0);
            List.of("a", "b", "c").forEach(id -> damaged.append(StateRecords.record(id, Optional.of(state), 0)));
            SpoiledBatch batch = new SpoiledBatch(damaged.log(), 1).with(SpoiledBatch.Flaw.VALUE);

            var waiting = loader.load(0);
            assertThat(loader.load(1)).succeedsWithin(SOON);
            assertThat(waiting).isNotDone();

            damaged.time.sleep(5_000);
            assertThat(waiting)
                    .succeedsWithin(SOON)
                    .isEqualTo(new StateLoader.Loaded(Map.of("a", state, "c", state), 3, true));
            assertThat(loader.load(1)).succeedsWithin(SOON);
            assertThat(repaired).isNotDone();

            batch.repair();
            assertThat(repaired).succeedsWithin(SOON).isEqualTo(0);
            assertThat(loader.load(0).get().ids()).containsOnlyKeys("a", "b", "c");
        }
    }

    @Test
    void aLoadNeverSkipsWhatTheDiskCouldNotRead(@TempDir Path dir) throws Exception {
        try (var fixture = new StandbyFixture(dir, Topic.TRANSACTION_STATE_TOPIC_NAME, 0)) {
            var state = TransactionMetadata.initialized(
                    new ProducerIdAndEpoch(1, (short) 0), ProducerIdAndEpoch.NONE, 1_000, 0);
            List.of("a", "b", "c").forEach(id -> fixture.append(StateRecords.record(id, Optional.of(state), 0)));
            FailingReads disk = FailingReads.in(fixture.log(), 0).failAll();
            LogReplay replay = fixture.standby.replayOf(fixture::log, 4_096);
            List<Long> replayed = new ArrayList<>();
            Callable<Boolean> proceed =
                    () -> replay.proceed(() -> true, batch -> replayed.add(batch.baseOffset()), () -> {});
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

    @Test
    void aLoadReadsARangeAgainBeforeItSkipsIt(@TempDir Path dir) throws Exception {
        try (var fixture = new StandbyFixture(dir, Topic.TRANSACTION_STATE_TOPIC_NAME, 0)) {
            List.of("a", "b", "c").forEach(id -> fixture.append(StateRecords.record(id, Optional.empty(), 0)));
            SpoiledBatch batch = new SpoiledBatch(fixture.log(), 1);
            byte[] sound = batch.fileBytes();
            batch.with(SpoiledBatch.Flaw.VALUE);
            LogReplay replay = fixture.standby.replayOf(fixture::log, 4_096);
            assertThat(replay.proceed(() -> true, any -> {}, () -> {})).isFalse();

            Files.write(
                    fixture.log()
                            .store()
                            .segments()
                            .firstSegment()
                            .orElseThrow()
                            .log()
                            .file()
                            .toPath(),
                    sound);
            fixture.time.sleep(5_000);

            assertThat(replay.proceed(() -> true, any -> {}, () -> {})).isFalse();
            assertThat(replay.proceed(() -> true, any -> {}, () -> {})).isTrue();
            assertThat(replay.hasSkipped()).isFalse();
        }
    }

    @Test
    void noIdExpiresBetweenASkipAndTheReload() {
        CoordinatorFixture coordinator = new CoordinatorFixture();
        coordinator.stored.put(
                "a",
                TransactionMetadata.initialized(
                        new ProducerIdAndEpoch(1, (short) 0), ProducerIdAndEpoch.NONE, 1_000, 0));
        coordinator.elect(1);
        coordinator.loads.remove().complete(new StateLoader.Loaded(coordinator.stored, 0, true));
        coordinator.replicate();
        coordinator.pass(CoordinatorFixture.ABORT_INTERVAL_MS);
        assertThat(coordinator.batches).isEmpty();

        coordinator.repaired();
        coordinator.finishLoad();
        coordinator.pass(CoordinatorFixture.ABORT_INTERVAL_MS);
        assertThat(coordinator.batches).containsExactly(List.of("a"));

        coordinator.repaired();
        assertThat(coordinator.loads).isEmpty();
    }
}
