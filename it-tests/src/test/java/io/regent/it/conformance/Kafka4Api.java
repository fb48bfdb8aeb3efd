package io.regent.it.conformance;

import io.regent.kafka4.common.protocol.ApiKeys;
import io.regent.kafka4.common.protocol.ApiMessage;
import io.regent.kafka4.common.protocol.ByteBufferAccessor;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.Field;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;

/**
 * A request that Regent serves in Kafka 4's versions. Its schemas are translated to Kafka 3.9's classes, by which
 * scripts are written.
 */
record Kafka4Api(ApiKeys key) implements Api {
    private static final List<ApiKeys> SERVED = List.of(
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            ApiKeys.LIST_CONFIG_RESOURCES,
            ApiKeys.STREAMS_GROUP_HEARTBEAT,
            ApiKeys.STREAMS_GROUP_DESCRIBE);

    /** Every other request has the versions of Kafka 3.9. */
    static Api named(String name) {
        return SERVED.stream()
                .filter(key -> key.name.equals(name))
                .<Api>map(Kafka4Api::new)
                .findAny()
                .orElseGet(() -> Kafka3.named(name));
    }

    @Override
    public String name() {
        return key.name;
    }

    @Override
    public short id() {
        return key.id;
    }

    @Override
    public short latestVersion() {
        return key.latestVersion(false);
    }

    @Override
    public List<Schema> requestSchemas() {
        return Stream.of(key.messageType.requestSchemas())
                .map(schema -> (Schema) translate(schema))
                .toList();
    }

    @Override
    public short requestHeaderVersion(short version) {
        return key.requestHeaderVersion(version);
    }

    @Override
    public short responseHeaderVersion(short version) {
        return key.responseHeaderVersion(version);
    }

    @Override
    public Object parseResponse(ByteBuffer body, short version) {
        ApiMessage response = key.messageType.newResponse();
        response.read(new ByteBufferAccessor(body), version);
        return response;
    }

    private static Type translate(io.regent.kafka4.common.protocol.types.Type type) {
        if (type instanceof io.regent.kafka4.common.protocol.types.Schema schema) {
            Field[] fields = Stream.of(schema.fields())
                    .map(field -> new Field(field.def.name, translate(field.def.type)))
                    .toArray(Field[]::new);
            return type.isNullable() ? new NullableSchema(fields) : new Schema(fields);
        }
        if (type instanceof io.regent.kafka4.common.protocol.types.TaggedFields) {
            return TaggedFields.of();
        }
        if (type.isArray()) {
            return CompactArrayOf.nullable(translate(type.arrayElementType().orElseThrow()));
        }
        try {
            return (Type) Type.class.getField(type.toString()).get(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("Kafka 3.9 has no type " + type, e);
        }
    }

    /** A structure that is preceded by a byte which tells whether it is null. */
    private static final class NullableSchema extends Schema {
        NullableSchema(Field... fields) {
            super(fields);
        }

        @Override
        public boolean isNullable() {
            return true;
        }

        @Override
        public void write(ByteBuffer buffer, Object value) {
            buffer.put((byte) (value == null ? -1 : 1));
            if (value != null) {
                super.write(buffer, value);
            }
        }

        @Override
        public int sizeOf(Object value) {
            return 1 + (value == null ? 0 : super.sizeOf(value));
        }

        @Override
        public Struct validate(Object value) {
            return value == null ? null : super.validate(value);
        }
    }
}
