package io.regent.it.cost;

import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** What a run measures. {@link RequestCostIT} describes the system properties. */
record Options(
        List<String> workloads,
        Set<Product> products,
        Optional<Path> other,
        int scale,
        boolean secured,
        Duration warmUp,
        int rounds,
        Duration slice,
        Optional<Path> recordings) {

    static Options ofProperties() {
        Optional<Path> other = path("other");
        Set<Product> products = EnumSet.of(Product.REGENT);
        list("systems", "kafka").forEach(name -> products.add(Product.valueOf(name.toUpperCase(Locale.ROOT))));
        other.ifPresent(_ -> products.add(Product.OTHER));
        return new Options(
                list("workloads", ".*"),
                products,
                other,
                Integer.getInteger("scale", 1),
                Boolean.getBoolean("secured"),
                Duration.ofMillis(Integer.getInteger("warm.ms", 2_000)),
                Integer.getInteger("rounds", 8),
                Duration.ofMillis(Integer.getInteger("slice.ms", 80)),
                path("jfr"));
    }

    private static List<String> list(String property, String usual) {
        return List.of(System.getProperty(property, usual).split(",", -1));
    }

    private static Optional<Path> path(String property) {
        return Optional.ofNullable(System.getProperty(property)).map(Path::of).map(Path::toAbsolutePath);
    }

    boolean selects(String area, Workload workload) {
        return workloads.stream()
                .anyMatch(pattern -> area.equals(pattern) || workload.name().matches(pattern));
    }
}
