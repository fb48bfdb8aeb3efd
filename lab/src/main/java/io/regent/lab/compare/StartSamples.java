package io.regent.lab.compare;

import io.regent.lab.report.Spread;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The measurements of all starts, with their medians.
 *
 * <p>One thread.
 */
final class StartSamples {
    private record Key(String system, Measurement.Kind kind) {}

    private final Map<Key, List<Measurement>> measurements = new HashMap<>();

    void add(String system, Measurement measured) {
        measurements
                .computeIfAbsent(new Key(system, measured.kind()), key -> new ArrayList<>())
                .add(measured);
    }

    /** One figure of a system over all of its starts of a kind; there has to be at least one. */
    Spread of(String system, Measurement.Kind kind, ToLongFunction<Measurement> figure) {
        return Spread.of(measurements.getOrDefault(new Key(system, kind), List.of()).stream()
                .mapToLong(figure)
                .toArray());
    }
}
