package io.regent.broker.standby;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.apache.kafka.common.utils.Utils;

/** The copy of a record. It has a producer only while its transaction is open. Immutable. */
public final class KeptRecord {
    /** The estimated heap of a record's objects, including the entry of a map. */
    private static final int OVERHEAD_BYTES = 200;

    private final long offset;
    private final ProducerIdAndEpoch producer;
    private final byte[] key;
    private final byte[] value;
    /** The headers in one array, since every offset has one, and its objects would be as large as the rest. */
    private final byte[] headers;

    private KeptRecord(long offset, ProducerIdAndEpoch producer, byte[] key, byte[] value, byte[] headers) {
        this.offset = offset;
        this.producer = producer;
        this.key = key;
        this.value = value;
        this.headers = headers;
    }

    static KeptRecord copyOf(Record entry, ProducerIdAndEpoch producer) {
        return new KeptRecord(
                entry.offset(),
                producer,
                Utils.toArray(entry.key()),
                Utils.toNullableArray(entry.value()),
                pack(entry.headers()));
    }

    private static byte[] pack(Header[] headers) {
        int size = 0;
        for (Header header : headers) {
            size += Type.COMPACT_STRING.sizeOf(header.key())
                    + Type.COMPACT_NULLABLE_BYTES.sizeOf(Utils.wrapNullable(header.value()));
        }
        ByteBuffer packed = ByteBuffer.allocate(size);
        for (Header header : headers) {
            Type.COMPACT_STRING.write(packed, header.key());
            Type.COMPACT_NULLABLE_BYTES.write(packed, Utils.wrapNullable(header.value()));
        }
        return packed.array();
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
        List<Header> all = new ArrayList<>();
        ByteBuffer packed = ByteBuffer.wrap(headers);
        while (packed.hasRemaining()) {
            String name = (String) Type.COMPACT_STRING.read(packed);
            all.add(new RecordHeader(
                    name, Utils.toNullableArray((ByteBuffer) Type.COMPACT_NULLABLE_BYTES.read(packed))));
        }
        return all.toArray(Header[]::new);
    }

    long heapBytes() {
        // A map keeps the key of the first record when a later one replaces it.
        return OVERHEAD_BYTES + 2 * length(key) + length(value) + length(headers);
    }

    private static long length(byte[] bytes) {
        return bytes == null ? 0 : bytes.length;
    }
}
