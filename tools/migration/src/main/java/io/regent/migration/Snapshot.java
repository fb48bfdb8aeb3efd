package io.regent.migration;

import com.google.common.collect.ImmutableMap;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.SnapshotFooterRecord;
import org.apache.kafka.common.message.SnapshotHeaderRecord;
import org.apache.kafka.common.metadata.AccessControlEntryRecord;
import org.apache.kafka.common.metadata.ClientQuotaRecord;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.DelegationTokenRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.MemoryRecordsBuilder;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** The records of a KRaft metadata snapshot, and the format of its file (KIP-630). The records must not be modified. */
public record Snapshot(List<ApiMessage> records) {
    /** The first version of most records has all that ZooKeeper knows. */
    private static final short RECORD_VERSION = 0;

    /** The first version with eligible leader replicas. */
    private static final short PARTITION_VERSION = 2;

    /** The epoch of the quorum in which the snapshot counts as taken. Its first leader has a later one. */
    private static final int EPOCH = 1;

    /**
     * As in the snapshot that Kafka's own tool formats a directory with. The same records thus always give the same
     * bytes.
     */
    private static final long TIMESTAMP = 0;

    /** Kafka reads batches of up to 8 MB. */
    private static final int BATCH_BYTES = 512 * 1024;

    private static final int CONTROL_BATCH_BYTES = 256;

    static String fileName(long endOffset) {
        return String.format(Locale.ROOT, "%020d-%010d.checkpoint", endOffset, EPOCH);
    }

    static Snapshot decode(byte[] file) {
        List<ApiMessage> records = new ArrayList<>();
        for (RecordBatch batch :
                MemoryRecords.readableRecords(ByteBuffer.wrap(file)).batches()) {
            batch.ensureValid();
            if (!batch.isControlBatch()) {
                batch.forEach(record -> records.add(MetadataRecordSerde.INSTANCE
                        .read(new ByteBufferAccessor(record.value()), record.valueSize())
                        .message()));
            }
        }
        return new Snapshot(records);
    }

    byte[] encode() {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        append(
                file,
                MemoryRecords.withSnapshotHeaderRecord(
                        0,
                        TIMESTAMP,
                        EPOCH,
                        ByteBuffer.allocate(CONTROL_BATCH_BYTES),
                        new SnapshotHeaderRecord().setLastContainedLogTimestamp(TIMESTAMP)));
        int next = 0;
        while (next < records.size()) {
            MemoryRecordsBuilder batch = MemoryRecords.builder(
                    ByteBuffer.allocate(BATCH_BYTES),
                    RecordBatch.MAGIC_VALUE_V2,
                    Compression.NONE,
                    TimestampType.CREATE_TIME,
                    1L + next,
                    RecordBatch.NO_TIMESTAMP,
                    EPOCH);
            while (next < records.size() && !batch.isFull()) {
                batch.append(TIMESTAMP, null, serialized(records.get(next++)));
            }
            append(file, batch.build());
        }
        append(
                file,
                MemoryRecords.withSnapshotFooterRecord(
                        1L + next,
                        TIMESTAMP,
                        EPOCH,
                        ByteBuffer.allocate(CONTROL_BATCH_BYTES),
                        new SnapshotFooterRecord()));
        return file.toByteArray();
    }

    private static void append(ByteArrayOutputStream file, MemoryRecords batch) {
        file.writeBytes(Utils.toArray(batch.buffer()));
    }

    private static byte[] serialized(ApiMessage record) {
        ApiMessageAndVersion versioned = new ApiMessageAndVersion(
                record, record instanceof PartitionRecord ? PARTITION_VERSION : RECORD_VERSION);
        ObjectSerializationCache cache = new ObjectSerializationCache();
        byte[] bytes = new byte[MetadataRecordSerde.INSTANCE.recordSize(versioned, cache)];
        MetadataRecordSerde.INSTANCE.write(versioned, cache, new ByteBufferAccessor(ByteBuffer.wrap(bytes)));
        return bytes;
    }

    public <T extends ApiMessage> Stream<T> all(Class<T> type) {
        return records.stream().filter(type::isInstance).map(type::cast);
    }

    Map<TopicPartition, PartitionRecord> partitions() {
        Map<TopicPartition, PartitionRecord> partitions = new LinkedHashMap<>();
        Map<Uuid, String> names = new HashMap<>();
        for (ApiMessage record : records) {
            if (record instanceof TopicRecord topic) {
                names.put(topic.topicId(), topic.name());
            } else if (record instanceof PartitionRecord partition) {
                partitions.put(new TopicPartition(names.get(partition.topicId()), partition.partitionId()), partition);
            }
        }
        return partitions;
    }

    /** The partition's ISR in ZooKeeper. Exports of earlier releases have no eligible leader replicas. */
    static List<Integer> inSync(PartitionRecord partition) {
        return Objects.requireNonNullElse(partition.eligibleLeaderReplicas(), partition.isr());
    }

    /** The brokers that have replicas. */
    public Set<Integer> brokers() {
        return all(PartitionRecord.class)
                .flatMap(partition -> partition.replicas().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    Map<String, Long> counts() {
        return ImmutableMap.of(
                "topics",
                all(TopicRecord.class).count(),
                "partitions",
                all(PartitionRecord.class).count(),
                "settings",
                all(ConfigRecord.class).count(),
                "quotas",
                all(ClientQuotaRecord.class).count(),
                "acls",
                all(AccessControlEntryRecord.class).count(),
                "credentials",
                all(UserScramCredentialRecord.class).count(),
                "tokens",
                all(DelegationTokenRecord.class).count());
    }
}
