package io.regent.it.cost;

import io.regent.lab.paired.Ratio;
import io.regent.lab.paired.Slice;
import io.regent.lab.paired.Slices;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * What a workload has cost each system. A ratio above 1 means that this build of Regent needs less CPU time. Pure.
 *
 * @param slices by the system's name
 */
record Result(String workload, Map<String, Slices> slices) {

    /** The lowest ratio to an Apache Kafka, or 0 if there is none. */
    double worstRatio() {
        return Stream.of(Product.KAFKA, Product.KRAFT)
                .map(Product::label)
                .filter(slices::containsKey)
                .flatMap(system -> ratioOf(system).stream())
                .mapToDouble(Ratio::median)
                .min()
                .orElse(0);
    }

    private Optional<Ratio> ratioOf(String system) {
        return Optional.ofNullable(slices.get(Product.REGENT.label()))
                .filter(_ -> !system.equals(Product.REGENT.label()))
                .flatMap(regent -> slices.get(system).dividedBy(regent, Slice::cpuMicros));
    }

    String line() {
        StringJoiner line = new StringJoiner(" | ").add("%-30s".formatted(workload));
        slices.forEach((system, own) -> line.add(String.format(
                        Locale.ROOT, "%s %8.1f us", system, own.sum().cpuMicros())
                + ratioOf(system)
                        .map(ratio -> String.format(Locale.ROOT, ", %s, sums %.2f", ratio.text(), ratio.ofSums()))
                        .orElse("")));
        return line.toString();
    }
}
