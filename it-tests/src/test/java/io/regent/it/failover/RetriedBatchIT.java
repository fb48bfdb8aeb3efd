package io.regent.it.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.connect.BrokerProbe;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.NumberedTopic;
import io.regent.local.cluster.NodeName;
import io.regent.local.process.Signal;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A batch of an earlier leader epoch that is committed by its retry outlives a log that ends in a later epoch. */
@Tag("thorough")
class RetriedBatchIT {
    /**
     * The pauses only stretch moments, so they must not be noticed. No leader comes from the timeout, so the logs are
     * compared. Writes with acks=1 make the records that only one replica has.
     */
    private static final Map<String, String> SETTINGS = Map.of(
            "regent.failure.silence.timeout.ms", "0",
            "regent.acks.one.wait.enable", "false",
            "zookeeper.session.timeout.ms", "12000",
            "replica.fetch.max.bytes", "1",
            "auto.leader.rebalance.enable", "false",
            "regent.leader.recovery.timeout.ms", "600000");

    @AutoClose
    private ItCluster cluster;

    @BeforeEach
    void startCluster() throws Exception {
        cluster = ItCluster.start(3, SETTINGS);
    }

    @Test
    void aPauseTwoKillsAndARetriedBatchLoseNothing() throws Exception {
        List<Integer> brokers = cluster.controllerFirst();
        int leader = brokers.get(1);
        int other = brokers.get(2);
        NumberedTopic topic = new NumberedTopic(cluster, List.of(leader, other), Map.of());
        cluster.reassign(topic.name(), List.of(List.of(other, leader)));
        cluster.awaitReassigned(topic.name(), List.of(List.of(other, leader)));
        topic.write(100);

        // The other replica misses the batch: its waiting fetch has room only for the record before it.
        cluster.signal(other, Signal.STOP);
        assertThat(topic.offerTo(leader)).isEqualTo(Errors.NONE);
        MemoryRecords batch = topic.idempotentBatch(100);
        assertThat(topic.send(leader, 1, batch)).isEqualTo(Errors.NONE);

        // It leads for one record, and dies before the first leader has fetched from it.
        cluster.signal(leader, Signal.STOP);
        cluster.signal(other, Signal.CONT);
        electPreferredLeader(brokers.getFirst(), topic);
        await("a write to the other replica")
                .atMost(ItCluster.TIMEOUT)
                .until(() -> topic.offerTo(other) == Errors.NONE);
        cluster.kill(other);
        assertThat(Files.size(topic.segment(other, 0)))
                .as("the log without the batch")
                .isLessThan(Files.size(topic.segment(leader, 0)));
        cluster.signal(leader, Signal.CONT);

        cluster.awaitState("the first leader again", topic.name(), state -> state.leader() == leader);
        topic.sendUntilAcknowledged(leader, batch);
        assertThat(topic.read()).hasSize(201);
        cluster.kill(leader);
        cluster.startSupervised(leader, other);

        topic.assertHealsWithoutLoss();
    }

    /** An admin client could wait for the paused broker. */
    private void electPreferredLeader(int controller, NumberedTopic topic) throws Exception {
        ElectLeadersRequest request = new ElectLeadersRequest.Builder(
                        ElectionType.PREFERRED, Set.of(new TopicPartition(topic.name(), 0)), (int)
                                ItCluster.TIMEOUT.toMillis())
                .build();
        try (BrokerProbe probe = cluster.probe(NodeName.broker(controller), ItCluster.TIMEOUT)) {
            assertThat(probe.send(request.apiKey(), request.version(), request).errorCounts())
                    .containsOnlyKeys(Errors.NONE);
        }
    }
}
