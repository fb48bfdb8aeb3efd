package io.regent.broker.replica.control;

import static io.regent.broker.replica.control.TestBroker.PARTITION;
import static io.regent.broker.replica.control.TestBroker.state;
import static io.regent.broker.replica.control.TestRecords.append;
import static io.regent.common.HealthFinding.sentences;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.fetcher.FollowerLog;
import io.regent.testing.Violates;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InvariantsTest {
    @TempDir
    Path directory;

    private TestBroker broker;
    private Partition partition;
    private PartitionLog log;

    @BeforeEach
    void leadWithOneRecord() {
        start(5);
        append(broker, "a");
    }

    private void start(int leaderEpoch) {
        broker = new TestBroker(1, directory);
        broker.logs
                .getLog(PARTITION)
                .flatMap(PartitionLog::topicId)
                .ifPresent(id -> broker.topicIds.put(TestBroker.TOPIC, id));
        partition = broker.lead(leaderEpoch, 1);
        log = partition.log().orElseThrow();
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    @Test
    @Violates("would follow epoch 9")
    void aViolationTakesOnlyItsReplicaOfflineUntilARestart() throws Exception {
        broker.leaderAndIsr(state(1, 5, 50, List.of(1)).setPartitionIndex(1));
        log.assignEpochStartOffset(9, 1);

        assertThatThrownBy(() -> partition.appendAsLeader(
                        LogFixture.batch("b"), AppendOrigin.CLIENT, 1, VerificationGuard.SENTINEL))
                .hasMessageContaining("violated an invariant: an append in leader epoch 5 would follow epoch 9");
        broker.scheduler.advance(0);

        assertThat(broker.leaderAndIsr(state(1, 6, 60, List.of(1)))).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(broker.stopReplica(6, true)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(broker.replicas.partitions().leading())
                .extracting(led -> led.topicPartition().partition())
                .containsExactly(1);
        assertThat(sentences(broker.replicas.writeObstacles(Set.of())))
                .containsExactly("broker 1 has taken 1 of its replicas offline for a violated invariant");

        stop();
        start(7);
        append(broker, "b");
        assertThat(log.highWatermark()).isEqualTo(2);
        assertThat(sentences(broker.replicas.writeObstacles(Set.of()))).isEmpty();
    }

    @Test
    @Violates("log start 7")
    void aLogStartThatViolatesTheOrderDeletesNothingAtTheNextStart() throws Exception {
        LogFixture.forceLogStart(log, 7);
        assertThatThrownBy(log::deleteOldSegments).hasMessageContaining("violated an invariant: log start 7");

        stop();
        start(6);

        assertThat(LogFixture.values(log, log.logStartOffset())).containsExactly("a");
    }

    @Test
    @Violates("would fall from 5 to 4")
    void aRoleInAnOlderLeaderEpochIsAViolation() {
        assertThatThrownBy(() -> partition.makeFollower(state(2, 4, 60, List.of(2)), () -> log))
                .hasMessageContaining("violated an invariant: the leader epoch would fall from 5 to 4");
    }

    @Test
    void aLowerEpochFromARestoredZooKeeperIsNoViolation() throws Exception {
        stop();
        start(2);
        append(broker, "b");

        assertThat(log.highWatermark()).isEqualTo(2);
    }

    @Test
    void aTruncationBelowTheHighWatermarkIsNoViolation() {
        partition.makeFollower(state(2, 6, 60, List.of(2)), () -> log);

        new FollowerLog(partition, broker.logs, 6, Long.MAX_VALUE).truncateTo(0);

        assertThat(log.highWatermark()).isZero();
        assertThat(log.store().status().hasViolation()).isFalse();
    }
}
