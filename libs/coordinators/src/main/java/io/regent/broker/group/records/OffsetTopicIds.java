package io.regent.broker.group.records;

import io.regent.kafka4.common.Uuid;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.group.generated.OffsetCommitValue;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.Record;

/**
 * Stores the topic id of a committed offset in a record header. Kafka ignores headers, whereas its older versions
 * cannot read a value that has the id. Stateless.
 */
public final class OffsetTopicIds {
    /**
     * Stands for a missing id in the state machine, which takes the zero id for a match with every topic. Kafka
     * reserves this id, so no topic has it.
     */
    public static final Uuid NONE = Uuid.ONE_UUID;

    /** The name is short, since every offset has it. */
    private static final String HEADER = "regent.tid";

    private static final int ID_BYTES = 16;

    private OffsetTopicIds() {}

    public static Uuid orNone(Uuid id) {
        return id.equals(Uuid.ZERO_UUID) ? NONE : id;
    }

    /** The value of a committed offset; empty for tombstones and other records. */
    public static Optional<OffsetCommitValue> offsetOf(CoordinatorRecord change) {
        return change.value() != null && change.value().message() instanceof OffsetCommitValue offset
                ? Optional.of(offset)
                : Optional.empty();
    }

    public static Header[] headersOf(CoordinatorRecord change) {
        Uuid id = offsetOf(change).map(offset -> orNone(offset.topicId())).orElse(NONE);
        if (id.equals(NONE)) {
            return Record.EMPTY_HEADERS;
        }
        ByteBuffer value = ByteBuffer.allocate(ID_BYTES)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits());
        return new Header[] {new RecordHeader(HEADER, value.array())};
    }

    /** Gives a loaded offset the id of its header, and returns the same record. */
    public static CoordinatorRecord restore(CoordinatorRecord change, Header[] headers) {
        for (Header header : headers) {
            if (header.key().equals(HEADER) && header.value() != null && header.value().length == ID_BYTES) {
                ByteBuffer id = ByteBuffer.wrap(header.value());
                offsetOf(change).ifPresent(offset -> offset.setTopicId(new Uuid(id.getLong(), id.getLong())));
            }
        }
        return change;
    }
}
