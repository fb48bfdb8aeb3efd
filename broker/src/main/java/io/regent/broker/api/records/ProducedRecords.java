package io.regent.broker.api.records;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.record.BaseRecords;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestUtils;

/**
 * Kafka's first checks of a Produce, without iterators for what nearly every client sends: one whole batch of the
 * present format for each partition. Anything else is left to Kafka's code. Pure functions.
 */
final class ProducedRecords {
    private static final int ATTRIBUTES_OFFSET = DefaultRecordBatch.CRC_OFFSET + Integer.BYTES;
    private static final int TRANSACTIONAL_FLAG = 0x10;

    /** From this version on, a batch may have any codec. */
    private static final short FIRST_WITH_ZSTD = 7;

    private ProducedRecords() {}

    /** As {@link ProduceRequest#validateRecords}. */
    static void validate(short version, BaseRecords records) {
        if (version < FIRST_WITH_ZSTD || !(records instanceof MemoryRecords memory && isOneBatch(memory.buffer()))) {
            ProduceRequest.validateRecords(version, records);
        }
    }

    /** As {@link RequestUtils#hasTransactionalRecords}. */
    static boolean anyTransactional(ProduceRequest request) {
        for (TopicProduceData topic : request.data().topicData()) {
            for (PartitionProduceData partition : topic.partitionData()) {
                if (!(partition.records() instanceof MemoryRecords memory && isOneOrdinaryBatch(memory.buffer()))) {
                    return RequestUtils.hasTransactionalRecords(request);
                }
            }
        }
        return false;
    }

    private static boolean isOneOrdinaryBatch(ByteBuffer bytes) {
        return isOneBatch(bytes) && (bytes.getShort(bytes.position() + ATTRIBUTES_OFFSET) & TRANSACTIONAL_FLAG) == 0;
    }

    private static boolean isOneBatch(ByteBuffer bytes) {
        int start = bytes.position();
        return bytes.remaining() >= DefaultRecordBatch.RECORD_BATCH_OVERHEAD
                && bytes.getInt(start + Records.SIZE_OFFSET) == bytes.remaining() - Records.LOG_OVERHEAD
                && bytes.get(start + Records.MAGIC_OFFSET) == RecordBatch.MAGIC_VALUE_V2;
    }
}
