package io.regent.it.random;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.it.random.PendingSends.Send;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.junit.jupiter.api.Test;

/** The randomized test's checks fail when they should, and its seed determines what it does. */
class ModelTest {
    private static final TopicPartition PLAIN = Topic.PLAIN.partitions().getFirst();

    private final Ledger ledger = new Ledger();
    private final PendingSends pending = new PendingSends();
    private final Reading reading = new Reading("a reader", IsolationLevel.READ_COMMITTED, ledger);

    @Test
    void anotherRecordAtACommittedOffsetIsAViolation() {
        ledger.commit(PLAIN, 7, record(0), "a writer");
        show(7, record(0));
        assertThatThrownBy(() -> show(7, record(1))).hasMessageStartingWith("Offset 7 of PLAIN-0 had record 0");
    }

    @Test
    void aChangeOfAnyByteIsAViolation() {
        show(0, record(0));
        for (int i = 0; i < record(0).value().length; i++) {
            byte[] damaged = record(0).value();
            damaged[i]++;
            assertThatThrownBy(() -> reading.add(PLAIN, 0, record(0).key(), damaged))
                    .hasMessageStartingWith("Offset 0");
        }
    }

    @Test
    void aSkippedOffsetIsMissingUntilItMayBeDeleted() {
        ledger.commit(PLAIN, 0, record(0), "a writer");
        show(1, record(1));
        assertThat(reading.missing(List.of(PLAIN)).orElseThrow()).contains("offset 0 of PLAIN-0");
        ledger.allowDeletion(PLAIN, 1);
        assertThat(reading.missing(List.of(PLAIN))).isEmpty();
    }

    @Test
    void onlyACompactedTopicMayLoseAReplacedRecord() {
        TopicPartition compacted = Topic.COMPACTED.partitions().getFirst();
        for (int offset = 0; offset < 4; offset++) {
            ledger.commit(compacted, offset, record(offset), "a writer");
            ledger.commit(PLAIN, offset, record(offset), "a writer");
        }
        assertThat(ledger.required(compacted, IsolationLevel.READ_COMMITTED)).containsExactly(0L, 2L, 3L);
        assertThat(ledger.required(PLAIN, IsolationLevel.READ_COMMITTED)).containsExactly(0L, 1L, 2L, 3L);
        ledger.commit(compacted, 4, record(0), "a retry");
        assertThat(ledger.required(compacted, IsolationLevel.READ_COMMITTED)).containsExactly(2L, 3L, 4L);
    }

    @Test
    void aTransactionMayBeShownOnlyAfterItsWriterCommits() {
        Payload payload = new Payload(0, 0, Writer.Kind.TRANSACTIONAL, false, 0, 0);
        assertThatThrownBy(() -> show(0, payload)).hasMessageContaining("open or aborted");
        ledger.release(List.of(payload));
        show(0, payload);
    }

    @Test
    void aSmallFetchMustNameExactlyItsAbortedTransactions() {
        assertThat(fetchTransaction(0, true, true)).isEqualTo(1);
        assertThat(fetchTransaction(1, false, false)).isEqualTo(2);
        assertThatThrownBy(() -> fetchTransaction(2, true, false)).hasMessageContaining("open or aborted");
        assertThatThrownBy(() -> fetchTransaction(3, false, true)).hasMessageContaining("hidden");
    }

    private long fetchTransaction(int offset, boolean isAborted, boolean isNamed) {
        Payload payload = new Payload(0, offset, Writer.Kind.TRANSACTIONAL, isAborted, 0, 0);
        ledger.commit(PLAIN, offset, payload, "a writer");
        ledger.release(isAborted ? List.of() : List.of(payload));
        var named = new FetchResponseData.AbortedTransaction().setProducerId(7).setFirstOffset(offset);
        var response = new FetchResponseData.PartitionData()
                .setAbortedTransactions(isNamed ? List.of(named) : List.of())
                .setRecords(MemoryRecords.withTransactionalRecords(
                        offset,
                        Compression.NONE,
                        7,
                        (short) 0,
                        0,
                        0,
                        new SimpleRecord(payload.key(), payload.value())));
        return SpotReader.show(PLAIN, offset, response, reading);
    }

