package io.regent.broker.replica;

import io.regent.controller.link.transport.TagLookup;
import io.regent.metadata.RegentTag;
import io.regent.metadata.Replicas;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Writes and reads the tagged fields about the condition of one replica: a shortage of disk space, or damage. Brokers
 * and controllers that do not know a tag ignore it. {@link RegentTag} gives the meaning of each.
 */
public enum ConditionTags {
    SHORT(RegentTag.FOLLOWER_SHORT),
    NEEDED(RegentTag.FOLLOWER_NEEDED),
    SUCCESSORS(RegentTag.SUCCESSOR_BROKERS),
    DAMAGED(RegentTag.FOLLOWER_DAMAGED);

    private final RegentTag tag;

    ConditionTags(RegentTag tag) {
        this.tag = tag;
    }

    public <T extends Message> T addIf(boolean condition, T partition, int... brokerIds) {
        if (condition) {
            ByteBuffer data = ByteBuffer.allocate(brokerIds.length * Integer.BYTES);
            data.asIntBuffer().put(brokerIds);
            partition.unknownTaggedFields().add(new RawTaggedField(tag.number(), data.array()));
        }
        return partition;
    }

    /** Returns the field's broker ids, if the field is present. */
    public Optional<Replicas> in(Message partition) {
        return TagLookup.find(partition, tag).map(bytes -> {
            int[] ids = new int[bytes.length / Integer.BYTES];
            ByteBuffer.wrap(bytes).asIntBuffer().get(ids);
            return Replicas.of(ids);
        });
    }
}
