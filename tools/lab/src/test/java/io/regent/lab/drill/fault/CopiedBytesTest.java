package io.regent.lab.drill.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.junit.jupiter.api.Test;

class CopiedBytesTest {
    private final CopiedBytes copied =
            new CopiedBytes(Set.of(replica(0, 1)), Map.of(new TopicPartition("topic", 0), 1));

    private static TopicPartitionReplica replica(int partition, int broker) {
        return new TopicPartitionReplica("topic", partition, broker);
    }

    @Test
    void onlyWhatANewReplicaGainsUntilItIsInSyncCounts() {
        copied.read(replica(0, 1), 5_000, 2, false);
        copied.read(replica(0, 4), 100, 1, false);
        copied.read(replica(0, 4), 300, 1, true);
        copied.read(replica(0, 4), 900, 1, true);

        assertThat(copied.busiest()).isEqualTo(new DrainOutcome.Traffic(4, true, 300));
    }

    @Test
    void bytesCountAsSentByTheLeaderOfTheirTime() {
        copied.read(replica(0, 3), 100, 1, false);
        copied.read(replica(0, 3), 400, 2, false);
        copied.read(replica(1, 4), 200, 2, false);

        assertThat(copied.busiest()).isEqualTo(new DrainOutcome.Traffic(2, false, 500));
    }

    @Test
    void aNewReplicaThatLeadsAlreadyHasItsBytesFromTheFormerLeader() {
        copied.read(replica(0, 3), 400, 3, true);
        copied.read(replica(1, 4), 200, 1, false);

        assertThat(copied.busiest()).isEqualTo(new DrainOutcome.Traffic(1, false, 600));
    }
}
