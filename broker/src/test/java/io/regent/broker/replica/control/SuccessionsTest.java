package io.regent.broker.replica.control;

import static io.regent.controller.port.HandoverQuestion.Readiness.BEHIND;
import static io.regent.controller.port.HandoverQuestion.Readiness.NOT_LEADER;
import static io.regent.controller.port.HandoverQuestion.Readiness.READY;
import static io.regent.controller.port.HandoverQuestion.Readiness.UNFIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.replica.Partition;
import io.regent.controller.core.decision.Term;
import io.regent.controller.link.transport.HandoverTags;
import io.regent.controller.port.HandoverQuestion;
import io.regent.controller.port.HandoverQuestion.Readiness;
import io.regent.controller.port.HandoverQuestion.Successor;
import io.regent.metadata.PartitionId;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.message.StopReplicaRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StopReplicaRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 1 leads, and the controller asks it whether broker 2 is fit to take over. */
class SuccessionsTest {
    private static final PartitionId ID = new PartitionId(TestBroker.TOPIC, 0);

    @AutoClose
    private TestBroker broker;

    private Partition partition;

    @BeforeEach
    void start(@TempDir Path dir) {
        broker = new TestBroker(1, dir);
        partition = broker.lead(1, 1, 2, 3);
    }

    @Test
    void aFitSuccessorIsReadyEvenIfItLacksRecords() {
        TestRecords.append(broker, "a");

        partition.reportStorage(2, false, false);

        assertThat(ask(1, false)).isEqualTo(READY);
    }

    @Test
    void theLeaderWaitsForTheSuccessorsFirstFetchOnlyUntilThatLags() {
        assertThat(ask(1, false)).isEqualTo(BEHIND);

        broker.time.sleep(HandoverQuestion.LAG_MS + 1);

        assertThat(ask(1, false)).isEqualTo(READY);
    }

    @ParameterizedTest
    @CsvSource({"true,false", "false,true"})
    void aShortOrDamagedSuccessorIsUnfitUnlessItIsTheLastChoice(boolean isShort, boolean isDamaged) {
        partition.reportStorage(2, isShort, isDamaged);

        assertThat(ask(1, false)).isEqualTo(UNFIT);
        assertThat(ask(1, true)).isEqualTo(READY);
    }

    @Test
    void wrongEpochsAndDamagedQuestionsGetNoConsent() {
        partition.reportStorage(2, false, false);

        assertThat(ask(0, false)).isEqualTo(NOT_LEADER);
        assertThat(ask(2, false)).isEqualTo(BEHIND);
        assertRefused(request -> request.setControllerEpoch(1), Errors.STALE_CONTROLLER_EPOCH);
        assertRefused(request -> request.setBrokerEpoch(1), Errors.STALE_BROKER_EPOCH);
        assertRefused(request -> request.unknownTaggedFields().getFirst().data()[0] = 127, Errors.INVALID_REQUEST);
    }

    private void assertRefused(Consumer<StopReplicaRequestData> change, Errors error) {
        StopReplicaRequest request = request(question(1, false));
        change.accept(request.data());
        assertThat(Errors.forException(broker.replicas.stopReplica(request).exceptionNow()))
                .isEqualTo(error);
    }

    private Readiness ask(int leaderEpoch, boolean isLastChoice) {
        HandoverQuestion question = question(leaderEpoch, isLastChoice);
        return HandoverTags.reportIn(
                        broker.replicas.stopReplica(request(question)).join(), question)
                .get(ID);
    }

    private static HandoverQuestion question(int leaderEpoch, boolean isLastChoice) {
        return new HandoverQuestion(new TreeMap<>(Map.of(ID, new Successor(leaderEpoch, 2, isLastChoice))));
    }

    private StopReplicaRequest request(HandoverQuestion question) {
        Term term = new Term(9, TestBroker.CONTROLLER_EPOCH, 0);
        return (StopReplicaRequest)
                HandoverTags.request(term, broker.brokerEpoch.get(), question).parse();
    }
}
