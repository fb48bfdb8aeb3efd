package io.regent.view.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import io.regent.admin.reading.Reading;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Writes fields that are null when their value is not known, and the fields of a list that is read in pages. */
final class JsonFields {
    private JsonFields() {}

    /** Writes the fields of one element. */
    @FunctionalInterface
    interface Fields<T> {
        void write(JsonGenerator json, T element) throws IOException;
    }

    static void number(JsonGenerator json, String field, OptionalLong value) throws IOException {
        json.writeObjectField(field, value.isPresent() ? value.getAsLong() : null);
    }

    /** Rounds to three decimals. NaN becomes null. */
    static void rate(JsonGenerator json, String field, double value) throws IOException {
        json.writeObjectField(field, Double.isNaN(value) ? null : Math.round(value * 1e3) / 1e3);
    }

    static void texts(JsonGenerator json, String field, Optional<List<String>> texts) throws IOException {
        json.writeFieldName(field);
        if (texts.isPresent()) {
            json.writeArray(texts.get().toArray(String[]::new), 0, texts.get().size());
        } else {
            json.writeNull();
        }
    }

    static <T> void objects(JsonGenerator json, String field, Optional<List<T>> elements, Fields<T> fields)
            throws IOException {
        if (elements.isEmpty()) {
            json.writeNullField(field);
            return;
        }
        json.writeArrayFieldStart(field);
        for (T element : elements.get()) {
            json.writeStartObject();
            fields.write(json, element);
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    /** Writes {@code matching}, {@code offset}, and the {@code rows} in the range of the query. */
    static <T> void page(JsonGenerator json, Optional<List<T>> matching, ClusterQuery query, Fields<T> fields)
            throws IOException {
        json.writeObjectField("matching", matching.map(List::size).orElse(null));
        json.writeNumberField("offset", query.offset());
        objects(
                json,
                "rows",
                matching.map(all ->
                        all.stream().skip(query.offset()).limit(query.limit()).toList()),
                fields);
    }

    /** Writes {@code at} and {@code measuredAt}. */
    static void times(JsonGenerator json, Optional<? extends Reading.Sample<?>> sample) throws IOException {
        json.writeNumberField("at", System.currentTimeMillis());
        json.writeObjectField("measuredAt", sample.map(Reading.Sample::atMs).orElse(null));
    }
}
