package io.regent.it.conformance;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.CaseFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Field;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;

/**
 * Writes the fields of a script by the schema of a request's version. Kafka's builders are of no use here, as they
 * refuse bad arguments. Pure functions.
 */
final class RequestBodies {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(
                    JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES,
                    JsonReadFeature.ALLOW_SINGLE_QUOTES,
                    JsonReadFeature.ALLOW_TRAILING_COMMA)
            .build();

    private RequestBodies() {}

    static Struct of(Api api, short version, String defaults, String fields) throws IOException {
        List<Schema> schemas = api.requestSchemas();
        JsonNode given = JSON.readTree("{" + fields + "}");
        given.fieldNames().forEachRemaining(name -> {
            if (schemas.stream().noneMatch(schema -> has(schema, name))) {
                throw new IllegalArgumentException("no version of " + api.name() + " has the field " + name);
            }
        });
        return struct(schemas.get(version), given, (ObjectNode) JSON.readTree("{" + defaults + "}"), version);
    }

    private static boolean has(Type type, String name) {
        return type.arrayElementType().orElse(type) instanceof Schema schema
                && Stream.of(schema.fields())
                        .anyMatch(field -> nameOf(field.def).equals(name) || has(field.def.type, name));
    }

    private static String nameOf(Field field) {
        return CaseFormat.LOWER_UNDERSCORE.to(CaseFormat.LOWER_CAMEL, field.name);
    }

    private static Struct struct(Schema schema, JsonNode given, ObjectNode outer, short version) {
        ObjectNode scope = JSON.createObjectNode().setAll(outer);
        if (given instanceof ObjectNode own) {
            scope.setAll(own);
        }
        Struct struct = new Struct(schema);
        for (BoundField field : schema.fields()) {
            struct.set(field, value(field.def.type, scope.path(nameOf(field.def)), scope, version));
        }
        return struct;
    }

    private static Object value(Type type, JsonNode given, ObjectNode scope, short version) {
        if (given.isNull()) {
            return null;
        }
        if (type instanceof TaggedFields) {
            return new TreeMap<Integer, Object>();
        }
        if (type instanceof Schema schema) {
            return struct(schema, given, scope, version);
        }
        if (!type.isArray()) {
            return simple(type, given, version);
        }
        Type element = type.arrayElementType().orElseThrow();
        List<JsonNode> elements = new ArrayList<>();
        if (given.isArray()) {
            given.forEach(elements::add);
        } else if (element instanceof Schema || !given.isMissingNode()) {
            elements.add(given);
        }
        return elements.stream()
                .map(each -> value(element, each, scope, version))
                .toArray();
    }

    private static Object simple(Type type, JsonNode given, short version) {
        return switch (type.toString().replace("COMPACT_", "")) {
            case "BOOLEAN" -> given.asBoolean();
            case "INT8" -> (byte) given.asInt();
            case "INT16" -> (short) given.asInt();
            case "INT32", "UINT16" -> given.asInt();
            case "INT64" -> given.asLong();
            case "FLOAT64" -> given.asDouble();
            case "STRING" -> given.asText();
            case "NULLABLE_STRING" -> given.isMissingNode() ? null : given.asText();
            case "UUID" -> given.asText().isEmpty() ? Uuid.ZERO_UUID : Uuid.fromString(given.asText());
            case "BYTES", "NULLABLE_BYTES" -> ByteBuffer.wrap(given.asText().getBytes(StandardCharsets.ISO_8859_1));
            case "RECORDS" -> Batches.of(given, version);
            default -> throw new IllegalArgumentException("scripts have no values of type " + type);
        };
    }
}
