package io.regent.view.metrics;

import java.io.IOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Collects samples and writes them in Prometheus' text format, version 0.0.4: each metric once, with all of its
 * samples.
 *
 * <p>One thread.
 */
final class Exposition {
    /** The types of the format. An untyped metric may have any name. */
    enum MetricType {
        COUNTER,
        GAUGE,
        SUMMARY,
        UNTYPED
    }

    private record Metric(MetricType type, String help, StringBuilder samples) {}

    private final SortedMap<String, Metric> metrics = new TreeMap<>();

    /**
     * @param name only letters, digits and underscores
     * @param help one line for people
     * @param labels of {@link #labels}
     */
    void add(String name, MetricType type, String help, String labels, Number value) {
        // promtool objects to this unit in a name.
        if (name.endsWith("_ms")) {
            add(name.replaceFirst("_ms$", "_seconds"), "", type, help, labels, value.doubleValue() / 1e3);
        } else {
            add(name, "", type, help, labels, value);
        }
    }

    /** @param suffix follows the name, as {@code _count} does in a summary */
    void add(String name, String suffix, MetricType type, String help, String labels, Number value) {
        metrics.computeIfAbsent(name, absent -> new Metric(type, help, new StringBuilder()))
                .samples()
                .append(name)
                .append(suffix)
                .append(labels)
                .append(' ')
                .append(number(value))
                .append('\n');
    }

    private static String number(Number value) {
        double number = value.doubleValue();
        return Double.isInfinite(number) ? (number > 0 ? "+Inf" : "-Inf") : value.toString();
    }

    /** Labels in the order of the map. Their values may be any text. */
    static String labels(Map<String, String> labels) {
        if (labels.isEmpty()) {
            return "";
        }
        StringBuilder text = new StringBuilder("{");
        labels.forEach((name, value) -> text.append(text.length() == 1 ? "" : ",")
                .append(name)
                .append("=\"")
                .append(value.replace("\\", "\\\\").replace("\n", "\\n").replace("\"", "\\\""))
                .append('"'));
        return text.append('}').toString();
    }

    void writeTo(Appendable out) throws IOException {
        for (Map.Entry<String, Metric> entry : metrics.entrySet()) {
            Metric metric = entry.getValue();
            String help = metric.help().replace("\\", "\\\\").replace("\n", "\\n");
            out.append("# HELP ")
                    .append(entry.getKey())
                    .append(' ')
                    .append(help)
                    .append('\n');
            String type = metric.type().name().toLowerCase(java.util.Locale.ROOT);
            out.append("# TYPE ")
                    .append(entry.getKey())
                    .append(' ')
                    .append(type)
                    .append('\n');
            out.append(metric.samples());
        }
    }
}
