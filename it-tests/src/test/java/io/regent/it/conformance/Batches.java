package io.regent.it.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.MemoryRecordsBuilder;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.Utils;

/** The records of a Produce request, good or damaged, as a script describes them. Stateless. */
final class Batches {
    private static final long FIRST_TIMESTAMP = 1_000;

    private Batches() {}

    static MemoryRecords of(JsonNode wanted, short version) {
        ByteBuffer one = batch(wanted, version).buffer();
        int copies = wanted.path("batches").asInt(1);
        ByteBuffer all = ByteBuffer.allocate(one.remaining() * copies);
        for (int copy = 0; copy < copies; copy++) {
            all.put(one.duplicate());
        }
        return MemoryRecords.readableRecords(
                damaged(all.flip(), wanted.path("damage").asText()));
    }

    private static MemoryRecords batch(JsonNode wanted, short version) {
        long producer = wanted.path("producer").asLong(RecordBatch.NO_PRODUCER_ID);
        int unset = producer == RecordBatch.NO_PRODUCER_ID ? -1 : 0;
        short epoch = (short) wanted.path("epoch").asInt(unset);
        if (wanted.has("marker")) {
            return MemoryRecords.withEndTransactionMarker(
                    producer, epoch, new EndTransactionMarker(ControlRecordType.COMMIT, 0));
        }
        // Brokers forget a producer whose records are old, at a moment of their choice.
        long timestamp = producer == RecordBatch.NO_PRODUCER_ID ? FIRST_TIMESTAMP : System.currentTimeMillis();
        long baseOffset = wanted.path("baseOffset").asLong();
        MemoryRecordsBuilder builder = MemoryRecords.builder(
                ByteBuffer.allocate(1024),
                (byte) wanted.path("magic").asInt(Math.clamp(version - 1L, 0, 2)),
                Compression.of(wanted.path("codec").asText("none")).build(),
                wanted.has("appendTime") ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
                baseOffset,
                wanted.path("appendTime").asLong(RecordBatch.NO_TIMESTAMP),
                producer,
                epoch,
                wanted.path("sequence").asInt(unset),
                wanted.path("transactional").asBoolean(),
                RecordBatch.NO_PARTITION_LEADER_EPOCH);
        for (long number = 0; number < wanted.path("count").asInt(1); number++) {
            builder.appendWithOffset(
                    baseOffset + number * wanted.path("offsetStep").asInt(1),
                    wanted.path("timestamp").asLong(timestamp) + number,
                    wanted.path("key").isNull() ? null : Utils.utf8("key" + number),
                    Utils.utf8("v".repeat(wanted.path("size").asInt(5))));
        }
        return builder.build();
    }

    private static ByteBuffer damaged(ByteBuffer bytes, String damage) {
        int last = bytes.limit() - 1;
        return switch (damage) {
            case "" -> bytes;
            case "checksum" -> bytes.put(last, (byte) ~bytes.get(last));
            case "end" -> bytes.limit(last);
            case "length" -> bytes.putInt(Records.SIZE_OFFSET, 1);
            case "magic" -> bytes.put(Records.MAGIC_OFFSET, (byte) 9);
            default -> throw new IllegalArgumentException("there is no such damage: " + damage);
        };
    }
}
