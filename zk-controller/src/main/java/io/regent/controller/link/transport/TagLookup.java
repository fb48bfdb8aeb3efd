package io.regent.controller.link.transport;

import io.regent.metadata.RegentTag;
import java.util.Optional;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/** Finds Regent's own tagged fields in Kafka's messages, for the controller and the broker. Stateless. */
public final class TagLookup {
    private TagLookup() {}

    /** Returns the bytes of the field, if the message itself has it. Nested structures are not searched. */
    public static Optional<byte[]> find(Message message, RegentTag tag) {
        for (RawTaggedField field : message.unknownTaggedFields()) {
            if (field.tag() == tag.number()) {
                return Optional.of(field.data());
            }
        }
        return Optional.empty();
    }
}
