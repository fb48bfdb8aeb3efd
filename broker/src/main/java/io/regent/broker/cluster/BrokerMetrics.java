package io.regent.broker.cluster;

import io.regent.broker.metrics.MetricGroup;
import io.regent.common.RegentVersion;
import io.regent.zk.client.ZooKeeperSession;
import java.util.Map;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.apache.kafka.server.metrics.LinuxIoMetricsCollector;

/**
 * The metrics of a broker as a whole: its state, its cluster, its ZooKeeper session and what it reads from and writes
 * to disks, under Kafka's names.
 *
 * <p>Thread-safe.
 */
public final class BrokerMetrics implements AutoCloseable {

    private final MetricGroup server = new MetricGroup("kafka.server", "KafkaServer");
    private final ZooKeeperMetrics zooKeeper;
    private volatile BrokerState state = BrokerState.STARTING;

    public BrokerMetrics(String clusterId, ZooKeeperSession session) {
        server.gauge("BrokerState", () -> state.value());
        server.gauge("ClusterId", () -> clusterId);
        // The bean app-info keeps Kafka's version, from which tools infer what a broker supports.
        server.gauge("RegentVersion", () -> 1, Map.of("version", RegentVersion.current()));
        zooKeeper = new ZooKeeperMetrics(session);
        server.gauge(
                "yammer-metrics-count",
                () -> KafkaYammerMetrics.defaultRegistry().allMetrics().size());
        LinuxIoMetricsCollector disks = new LinuxIoMetricsCollector("/proc", Time.SYSTEM);
        if (disks.usable()) {
            server.gauge("linux-disk-read-bytes", disks::readBytes);
            server.gauge("linux-disk-write-bytes", disks::writeBytes);
        }
    }

    public BrokerState state() {
        return state;
    }

    public void become(BrokerState next) {
        state = next;
    }

    @Override
    public void close() {
        server.close();
        zooKeeper.close();
    }
}