    @Test
    void aDuplicateOfAnIdempotentWriterIsAViolation() {
        show(0, record(0));
        show(1, record(1));
        ledger.checkOrder(PLAIN);
        show(2, record(1));
        assertThatThrownBy(() -> ledger.checkOrder(PLAIN)).hasMessageContaining("offset 2 of PLAIN-0");
    }

    @Test
    void leadersMayDifferOnlyInTheReplacedRecordsOfACompactedTopic() {
        answers(Topic.COMPACTED, 0, 1, 3).requireSameAs(answers(Topic.COMPACTED, 0, 3));

        assertThatThrownBy(() -> answers(Topic.COMPACTED, 0, 1, 3).requireSameAs(answers(Topic.COMPACTED, 0, 1)))
                .hasMessageContaining("key shared of COMPACTED-0");
        assertThatThrownBy(() -> answers(Topic.PLAIN, 0, 1, 3).requireSameAs(answers(Topic.PLAIN, 0, 3)))
                .hasMessageContaining("offset 1 of PLAIN-0");
    }

    @Test
    void anIdempotentWritersRecordIsReplacedOrDeletedOnlyAfterItsAcknowledgement() {
        Send first = send(Writer.Kind.IDEMPOTENT, 1);
        assertThat(send(Writer.Kind.IDEMPOTENT, 3).payload().key())
                .isNotEqualTo(first.payload().key());
        assertThat(pending.deletionLimit(PLAIN)).isEqualTo(1);

        pending.acknowledge(first);

        assertThat(send(Writer.Kind.IDEMPOTENT, 5).payload().key())
                .isEqualTo(first.payload().key());
        assertThat(pending.deletionLimit(PLAIN)).isEqualTo(3);
    }

    @Test
    void onlyTheAcknowledgementOfALaterRecordOvertakesASend() {
        Send first = send(Writer.Kind.IDEMPOTENT, 1);
        send(Writer.Kind.IDEMPOTENT, 2);
        pending.acknowledge(first);
        assertThat(pending.overtaken()).isEmpty();

        pending.acknowledge(send(Writer.Kind.IDEMPOTENT, 3));
        assertThat(pending.overtaken()).containsExactly(PLAIN);
    }

    @Test
    void aSendWithoutSequenceNumbersGetsNoProtection() {
        Send first = send(Writer.Kind.ACKS_ALL, 1);
        Send second = send(Writer.Kind.ACKS_ALL, 3);
        pending.acknowledge(second);

        assertThat(second.payload().key()).isEqualTo(first.payload().key());
        assertThat(pending.deletionLimit(PLAIN)).isEqualTo(Long.MAX_VALUE);
        assertThat(pending.overtaken()).isEmpty();
    }

    @Test
    void theSeedDeterminesSettingsAndFaults() {
        assertThat(Setup.draw(1)).isEqualTo(Setup.draw(1));
        assertThat(faults(1)).isEqualTo(faults(1)).isNotEqualTo(faults(2));
    }

    @Test
    void theSeedOfCiHasKafkaTlsSlowDisksAndSlowLinks() {
        Setup setup = Setup.draw(Setup.SEED_OF_CI);
        assertThat(setup.withKafka()).isTrue();
        assertThat(setup.brokerProtocol()).isEqualTo("SSL");
        assertThat(faults(Setup.SEED_OF_CI)).contains("Delay each", "Slow the link");
    }

    private static String faults(long seed) {
        return Stream.generate(new Rounds(Setup.draw(seed))::next)
                .limit(5)
                .flatMap(List::stream)
                .map(Step::description)
                .collect(Collectors.joining("\n"));
    }

    private Answers answers(Topic topic, Integer... offsets) {
        var records = Stream.of(offsets)
                .map(offset -> new ConsumerRecord<>(
                        topic.name(),
                        0,
                        offset,
                        record(offset).key(),
                        record(offset).value()))
                .toList();
        return Answers.of(1, records, ledger);
    }

    private Send send(Writer.Kind kind, int sequence) {
        Payload payload = new Payload(0, sequence, kind, false, pending.freeKeySlot(PLAIN), 0);
        Send send = new Send(PLAIN, payload, sequence, new CompletableFuture<>());
        pending.add(send);
        return send;
    }

    private static Payload record(int sequence) {
        return new Payload(0, sequence, Writer.Kind.REORDERING, false, 0, 20);
    }

    private void show(long offset, Payload payload) {
        reading.add(PLAIN, offset, payload.key(), payload.value());
    }
}
