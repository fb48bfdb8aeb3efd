package io.regent.broker;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.regent.broker.group.convert.Kafka4Schemas;
import io.regent.broker.protocol.Kafka4Api;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.utils.ByteUtils;

/**
 * One list in the schema of a request. It writes bodies in which this list has any length.
 *
 * @param path the names of the fields that lead to the list, with dots between them
 */
record RequestList(short apiKey, short version, String path) {
    /** The length of a list that is null, or of a structure that is absent. */
    static final int NULL = -1;

    /** The partitions of the largest topic. */
    static final int PARTITIONS = 50_000;

    static final String NUMBERED_PREFIX = "topic-";
    static final int NUMBERED_PARTITIONS = 100;

    /** How the keys of a list's entries are chosen. Key 0 stands for a value that the broker knows. */
    enum Keys {
        DISTINCT,
        /** One entry is repeated. */
        EQUAL,
        /** The list names the partitions of one topic again and again. */
        CYCLIC,
        /** The names and ids are distinct, but have the same hash. */
        COLLIDING,
        /**
         * The names end in a number, and each has many partitions. The hashes of such partitions lie close together.
         */
        NUMBERED;

        private int of(int index, int length) {
            return switch (this) {
                case DISTINCT, COLLIDING, NUMBERED -> index;
                case EQUAL -> 0;
                case CYCLIC -> index % Math.clamp(length / 2, 1, PARTITIONS);
            };
        }
    }

    /** All lists of one version of a request. */
    static Stream<RequestList> allOf(short apiKey, short version) {
        return paths("", new RequestList(apiKey, version, "").schema())
                .map(path -> new RequestList(apiKey, version, path));
    }

    private static Stream<String> paths(String path, Type type) {
        if (type instanceof Schema schema) {
            return Stream.of(schema.fields()).flatMap(field -> paths(child(path, field), field.def.type));
        }
        return type.arrayElementType().stream()
                .flatMap(element -> Stream.concat(Stream.of(path), paths(path, element)));
    }

    private static String child(String path, BoundField field) {
        return path.isEmpty() ? field.def.name : path + "." + field.def.name;
    }

    private Schema schema() {
        return Kafka4Api.forId(apiKey)
                .map(api -> Kafka4Schemas.ofRequest(api, version))
                .orElseGet(() -> ApiKeys.forId(apiKey).messageType.requestSchemas()[version]);
    }

    String api() {
        return Kafka4Api.forId(apiKey).map(Kafka4Api::requestName).orElseGet(() -> ApiKeys.forId(apiKey).name);
    }

    @Override
    public String toString() {
        return api() + " v" + version + " " + path;
    }

    /**
     * Writes a body.
     *
     * @param values by the name of a field, where a list's name stands for its elements, and {@code #name} for its
     *     length. Other lists have one element, other numbers are 0, and other strings are null if they can be
     */
    ByteBuffer body(Map<String, Object> values, int length, Keys keys) {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        new Writers(values, length, keys).of("", "", schema(), false).write(0, out);
        return ByteBuffer.wrap(out.toByteArray());
    }

    private interface Writer {
        void write(int key, ByteArrayDataOutput out);
    }

    /** Creates the writers of one body, so that the schema is walked only once. */
    private final class Writers {
        private static final List<String> KEY_TYPES = List.of("STRING", "UUID", "INT32", "INT64");

        private final Map<String, Object> values;
        private final int length;
        private final Keys keys;
        private final ByteBuffer scratch = ByteBuffer.allocate(1024);

        Writers(Map<String, Object> values, int length, Keys keys) {
            this.values = values;
            this.length = length;
            this.keys = keys;
        }

        /** @param isKeyed whether the value, or the first suitable field of it, differs between the entries */
        Writer of(String at, String name, Type type, boolean isKeyed) {
            if (type instanceof TaggedFields) {
                return (_, out) -> out.write(0);
            }
            if (type instanceof Schema schema) {
                return structure(at, name, schema, isKeyed);
            }
            if (type.isArray()) {
                return list(at, name, type);
            }
            Object usual = values.get(name);
            String kind = nameOf(type);
            if (isKeyed) {
                return (key, out) -> write(type, kind, key == 0 ? usual : other(kind, key, usual), out);
            }
            ByteArrayDataOutput once = ByteStreams.newDataOutput();
            write(type, kind, usual, once);
            byte[] bytes = once.toByteArray();
            return (_, out) -> out.write(bytes);
        }

