package io.regent.broker.replica.control;

import static io.regent.broker.replica.control.TestBroker.state;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PausingSegment;
import io.regent.broker.replica.Partition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The controller's requests while a read or a write of one partition waits for its disk. */
class StalledPartitionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CompletableFuture<Boolean> stalled = new CompletableFuture<>();
    private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    private TestBroker broker;
    private Partition partition;

    @BeforeEach
    void start(@TempDir Path dir) {
        broker = new TestBroker(1, dir);
        partition = broker.lead(1, 1);
        TestRecords.append(broker, "a");
    }

    @AfterEach
    void stop() throws Exception {
        resumed.complete(true);
        threads.close();
        broker.close();
    }

    private boolean stall() {
        stalled.complete(true);
        return resumed.join();
    }

    private void stallWrite() {
        threads.execute(() -> partition.underRead(this::stall));
        assertThat(stalled).succeedsWithin(TIMEOUT);
    }

    @ParameterizedTest
    @ValueSource(ints = {TestRecords.CONSUMER, 2})
    void theRoleChangesDuringAReadWhichThenReportsTheChange(int reader) {
        LogFixture.roll(partition.log().orElseThrow());
        PausingSegment.firstOf(partition.log().orElseThrow()).beforeIndex(this::stall);
        var fetched = threads.submit(() -> TestRecords.fetch(
                        broker, reader, 0, TestRecords.Wanted.at(0).inEpoch(1))
                .join()
                .error);
        assertThat(stalled).succeedsWithin(TIMEOUT);

        assertThat(threads.submit(() -> broker.leaderAndIsr(state(1, 2, 20, List.of(1)))))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(Errors.NONE);

        resumed.complete(true);
        assertThat(fetched).succeedsWithin(TIMEOUT).isEqualTo(Errors.FENCED_LEADER_EPOCH);
    }

    @Test
    void aWriteDelaysOnlyTheRoleOfItsOwnPartitionInARequest() {
        broker.leaderAndIsr(state(1, 1, 10, List.of(1)).setPartitionIndex(1));
        Partition other = broker.replicas.partitions().require(new TopicPartition(TestBroker.TOPIC, 1));
        stallWrite();

        var handled = threads.submit(() -> broker.replicas
                .leaderAndIsr(broker.request(
                        state(1, 2, 20, List.of(1)), state(1, 2, 20, List.of(1)).setPartitionIndex(1)))
                .join());

        await().atMost(TIMEOUT).until(() -> other.leaderEpoch() == 2);
        assertThat(partition.leaderEpoch()).isEqualTo(1);
        resumed.complete(true);
        assertThat(handled).succeedsWithin(TIMEOUT);
        assertThat(partition.leaderEpoch()).isEqualTo(2);
    }

    @Test
    void updateMetadataCompletesDuringAWriteAndItsIsrIsAppliedAfterwards() {
        stallWrite();
        var announced = new UpdateMetadataPartitionState()
                .setTopicName(TestBroker.TOPIC)
                .setLeader(1)
                .setLeaderEpoch(1)
                .setZkVersion(11)
                .setReplicas(List.of(1, 2, 3))
                .setIsr(List.of(1, 2));

        assertThat(threads.submit(() -> broker.announce(List.of(new Node(1, "127.0.0.1", 1)), announced)))
                .succeedsWithin(TIMEOUT);

        resumed.complete(true);
        await().atMost(TIMEOUT).until(() -> partition.isr().contains(2));
    }
}
