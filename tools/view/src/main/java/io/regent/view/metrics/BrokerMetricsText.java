package io.regent.view.metrics;

import io.regent.admin.reading.ClusterReadings;
import io.regent.broker.api.routing.HealthReport;
import io.regent.broker.replica.DamagedReplica;
import io.regent.view.metrics.Exposition.MetricType;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;

/** All metrics of the broker in this process, as a Prometheus server reads them. Any thread. */
public final class BrokerMetricsText {
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    /** These findings concern resources, so their series always exist and can be put on a dashboard. */
    private static final List<String> PERMANENT_CODES = List.of("disk-near-reserve", "disk-short", "heap-high");

    private final YammerMetrics yammer = new YammerMetrics(KafkaYammerMetrics.defaultRegistry());
    private final SensorMetrics sensors;
    private final ClusterReadings readings;
    private final Supplier<HealthReport> health;

    public BrokerMetricsText(Metrics sensors, ClusterReadings readings, Supplier<HealthReport> health) {
        this.health = health;
        this.readings = readings;
        this.sensors = new SensorMetrics(sensors);
    }

    public void writeTo(Appendable out) throws IOException {
        Exposition all = new Exposition();
        readings.prepareOwnGroups();
        yammer.addTo(all);
        sensors.addTo(all);
        JvmMetrics.addTo(all);
        GroupLagMetrics.addTo(all, readings.ownGroups());
        HealthReport report = health.get();
        addFindings(all, report);
        addDamage(all, report.damaged());
        all.writeTo(out);
    }

    /** A node without damage has one series of 0, so that the metric always exists. */
    static void addDamage(Exposition all, List<DamagedReplica> damaged) {
        if (damaged.isEmpty()) {
            addRange(all, "", "", "", 0);
        }
        damaged.stream().limit(DamagedReplica.MAX_NAMED).forEach(replica -> {
            String level = replica.blocksReads() ? "problem" : "warning";
            replica.ranges().forEach(range -> addRange(all, Integer.toString(replica.brokerId()), range, level, 1));
        });
    }

    private static void addRange(Exposition all, String broker, String range, String level, int value) {
        all.add(
                "regent_log_damage",
                MetricType.GAUGE,
                "Damaged ranges of offsets on this broker",
                Exposition.labels(new TreeMap<>(Map.of("broker", broker, "range", range, "level", level))),
                value);
    }

    private static void addFindings(Exposition all, HealthReport report) {
        Map<String, Integer> counts = new TreeMap<>();
        PERMANENT_CODES.forEach(code -> counts.put(code, 0));
        report.findings().forEach(finding -> counts.merge(finding.code(), 1, Integer::sum));
        counts.forEach((code, count) -> all.add(
                "regent_health_findings",
                MetricType.GAUGE,
                "Problems and warnings of this node",
                Exposition.labels(Map.of("code", code)),
                count));
    }
}
