package io.regent.admin.output;

import com.fasterxml.jackson.core.JsonGenerator;
import io.regent.metadata.Replicas;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Writes documents that consist of Java's own values as JSON. Stateless. */
public final class JsonValues {
    private JsonValues() {}

    /** A constant as options and documents spell it, such as "refused-writes". */
    public static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * A record as an object, whose fields have the names and the order of its components. The caller may change the
     * result. Jackson's mapper would load hundreds of classes for this at each start of a command.
     */
    public static Map<String, Object> fields(Record record) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            Method accessor = component.getAccessor();
            accessor.setAccessible(true);
            try {
                fields.put(component.getName(), accessor.invoke(record));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot read " + component, e);
            }
        }
        return fields;
    }

    /**
     * @param value maps, collections, numbers, booleans and optionals (empty is null); any other value is written as
     *     its text
     */
    public static void write(JsonGenerator json, Object value) throws IOException {
        switch (value) {
            case null -> json.writeNull();
            case Optional<?> optional -> write(json, optional.orElse(null));
            case OptionalInt optional -> write(json, optional.isPresent() ? optional.getAsInt() : null);
            case OptionalLong optional -> write(json, optional.isPresent() ? optional.getAsLong() : null);
            case Boolean flag -> json.writeBoolean(flag);
            case Double number -> json.writeNumber(number);
            case Number number -> json.writeNumber(number.toString());
            case Enum<?> constant -> json.writeString(constant.name().toLowerCase(Locale.ROOT));
            case Replicas replicas -> write(json, replicas.toList());
            case Collection<?> elements -> {
                json.writeStartArray();
                for (Object element : elements) {
                    write(json, element);
                }
                json.writeEndArray();
            }
            case Map<?, ?> fields -> {
                json.writeStartObject();
                for (Map.Entry<?, ?> field : fields.entrySet()) {
                    json.writeFieldName(field.getKey().toString());
                    write(json, field.getValue());
                }
                json.writeEndObject();
            }
            default -> json.writeString(value.toString());
        }
    }
}
