package io.regent.broker.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.standby.StandbyFixture;
import io.regent.broker.standby.StandbyLogs;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StandbyTransactionsTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void keptRecordsGiveTheSameIdsAsTheLog(long seed, @TempDir Path dir) throws Exception {
        Random random = new Random(seed);
        try (var replica = new StandbyFixture(dir, Topic.TRANSACTION_STATE_TOPIC_NAME, Long.MAX_VALUE);
                var none = new StandbyLogs(partition -> Optional.empty(), 0, replica.time);
                var fromMemory = new StateLoader(partition -> Optional.of(replica.log()), replica.standby, 4_096);
                var fromLog = new StateLoader(partition -> Optional.of(replica.log()), none, 4_096)) {
            int ready = 0;
            for (int step = 1; step <= 600; step++) {
                replica.disturb(random);
                replica.append(randomRecord(random, step));
                if (step % 10 == 0) {
                    assertThat(fromMemory.load(0).get())
                            .as("step %d", step)
                            .isEqualTo(fromLog.load(0).get());
                    ready += replica.standby.usedBytes() > 0 ? 1 : 0;
                }
            }
            assertThat(ready).isGreaterThan(30);
        }
    }

    private static SimpleRecord randomRecord(Random random, int step) {
        TransactionMetadata state = TransactionMetadata.initialized(
                new ProducerIdAndEpoch(step, (short) 1), new ProducerIdAndEpoch(step, (short) 0), 1_000, step);
        Optional<TransactionMetadata> value = switch (random.nextInt(3)) {
            case 0 -> Optional.empty();
            case 1 -> Optional.of(state);
            default -> Optional.of(state.with(Set.of(new TopicPartition("events", step)), step));
        };
        SimpleRecord entry = StateRecords.record("id" + random.nextInt(12), value, step);
        boolean isUnreadable = step == 300;
        return isUnreadable ? new SimpleRecord(step, entry.key(), ByteBuffer.allocate(1)) : entry;
    }
}
