package io.regent.broker.replica.control;

import static io.regent.broker.replica.control.TestBroker.CONTROLLER_EPOCH;
import static io.regent.broker.replica.control.TestBroker.PARTITION;
import static io.regent.broker.replica.control.TestBroker.state;
import static io.regent.broker.replica.control.TestRecords.append;
import static io.regent.broker.replica.control.TestRecords.batch;
import static io.regent.broker.replica.control.TestRecords.follow;
import static io.regent.broker.replica.control.TestRecords.produce;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.replica.Partition;
import io.regent.controller.loop.port.Standing;
import io.regent.controller.loop.port.Standing.ControllerKind;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractControlRequest;
import org.apache.kafka.common.requests.LeaderAndIsrRequest;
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
        broker.fence.registered(broker.brokerEpoch.get());
        reported(false);
        partition = broker.lead(5, 1, 2);
        append(broker, "before");
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    private void reported(boolean reported) {
        broker.fence.standingChanged(
                new Standing(reported, ControllerKind.OTHER_REGENT_NODE, 8, CONTROLLER_EPOCH, Set.of(2, 3)));
    }

    private void registerAgain() {
        broker.fence.lost();
        broker.fence.registered(broker.brokerEpoch.incrementAndGet());
    }

    private void repeatRoleFor(long brokerEpoch) {
        broker.replicas
                .leaderAndIsr(broker.request(CONTROLLER_EPOCH, brokerEpoch, state(1, 5, 50, List.of(1, 2))))
                .join();
    }

    private void assertFenced() {
        assertThat(produce(broker, 1, "refused").join().error).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void anUnconfirmedControllerEpochDoesNotLiftTheFence() {
        reported(true);

        broker.replicas
                .leaderAndIsr(
                        broker.request(CONTROLLER_EPOCH + 1, broker.brokerEpoch.get(), state(1, 6, 60, List.of(1, 2))))
                .join();

        assertThat(partition.leaderEpoch()).isEqualTo(6);
        assertFenced();
    }

    @Test
    void aBrokerWithoutRegistrationRefusesProducersAndCoordinators() {
        broker.fence.lost();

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
        reported(true);
        follow(broker, 2, 2);
        assertThat(produced).isCompletedWithValueMatching(response -> response.error == Errors.NONE);
    }

    @Test
    void aLeaderThatIsAloneInItsIsrAcceptsWrites() {
        broker.lead(6, 1);
        reported(true);
        append(broker, "after");
        assertThat(partition.isFenced()).isFalse();
    }

    @Test
    void aFollowerThatMayHaveJoinedTheIsrCanTakeOver() {
        broker.lead(6, 1);
        reported(true);
        follow(broker, 2, 1);
        assertThat(partition.isr()).containsExactly(1);
        assertFenced();
    }

    @Test
    void theFenceIsLiftedWhenTheControllerHasConfirmedThatTheLeaderIsAlone() {
        reported(true);
        broker.time.sleep(TestBroker.LAG_MS + 1);
        partition.maybeShrinkIsr();
        assertFenced();
        broker.controller.agree();
        append(broker, "after");
    }

    @Test
    void anUnchangedRoleFromKafkasControllerLiftsTheFence() {
        reported(true);
        broker.fence.standingChanged(new Standing(true, ControllerKind.KAFKA, 7, CONTROLLER_EPOCH, Set.of(2, 3)));
        assertFenced();
        broker.replicas
                .leaderAndIsr(new LeaderAndIsrRequest.Builder(
                                (short) 7,
                                7,
                                CONTROLLER_EPOCH,
                                broker.brokerEpoch.get(),
                                List.of(state(1, 5, 50, List.of(1, 2))),
                                broker.topicIds,
                                List.of())
                        .build())
                .join();
        append(broker, "after");
    }

    @Test
    void aNewLeaderEpochForTheNewRegistrationLiftsTheFence() {
        registerAgain();
        assertFenced();
        broker.lead(6, 1, 2);
        append(broker, "after");
    }

    @Test
    void anUnchangedRoleForTheNewRegistrationLiftsTheFence() {
        registerAgain();
        repeatRoleFor(broker.brokerEpoch.get());
        append(broker, "after");
    }

    @Test
    void aRoleWithAnOlderPartitionEpochLiftsTheFence() {
        follow(broker, 3, 1);
        broker.controller.agree();
        assertThat(partition.partitionEpoch()).isEqualTo(51);
        registerAgain();
        repeatRoleFor(broker.brokerEpoch.get());
        append(broker, "after");
    }

    @Test
    void aRoleThatArrivesBeforeTheBrokerKnowsItsNewEpochCountsLater() {
        broker.fence.lost();
        repeatRoleFor(broker.brokerEpoch.get() + 1);
        repeatRoleFor(broker.brokerEpoch.get());
        assertFenced();
        registerAgain();
        append(broker, "after");
    }

    @Test
    void aRoleWithoutBrokerEpochCountsForThePresentRegistration() {
        repeatRoleFor(AbstractControlRequest.UNKNOWN_BROKER_EPOCH);
        registerAgain();
        assertFenced();
        repeatRoleFor(AbstractControlRequest.UNKNOWN_BROKER_EPOCH);
        append(broker, "after");
    }

    @Test
    void aRoleForTheReportedRegistrationDoesNotLiftTheFence() {
        reported(true);
        broker.lead(6, 1, 2);
        assertFenced();
        reported(false);
        assertFenced();
        registerAgain();
        assertFenced();
        broker.lead(6, 1, 2);
        append(broker, "after");
    }

    @Test
    void aRoleOfAnEarlierLeaderEpochDoesNotLiftTheFence() {
        registerAgain();
        broker.lead(4, 1, 2);
        assertFenced();
    }

    @Test
    void theRoleOfAnotherPartitionDoesNotLiftTheFence() {
        registerAgain();
        broker.leaderAndIsr(state(1, 5, 50, List.of(1, 2)).setPartitionIndex(1));
        assertFenced();
    }
}
