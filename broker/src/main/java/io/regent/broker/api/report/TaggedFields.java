package io.regent.broker.api.report;

import io.regent.common.Printable;
import io.regent.metadata.RegentTag;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.protocol.types.Struct;

/** Writes and reads the structures in Regent's own fields. Strings are made printable as they are read. */
final class TaggedFields {
    private TaggedFields() {}

    static RawTaggedField of(RegentTag tag, Struct values) {
        ByteBuffer bytes = ByteBuffer.allocate(values.sizeOf());
        values.writeTo(bytes);
        return new RawTaggedField(tag.number(), bytes.array());
    }

    static Stream<Struct> structs(Struct parent, String name) {
        return Arrays.stream(parent.getArray(name)).map(Struct.class::cast);
    }

    static String string(Struct parent, String name) {
        return Printable.of(parent.getString(name));
    }

    static List<String> strings(Struct parent, String name) {
        return Arrays.stream(parent.getArray(name))
                .map(text -> Printable.of((String) text))
                .toList();
    }
}
