package io.regent.lab.traffic.workload;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.BrokerProbe;
import io.regent.lab.drill.system.OwnCluster;
import io.regent.lab.node.KafkaClients;
import io.regent.lab.node.StoredLogs;
import io.regent.lab.node.Waiting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;

/** A topic with a replica on each broker. Partition p is led by the broker with the index p % brokers. One thread. */
record LoadTopic(OwnCluster cluster, String name, Uuid id, int partitions) {
    private static final int PROBE_TIMEOUT_MS = 60_000;

    /** Followers need far less time to copy what one load has written. */
    private static final Duration COMMIT_TIMEOUT = Duration.ofMinutes(1);

    static LoadTopic create(OwnCluster cluster, int partitions) {
        return create(cluster, partitions, Map.of());
    }

    /** Creates it, and waits until all leaders serve. */
    static LoadTopic create(OwnCluster cluster, int partitions, Map<String, String> settings) {
        int brokers = cluster.brokerPids().size();
        String name = "load-" + Long.toHexString(System.nanoTime());
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            replicas.put(
                    partition,
                    IntStream.range(partition, partition + brokers)
                            .mapToObj(index -> index % brokers + 1)
                            .toList());
            ends.put(new TopicPartition(name, partition), OffsetSpec.latest());
        }
        Map<String, String> configs = new HashMap<>(settings);
        // A follower that left the ISR would make writes cheaper.
        configs.put("min.insync.replicas", Integer.toString(brokers));
        NewTopic topic = new NewTopic(name, replicas).configs(configs);
        try (Admin admin = admin(cluster)) {
            Uuid id = await(admin.createTopics(List.of(topic)).topicId(name), "create a topic");
            LoadTopic created = new LoadTopic(cluster, name, id, partitions);
            IntStream.range(0, brokers).mapToObj(created::leaderOf).forEach(created::awaitKnownTo);
            await(admin.listOffsets(ends).all(), "reach the leaders of a new topic");
            return created;
        }
    }

    /** Kafka leads a partition before it has the metadata, and refuses writes until then. */
    private void awaitKnownTo(InetSocketAddress broker) {
        Waiting.untilNo(Waiting.FOR_TOPICS, () -> {
            try (BrokerProbe probe =
                    cluster.clients().probe(broker.getHostString(), broker.getPort(), PROBE_TIMEOUT_MS)) {
                boolean known = probe.metadata(List.of(name))
                                .buildCluster()
                                .availablePartitionsForTopic(name)
                                .size()
                        == partitions;
                return known ? Optional.empty() : Optional.of(broker + " does not know the leaders of a new topic");
            } catch (IOException e) {
                throw new CommandFailure("cannot read the metadata of " + broker + ": " + e.getMessage(), e);
            }
        });
    }

    private static Admin admin(OwnCluster cluster) {
        int timeoutMs = Math.toIntExact(Waiting.FOR_TOPICS.toMillis());
        return cluster.clients()
                .admin(Map.of(
                        "request.timeout.ms",
                        timeoutMs,
                        "default.api.timeout.ms",
                        timeoutMs,
                        "retry.backoff.max.ms",
                        200));
    }

    private static <T> T await(KafkaFuture<T> future, String action) {
        return KafkaClients.await(future, action, Waiting.FOR_TOPICS);
    }

    InetSocketAddress leaderOf(int partition) {
        List<String> brokers = List.of(cluster.bootstrap().split(",", -1));
        String address = brokers.get(partition % brokers.size());
        return new InetSocketAddress(Utils.getHost(address), Utils.getPort(address));
    }

    /** Waits until the high watermarks cover this number of records. */
    void awaitCommitted(long records) {
        Map<TopicPartition, OffsetSpec> ends = IntStream.range(0, partitions)
                .boxed()
                .collect(Collectors.toMap(
                        partition -> new TopicPartition(name, partition), partition -> OffsetSpec.latest()));
        try (Admin admin = admin(cluster)) {
            Waiting.untilNo(COMMIT_TIMEOUT, () -> {
                long committed = await(admin.listOffsets(ends).all(), "read the high watermarks").values().stream()
                        .mapToLong(end -> end.offset())
                        .sum();
                return committed >= records
                        ? Optional.empty()
                        : Optional.of(
                                "only " + committed + " of the " + records + " acknowledged records are replicated");
            });
        }
    }

    /**
     * Reads the files of every broker. They hold all that is committed, because each replica is needed for a commit.
     *
     * @param fault describes what is wrong with the batches of one broker
     * @throws CommandFailure with the first fault
     */
    void check(Function<Ledger, Optional<String>> fault) {
        checkLogDirs(logDir -> fault.apply(Ledger.storedIn(logDir, name, partitions)));
    }

    /** As {@link #check}, for a caller that reads each broker's log directory itself. */
    void checkLogDirs(Function<Path, Optional<String>> fault) {
        List<Path> logDirs = cluster.logDirs();
        for (int broker = 1; broker <= logDirs.size(); broker++) {
            Optional<String> found = fault.apply(logDirs.get(broker - 1));
            if (found.isPresent()) {
                throw new CommandFailure("on broker " + broker + ", " + found.get());
            }
        }
    }

    /** @throws CommandFailure unless every broker holds this number of records */
    void checkCount(long records) {
        check(stored -> stored.records() == records
                ? Optional.empty()
                : Optional.of("the topic holds " + stored.records() + " records instead of the " + records
                        + " acknowledged"));
    }

    /** The number of records that retention has deleted on the first broker. */
    long deletedRecords() {
        StoredLogs logs = new StoredLogs(cluster.logDirs().getFirst());
        return IntStream.range(0, partitions)
                .mapToLong(partition -> logs.firstOffset(new TopicPartition(name, partition)))
                .sum();
    }

    /** The directories of its replicas, also those that are being deleted. */
    private long directories() {
        return cluster.logDirs().stream()
                .flatMap(logDir -> Stream.ofNullable(logDir.toFile().list()).flatMap(Stream::of))
                .filter(directory -> directory.startsWith(name))
                .count();
    }

    /** Waits until the files are gone, so that the next measurement does not pay for this. */
    void delete() {
        try (Admin admin = admin(cluster)) {
            await(admin.deleteTopics(List.of(name)).all(), "delete a topic");
        }
        Waiting.untilNo(
                Waiting.FOR_TOPICS,
                () -> directories() == 0 ? Optional.empty() : Optional.of("the files of a deleted topic remain"));
    }
}
