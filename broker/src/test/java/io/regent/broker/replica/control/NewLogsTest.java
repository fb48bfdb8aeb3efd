package io.regent.broker.replica.control;

import static io.regent.broker.replica.control.TestBroker.state;
import static io.regent.broker.replica.control.TestRecords.produce;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.manager.NewLogOverrides;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Partitions whose logs need their topic's configuration from ZooKeeper. */
class NewLogsTest {
    @TempDir
    Path dir;

    private final CompletableFuture<Void> settled = new CompletableFuture<>();
    private final NewLogOverrides provisional = new NewLogOverrides(new Properties(), settled);

    @Test
    void anExistingPartitionAcceptsWritesBeforeANewOneOfTheSameRequestIsConfigured() throws Exception {
        try (TestBroker broker = new TestBroker(1, dir)) {
            broker.leaderAndIsr(state(2, 0, 0, List.of(1, 2)));
            List<Errors> whileReading = new ArrayList<>();
            broker.logs.setTopicOverrides((topic, id) -> {
                whileReading.add(produce(broker, 1, "a").join().error);
                return provisional;
            });

            broker.replicas
                    .leaderAndIsr(
                            broker.request(state(1, 0, 0, List.of(1)).setPartitionIndex(1), state(1, 1, 1, List.of(1))))
                    .join();

            assertThat(whileReading).containsExactly(Errors.NONE);
            assertThat(produce(broker, 1, "b").join().error).isEqualTo(Errors.NONE);
        }
    }

    @Test
    void aNewPartitionRejectsWritesUntilItIsConfigured() throws Exception {
        try (TestBroker broker = new TestBroker(1, dir)) {
            broker.logs.setTopicOverrides((topic, id) -> provisional);
            broker.lead(0, 1);
            assertThat(produce(broker, -1, "a").join().error).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

            settled.complete(null);

            assertThat(produce(broker, -1, "a").join().error).isEqualTo(Errors.NONE);
        }
    }
}
