package io.regent.broker.standby;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.apache.kafka.common.utils.Utils;

/** The copy of a record. It has a producer only while its transaction is open. Immutable. */
public final class KeptRecord {
    /** The estimated heap of a record's or a header's objects, including the entry of a map. */
    private static final int OVERHEAD_BYTES = 200;

    private final long offset;
    private final ProducerIdAndEpoch producer;
    private final byte[] key;
    private final byte[] value;
    private final List<Header> headers;

    private KeptRecord(long offset, ProducerIdAndEpoch producer, byte[] key, byte[] value, List<Header> headers) {
        this.offset = offset;
        this.producer = producer;
        this.key = key;
        this.value = value;
        this.headers = headers;
    }

    static KeptRecord copyOf(Record entry, ProducerIdAndEpoch producer) {
        List<Header> headers = entry.headers().length == 0
                ? List.of()
                : Stream.of(entry.headers())
                        .<Header>map(header -> new RecordHeader(header.key(), header.value()))
                        .toList();
        return new KeptRecord(
                entry.offset(), producer, Utils.toArray(entry.key()), Utils.toNullableArray(entry.value()), headers);
    }

    KeptRecord committed() {
        return new KeptRecord(offset, ProducerIdAndEpoch.NONE, key, value, headers);
    }

    public long offset() {
        return offset;
    }

    public ProducerIdAndEpoch producer() {
        return producer;
    }

    public ByteBuffer key() {
        return ByteBuffer.wrap(key);
    }

    public boolean hasValue() {
        return value != null;
    }

    /** The value, or null for a tombstone. */
    public ByteBuffer value() {
        return Utils.wrapNullable(value);
    }

    public Header[] headers() {
        return headers.toArray(Header[]::new);
    }

    long heapBytes() {
        // A map keeps the key of the first record when a later one replaces it.
        long bytes = OVERHEAD_BYTES + 2 * length(key) + length(value);
        for (Header header : headers) {
            bytes += OVERHEAD_BYTES + length(header.value()) + header.key().length();
        }
        return bytes;
    }

    private static long length(byte[] bytes) {
        return bytes == null ? 0 : bytes.length;
    }
}
