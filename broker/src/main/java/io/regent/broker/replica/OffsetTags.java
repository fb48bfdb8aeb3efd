package io.regent.broker.replica;

import com.google.common.primitives.Longs;
import java.util.OptionalLong;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * The tagged fields that hold one offset for one partition. With them, replicas coordinate the removal of tombstones
 * and markers (docs/design/compaction.md), and deal with missing segments (docs/design/damage.md). Brokers that do not
 * know a tag ignore it.
 */
public enum OffsetTags {
    /** In an OffsetForLeaderEpoch request: the sender's cleaner waits for the records below this offset. */
    WANTED(20_000),
    /** In its response: the records below this offset are committed, and flushed on the responding broker. */
    STORED(20_001),
    /**
     * In a Fetch response to a follower or a repair: the replica has removed tombstones or markers below this offset.
     */
    REMOVED_BELOW(20_002),
    /** In a repair's Fetch response, beside KAFKA_STORAGE_ERROR: the replica has no bytes up to this offset. */
    MISSING_BELOW(20_304),
    /** In a ListOffsets request: the follower lacks records below this offset, and would copy a sound log again. */
    LACKING_BELOW(20_305),
    /** In its response: the leader knows of no damage in its log, which ends at this offset. */
    SOUND_BELOW(20_306);

    /** Kafka numbers its own tags from 0. */
    private final int tag;

    OffsetTags(int tag) {
        this.tag = tag;
    }

    /** The message must be sent in a version that has tagged fields. */
    public void addTo(Message partition, long offset) {
        partition.unknownTaggedFields().add(new RawTaggedField(tag, Longs.toByteArray(offset)));
    }

    public OptionalLong in(Message partition) {
        for (RawTaggedField field : partition.unknownTaggedFields()) {
            if (field.tag() == tag && field.size() == Long.BYTES) {
                return OptionalLong.of(Longs.fromByteArray(field.data()));
            }
        }
        return OptionalLong.empty();
    }
}
