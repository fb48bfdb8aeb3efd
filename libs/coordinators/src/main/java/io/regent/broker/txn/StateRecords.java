package io.regent.broker.txn;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue.PartitionsSchema;

/** The records of {@code __transaction_state}, as Apache Kafka 3.9 writes and reads them. Pure functions. */
final class StateRecords {
    private static final short KEY_VERSION = 0;
    /** The version of values that every Kafka broker since 0.11 reads. */
    private static final short VALUE_VERSION = 0;

    /**
     * The header with {@link TransactionMetadata#previous}, for which Kafka's value has no field. With it the next
     * coordinator recognizes a retry of InitProducerId, and does not fence the producer. Kafka ignores headers.
     */
    private static final String PREVIOUS_PRODUCER = "regent.previous.producer";

    private static final int PRODUCER_BYTES = Long.BYTES + Short.BYTES;

    private StateRecords() {}

    /** @param value empty for a tombstone */
    static SimpleRecord record(String id, Optional<TransactionMetadata> value, long nowMs) {
        byte[] key = MessageUtil.toVersionPrefixedBytes(KEY_VERSION, new TransactionLogKey().setTransactionalId(id));
        return new SimpleRecord(
                nowMs,
                key,
                value.map(now -> MessageUtil.toVersionPrefixedBytes(VALUE_VERSION, valueOf(now)))
                        .orElse(null),
                value.map(TransactionMetadata::previous).filter(ProducerIdAndEpoch::isValid).stream()
                        .map(StateRecords::header)
                        .toArray(Header[]::new));
    }

    private static Header header(ProducerIdAndEpoch previous) {
        ByteBuffer value =
                ByteBuffer.allocate(PRODUCER_BYTES).putLong(previous.producerId).putShort(previous.epoch);
        return new RecordHeader(PREVIOUS_PRODUCER, value.array());
    }

    private static ProducerIdAndEpoch previous(Header[] headers) {
        for (Header header : headers) {
            if (header.key().equals(PREVIOUS_PRODUCER)) {
                ByteBuffer value = ByteBuffer.wrap(header.value());
                return new ProducerIdAndEpoch(value.getLong(), value.getShort());
            }
        }
        return ProducerIdAndEpoch.NONE;
    }

    private static TransactionLogValue valueOf(TransactionMetadata now) {
        return new TransactionLogValue()
                .setProducerId(now.producer().producerId)
                .setProducerEpoch(now.producer().epoch)
                .setTransactionTimeoutMs(now.timeoutMs())
                .setTransactionStatus(now.state().number())
                .setTransactionPartitions(now.state() == TransactionState.EMPTY ? null : byTopic(now.partitions()))
                .setTransactionLastUpdateTimestampMs(now.updatedMs())
                .setTransactionStartTimestampMs(now.startedMs());
    }

    private static List<PartitionsSchema> byTopic(Set<TopicPartition> partitions) {
        Map<String, PartitionsSchema> topics = new LinkedHashMap<>();
        for (TopicPartition partition : partitions) {
            topics.computeIfAbsent(
                            partition.topic(),
                            topic -> new PartitionsSchema().setTopic(topic).setPartitionIds(new ArrayList<>()))
                    .partitionIds()
                    .add(partition.partition());
        }
        return List.copyOf(topics.values());
    }

    /**
     * The transactional id of a record.
     *
     * @throws RuntimeException if the key's version is unknown to Kafka 3.9
     */
    static String id(ByteBuffer key) {
        short version = key.getShort();
        requireKnown("key", version, TransactionLogKey.HIGHEST_SUPPORTED_VERSION);
        return new TransactionLogKey(new ByteBufferAccessor(key), version).transactionalId();
    }

    /** Parses the value of a record that is not a tombstone. An unknown version or state causes a RuntimeException. */
    static TransactionMetadata value(ByteBuffer value, Header[] headers) {
        short version = value.getShort();
        requireKnown("value", version, TransactionLogValue.HIGHEST_SUPPORTED_VERSION);
        TransactionLogValue read = new TransactionLogValue(new ByteBufferAccessor(value), version);
        return new TransactionMetadata(
                new ProducerIdAndEpoch(read.producerId(), read.producerEpoch()),
                previous(headers),
                read.transactionTimeoutMs(),
                TransactionState.of(read.transactionStatus())
                        .orElseThrow(() ->
                                new IllegalArgumentException("Unknown transaction state " + read.transactionStatus())),
                partitions(read.transactionPartitions()),
                read.transactionLastUpdateTimestampMs(),
                read.transactionStartTimestampMs());
    }

    private static Set<TopicPartition> partitions(List<PartitionsSchema> topics) {
        Set<TopicPartition> partitions = new LinkedHashSet<>();
        if (topics != null) {
            topics.forEach(topic ->
                    topic.partitionIds().forEach(number -> partitions.add(new TopicPartition(topic.topic(), number))));
        }
        return Collections.unmodifiableSet(partitions);
    }

    private static void requireKnown(String part, short version, short highest) {
        if (version < 0 || version > highest) {
            throw new IllegalArgumentException("The record's " + part + " has unknown version " + version);
        }
    }
}
