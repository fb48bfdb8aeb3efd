package io.regent.broker.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.standby.History;
import io.regent.broker.standby.RandomReplica;
import io.regent.broker.standby.StandbyFixture;
import io.regent.broker.standby.StandbyLogs;
import io.regent.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A coordinator serves random requests, and the {@link History} notes the states that it then has in memory. A
 * successor must get the same ones from a {@link RandomReplica}, from the log or from its standby. Whether the
 * coordinator decides rightly is the subject of {@link TransactionSimulationTest}.
 */
class TransactionHistoriesTest {
    private static final int STEPS = 400;
    private static final List<String> IDS = List.of("a", "b", "c", "d", "e");
    private static final List<TopicPartition> PARTITIONS =
            List.of(new TopicPartition("x", 0), new TopicPartition("y", 0), new TopicPartition("x", 1));

    private final History<String, TransactionMetadata> history = new History<>();
    private final CoordinatorFixture live = CoordinatorFixture.serving();
    private final List<SimpleRecord> unreplicated = new ArrayList<>();

    static LongStream seeds() {
        return Seeds.from(0, 3);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyWayToLoadGivesTheStatesThatTheCoordinatorHad(long seed, @TempDir Path dir) throws Exception {
        Random random = new Random(seed);
        PARTITIONS.forEach(partition -> live.leaders.put(partition, 1));
        live.onAppend = entry -> unreplicated.add(new SimpleRecord(entry));
        int loadsFromStandby = 0;
        try (var leader = new StandbyFixture(dir.resolve("leader"), Topic.TRANSACTION_STATE_TOPIC_NAME, 0);
                var replica = new RandomReplica(dir.resolve("replica"), leader.log(), random)) {
            for (int step = 1; step <= STEPS; step++) {
                if (random.nextInt(40) == 0) {
                    failOver(replica.loseLastBatches(), 2 * step);
                }
                act(random);
                replicate(leader);
                replica.step();
                if (step % 20 == 0) {
                    replica.fetch();
                    checkLoad("a load at step " + step, replica, leader.standby);
                    checkLoad("a standby at step " + step, replica, replica.standby());
                    loadsFromStandby += replica.standby().usedBytes() > 0 ? 1 : 0;
                }
            }
        }
        assertThat(loadsFromStandby).isPositive();
    }

    private void act(Random random) {
        String id = IDS.get(random.nextInt(IDS.size()));
        Optional<ProducerIdAndEpoch> owner = live.find(id).metadata().map(TransactionMetadata::producer);
        switch (owner.isEmpty() ? 0 : random.nextInt(10)) {
            case 0 ->
                send(
                        id,
                        new TransactionOperation.InitProducerId(
                                random.nextInt(1, CoordinatorFixture.TRANSACTION_TIMEOUT_MS),
                                random.nextBoolean() ? owner : Optional.empty(),
                                OptionalLong.empty()));
            case 1, 2, 3, 4 ->
                send(
                        id,
                        new TransactionOperation.AddPartitions(
                                owner.orElseThrow(), Set.of(PARTITIONS.get(random.nextInt(PARTITIONS.size())))));
            case 5, 6 -> send(id, new TransactionOperation.EndTransaction(owner.orElseThrow(), random.nextBoolean()));
            case 7, 8 -> live.answerMarkers(Errors.NONE);
            // Transactions time out, and ids expire.
            default ->
                live.pass(random.nextInt(
                        random.nextBoolean()
                                ? CoordinatorFixture.ABORT_INTERVAL_MS
                                : 2 * CoordinatorFixture.EXPIRATION_MS));
        }
    }

    private void send(String id, TransactionOperation request) {
        var _ = live.request(id, request);
    }

    /** Replicates what the coordinator has written, which may cause further writes. */
    private void replicate(StandbyFixture leader) {
        while (!unreplicated.isEmpty()) {
            leader.append(unreplicated.toArray(SimpleRecord[]::new));
            unreplicated.clear();
            live.replicate();
            long end = leader.log().logEndOffset();
            for (String id : IDS) {
                live.find(id)
                        .metadata()
                        .ifPresentOrElse(state -> history.write(end, id, state), () -> history.delete(end, id::equals));
            }
        }
    }

    private void failOver(long end, int epoch) {
        history.truncateTo(end);
        live.resign(epoch);
        live.stored.clear();
        live.stored.putAll(history.committed(end));
        live.elect(epoch + 1);
        live.finishLoad();
    }

    private void checkLoad(String way, RandomReplica replica, StandbyLogs standby) throws Exception {
        long end = replica.endOffset();
        try (var loader =
                new StateLoader(id -> Optional.of(replica.logWhileCleaning()), standby, replica.drawBytes())) {
            assertThat(loader.load(0).get()).as(way).isEqualTo(new StateLoader.Loaded(history.committed(end), end));
        }
    }
}
