package io.regent.metadata.znode;

import com.fasterxml.jackson.core.JsonGenerator;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Writes the kinds of JSON fields that several znodes have. {@link Tree} reads them. Stateless. */
final class JsonFields {
    private JsonFields() {}

    static void write(JsonGenerator json, String name, Replicas replicas) throws IOException {
        json.writeFieldName(name);
        json.writeStartArray();
        for (int i = 0; i < replicas.size(); i++) {
            json.writeNumber(replicas.get(i));
        }
        json.writeEndArray();
    }

    /** Writes an object of strings, sorted, so that equal maps give equal bytes. */
    static void write(JsonGenerator json, String name, Map<String, String> texts) throws IOException {
        json.writeObjectFieldStart(name);
        for (Map.Entry<String, String> entry : new TreeMap<>(texts).entrySet()) {
            json.writeStringField(entry.getKey(), entry.getValue());
        }
        json.writeEndObject();
    }

    static void writePartitions(JsonGenerator json, Iterable<PartitionId> partitions) throws IOException {
        json.writeNumberField("version", 1);
        writeObjects(json, "partitions", partitions, partition -> write(json, partition));
    }

    /** Writes the fields of one element of an array. */
    @FunctionalInterface
    interface ElementWriter<T> {
        void write(T element) throws IOException;
    }

    static <T> void writeObjects(JsonGenerator json, String name, Iterable<T> elements, ElementWriter<T> fields)
            throws IOException {
        json.writeArrayFieldStart(name);
        for (T element : elements) {
            json.writeStartObject();
            fields.write(element);
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    static void writeTexts(JsonGenerator json, String name, Iterable<String> texts) throws IOException {
        json.writeArrayFieldStart(name);
        for (String text : texts) {
            json.writeString(text);
        }
        json.writeEndArray();
    }

    static void write(JsonGenerator json, PartitionId partition) throws IOException {
        json.writeStringField("topic", partition.topic());
        json.writeNumberField("partition", partition.partition());
    }

    static void write(JsonGenerator json, String name, Enum<?> constant) throws IOException {
        json.writeStringField(name, constant.name().toLowerCase(Locale.ROOT));
    }

    /** Omits the field if it is empty. */
    static void write(JsonGenerator json, String name, OptionalLong number) throws IOException {
        if (number.isPresent()) {
            json.writeNumberField(name, number.getAsLong());
        }
    }

    /** Omits the field if it is empty. */
    static void write(JsonGenerator json, String name, Optional<String> text) throws IOException {
        if (text.isPresent()) {
            json.writeStringField(name, text.get());
        }
    }
}
