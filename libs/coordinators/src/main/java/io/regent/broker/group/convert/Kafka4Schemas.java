package io.regent.broker.group.convert;

import io.regent.broker.protocol.Kafka4Api;
import io.regent.kafka4.common.message.ConsumerGroupDescribeRequestData;
import io.regent.kafka4.common.message.ConsumerGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.ListConfigResourcesRequestData;
import io.regent.kafka4.common.message.ShareGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.StreamsGroupDescribeRequestData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.Field;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;

/**
 * The layouts of Kafka 4's requests in Kafka 3.9's classes, so that the same checks run before either version parses a
 * body.
 */
public final class Kafka4Schemas {
    private static final Map<String, Type> PRIMITIVES = Stream.<Type>of(
                    Type.BOOLEAN,
                    Type.INT8,
                    Type.INT16,
                    Type.UINT16,
                    Type.INT32,
                    Type.INT64,
                    Type.UUID,
                    Type.COMPACT_STRING,
                    Type.COMPACT_NULLABLE_STRING)
            .collect(Collectors.toUnmodifiableMap(Type::toString, type -> type));

    private Kafka4Schemas() {}

    /**
     * The layout of a request, which is not meant for parsing. A nullable structure is preceded by one byte, which is
     * negative if the structure is absent.
     */
    public static Schema ofRequest(Kafka4Api api, short version) {
        var versions = switch (api) {
            case CONSUMER_GROUP_HEARTBEAT -> ConsumerGroupHeartbeatRequestData.SCHEMAS;
            case CONSUMER_GROUP_DESCRIBE -> ConsumerGroupDescribeRequestData.SCHEMAS;
            case LIST_CONFIG_RESOURCES -> ListConfigResourcesRequestData.SCHEMAS;
            case SHARE_GROUP_HEARTBEAT -> ShareGroupHeartbeatRequestData.SCHEMAS;
            case STREAMS_GROUP_HEARTBEAT -> StreamsGroupHeartbeatRequestData.SCHEMAS;
            case STREAMS_GROUP_DESCRIBE -> StreamsGroupDescribeRequestData.SCHEMAS;
        };
        return structure(versions[version]);
    }

    private static Schema structure(io.regent.kafka4.common.protocol.types.Schema schema) {
        Field[] fields = Arrays.stream(schema.fields())
                .map(field -> new Field(field.def.name, type(field.def.type)))
                .toArray(Field[]::new);
        return new Schema(fields) {
            @Override
            public boolean isNullable() {
                return schema.isNullable();
            }
        };
    }

    private static Type type(io.regent.kafka4.common.protocol.types.Type type) {
        return switch (type) {
            case io.regent.kafka4.common.protocol.types.Schema schema -> structure(schema);
            case io.regent.kafka4.common.protocol.types.CompactArrayOf list ->
                new CompactArrayOf(type(list.arrayElementType().orElseThrow()));
            case io.regent.kafka4.common.protocol.types.TaggedFields _ -> TaggedFields.of();
            default -> Objects.requireNonNull(PRIMITIVES.get(type.toString()), type::toString);
        };
    }
}
