package io.regent.broker.coordination;

import static io.regent.broker.coordination.TransactionalBroker.OFFSETS;
import static io.regent.broker.coordination.TransactionalBroker.SOON;
import static io.regent.broker.coordination.TransactionalBroker.STATE;
import static io.regent.broker.coordination.TransactionalBroker.TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** A leader with real logs gets a marker again that is waiting for a follower. */
@Tag("thorough")
class RepeatedMarkersTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final List<TopicPartition> PARTITIONS = List.of(ORDERS, OFFSETS);
    private static final long PRODUCER_ID = 7;

    @AutoClose
    private static final FakePeer COORDINATOR = new FakePeer(2);

    private TransactionalBroker broker;

    @BeforeEach
    void startWithAPendingMarkerInEachPartition(@TempDir Path dir) {
        broker = new TransactionalBroker(dir, COORDINATOR);
        broker.announce(STATE, 2);
        for (TopicPartition partition : PARTITIONS) {
            broker.lead(partition);
            broker.stallReplication(partition);
            assertThat(mark(partition)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
            awaitLogEnd(partition, 1);
        }
    }

    @AfterEach
    void stop() throws Exception {
        COORDINATOR.release();
        broker.close();
    }

    @ParameterizedTest
    @FieldSource("PARTITIONS")
    void aRepeatedMarkerIsNotAppendedAgainAlthoughTheLeaderEpochRises(TopicPartition partition) {
        assertThat(mark(partition)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

        confirm(partition);

        assertThat(broker.log(partition).logEndOffset()).isEqualTo(1);
    }

    @ParameterizedTest
    @FieldSource("PARTITIONS")
    void theNextTransactionGetsAMarkerOfItsOwn(TopicPartition partition) {
        var _ = broker.handle(writeTo(partition));
        awaitLogEnd(partition, 2);

        confirm(partition);

        assertThat(broker.log(partition).producers().firstUndecidedOffset()).isEmpty();
    }

    /** Without a marker of its own, the write would open a transaction that nobody ends. */
    @ParameterizedTest
    @FieldSource("PARTITIONS")
    void aWriteThatIsBeingVerifiedIsRefusedAfterTheMarkerOfItsTransaction(TopicPartition partition) {
        COORDINATOR.hold();
        var write = broker.handle(writeTo(partition));
        await().atMost(SOON).until(() -> !COORDINATOR.received.isEmpty());

        confirm(partition);
        COORDINATOR.release();

        assertThat(write).succeedsWithin(SOON);
        assertThat(write.join().errorCounts()).doesNotContainKey(Errors.NONE);
        assertThat(broker.log(partition).producers().firstUndecidedOffset()).isEmpty();
    }

    @ParameterizedTest
    @FieldSource("PARTITIONS")
    void aLeaderThatHasResignedAndReturnedAppendsTheMarkerAgain(TopicPartition partition) {
        broker.lead(partition);
        await().atMost(SOON).until(() -> broker.log(partition).highWatermark() == 1);
        broker.follow(partition);

        confirm(partition);

        assertThat(broker.log(partition).logEndOffset()).isEqualTo(2);
    }

    /** Removes the follower from the ISR, and repeats the marker until the leader confirms it. */
    private void confirm(TopicPartition partition) {
        broker.lead(partition);
        await().atMost(SOON).until(() -> mark(partition) == Errors.NONE);
    }

    private Errors mark(TopicPartition partition) {
        var response = broker.transactions
                .markers()
                .write(List.of(
                        new TxnMarkerEntry(PRODUCER_ID, (short) 0, 0, TransactionResult.ABORT, List.of(partition))));
        assertThat(response).succeedsWithin(SOON);
        return response.join().get(PRODUCER_ID).get(partition);
    }

    private void awaitLogEnd(TopicPartition partition, long offset) {
        await().atMost(SOON).until(() -> broker.log(partition).logEndOffset() == offset);
    }

    private static AbstractRequest writeTo(TopicPartition partition) {
        if (partition.equals(OFFSETS)) {
            return new TxnOffsetCommitRequest(
                    new TxnOffsetCommitRequestData()
                            .setTransactionalId("transfer")
                            .setProducerId(PRODUCER_ID)
                            .setGroupId("group")
                            .setTopics(List.of(new TxnOffsetCommitRequestTopic()
                                    .setName(ORDERS.topic())
                                    .setPartitions(
                                            List.of(new TxnOffsetCommitRequestPartition().setCommittedOffset(1))))),
                    ApiKeys.TXN_OFFSET_COMMIT.latestVersion(false));
        }
        MemoryRecords records = MemoryRecords.withTransactionalRecords(
                Compression.NONE, PRODUCER_ID, (short) 0, 0, new SimpleRecord(new byte[1]));
        ProduceRequestData request = new ProduceRequestData()
                .setTransactionalId("transfer")
                .setAcks((short) -1)
                .setTimeoutMs(TIMEOUT_MS);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(partition.topic())
                        .setPartitionData(List.of(new PartitionProduceData().setRecords(records))));
        return new ProduceRequest(request, ApiKeys.PRODUCE.latestVersion());
    }
}
