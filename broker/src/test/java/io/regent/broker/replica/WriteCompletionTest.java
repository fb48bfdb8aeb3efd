package io.regent.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class WriteCompletionTest {
    private static final int LEADER_EPOCH = 5;
    private static final long END_OFFSET = 10;

    private static Optional<Errors> result(CommitProgress leader) {
        return WriteCompletion.result(END_OFFSET, LEADER_EPOCH, Optional.of(leader));
    }

    @Test
    void waitsUntilTheHighWatermarkHasPassedTheRecords() {
        assertThat(result(new CommitProgress(LEADER_EPOCH, END_OFFSET - 1, END_OFFSET - 1, 2, 2)))
                .isEmpty();
        assertThat(result(new CommitProgress(LEADER_EPOCH, END_OFFSET, END_OFFSET, 2, 2)))
                .contains(Errors.NONE);
    }

    @Test
    void reportsAnIsrThatShrankBelowTheMinimumAfterTheAppend() {
        assertThat(result(new CommitProgress(LEADER_EPOCH, END_OFFSET, END_OFFSET, 1, 2)))
                .contains(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
    }

    @Test
    void waitsWhileTheIsrIsTooSmallAndTheRecordsAreNotCommitted() {
        assertThat(result(new CommitProgress(LEADER_EPOCH, END_OFFSET - 1, END_OFFSET - 1, 1, 2)))
                .isEmpty();
    }

    @Test
    void succeedsAfterAReelectionOfTheSameLeader() {
        assertThat(WriteCompletion.result(
                        END_OFFSET,
                        LEADER_EPOCH,
                        Optional.of(new CommitProgress(LEADER_EPOCH - 1, END_OFFSET, END_OFFSET, 2, 2))))
                .contains(Errors.NONE);
    }

    @Test
    void failsOnceAnotherBrokerHasLedEvenIfThisOneLeadsAgain() {
        assertThat(WriteCompletion.result(END_OFFSET, LEADER_EPOCH, Optional.empty()))
                .contains(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(result(new CommitProgress(LEADER_EPOCH + 2, END_OFFSET, END_OFFSET, 2, 2)))
                .contains(Errors.NOT_LEADER_OR_FOLLOWER);
    }
}
