package io.regent.broker.replica.fetcher;

import static io.regent.broker.replica.control.TestBroker.PARTITION;
import static io.regent.broker.replica.control.TestBroker.state;
import static io.regent.broker.replica.control.TestRecords.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.client.BlockingSender;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.control.PeerServer;
import io.regent.broker.replica.control.TestBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class FetcherThreadTest {
    private static final int FAILING_LOOKUPS = 3;

    @TempDir
    Path dir;

    @Test
    void anAssignmentThatFailsWithAnErrorIsAppliedAgain() throws Exception {
        try (TestBroker leader = new TestBroker(1, dir.resolve("leader"));
                PeerServer server = new PeerServer(leader);
                TestBroker follower = new TestBroker(2, dir.resolve("follower"), Optional.of(Time.SYSTEM), 500)) {
            follower.topicIds.putAll(leader.topicIds);
            leader.lead(5, 1);
            append(leader, "a");
            // By which its server knows the topic's id.
            leader.announce(
                    List.of(server.node()),
                    new UpdateMetadataPartitionState()
                            .setTopicName(TestBroker.TOPIC)
                            .setLeader(1)
                            .setLeaderEpoch(5)
                            .setIsr(List.of(1))
                            .setReplicas(List.of(1, 2)));
            // It does not know where broker 1 is, so that nothing but the test's thread fetches.
            follower.leaderAndIsr(state(1, 5, 50, List.of(1)));
            Partition partition = follower.replicas.partitions().find(PARTITION).orElseThrow();

            AtomicInteger lookups = new AtomicInteger();
            LeaderEndpoint endpoint = new LeaderEndpoint(
                    server.node(),
                    new BlockingSender("test", TestBroker.OUTGOING, 10_000, Time.SYSTEM),
                    FetcherThread.spares(follower.context, follower.replicas.partitions()),
                    follower.context.settings(),
                    follower.context.brokerEpoch());
            FetcherThread fetcher =
                    new FetcherThread("test", endpoint, asked -> find(partition, asked, lookups), follower.context);
            Thread thread = Thread.ofPlatform().start(fetcher);

            fetcher.assign(
                    Map.of(PARTITION, new FetchTarget(Optional.of(server.node()), 1, 5, partition.topicId(), false)),
                    1);

            await().atMost(Duration.ofSeconds(20))
                    .until(() -> partition.log().orElseThrow().logEndOffset() == 1);
            assertThat(lookups.get()).isGreaterThan(FAILING_LOOKUPS);
            fetcher.initiateClose();
            fetcher.awaitClose(10_000);
            thread.join(10_000);
            assertThat(thread.isAlive()).isFalse();
        }
    }

    private static Optional<Partition> find(Partition partition, TopicPartition asked, AtomicInteger lookups) {
        int lookup = lookups.incrementAndGet();
        if (lookup <= FAILING_LOOKUPS) {
            throw new OutOfMemoryError("as a test wants it");
        }
        return Optional.of(partition).filter(found -> found.topicPartition().equals(asked));
    }
}
