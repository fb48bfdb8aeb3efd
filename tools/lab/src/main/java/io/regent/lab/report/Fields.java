package io.regent.lab.report;

import com.google.common.collect.ForwardingMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A JSON object whose fields keep their order. Immutable. */
public final class Fields extends ForwardingMap<String, Object> {

    public static final Fields NONE = new Fields(Map.of());

    private final Map<String, Object> values;

    private Fields(Map<String, Object> values) {
        this.values = Collections.unmodifiableMap(values);
    }

    @Override
    protected Map<String, Object> delegate() {
        return values;
    }

    public static Fields of(String key, Object value) {
        return NONE.with(key, value);
    }

    /**
     * @param value a string, number, boolean, {@code Fields} or a list of these; an empty {@link Optional} omits the
     *     field
     */
    public Fields with(String key, Object value) {
        if (value instanceof Optional<?> optional) {
            return optional.map(present -> with(key, present)).orElse(this);
        }
        Map<String, Object> more = new LinkedHashMap<>(values);
        more.put(key, value);
        return new Fields(more);
    }

    /** Adds a field for each row that has a key. */
    public <S> Fields withRows(S system, List<Row<S>> rows) {
        Fields all = this;
        for (Row<S> row : rows) {
            all = row.key().isEmpty()
                    ? all
                    : all.with(row.key(), row.cell().apply(system).value());
        }
        return all;
    }
}
