package io.regent.broker.replica.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.replica.OffsetTags;
import java.nio.file.Path;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaSurveyTest {
    @TempDir
    Path dir;

    @Test
    void aReplicaReportsOnlyWhatAPowerCutCannotTakeAndFlushesTheRest() throws Exception {
        try (TestBroker broker = new TestBroker(1, dir)) {
            broker.lead(1, 1, 2);
            TestRecords.append(broker, "a", "b", "c");
            TestRecords.follow(broker, 2, 2);
            assertThat(broker.replicas.offsets().storedOffset(TestBroker.PARTITION, 3))
                    .isZero();

            for (int write = 0; write < 10; write++) {
                broker.scheduler.advance(100);
            }

            assertThat(broker.replicas.offsets().storedOffset(TestBroker.PARTITION, 3))
                    .isEqualTo(2);
        }
    }

    @Test
    void aMemberOfTheIsrThatReportsNoOffsetCountsOnlyInTheSameEpoch() {
        assertThat(ReplicaSurvey.storedOffset(response(Errors.NONE), 9)).isEqualTo(9);
        assertThat(ReplicaSurvey.storedOffset(response(Errors.NOT_LEADER_OR_FOLLOWER), 9))
                .isEqualTo(9);
        assertThat(ReplicaSurvey.storedOffset(response(Errors.FENCED_LEADER_EPOCH), 9))
                .isZero();
        assertThat(ReplicaSurvey.storedOffset(response(Errors.KAFKA_STORAGE_ERROR), 9))
                .isZero();
    }

    @Test
    void aReportedOffsetCountsInsteadOfTheCommittedOne() {
        EpochEndOffset response = response(Errors.NOT_LEADER_OR_FOLLOWER);
        OffsetTags.STORED.addTo(response, 4);

        assertThat(ReplicaSurvey.storedOffset(response, 9)).isEqualTo(4);
    }

    private static EpochEndOffset response(Errors error) {
        return new EpochEndOffset().setErrorCode(error.code());
    }
}
