package io.regent.broker.replica.control;

import static io.regent.broker.replica.control.TestBroker.PARTITION;
import static io.regent.broker.replica.control.TestBroker.TOPIC;
import static io.regent.broker.replica.control.TestBroker.state;
import static io.regent.common.HealthFinding.sentences;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.replica.Rejoin;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.LeaderAndIsrRequestData.LeaderAndIsrPartitionState;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TieredReplicasTest {
    private static final LeaderAndIsrPartitionState LEADING = state(1, 5, 50, List.of(1, 2));
    private static final LeaderAndIsrPartitionState OUTSIDE = state(2, 6, 60, List.of(2));

    @TempDir
    private Path dir;

    private TestBroker broker;

    @BeforeEach
    void start() {
        broker = new TestBroker(1, dir);
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    @Test
    void aNewReplicaGetsNoLogAndIsReportedUntilItsMoveIsCancelled() {
        makeTiered();

        assertThat(assign(OUTSIDE)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);

        assertThat(dir.resolve(PARTITION.toString())).doesNotExist();
        assertThat(obstacles()).singleElement().asString().contains("tiered storage", TOPIC);
        assertThat(Rejoin.obstacle(1, broker.metadata.current(), broker.replicas.partitions()::progress))
                .isEmpty();
        assertThat(broker.stopReplica(7, true)).isEqualTo(Errors.NONE);
        assertThat(obstacles()).isEmpty();
    }

    @Test
    void aLogThatBecomesTieredTakesNoWritesAndKeepsItsRecords() {
        LeaderAndIsrPartitionState alone = state(1, 5, 50, List.of(1));
        assign(alone);
        TestRecords.append(broker, "a");
        broker.topicConfig.put("retention.bytes", "0");
        makeTiered();

        assertThat(assign(alone)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);

        assertThat(TestRecords.produce(broker, 1, "b").join().error).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(broker.logs.deleteOldSegments()).isZero();
        assertThat(TestRecords.values(broker.logs.getLog(PARTITION).orElseThrow()))
                .containsExactly("a");
    }

    @Test
    void kafkasControllerSeesTheReplicaOfflineOnlyUntilItHasLeftTheIsr() {
        assign(LEADING);
        assertThat(asksKafkaForRoles()).isFalse();

        makeTiered();
        assertThat(asksKafkaForRoles()).isTrue();
        assertThat(assign(LEADING)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(asksKafkaForRoles()).isFalse();

        announce(OUTSIDE);
        assertThat(asksKafkaForRoles()).isTrue();
        assertThat(assign(OUTSIDE)).isEqualTo(Errors.NONE);
        assertThat(asksKafkaForRoles()).isFalse();
        assertThat(broker.replicas.partitions().online()).isEmpty();
        assertThat(obstacles()).hasSize(1);
    }

    @Test
    void kafkasControllerSeesALeaderOfflineOnlyIfThereAreOtherReplicas() {
        makeTiered();
        assertThat(asksKafkaForRoles()).isFalse();

        assertThat(assign(state(1, 5, 50, List.of(1)).setReplicas(List.of(1)))).isEqualTo(Errors.NONE);
        assertThat(assign(state(1, 6, 60, List.of(1)))).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    }

    @Test
    void anUnansweredRequestForRolesIsRepeatedAfterAPause() {
        assign(LEADING);
        makeTiered();
        assertThat(asksKafkaForRoles()).isTrue();
        assertThat(asksKafkaForRoles()).isFalse();

        broker.time.sleep(TieredReplicas.REPEAT_MS);

        assertThat(asksKafkaForRoles()).isTrue();
    }

    private boolean asksKafkaForRoles() {
        return broker.replicas.pollTieredReplicas(/* isControllerKafka= */ true);
    }

    private void makeTiered() {
        broker.topicConfig.put("remote.storage.enable", "true");
        broker.logs.updateConfig(TOPIC, broker.topicConfig);
    }

    private Errors assign(LeaderAndIsrPartitionState state) {
        announce(state);
        return broker.leaderAndIsr(state);
    }

    private void announce(LeaderAndIsrPartitionState state) {
        broker.announce(
                Stream.of(1, 2, 3).map(id -> new Node(id, "127.0.0.1", 1)).toList(),
                new UpdateMetadataPartitionState()
                        .setTopicName(TOPIC)
                        .setLeader(state.leader())
                        .setLeaderEpoch(state.leaderEpoch())
                        .setZkVersion(state.partitionEpoch())
                        .setIsr(state.isr())
                        .setReplicas(state.replicas()));
    }

    private List<String> obstacles() {
        return sentences(broker.replicas.writeObstacles(Set.of()));
    }
}
