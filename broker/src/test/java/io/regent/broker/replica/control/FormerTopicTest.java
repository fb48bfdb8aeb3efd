package io.regent.broker.replica.control;

import static io.regent.broker.replica.control.TestBroker.PARTITION;
import static io.regent.broker.replica.control.TestBroker.TOPIC;
import static io.regent.broker.replica.control.TestBroker.state;
import static io.regent.broker.replica.control.TestRecords.append;
import static io.regent.broker.replica.control.TestRecords.produce;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log that a deleted topic left here, when another topic of the same name is created. */
class FormerTopicTest {
    @TempDir
    Path dir;

    private TestBroker broker;
    private Uuid formerId;

    @BeforeEach
    void leaveALogOfATopicThatIsGone() throws Exception {
        broker = new TestBroker(1, dir);
        broker.lead(5, 1);
        append(broker, "former");
        formerId = broker.topicIds.get(TOPIC);
        restart();
        broker.topicIds.put(TOPIC, Uuid.randomUuid());
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    private void restart() throws Exception {
        broker.close();
        TestBroker before = broker;
        broker = new TestBroker(1, dir);
        broker.topicIds.putAll(before.topicIds);
    }

    private File[] setAside() {
        return dir.toFile().listFiles((parent, name) -> name.matches("orders-0\\.[0-9a-f]+-stray"));
    }

    private void assertKeptAside() {
        assertThat(setAside())
                .singleElement()
                .satisfies(kept ->
                        assertThat(new File(kept, "00000000000000000000.log")).isNotEmpty());
    }

    @Test
    void makesRoomForANewTopic() throws Exception {
        assertThat(broker.leaderAndIsr(state(1, 0, 0, List.of(1)))).isEqualTo(Errors.NONE);

        assertThat(produce(broker, -1, "new").join().baseOffset).isZero();
        assertKeptAside();

        restart();
        assertThat(broker.leaderAndIsr(state(1, 1, 10, List.of(1)))).isEqualTo(Errors.NONE);
        assertThat(TestRecords.values(
                        broker.replicas.partitions().log(PARTITION).orElseThrow()))
                .containsExactly("new");
        assertKeptAside();
    }

    @Test
    void makesRoomForATopicThatWasMadeWhileTheBrokerWasDown() {
        assertThat(broker.leaderAndIsr(state(2, 1, 10, List.of(2, 3)))).isEqualTo(Errors.NONE);

        assertThat(broker.replicas.partitions().log(PARTITION).orElseThrow().logEndOffset())
                .isZero();
        assertKeptAside();
    }

    @Test
    void makesRoomAlsoWhereTheFormerTopicIsStillLed() {
        broker.topicIds.put(TOPIC, formerId);
        broker.lead(6, 1);
        broker.topicIds.put(TOPIC, Uuid.randomUuid());

        assertThat(broker.leaderAndIsr(state(1, 0, 0, List.of(1)))).isEqualTo(Errors.NONE);

        assertThat(broker.replicas.partitions().find(PARTITION).orElseThrow().leaderEpoch())
                .isZero();
        assertKeptAside();
    }

    @Test
    void staysWhereTheTopicMayBeTheSameWithAnIdThatWasLostOrRestoredWrongly() {
        // All replicas are in the same state then, and those in the ISR have the records.
        assertThat(broker.leaderAndIsr(state(1, 6, 60, List.of(1, 2)))).isEqualTo(Errors.INCONSISTENT_TOPIC_ID);
        assertThat(broker.leaderAndIsr(state(2, 7, 70, List.of(1, 2)))).isEqualTo(Errors.INCONSISTENT_TOPIC_ID);

        assertThat(setAside()).isEmpty();
        broker.topicIds.put(TOPIC, formerId);
        assertThat(broker.leaderAndIsr(state(1, 8, 80, List.of(1)))).isEqualTo(Errors.NONE);
        assertThat(TestRecords.values(
                        broker.replicas.partitions().log(PARTITION).orElseThrow()))
                .containsExactly("former");
    }

    @Test
    void aFlippedBitInTheStoredIdMakesNoOtherTopic() throws Exception {
        Path file = Files.writeString(
                dir.resolve("orders-0/partition.metadata"), "version: 0\ntopic_id: q3Sh-9_ISia_zwGINzRvyQ");
        restart();
        broker.topicIds.put(TOPIC, Uuid.fromString("q0Sh-9_ISia_zwGINzRvyQ"));
        assertThat(broker.leaderAndIsr(state(1, 6, 60, List.of(1, 2)))).isEqualTo(Errors.INCONSISTENT_TOPIC_ID);

        broker.topicIds.put(TOPIC, Uuid.fromString("q1Sh-9_ISia_zwGINzRvyQ"));
        assertThat(broker.leaderAndIsr(state(1, 6, 60, List.of(1, 2)))).isEqualTo(Errors.NONE);

        assertThat(TestRecords.values(
                        broker.replicas.partitions().log(PARTITION).orElseThrow()))
                .containsExactly("former");
        assertThat(file).content().endsWith("q1Sh-9_ISia_zwGINzRvyQ");
    }

    @Test
    void staysWhileAnotherTopicHasItsId() {
        Uuid newId = broker.topicIds.get(TOPIC);
        broker.topicIds.put("other", formerId);
        broker.announce(
                List.of(new Node(1, "127.0.0.1", 1)),
                new UpdateMetadataPartitionState()
                        .setTopicName("other")
                        .setPartitionIndex(0)
                        .setLeader(1)
                        .setLeaderEpoch(1)
                        .setIsr(List.of(1))
                        .setReplicas(List.of(1)));
        assertThat(broker.topicIds).containsEntry(TOPIC, newId);

        assertThat(broker.leaderAndIsr(state(1, 0, 0, List.of(1)))).isEqualTo(Errors.INCONSISTENT_TOPIC_ID);

        assertThat(setAside()).isEmpty();
    }
}
