package io.regent.broker.api.records;

import io.regent.broker.log.PartitionLog;
import io.regent.broker.replica.TopicTraffic;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnsupportedCompressionTypeException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.ConvertedRecords;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.record.BrokerCompressionType;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Converts records to the older message formats that old versions of Fetch require.
 *
 * <p>Stateless; called by the thread that answers the fetch. The converted records are held in memory, at most as many
 * bytes as the fetch may return. Only very old clients need it.
 */
final class DownConversion {
    private static final short LAST_WITH_FORMAT_0 = 1;
    private static final short LAST_WITH_FORMAT_1 = 3;
    private static final short FIRST_WITH_ZSTD = 10;

    private DownConversion() {}

    /**
     * Converts the records of every partition to the format of the response's version.
     *
     * @param logOf finds the partition's log, for its configuration
     * @param traffic counts the converted records
     */
    static void adapt(
            FetchResponse response,
            short version,
            Map<TopicIdPartition, FetchRequest.PartitionData> requested,
            Function<TopicPartition, Optional<PartitionLog>> logOf,
            TopicTraffic traffic) {
        if (version >= FIRST_WITH_ZSTD) {
            return;
        }
        for (FetchableTopicResponse topic : response.data().responses()) {
            topic.partitions().replaceAll(partition -> {
                TopicPartition id = new TopicPartition(topic.topic(), partition.partitionIndex());
                TopicIdPartition key = new TopicIdPartition(topic.topicId(), id);
                return logOf.apply(id)
                        .map(log -> adapt(key, partition, version, requested.get(key), log.config(), traffic))
                        .orElse(partition);
            });
        }
    }

    private static FetchResponseData.PartitionData adapt(
            TopicIdPartition id,
            FetchResponseData.PartitionData partition,
            short version,
            FetchRequest.PartitionData requested,
            LogConfig config,
            TopicTraffic traffic) {
        if (config.compressionType == BrokerCompressionType.ZSTD) {
            return FetchHandler.refusal(id, Errors.UNSUPPORTED_COMPRESSION_TYPE);
        }
        if (version > LAST_WITH_FORMAT_1) {
            return partition;
        }
        if (!config.messageDownConversionEnable) {
            return FetchHandler.refusal(id, Errors.UNSUPPORTED_VERSION);
        }
        if (FetchResponse.recordsSize(partition) == 0) {
            return partition;
        }
        byte format = version > LAST_WITH_FORMAT_0 ? RecordBatch.MAGIC_VALUE_V1 : RecordBatch.MAGIC_VALUE_V0;
        try {
            Records stored = FetchResponse.recordsOrFail(partition);
            ConvertedRecords<?> converted = stored.downConvert(format, requested.fetchOffset, Time.SYSTEM);
            int count = converted.recordConversionStats().numRecordsConverted();
            traffic.convertedForConsumer(id.topic(), count);
            // Without a record to convert, the stored bytes come back. A part of a batch tells the client that its
            // limit is too
            // low, but it could not read whole ones, such as the markers of transactions.
            boolean unreadable = count == 0 && stored.batchIterator().hasNext();
            return partition.setRecords(unreadable ? MemoryRecords.EMPTY : converted.records());
        } catch (UnsupportedCompressionTypeException tooNew) {
            return FetchHandler.refusal(id, Errors.UNSUPPORTED_COMPRESSION_TYPE);
        }
    }
}
