package io.regent.lab.bench;

import io.regent.local.node.BrokerJvm;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a benchmark.
 *
 * @param partitions partitions at the start
 * @param partitionsPerTopic partitions of each topic; the last topic may have fewer
 * @param brokers number of simulated brokers
 * @param rounds how often each value is measured
 * @param created partitions of the large topic that is created
 * @param standbyMs how long a standby runs before it takes over
 * @param heap of a controller, as in {@code -Xmx}: {@code 1G}; empty for each system's default
 * @param directory where ZooKeeper and the nodes keep their files
 * @param keep whether to keep the files at the end
 * @param keepUp whether to measure how a standby follows changes
 * @param powerCut whether to measure the return after a crash of all nodes
 */
record BenchSettings(
        int partitions,
        int partitionsPerTopic,
        int brokers,
        int rounds,
        int created,
        long standbyMs,
        Optional<String> heap,
        Path directory,
        boolean keep,
        boolean keepUp,
        boolean powerCut) {

    /** Repetitions of each small event: the first one runs code that is not compiled yet. */
    static final int SMALL_EVENTS = 3;

    /** From this number of partitions on, Kafka's default heap is too small. */
    private static final int KAFKA_OUTGROWS_ITS_HEAP = 300_000;

    private static final int ZOOKEEPER_BASE_MB = 512;

    /** A partition takes two znodes, and temporary objects for requests. */
    private static final int PARTITIONS_PER_ZOOKEEPER_MB = 200;

    /** Limit for any event in a cluster without partitions. */
    private static final long BASE_TIMEOUT_MS = 90_000;

    /** Kafka's controller needs up to 0.2 ms a partition; a busy machine may multiply that. */
    private static final long TIMEOUT_MS_PER_PARTITION = 1;

    /** The highest number of partitions that the benchmark reaches. */
    int capacity() {
        return partitions + rounds * (created + SMALL_EVENTS);
    }

    /** How long to wait for one event before the benchmark fails. */
    long timeoutMs() {
        return BASE_TIMEOUT_MS + TIMEOUT_MS_PER_PARTITION * partitions;
    }

    /** The JVM flags of Kafka's start scripts, with more heap where their default is too small. */
    List<String> kafkaJvm() {
        return BrokerJvm.kafkasOwnWith(heap.orElse(partitions < KAFKA_OUTGROWS_ITS_HEAP ? "1G" : "4G"));
    }

    /** The JVM flags of {@code bin/regent broker}. */
    List<String> regentJvm() {
        List<String> jvm = new ArrayList<>(BrokerJvm.regentsOwn());
        heap.map(BrokerJvm::heap).ifPresent(jvm::addAll);
        return jvm;
    }

    /** The JVM flags of ZooKeeper. */
    List<String> zooKeeperJvm() {
        int heapMb = ZOOKEEPER_BASE_MB + partitions / PARTITIONS_PER_ZOOKEEPER_MB;
        return List.of("-Xmx" + heapMb + "m", "-Xms" + heapMb + "m", "-XX:+UseSerialGC");
    }
}
