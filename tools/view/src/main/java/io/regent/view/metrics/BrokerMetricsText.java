package io.regent.view.metrics;

import io.regent.admin.health.Overview;
import io.regent.admin.reading.ClusterReadings;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.cluster.insight.BrokerInsight;
import io.regent.broker.cluster.insight.OperationsState;
import io.regent.broker.health.StorageWaits;
import io.regent.broker.replica.DamagedReplica;
import io.regent.metadata.BrokerMarks;
import io.regent.view.metrics.Exposition.MetricType;
import io.regent.zk.client.EnsembleServer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;

/** All metrics of the broker in this process, as a Prometheus server reads them. Any thread. */
public final class BrokerMetricsText {
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    /** These findings concern resources, so their series always exist and can be put on a dashboard. */
    private static final List<String> PERMANENT_CODES = List.of("disk-near-reserve", "disk-short", "heap-high");

    private final YammerMetrics yammer = new YammerMetrics(KafkaYammerMetrics.defaultRegistry());
    private final SensorMetrics sensors;
    private final ClusterReadings readings;
    private final BrokerInsight broker;
    private final Supplier<Optional<Overview>> overview;

    /** @param overview empty while the node's metadata is unknown or outdated */
    public BrokerMetricsText(BrokerInsight broker, ClusterReadings readings, Supplier<Optional<Overview>> overview) {
        this.broker = broker;
        this.overview = overview;
        this.readings = readings;
        this.sensors = new SensorMetrics(broker.sensors());
    }

    /** @param hidesNames whether the reader may not see the names of topics, groups, clients and ZooKeeper's servers */
    public void writeTo(Appendable out, boolean hidesNames) throws IOException {
        Exposition all = hidesNames ? Exposition.withoutNames() : new Exposition();
        readings.prepareOwnGroups();
        yammer.addTo(all);
        sensors.addTo(all);
        JvmMetrics.addTo(all);
        GroupLagMetrics.addTo(all, readings.ownGroups());
        HealthReport report = broker.health().get();
        addFindings(all, report);
        addDamage(all, report.damaged());
        addAwaited(all, StorageWaits.awaitedBrokers(report.problems()));
        BrokerMarks marks =
                broker.lastOperations().get().map(OperationsState::marks).orElse(BrokerMarks.NONE);
        overview.get().ifPresent(now -> addBrokers(all, now, marks));
        addZooKeeperServers(all, broker.zooKeeperServers().get());
        all.writeTo(out);
    }

    /**
     * Adds a series for each broker that is live or has replicas. The zeros let a rule outvote a node that is cut off.
     */
    private static void addBrokers(Exposition all, Overview now, BrokerMarks marks) {
        for (int id : now.brokers().keySet()) {
            all.add(
                    "regent_broker_down",
                    MetricType.GAUGE,
                    "Whether a broker with replicas is neither live nor in maintenance",
                    Exposition.labels(Map.of("broker", Integer.toString(id))),
                    now.snapshot().isAlive(id) || marks.isInMaintenance(id) ? 0 : 1);
        }
    }

    private static void addZooKeeperServers(Exposition all, List<EnsembleServer> servers) {
        // An address may be repeated in zookeeper.connect, but a series must not be.
        Map<String, Boolean> isDown = new TreeMap<>();
        servers.forEach(server -> isDown.put(server.address(), server.state() == EnsembleServer.State.DOWN));
        isDown.forEach((address, down) -> all.add(
                "regent_zookeeper_server_down",
                MetricType.GAUGE,
                "Whether a ZooKeeper server has not served for a minute while another one did",
                Exposition.labels(Map.of("server", address)),
                down ? 1 : 0));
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

    /** A node that awaits no broker has one series of 0, so that the metric always exists. */
    static void addAwaited(Exposition all, List<String> brokers) {
        for (String id : brokers.isEmpty() ? List.of("") : brokers) {
            all.add(
                    "regent_broker_awaited",
                    MetricType.GAUGE,
                    "Whether partitions wait for a broker because another one has lost its storage",
                    Exposition.labels(Map.of("broker", id)),
                    brokers.isEmpty() ? 0 : 1);
        }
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
