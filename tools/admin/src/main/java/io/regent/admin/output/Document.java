package io.regent.admin.output;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.OutputStream;
import java.util.AbstractMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A JSON object that is being built. Its fields keep their order. One thread. */
public final class Document extends AbstractMap<String, Object> {
    private final Map<String, Object> fields = new LinkedHashMap<>();

    public static Document of(String name, Object value) {
        return new Document().with(name, value);
    }

    /** @param value null, or anything that {@link JsonValues#write} takes */
    public Document with(String name, Object value) {
        fields.put(name, value);
        return this;
    }

    /** Omits the field if the value is empty, whereas {@link #with(String, Object)} writes null. */
    public Document withPresent(String name, Optional<?> value) {
        return value.isPresent() ? with(name, value.get()) : this;
    }

    public Document with(Map<String, ?> more) {
        fields.putAll(more);
        return this;
    }

    @Override
    public Set<Map.Entry<String, Object>> entrySet() {
        return fields.entrySet();
    }

    /** Writes compact JSON in UTF-8, and closes the stream. */
    public void writeTo(OutputStream out) throws IOException {
        try (JsonGenerator json = new JsonFactory().createGenerator(out)) {
            JsonValues.write(json, this);
        }
    }
}
