package io.regent.it.conformance;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;

/**
 * All fields of a response by their paths, such as {@code topics[orders].partitions[0].leaderId}. Elements of lists are
 * known by their names where they have one, as Kafka's order is that of its hash tables.
 */
final class ResponseFields {
    private static final Set<String> NAMING = Set.of(
            "name",
            "topic",
            "topicName",
            "topicId",
            "index",
            "partition",
            "partitionIndex",
            "partitionId",
            "nodeId",
            "brokerId",
            "apiKey",
            "groupId",
            "memberId",
            "key",
            "resourceType",
            "resourceName",
            "transactionalId",
            "producerId",
            "logDir",
            "user",
            "mechanism",
            "entity",
            "entityType",
            "entityName",
            "feature",
            "patternType",
            "principal",
            "operation",
            "permissionType",
            "tokenId",
            "subtopologyId",
            "statusCode",
            "isFutureKey");

    /** Kafka's classes link the elements of a collection by these. */
    private static final Set<String> LINKS = Set.of("next", "prev");

    private static final short FIRST_FETCH_OF_PRESENT_FORMAT = 4;

    private final short version;
    private final Map<String, String> byPath = new LinkedHashMap<>();
    private final BinaryOperator<String> mask;

    private ResponseFields(short version, BinaryOperator<String> mask) {
        this.version = version;
        this.mask = mask;
    }

    /** @param mask gets a field's name and value, and returns what to show */
    static Map<String, String> of(Object response, short version, BinaryOperator<String> mask) {
        ResponseFields fields = new ResponseFields(version, mask);
        fieldsOf(response).forEach(fields::add);
        return fields.byPath;
    }

    static String nameIn(String path) {
        return path.substring(path.lastIndexOf('.') + 1);
    }

    private void add(String path, Object value) {
        switch (value) {
            case null -> byPath.put(path, "null");
            case Object message
            when isMessage(message) -> fieldsOf(message).forEach((name, inner) -> add(path + "." + name, inner));
            case Records records -> addRecords(path, records);
            case Collection<?> list when list.stream().anyMatch(ResponseFields::isMessage) -> addElements(path, list);
            case byte[] bytes -> add(path, new String(bytes, StandardCharsets.ISO_8859_1));
            case Collection<?> list -> add(path, list.toString().replace(" ", ""));
            default -> byPath.put(path, mask.apply(nameIn(path), value.toString()));
        }
    }

    private static boolean isMessage(Object value) {
        return value instanceof Message || value instanceof io.regent.kafka4.common.protocol.Message;
    }

    private void addElements(String path, Collection<?> elements) {
        Map<String, Integer> seen = new HashMap<>();
        for (Object element : elements) {
            String name = nameOf(element);
            int times = seen.merge(name, 1, Integer::sum);
            add(path + "[" + name + (times == 1 ? "" : " #" + times) + "]", element);
        }
    }

    private String nameOf(Object element) {
        Map<String, Object> naming = fieldsOf(element);
        naming.keySet().retainAll(NAMING);
        naming.values().removeIf(value -> value == null || value.equals(""));
        if (naming.size() > 1) {
            naming.remove("topicId");
        }
        return naming.entrySet().stream()
                .flatMap(field -> field.getValue() instanceof Collection<?> parts
                        ? parts.stream().map(part -> nameOf(part)).sorted()
                        : Stream.of(mask.apply(field.getKey(), field.getValue().toString())))
                .collect(Collectors.joining(" "));
    }

    private void addRecords(String path, Records records) {
        add(path + (version < FIRST_FETCH_OF_PRESENT_FORMAT ? ".oldFormatBytes" : ".bytes"), records.sizeInBytes());
        for (RecordBatch batch : records.batches()) {
            String at = path + "[" + batch.lastOffset() + "].";
            add(
                    at + "header",
                    List.of(
                            batch.magic(),
                            batch.compressionType(),
                            batch.timestampType(),
                            batch.partitionLeaderEpoch(),
                            batch.producerEpoch(),
                            batch.baseSequence(),
                            batch.isTransactional(),
                            batch.isControlBatch(),
                            batch.isValid()));
            add(at + "producerId", batch.producerId());
            add(at + "maxTimestamp", batch.maxTimestamp());
            batch.forEach(each -> add(
                    at + each.offset(),
                    List.of(
                            mask.apply("timestamp", Long.toString(each.timestamp())),
                            Objects.hashCode(each.key()),
                            Objects.hashCode(each.value()))));
        }
    }

    private static Map<String, Object> fieldsOf(Object message) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (Field field : message.getClass().getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers())
                    && !LINKS.contains(field.getName())
                    && !field.getName().startsWith("_")) {
                fields.put(field.getName(), read(field, message));
            }
        }
        fields.computeIfPresent("partitionErrorCode", (name, code) -> Errors.forCode((Short) code));
        if (fields.get("errorCode") instanceof Short code) {
            boolean isKafka3 = message instanceof Message;
            var ofKafka4 = io.regent.kafka4.common.protocol.Errors.forCode(code);
            String standard = isKafka3 ? Errors.forCode(code).message() : ofKafka4.message();
            fields.put("errorCode", isKafka3 ? Errors.forCode(code) : ofKafka4);
            // Regent gives its reasons in its own words. Clients know the standard text of each error.
            if (code != Errors.NONE.code() && fields.get("errorMessage") instanceof String text && !text.isEmpty()) {
                fields.put("errorMessage", text.equals(standard) ? "(standard text)" : "(own text)");
            }
        }
        return fields;
    }

    private static Object read(Field field, Object message) {
        try {
            field.setAccessible(true);
            return field.get(message);
        } catch (IllegalAccessException e) {
            throw new LinkageError("cannot read " + field, e);
        }
    }
}
