package io.regent.lab.compare;

import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ClientSettings;
import io.regent.lab.node.KafkaClients;
import io.regent.lab.node.ProcessMemory;
import io.regent.lab.node.Waiting;
import io.regent.local.cluster.LocalCluster;
import io.regent.local.cluster.NodeName;
import io.regent.local.process.ProcessTable;
import io.regent.local.process.Signal;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * Measures one start of a broker: the time until it serves, and its memory after an idle time.
 *
 * <p>One thread.
 */
final class StartTrial {
    static final NodeName BROKER = NodeName.broker(1);

    private static final String TOPIC = "compared";
    private static final int PROBE_TIMEOUT_MS = 2_000;

    /** The resolution of the measured time; a refused connection takes hardly any processor time. */
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long TIMEOUT_MS = 60_000;

    private final LocalCluster cluster;
    private final long idleMs;
    private int partitions;

    StartTrial(LocalCluster cluster, long idleMs) {
        this.cluster = cluster;
        this.idleMs = idleMs;
    }

    /**
     * Starts the broker, measures it, and stops it.
     *
     * @param beforeStop called after the measurements, while the broker still runs
     */
    Measurement run(Measurement.Kind kind, Runnable beforeStop) {
        cluster.requireFreePorts(List.of(BROKER));
        long started = System.nanoTime();
        cluster.start(BROKER);
        awaitServing(started);
        long servesMs = (System.nanoTime() - started) / 1_000_000;
        long pid = cluster.pidOf(BROKER);
        long cpuMs = ProcessTable.cpuMs(pid);
        Waiting.pause(Duration.ofMillis(idleMs));
        Measurement measured = new Measurement(kind, servesMs, cpuMs, ProcessMemory.residentKb(pid));
        beforeStop.run();
        cluster.signal(BROKER, Signal.TERM);
        if (!cluster.awaitEnd(BROKER, TIMEOUT_MS)) {
            throw cluster.failure(BROKER, "the broker did not stop within " + TIMEOUT_MS / 1000 + " s");
        }
        return measured;
    }

    private void awaitServing(long started) {
        while (!serves()) {
            cluster.requireAlive(BROKER);
            if (System.nanoTime() - started > TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS)) {
                throw cluster.failure(BROKER, "the broker is not serving after " + TIMEOUT_MS / 1000 + " s");
            }
            LockSupport.parkNanos(PROBE_INTERVAL_NANOS);
        }
    }

    private boolean serves() {
        try (BrokerProbe probe = BrokerProbe.connect("127.0.0.1", cluster.portOf(BROKER), PROBE_TIMEOUT_MS)) {
            MetadataResponse metadata = probe.metadata(partitions == 0 ? List.of() : List.of(TOPIC));
            return metadata.controller() != null
                    && metadata.controller().id() == BROKER.brokerId()
                    && leads(metadata) == partitions;
        } catch (IOException e) {
            return false;
        }
    }

    private static long leads(MetadataResponse metadata) {
        return metadata.topicMetadata().stream()
                .flatMap(topic -> topic.partitionMetadata().stream())
                .filter(partition -> partition.leaderId.isPresent() && partition.leaderId.get() == BROKER.brokerId())
                .count();
    }

    /** Creates the topic for the next start. */
    void createTopic(int withPartitions) {
        try (Admin admin = new KafkaClients(cluster.bootstrap(), ClientSettings.NONE).admin(Map.of())) {
            NewTopic topic = new NewTopic(TOPIC, withPartitions, (short) 1);
            KafkaClients.await(admin.createTopics(List.of(topic)).all(), "create the topic " + TOPIC);
            partitions = withPartitions;
        }
    }
}
