package io.regent.broker;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Makes a well-formed request of any api key and version from its schema. Every list has one element, and every string
 * is the same name.
 *
 * @param fields values by field name, such as {@code replica_id}, for the versions that have the field
 */
record SampleRequests(String name, Uuid topicId, Map<String, Object> fields) {
    /** Numbers that are not listed are 0. */
    private static final Map<String, Object> USUAL = Map.ofEntries(
            Map.entry("acks", 1),
            Map.entry("replica_id", -1),
            Map.entry("session_epoch", -1),
            Map.entry("last_fetched_epoch", -1),
            Map.entry("max_bytes", 10_000),
            Map.entry("partition_max_bytes", 10_000),
            Map.entry("producer_id", -1),
            Map.entry("producer_epoch", -1),
            Map.entry("transaction_timeout_ms", 600_000),
            Map.entry("duration_filter", -1),
            Map.entry("endpoint_type", 1),
            Map.entry("resource_type", ResourceType.TOPIC.code()),
            Map.entry("resource_type_filter", ResourceType.TOPIC.code()),
            Map.entry("resource_pattern_type", PatternType.LITERAL.code()),
            Map.entry("pattern_type_filter", PatternType.LITERAL.code()),
            Map.entry("operation", AclOperation.READ.code()),
            Map.entry("permission_type", AclPermissionType.ALLOW.code()),
            Map.entry("states_filter", new Object[0]),
            Map.entry("types_filter", new Object[0]),
            Map.entry("state_filters", new Object[0]),
            Map.entry("producer_id_filters", new Object[0]),
            Map.entry("forgotten_topics_data", new Object[0]));

    SampleRequests(String name, Uuid topicId) {
        this(name, topicId, USUAL);
    }

    SampleRequests with(String field, Object value) {
        Map<String, Object> changed = new HashMap<>(fields);
        changed.put(field, value);
        return new SampleRequests(name, topicId, changed);
    }

    /** For lists. */
    SampleRequests without(String field) {
        return with(field, new Object[0]);
    }

    AbstractRequest of(ApiKeys key) {
        return of(key, key.latestVersion(false));
    }

    AbstractRequest of(ApiKeys key, int version) {
        // These two take a name or an id, but not both.
        boolean byName = (key == ApiKeys.METADATA || key == ApiKeys.DELETE_TOPICS) && !fields.containsKey("name");
        Struct body = (byName ? with("topic_id", Uuid.ZERO_UUID) : this)
                .struct(key.messageType.requestSchemas()[version]);
        ByteBuffer bytes = ByteBuffer.allocate(body.sizeOf());
        body.writeTo(bytes);
        return AbstractRequest.parseRequest(key, (short) version, bytes.flip()).request;
    }

    private Struct struct(Schema schema) {
        Struct struct = new Struct(schema);
        for (BoundField field : schema.fields()) {
            Object given = fields.get(field.def.name);
            boolean asGiven = fields.containsKey(field.def.name) && !(given instanceof Number);
            struct.set(field, asGiven ? given : value(field.def.type, given instanceof Number number ? number : 0));
        }
        return struct;
    }

    private Object value(Type type, Number number) {
        if (type instanceof TaggedFields) {
            return new TreeMap<Integer, Object>();
        }
        if (type instanceof Schema schema) {
            return struct(schema);
        }
        if (type.isArray()) {
            return new Object[] {value(type.arrayElementType().orElseThrow(), number)};
        }
        return switch (type.toString().replace("COMPACT_", "").replace("NULLABLE_", "")) {
            case "BOOLEAN" -> false;
            case "INT8" -> number.byteValue();
            case "INT16" -> number.shortValue();
            case "INT32", "UINT16" -> number.intValue();
            case "INT64" -> number.longValue();
            case "FLOAT64" -> number.doubleValue();
            case "STRING" -> name;
            case "UUID" -> topicId;
            case "BYTES" -> ByteBuffer.allocate(1);
            case "RECORDS" -> MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
            default -> throw new IllegalArgumentException("there is no sample of type " + type);
        };
    }
}
