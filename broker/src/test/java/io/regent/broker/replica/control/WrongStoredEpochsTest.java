package io.regent.broker.replica.control;

import static io.regent.broker.replica.control.TestBroker.PARTITION;
import static io.regent.broker.replica.control.TestBroker.state;
import static io.regent.broker.replica.control.TestRecords.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.replica.Partition;
import io.regent.broker.replica.fetcher.SteppedFetcher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two replicas have the same records in the epochs 2 and 4, and one has a wrong checkpoint without checksums. */
@Tag("thorough")
class WrongStoredEpochsTest {
    private static final Uuid ID = Uuid.randomUuid();

    @TempDir
    Path dir;

    @ParameterizedTest
    @CsvSource({"1, 5 2", "1, 4 6", "2, 3 2", "2, 9 2"})
    void theFollowerContinuesWithoutATruncation(int damaged, String lastEntry) throws Exception {
        fill(1);
        fill(2);
        Files.writeString(dir.resolve(damaged + "/orders-0/leader-epoch-checkpoint"), "0\n2\n2 0\n" + lastEntry + "\n");

        try (TestBroker leader = start(1);
                TestBroker follower = start(2);
                PeerServer server = new PeerServer(leader)) {
            leader.lead(7, 1);
            append(leader, "new");
            follower.leaderAndIsr(state(1, 7, 70, List.of(1, 2)));
            Partition replica = follower.replicas.partitions().require(PARTITION);
            try (var fetcher = new SteppedFetcher(replica, follower.context, server.node(), true)) {
                for (int fetches = 0; fetches < 2; fetches++) {
                    fetcher.fetch(leader.replicas.partitions().require(PARTITION), 1_000);
                    assertThat(TestRecords.values(replica.log().orElseThrow())).startsWith("a", "b", "a", "b");
                }
            }
            assertThat(TestRecords.values(replica.log().orElseThrow())).endsWith("new");
        }
    }

    private void fill(int id) throws Exception {
        try (TestBroker broker = start(id)) {
            for (int epoch : List.of(2, 4)) {
                broker.lead(epoch, id);
                append(broker, "a");
                append(broker, "b");
            }
        }
    }

    private TestBroker start(int id) {
        TestBroker broker = new TestBroker(id, dir.resolve(String.valueOf(id)));
        broker.topicIds.put(PARTITION.topic(), ID);
        return broker;
    }
}
