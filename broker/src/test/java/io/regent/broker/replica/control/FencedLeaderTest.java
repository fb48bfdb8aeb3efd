package io.regent.broker.replica.control;

import static io.regent.broker.replica.control.TestBroker.PARTITION;
import static io.regent.broker.replica.control.TestBroker.state;
import static io.regent.broker.replica.control.TestRecords.append;
import static io.regent.broker.replica.control.TestRecords.batch;
import static io.regent.broker.replica.control.TestRecords.follow;
import static io.regent.broker.replica.control.TestRecords.produce;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.replica.Partition;
import io.regent.metadata.PartitionId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FencedLeaderTest {
    @TempDir
    Path dir;

    private TestBroker broker;
    private Partition partition;

    @BeforeEach
    void lead() {
        broker = new TestBroker(1, dir);
        partition = broker.lead(5, 1, 2);
        append(broker, "before");
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    private void closeFence() {
        broker.fence = (id, leaderEpoch, isr) -> isr.size() == 1;
    }

    private void assertFenced() {
        assertThat(produce(broker, 1, "refused").join().error).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aFencedLeaderRefusesProducersAndCoordinators() {
        closeFence();

        for (int acks : List.of(0, 1, -1)) {
            assertThat(produce(broker, acks, "a"))
                    .isCompletedWithValueMatching(response -> response.error == Errors.NOT_LEADER_OR_FOLLOWER);
        }
        assertThatThrownBy(() -> broker.replicas
                        .appends()
                        .appendOfCoordinator(PARTITION, batch("a"), (short) -1, VerificationGuard.SENTINEL))
                .isInstanceOf(NotLeaderOrFollowerException.class);
        assertThat(partition.log().orElseThrow().logEndOffset()).isEqualTo(1);
    }

    @Test
    void anEarlierWriteIsStillReplicatedAndAcknowledged() {
        var produced = produce(broker, -1, "a");
        closeFence();
        follow(broker, 2, 2);
        assertThat(produced).isCompletedWithValueMatching(response -> response.error == Errors.NONE);
    }

    @Test
    void aLeaderThatIsAloneInItsIsrAcceptsWrites() {
        broker.lead(6, 1);
        closeFence();
        append(broker, "after");
        assertThat(partition.isFenced()).isFalse();
    }

    @Test
    void aFollowerThatMayHaveJoinedTheIsrCanTakeOver() {
        broker.lead(6, 1);
        closeFence();
        follow(broker, 2, 1);
        assertThat(partition.isr()).containsExactly(1);
        assertFenced();
    }

    @Test
    void theFenceIsLiftedWhenTheControllerHasConfirmedThatTheLeaderIsAlone() {
        closeFence();
        broker.time.sleep(TestBroker.LAG_MS + 1);
        partition.maybeShrinkIsr();
        assertFenced();
        broker.controller.agree();
        append(broker, "after");
    }

    @Test
    void theFenceLearnsWhichPartitionsTheBrokerLeadsInWhichEpoch() {
        broker.leaderAndIsr(state(2, 5, 50, List.of(1, 2)).setPartitionIndex(1));
        Map<PartitionId, Integer> led = broker.replicas.partitions().leaderEpochs();
        assertThat(led).isEqualTo(Map.of(new PartitionId(PARTITION.topic(), 0), 5));

        broker.fence = (id, leaderEpoch, isr) -> !led.equals(Map.of(id, leaderEpoch));
        assertFenced();
        broker.lead(6, 1, 2);
        append(broker, "after");
    }
}