        private Writer structure(String at, String name, Schema schema, boolean isKeyed) {
            if (schema.isNullable() && lengthOf(at, name) == NULL) {
                return (_, out) -> out.write(NULL);
            }
            String keyField = Stream.of(schema.fields())
                    .filter(field -> isKeyed
                            && KEY_TYPES.contains(nameOf(field.def.type))
                            && !Uuid.ZERO_UUID.equals(values.get(field.def.name)))
                    .map(field -> field.def.name)
                    .findFirst()
                    .orElse("");
            Writer[] fields = Stream.of(schema.fields())
                    .map(field -> of(child(at, field), field.def.name, field.def.type, field.def.name.equals(keyField)))
                    .toArray(Writer[]::new);
            return (key, out) -> {
                if (schema.isNullable()) {
                    out.write(1);
                }
                for (Writer field : fields) {
                    field.write(key, out);
                }
            };
        }

        private Writer list(String at, String name, Type type) {
            int size = lengthOf(at, name);
            Writer element = of(at, name, type.arrayElementType().orElseThrow(), at.equals(path) || isNumbered(at));
            return (_, out) -> {
                if (type instanceof CompactArrayOf) {
                    writeVarint(size + 1, out);
                } else {
                    out.writeInt(size);
                }
                for (int i = 0; i < size; i++) {
                    element.write(keys.of(i, size), out);
                }
            };
        }

        private boolean isNumbered(String at) {
            return keys == Keys.NUMBERED && at.startsWith(path + ".partition") && at.lastIndexOf('.') == path.length();
        }

        private int lengthOf(String at, String name) {
            if (isNumbered(at)) {
                return NUMBERED_PARTITIONS;
            }
            if (at.equals(path)) {
                return length;
            }
            return path.startsWith(at + ".") ? 1 : (Integer) values.getOrDefault("#" + name, 1);
        }

        private Object other(String kind, int key, Object usual) {
            long scrambled = key * 0x9E3779B97F4A7C15L;
            return switch (kind) {
                case "STRING" ->
                    switch (keys) {
                        // "Aa" and "BB" have the same hash.
                        case COLLIDING ->
                            Integer.toBinaryString(key | 1 << 24)
                                    .replace("0", "Aa")
                                    .replace("1", "BB");
                        case NUMBERED -> NUMBERED_PREFIX + key;
                        default -> Long.toString(scrambled >>> 24, Character.MAX_RADIX);
                    };
                case "UUID" -> new Uuid(keys == Keys.COLLIDING ? key : scrambled, key);
                default -> key + (usual instanceof Number first ? first.intValue() : 0);
            };
        }

        private void write(Type type, String kind, Object value, ByteArrayDataOutput out) {
            Number number = value instanceof Number given ? given : 0;
            type.write(
                    scratch.clear(),
                    switch (kind) {
                        case "BOOLEAN" -> Boolean.TRUE.equals(value);
                        case "INT8" -> number.byteValue();
                        case "INT16" -> number.shortValue();
                        case "INT32", "UINT16" -> number.intValue();
                        case "INT64" -> number.longValue();
                        case "FLOAT64" -> number.doubleValue();
                        case "STRING" -> value == null && !type.isNullable() ? "" : value;
                        case "BYTES" -> ByteBuffer.allocate(1);
                        default -> value;
                    });
            out.write(scratch.array(), 0, scratch.position());
        }

        private static String nameOf(Type type) {
            return type.toString().replace("COMPACT_", "").replace("NULLABLE_", "");
        }

        private static void writeVarint(int value, ByteArrayDataOutput out) {
            try {
                ByteUtils.writeUnsignedVarint(value, out);
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }
    }
}
