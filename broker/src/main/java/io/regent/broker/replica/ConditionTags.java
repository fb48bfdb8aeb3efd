package io.regent.broker.replica;

import io.regent.metadata.Replicas;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Writes and reads the tagged fields about the condition of one replica: a shortage of disk space, or damage. Brokers
 * and controllers that do not know a tag ignore it.
 */
public enum ConditionTags {
    /** In a Fetch request: the follower's disk is short of space. */
    SHORT(20_300),
    /** In its response: the ISR cannot spare the follower, and producers wait, so it should copy what is left. */
    NEEDED(20_301),
    /** In AlterPartition, with an unchanged ISR: the leader resigns in favour of one of these brokers. */
    SUCCESSORS(20_302),

    /** In a Fetch request: the follower's log is damaged. */
    DAMAGED(20_303);

    private final int tag;

    ConditionTags(int tag) {
        this.tag = tag;
    }

    public <T extends Message> T addIf(boolean condition, T partition, int... brokerIds) {
        if (condition) {
            ByteBuffer data = ByteBuffer.allocate(brokerIds.length * Integer.BYTES);
            data.asIntBuffer().put(brokerIds);
            partition.unknownTaggedFields().add(new RawTaggedField(tag, data.array()));
        }
        return partition;
    }

    /** Returns the field's broker ids, if the field is present. */
    public Optional<Replicas> in(Message partition) {
        for (RawTaggedField field : partition.unknownTaggedFields()) {
            if (field.tag() == tag) {
                int[] ids = new int[field.size() / Integer.BYTES];
                ByteBuffer.wrap(field.data()).asIntBuffer().get(ids);
                return Optional.of(Replicas.of(ids));
            }
        }
        return Optional.empty();
    }
}
