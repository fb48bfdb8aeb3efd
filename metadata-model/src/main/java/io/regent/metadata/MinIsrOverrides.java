package io.regent.metadata;

import java.util.Map;
import java.util.OptionalInt;

/**
 * What {@code /config/brokers} sets {@code min.insync.replicas} to. Immutable.
 *
 * @param all for all brokers
 * @param byBroker for single brokers, by id
 */
public record MinIsrOverrides(OptionalInt all, Map<Integer, Integer> byBroker) {

    public static final String KEY = "min.insync.replicas";

    public static final MinIsrOverrides NONE = new MinIsrOverrides(OptionalInt.empty(), Map.of());

    public MinIsrOverrides {
        byBroker = Map.copyOf(byBroker);
    }

    /** The override in force on this broker. */
    public OptionalInt on(int brokerId) {
        Integer own = byBroker.get(brokerId);
        return own == null ? all : OptionalInt.of(own);
    }

    /** The value in a configuration. An invalid one counts as 1. */
    public static OptionalInt in(Map<String, String> config) {
        String value = config.get(KEY);
        try {
            return value == null ? OptionalInt.empty() : OptionalInt.of(Math.max(1, Integer.parseInt(value.trim())));
        } catch (NumberFormatException e) {
            return OptionalInt.of(1);
        }
    }
}
