package io.regent.broker.replica.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.replica.serving.AppendRequest;
import io.regent.broker.replica.serving.PartitionWrite;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader's refusals, and the order of a new producer's batches across them. */
class DiskShortageTest {
    @TempDir
    Path dir;

    @Test
    void aNewProducersSecondBatchWaitsForTheOneThatTheReserveRefused() throws Exception {
        try (TestBroker broker = new TestBroker(1, dir)) {
            broker.lead(0, 1);
            broker.logs.reserve().keep(Long.MAX_VALUE);
            assertThat(send(broker, 0)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);

            broker.logs.reserve().keep(1);

            assertOrderIsKept(broker);
        }
    }

    @Test
    void aNewProducersSecondBatchWaitsForTheOneThatCameBeforeTheLog() throws Exception {
        try (TestBroker broker = new TestBroker(1, dir)) {
            assertThat(send(broker, 0)).isNotEqualTo(Errors.NONE);

            broker.lead(0, 1);
            broker.announceLeader(1);

            assertOrderIsKept(broker);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRefusalEndsWithItsTopic(boolean isDeletionAnnounced) throws Exception {
        try (TestBroker broker = new TestBroker(1, dir)) {
            assertThat(send(broker, 0)).isNotEqualTo(Errors.NONE);
            broker.announceLeader(2);

            if (isDeletionAnnounced) {
                broker.announceLeader(TestBroker.LEADER_DURING_DELETE);
            }
            broker.topicIds.put(TestBroker.TOPIC, Uuid.randomUuid());
            broker.lead(0, 1);
            broker.announceLeader(1);

            assertThat(send(broker, 1)).isEqualTo(Errors.NONE);
        }
    }

    private static void assertOrderIsKept(TestBroker broker) {
        assertThat(send(broker, 1)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(send(broker, 0)).isEqualTo(Errors.NONE);
        assertThat(send(broker, 1)).isEqualTo(Errors.NONE);
    }

    private static Errors send(TestBroker broker, int sequence) {
        var state = TestBroker.state(1, 0, 0, List.of(1));
        var write = new PartitionWrite(
                new TopicPartition(state.topicName(), state.partitionIndex()),
                MemoryRecords.withIdempotentRecords(
                        Compression.NONE, 7, (short) 0, sequence, new SimpleRecord(new byte[1])));
        broker.replicas
                .appends()
                .append(new AppendRequest((short) 1, 1_000, false, AppendOrigin.CLIENT, List.of(write)))
                .join();
        return write.response().error;
    }
}
