package io.regent.controller.link.transport;

import static io.regent.metadata.LogQuestion.NO_LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.link.transport.FakeReplicas.Batch;
import io.regent.controller.link.transport.FakeReplicas.Log;
import io.regent.metadata.LogEnd;
import io.regent.metadata.LogQuestion;
import io.regent.metadata.PartitionId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogEndReaderTest {

    /** The highest versions of Fetch in Kafka 2.4 and 2.7. */
    private static final int KAFKA_24 = 11;

    private static final int KAFKA_27 = 12;

    private static final int LEADER_EPOCH = 200;
    private static final int SMALL = 10;
    private static final String ORDERS = "orders";

    /** A log with one record in each of these epochs. */
    private static Log log(long start, int... epochs) {
        return new Log(
                start,
                start + epochs.length,
                IntStream.range(0, epochs.length)
                        .mapToObj(i -> new Batch(start + i, epochs[i], SMALL))
                        .toList());
    }

    private static FakeReplicas broker(int release, Log orders) {
        FakeReplicas broker = new FakeReplicas(release);
        broker.logs.put(ORDERS, orders);
        return broker;
    }

    private static Map<String, LogEnd> ask(FakeReplicas broker, Collection<String> topics, long limit) {
        SortedMap<PartitionId, LogQuestion> questions = new TreeMap<>();
        topics.forEach(topic -> questions.put(new PartitionId(topic, 0), new LogQuestion(LEADER_EPOCH, limit)));
        Map<String, LogEnd> ends = new HashMap<>();
        broker.logEnds(questions).resultNow().forEach((partition, end) -> ends.put(partition.topic(), end));
        return ends;
    }

    private static LogEnd endBelow(FakeReplicas broker, long limit) {
        return ask(broker, List.of(ORDERS), limit)
                .computeIfPresent(ORDERS, (topic, end) -> new LogEnd(end.epoch(), end.offset()));
    }

    @ParameterizedTest
    @ValueSource(ints = {KAFKA_24, KAFKA_27})
    void reportsTheChecksumOfTheLastBatchOnlyBelowALimit(int release) {
        Batch first = new Batch(0, 3, SMALL);
        FakeReplicas broker = broker(release, new Log(0, 2, List.of(first, new Batch(1, 3, SMALL + 1))));

        assertThat(ask(broker, List.of(ORDERS), 1).get(ORDERS).checksum())
                .hasValue(first.records().firstBatch().checksum());
        assertThat(ask(broker, List.of(ORDERS), NO_LIMIT).get(ORDERS).checksum())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {KAFKA_24, KAFKA_27})
    void reportsTheEpochOfTheLastRecordBelowEachLimit(int release) {
        int[] epochs = {0, 0, 3, 4, 4, 9};
        FakeReplicas broker = broker(release, log(0, epochs));

        assertThat(endBelow(broker, 0)).isEqualTo(new LogEnd(-1, 0));
        for (int limit = 1; limit <= epochs.length; limit++) {
            assertThat(endBelow(broker, limit)).isEqualTo(new LogEnd(epochs[limit - 1], limit));
        }
        assertThat(endBelow(broker, 7)).isEqualTo(new LogEnd(9, 6));
        assertThat(endBelow(broker, NO_LIMIT)).isEqualTo(new LogEnd(9, 6));
    }

    @ParameterizedTest
    @ValueSource(ints = {KAFKA_24, KAFKA_27})
    void aDeletedRecordDoesNotGetTheEpochOfALaterOne(int release) {
        FakeReplicas broker = broker(release, log(10, 3, 5));

        assertThat(endBelow(broker, 4)).isEqualTo(new LogEnd(-1, 4));
        assertThat(endBelow(broker, 10)).isEqualTo(new LogEnd(-1, 10));
        assertThat(endBelow(broker, 11)).isEqualTo(new LogEnd(3, 11));
    }

    @ParameterizedTest
    @ValueSource(ints = {KAFKA_24, KAFKA_27})
    void recordsOfAnOldFormatHaveNoEpoch(int release) {
        assertThat(endBelow(broker(release, log(0, -1, -1)), NO_LIMIT)).isEqualTo(new LogEnd(-1, 2));
    }

    @ParameterizedTest
    @ValueSource(ints = {KAFKA_24, KAFKA_27})
    void denialsAreReportedAtOnceAndOnlyForTheirTopics(int release) {
        FakeReplicas broker = broker(release, log(0, 2));
        broker.notDescribable.add("hidden");
        broker.logs.put("unreadable", log(0, 2, 2));
        broker.notReadable.add("unreadable");

        assertThat(ask(broker, List.of("hidden", ORDERS, "unknown", "unreadable"), NO_LIMIT))
                .isEqualTo(Map.of(
                        "hidden",
                        LogEnd.DENIED,
                        ORDERS,
                        new LogEnd(2, 1).startingAt(0),
                        "unreadable",
                        new LogEnd(LogEnd.EPOCH_NOT_REPORTED, 2).startingAt(0)));
    }

    @ParameterizedTest
    @ValueSource(ints = {KAFKA_24, KAFKA_27})
    void aLogThatIsTruncatedMeanwhileIsNotReported(int release) {
        FakeReplicas broker = broker(release, log(0, 1, 1));
        broker.afterFetch = () -> broker.logs.put(ORDERS, log(0, 1));

        assertThat(ask(broker, List.of(ORDERS), NO_LIMIT)).isEmpty();
    }

    @Test
    void anOffloadedRecordHasAnEpochButNoChecksum() {
        FakeReplicas broker = broker(KAFKA_27, log(0, 3, 5));
        broker.offloaded.add(ORDERS);

        assertThat(ask(broker, List.of(ORDERS), 1)).containsEntry(ORDERS, new LogEnd(3, 1).startingAt(0));
    }

    @Test
    void aCompactedRecordOfAnOldBrokerDoesNotGetTheEpochOfALaterOne() {
        FakeReplicas broker = broker(KAFKA_24, new Log(0, 9, List.of(new Batch(0, 1, SMALL), new Batch(5, 4, SMALL))));

        assertThat(endBelow(broker, 3)).isEqualTo(new LogEnd(-1, 3));
        assertThat(endBelow(broker, NO_LIMIT)).isEqualTo(new LogEnd(-1, 9));
    }

    @Test
    void anOldBrokerSendsEveryOversizedBatchInAResponseOfBoundedSize() {
        int large = 2 * LastBatchReader.MAX_PARTITION_BYTES;
        int usual = LastBatchReader.MAX_PARTITION_BYTES - 1_000;
        FakeReplicas broker = new FakeReplicas(KAFKA_24);
        Map<String, LogEnd> expected = new HashMap<>();
        for (int i = 0; i < 3 * LastBatchReader.MAX_PARTITIONS; i++) {
            broker.logs.put("topic-" + i, new Log(0, 1, List.of(new Batch(0, i, i % 20 == 0 ? large : usual))));
            expected.put("topic-" + i, new LogEnd(i, 1).startingAt(0));
        }

        assertThat(ask(broker, expected.keySet(), NO_LIMIT)).isEqualTo(expected);
        assertThat(broker.fetchedBytes)
                .hasSizeLessThan(15)
                .allMatch(bytes -> bytes <= LastBatchReader.MAX_PARTITIONS * LastBatchReader.MAX_PARTITION_BYTES);
    }

    @ParameterizedTest
    @ValueSource(ints = {KAFKA_24, KAFKA_27})
    void reportsWhereALogStartsEvenIfItIsEmpty(int release) {
        for (Log log : List.of(log(10, 3, 5), log(10))) {
            assertThat(ask(broker(release, log), List.of(ORDERS), NO_LIMIT)
                            .get(ORDERS)
                            .startOffset())
                    .hasValue(10);
        }
    }
}
