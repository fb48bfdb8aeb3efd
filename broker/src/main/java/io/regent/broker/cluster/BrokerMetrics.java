package io.regent.broker.cluster;

import io.regent.zk.client.ZooKeeperSession;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.apache.kafka.server.metrics.LinuxIoMetricsCollector;

/**
 * The metrics of a broker as a whole: its state, its cluster, its ZooKeeper session and what it reads from and writes
 * to disks, under Kafka's names.
 *
 * <p>Thread-safe.
 */
public final class BrokerMetrics implements AutoCloseable {
    private static final String BROKER_STATE = "BrokerState";
    private static final String CLUSTER_ID = "ClusterId";

    private static final String METRIC_COUNT = "yammer-metrics-count";
    private static final String DISK_READS = "linux-disk-read-bytes";
    private static final String DISK_WRITES = "linux-disk-write-bytes";

    private final KafkaMetricsGroup server = new KafkaMetricsGroup("kafka.server", "KafkaServer");
    private final ZooKeeperMetrics zooKeeper;
    private volatile BrokerState state = BrokerState.STARTING;

    public BrokerMetrics(String clusterId, ZooKeeperSession session) {
        server.newGauge(BROKER_STATE, () -> state.value());
        server.newGauge(CLUSTER_ID, () -> clusterId);
        zooKeeper = new ZooKeeperMetrics(session);
        server.newGauge(
                METRIC_COUNT,
                () -> KafkaYammerMetrics.defaultRegistry().allMetrics().size());
        LinuxIoMetricsCollector disks = new LinuxIoMetricsCollector("/proc", Time.SYSTEM);
        if (disks.usable()) {
            server.newGauge(DISK_READS, disks::readBytes);
            server.newGauge(DISK_WRITES, disks::writeBytes);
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
        server.removeMetric(BROKER_STATE);
        server.removeMetric(CLUSTER_ID);
        server.removeMetric(METRIC_COUNT);
        server.removeMetric(DISK_READS);
        server.removeMetric(DISK_WRITES);
        zooKeeper.close();
    }
}
