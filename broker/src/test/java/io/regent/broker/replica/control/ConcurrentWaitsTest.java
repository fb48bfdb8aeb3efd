package io.regent.broker.replica.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.replica.control.TestRecords.Wanted;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.requests.ProduceResponse.PartitionResponse;
import org.apache.kafka.storage.internals.log.FetchPartitionData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Producers, followers and a consumer use one leader from threads of their own. Each of them waits for the others, and
 * no request times out, so a single wake-up that a fetch set or a commit wait misses stops them all.
 */
@Tag("concurrent")
class ConcurrentWaitsTest {
    private static final int PRODUCERS = 2;
    private static final int RECORDS_EACH = 3_000;
    private static final int RECORDS = PRODUCERS * RECORDS_EACH;
    private static final long NO_TIMEOUT_MS = TimeUnit.HOURS.toMillis(1);
    private static final long STALL_SECONDS = 30;

    @TempDir
    private Path directory;

    @Test
    void noWakeUpIsLostAndNothingIsAcknowledgedOrShownBeforeItIsCommitted() throws Exception {
        try (TestBroker leader = new TestBroker(1, directory);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            leader.lead(1, 1, 2, 3);
            List<Callable<Void>> clients = new ArrayList<>();
            for (int producer = 0; producer < PRODUCERS; producer++) {
                clients.add(() -> produce(leader));
            }
            for (int reader : List.of(2, 3, TestRecords.CONSUMER)) {
                clients.add(() -> read(leader, reader));
            }

            for (Future<Void> client : threads.invokeAll(clients)) {
                client.get();
            }

            assertThat(highWatermark(leader)).isEqualTo(RECORDS);
        }
    }

    private static Void produce(TestBroker leader) throws Exception {
        for (int record = 0; record < RECORDS_EACH; record++) {
            PartitionResponse response = TestRecords.produce(leader, -1, "a").get(STALL_SECONDS, TimeUnit.SECONDS);
            assertThat(response.error).isEqualTo(Errors.NONE);
            assertThat(response.baseOffset).isLessThan(highWatermark(leader));
        }
        return null;
    }

    private static Void read(TestBroker leader, int reader) throws Exception {
        long offset = 0;
        while (offset < RECORDS) {
            FetchPartitionData data = TestRecords.fetch(leader, reader, NO_TIMEOUT_MS, Wanted.at(offset))
                    .get(STALL_SECONDS, TimeUnit.SECONDS);
            assertThat(data.error).isEqualTo(Errors.NONE);
            for (RecordBatch batch : data.records.batches()) {
                assertThat(batch.baseOffset()).isEqualTo(offset);
                offset = batch.nextOffset();
            }
            if (reader == TestRecords.CONSUMER) {
                assertThat(offset).isLessThanOrEqualTo(highWatermark(leader));
            }
        }
        if (reader != TestRecords.CONSUMER) {
            // Only the next fetch tells the leader that the follower has the last records.
            TestRecords.follow(leader, reader, offset);
        }
        return null;
    }

    private static long highWatermark(TestBroker leader) {
        return leader.replicas
                .partitions()
                .log(TestBroker.PARTITION)
                .orElseThrow()
                .highWatermark();
    }
}
