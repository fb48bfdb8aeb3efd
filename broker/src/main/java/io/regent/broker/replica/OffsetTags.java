package io.regent.broker.replica;

import com.google.common.primitives.Longs;
import io.regent.metadata.RegentTag;
import java.util.OptionalLong;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * The tagged fields that hold one offset for one partition. With them, replicas coordinate the removal of tombstones
 * and markers (docs/design/compaction.md), and deal with missing segments (docs/design/damage.md). Brokers that do not
 * know a tag ignore it. {@link RegentTag} gives the meaning of each.
 */
public enum OffsetTags {
    WANTED(RegentTag.WANTED_BELOW),
    STORED(RegentTag.STORED_BELOW),
    REMOVED_BELOW(RegentTag.REMOVED_BELOW),
    MISSING_BELOW(RegentTag.MISSING_BELOW),
    LACKING_BELOW(RegentTag.LACKING_BELOW),
    SOUND_BELOW(RegentTag.SOUND_BELOW);

    private final RegentTag tag;

    OffsetTags(RegentTag tag) {
        this.tag = tag;
    }

    /** The message must be sent in a version that has tagged fields. */
    public void addTo(Message partition, long offset) {
        partition.unknownTaggedFields().add(new RawTaggedField(tag.number(), Longs.toByteArray(offset)));
    }

    public OptionalLong in(Message partition) {
        for (RawTaggedField field : partition.unknownTaggedFields()) {
            if (field.tag() == tag.number() && field.size() == Long.BYTES) {
                return OptionalLong.of(Longs.fromByteArray(field.data()));
            }
        }
        return OptionalLong.empty();
    }
}
