package io.regent.lab.bench.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReceivedStatesTest {
    private static final StateRequest METADATA = StateRequest.UPDATE_METADATA;

    private final ReceivedStates received = new ReceivedStates(10);

    @Test
    void anExpectationIsMetWhenTheLastPartitionIsReceived() {
        ExpectedStates expected = received.expect(METADATA, partitions(2, 5), 0, null);
        receive(1, 2, 7, 100);
        receive(1, 3, 7, 200);
        assertThat(expected.completed()).isNotDone();
        assertThat(expected.progress()).isEqualTo("1 of 2");
        receive(1, 5, 7, 300);
        receive(1, 5, 7, 400);
        assertThat(expected.completed()).isCompletedWithValue(300L);
    }

    @Test
    void aPartitionReceivedTwiceCountsOnce() {
        ExpectedStates expected = received.expect(METADATA, partitions(2, 5), 0, null);
        receive(1, 2, 7, 100);
        receive(1, 2, 8, 200);
        assertThat(expected.completed()).isNotDone();
    }

    @Test
    void statesOfAnOlderControllerEpochDoNotCount() {
        ExpectedStates expected = received.expect(METADATA, partitions(2), 6, null);
        receive(5, 2, 7, 100);
        assertThat(expected.completed()).isNotDone();
        receive(6, 2, 7, 200);
        assertThat(expected.completed()).isCompletedWithValue(200L);
    }

    @Test
    void statesOfAnOlderLeaderEpochDoNotCount() {
        int[] minLeaderEpochs = new int[10];
        minLeaderEpochs[2] = 8;
        ExpectedStates expected = received.expect(METADATA, partitions(2), 0, minLeaderEpochs);
        receive(1, 2, 7, 100);
        assertThat(expected.completed()).isNotDone();
        receive(1, 2, 8, 200);
        assertThat(expected.completed()).isCompletedWithValue(200L);
    }

    @Test
    void aStateWithoutALeaderDoesNotCount() {
        ExpectedStates expected = received.expect(METADATA, partitions(2), 0, null);

        received.receiver(METADATA, 1, 100).state(2, -1, 7);

        assertThat(expected.completed()).isNotDone();
    }

    @Test
    void theOtherKindOfRequestDoesNotCount() {
        ExpectedStates expected = received.expect(StateRequest.LEADER_AND_ISR, partitions(2), 0, null);
        receive(1, 2, 7, 100);
        assertThat(expected.completed()).isNotDone();
    }

    @Test
    void anExpectationOfNoPartitionsIsMetAtOnce() {
        assertThat(received.expect(METADATA, partitions(), 0, null).completed()).isDone();
    }

    @Test
    void anyUpdateMetadataOfTheNewTermAnnouncesTheController() {
        CompletableFuture<Long> controller = received.awaitController(6);
        assertThat(received.begin(METADATA, 5, 100)).isTrue();
        assertThat(received.begin(StateRequest.LEADER_AND_ISR, 6, 200)).isTrue();
        assertThat(controller).isNotDone();
        assertThat(received.begin(METADATA, 6, 300)).isTrue();
        assertThat(controller).isCompletedWithValue(300L);
    }

    @Test
    void aDeposedControllerIsRefused() {
        assertThat(received.begin(METADATA, 6, 100)).isTrue();
        assertThat(received.begin(METADATA, 5, 200)).isFalse();
        assertThat(received.controllerEpoch()).isEqualTo(6);
    }

    @Test
    void theLastReceivedStateIsKept() {
        assertThat(received.leader(METADATA, 2)).isEqualTo(ReceivedStates.NEVER_RECEIVED);
        receive(1, 2, 7, 100);
        receive(1, 2, 8, 200);
        assertThat(received.leader(METADATA, 2)).isEqualTo(4);
        assertThat(received.leaderEpoch(METADATA, 2)).isEqualTo(8);
        assertThat(received.leader(StateRequest.LEADER_AND_ISR, 2)).isEqualTo(ReceivedStates.NEVER_RECEIVED);
    }

    private void receive(int controllerEpoch, int partition, int leaderEpoch, long atNanos) {
        received.receiver(METADATA, controllerEpoch, atNanos).state(partition, 4, leaderEpoch);
    }

    private static BitSet partitions(int... numbers) {
        BitSet partitions = new BitSet();
        for (int number : numbers) {
            partitions.set(number);
        }
        return partitions;
    }
}
