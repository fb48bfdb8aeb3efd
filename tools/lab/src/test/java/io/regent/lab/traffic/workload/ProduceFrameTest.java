package io.regent.lab.traffic.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.CompressionType;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProduceFrameTest {
    private static final short VERSION = ApiKeys.PRODUCE.latestVersion(false);

    private static ProduceRequest parsed(ByteBuffer frame, int correlationId) {
        assertThat(frame.getInt()).isEqualTo(frame.remaining());
        RequestHeader header = RequestHeader.parse(frame);
        assertThat(header.correlationId()).isEqualTo(correlationId);
        return ProduceRequest.parse(frame, header.apiVersion());
    }

    private static Map<Integer, MemoryRecords> batches(ProduceRequest request) {
        return request.data().topicData().find("t").partitionData().stream()
                .collect(Collectors.toMap(
                        partition -> partition.index(), partition -> (MemoryRecords) partition.records()));
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "LZ4", "ZSTD"})
    void eachRequestIsValidAndContinuesTheSequence(CompressionType codec) {
        Writes writes = Writes.large(codec);
        ProduceFrame frame = new ProduceFrame("t", List.of(4, 9), writes, 77, VERSION);

        for (int sent = 0; sent < 3; sent++) {
            ProduceRequest request = parsed(frame.next(100 + sent, sent), 100 + sent);

            assertThat(request.acks()).isEqualTo((short) -1);
            assertThat(batches(request)).containsOnlyKeys(4, 9);
            for (var partition : batches(request).entrySet()) {
                RecordBatch batch = partition.getValue().firstBatch();
                assertThat(batch.isValid()).isTrue();
                assertThat(batch.checksum()).isEqualTo(frame.checksum(partition.getKey()));
                assertThat(batch.compressionType()).isEqualTo(codec);
                assertThat(batch.producerId()).isEqualTo(77);
                assertThat(batch.baseSequence()).isEqualTo(sent * writes.records());
                assertThat(partition.getValue().records())
                        .hasSize(writes.records())
                        .allMatch(record -> record.valueSize() == writes.valueBytes());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(shorts = {7, 9})
    void aConsumerFindsTheStampInOldAndFlexibleVersions(short version) {
        ProduceFrame frame = new ProduceFrame("t", List.of(0), Writes.SMALL, 1, version);

        MemoryRecords records =
                batches(parsed(frame.next(1, -123_456_789_012L), 1)).get(0);

        assertThat(ProduceFrame.stampOf(records.buffer(), records.sizeInBytes()))
                .isEqualTo(-123_456_789_012L);
    }

    @Test
    void requestsWithAcksOneAreValidAndNotIdempotent() {
        ProduceFrame frame = new ProduceFrame("t", List.of(0), Writes.SMALL_ACKS_ONE, 77, VERSION);

        for (int sent = 0; sent < 2; sent++) {
            ProduceRequest request = parsed(frame.next(sent, sent), sent);

            assertThat(request.acks()).isEqualTo((short) 1);
            RecordBatch batch = batches(request).get(0).firstBatch();
            assertThat(batch.isValid()).isTrue();
            assertThat(batch.producerId()).isEqualTo(RecordBatch.NO_PRODUCER_ID);
            assertThat(batch.baseSequence()).isEqualTo(RecordBatch.NO_SEQUENCE);
        }
    }

    @Test
    void aLargeBatchHas64KbAndCompressesAsOrdinaryRecordsDo() {
        assertThat(requestBytes(CompressionType.NONE)).isBetween(64_000, 66_000);
        assertThat(requestBytes(CompressionType.ZSTD)).isBetween(8_000, 32_000);
    }

    private static int requestBytes(CompressionType codec) {
        return new ProduceFrame("t", List.of(0), Writes.large(codec), 1, VERSION)
                .next(0, 0)
                .remaining();
    }
}
