package io.regent.view.metrics;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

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

    /** The labels of a series about one topic, group or client's quota. */
    private static final Pattern OF_A_NAME = Pattern.compile("[{,](topic|consumergroup|user|resource)=\"");

    /** A damaged range and a ZooKeeper server. Their values have no quotes. */
    private static final Pattern OF_AN_ALERT = Pattern.compile("(?<=[{,](range|server)=\")[^\"]+");

    private final SortedMap<String, Metric> metrics = new TreeMap<>();

    /** How many values of each label were replaced. */
    private final Map<String, Integer> replaced = new HashMap<>();

    private final boolean hidesNames;

    Exposition() {
        this(false);
    }

    private Exposition(boolean hidesNames) {
        this.hidesNames = hidesNames;
    }

    /**
     * Returns an exposition that leaves out the series of single topics, groups and clients. Alerts need the series of
     * damaged ranges and of ZooKeeper's servers, so these stay, with numbers in place of the names.
     */
    static Exposition withoutNames() {
        return new Exposition(true);
    }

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
        if (hidesNames && OF_A_NAME.matcher(labels).find()) {
            return;
        }
        metrics.computeIfAbsent(name, absent -> new Metric(type, help, new StringBuilder()))
                .samples()
                .append(name)
                .append(suffix)
                .append(hidesNames ? numbered(labels) : labels)
                .append(' ')
                .append(number(value))
                .append('\n');
    }

    private String numbered(String labels) {
        return OF_AN_ALERT
                .matcher(labels)
                .replaceAll(value -> "hidden-" + replaced.merge(value.group(1), 1, Integer::sum));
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
