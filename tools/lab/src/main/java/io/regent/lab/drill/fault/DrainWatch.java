package io.regent.lab.drill.fault;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.regent.admin.common.CommandFailure;
import io.regent.lab.node.KafkaClients;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Observes a drain through the brokers' own responses, without the controller's report: bytes copied, replicas and
 * throttles left.
 *
 * <p>A thread of its own reads the sizes of logs until {@link #close}. The methods are for the drill's thread.
 */
final class DrainWatch implements AutoCloseable {
    /** Short beside the time for which a leader sends, so that few bytes count for the wrong one. */
    private static final long INTERVAL_MS = 500;

    /** A broker that is down delays a reading by this time. Its bytes count with the next reading that it answers. */
    private static final int READING_TIMEOUT_MS = 2_000;

    private static final int TIMEOUT_MS = 30_000;
    private static final String THROTTLE_KEYS = ".replication.throttled.";

    private final Admin admin;
    private final List<Integer> brokers;
    private final Set<String> topics;
    private final CopiedBytes copied;
    private final ScheduledExecutorService reader = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("drain-watch").factory());

    /** Create it before the first move. It does not close the client. */
    DrainWatch(Admin admin, List<Integer> brokers) {
        this.admin = admin;
        this.brokers = brokers;
        this.topics = await(
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
        Map<TopicPartition, TopicPartitionInfo> led =
                Maps.filterValues(partitions(TIMEOUT_MS), partition -> partition.leader() != null);
        this.copied = new CopiedBytes(
                assigned(),
                Maps.transformValues(led, partition -> partition.leader().id()));
        var _ = reader.scheduleWithFixedDelay(() -> unlessDown(this::read), 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    private void read() {
        Map<TopicPartition, TopicPartitionInfo> partitions = partitions(READING_TIMEOUT_MS);
        logs(brokers, READING_TIMEOUT_MS).values().forEach(logs -> unlessDown(() -> count(partitions, await(logs))));
    }

    /** Sizes are cumulative, so the next reading makes up for one that fails. */
    private static void unlessDown(Runnable reading) {
        try {
            reading.run();
        } catch (CommandFailure brokerIsDown) {
            // The drill itself kills brokers.
        }
    }

    private void count(Map<TopicPartition, TopicPartitionInfo> partitions, Map<TopicPartitionReplica, Long> sizes) {
        sizes.forEach((replica, size) -> {
            TopicPartitionInfo partition = partitions.get(new TopicPartition(replica.topic(), replica.partition()));
            if (partition != null && partition.leader() != null) {
                copied.read(
                        replica,
                        size,
                        partition.leader().id(),
                        partition.isr().stream().anyMatch(node -> node.id() == replica.brokerId()));
            }
        });
    }

    /** As of the last reading. */
    DrainOutcome.Traffic busiest() {
        return copied.busiest();
    }

    /** After one more reading, for which all brokers must respond. */
    DrainOutcome.Traffic busiestAtEnd() {
        Map<TopicPartition, TopicPartitionInfo> partitions = partitions(TIMEOUT_MS);
        logs(brokers, TIMEOUT_MS).values().forEach(logs -> count(partitions, await(logs)));
        return copied.busiest();
    }

    /** The partitions that are assigned to a broker, or of which it has a log. */
    int replicasOn(int broker) {
        Set<TopicPartitionReplica> logs =
                await(logs(List.of(broker), TIMEOUT_MS).get(broker)).keySet();
        return (int) Sets.union(assigned(), logs).stream()
                .filter(replica -> replica.brokerId() == broker)
                .count();
    }

    List<String> throttles() {
        List<ConfigResource> resources = Stream.concat(
                        brokers.stream().map(id -> new ConfigResource(ConfigResource.Type.BROKER, id.toString())),
                        topics.stream().map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic)))
                .toList();
        List<String> throttles = new ArrayList<>();
        await(admin.describeConfigs(resources).all())
                .forEach((resource, config) -> config.entries().stream()
                        .filter(entry -> entry.name().contains(THROTTLE_KEYS)
                                && entry.source().name().startsWith("DYNAMIC"))
                        .forEach(entry -> throttles.add(resource.type().name().toLowerCase(Locale.ROOT) + " "
                                + resource.name() + ": " + entry.name())));
        return throttles.stream().sorted().toList();
    }

    private Set<TopicPartitionReplica> assigned() {
        Set<TopicPartitionReplica> replicas = new HashSet<>();
        partitions(TIMEOUT_MS)
                .forEach((id, partition) -> partition.replicas().forEach(node -> replicas.add(replica(id, node.id()))));
        return replicas;
    }

    private Map<TopicPartition, TopicPartitionInfo> partitions(int timeoutMs) {
        Map<TopicPartition, TopicPartitionInfo> partitions = new HashMap<>();
        await(admin.describeTopics(topics, new DescribeTopicsOptions().timeoutMs(timeoutMs))
                        .allTopicNames())
                .forEach((name, topic) -> topic.partitions()
                        .forEach(each -> partitions.put(new TopicPartition(name, each.partition()), each)));
        return partitions;
    }

    private Map<Integer, KafkaFuture<Map<TopicPartitionReplica, Long>>> logs(List<Integer> ids, int timeoutMs) {
        Map<Integer, KafkaFuture<Map<TopicPartitionReplica, Long>>> logs = new HashMap<>();
        admin.describeLogDirs(ids, new DescribeLogDirsOptions().timeoutMs(timeoutMs))
                .descriptions()
                .forEach((id, directories) -> logs.put(id, directories.thenApply(all -> sizes(id, all.values()))));
        return logs;
    }

    private static Map<TopicPartitionReplica, Long> sizes(int broker, Collection<LogDirDescription> directories) {
        Map<TopicPartitionReplica, Long> sizes = new HashMap<>();
        directories.forEach(directory ->
                directory.replicaInfos().forEach((id, log) -> sizes.put(replica(id, broker), log.size())));
        return sizes;
    }

    private static TopicPartitionReplica replica(TopicPartition partition, int broker) {
        return new TopicPartitionReplica(partition.topic(), partition.partition(), broker);
    }

    private static <T> T await(KafkaFuture<T> future) {
        return KafkaClients.await(future, "observe the drain");
    }

    @Override
    public void close() {
        reader.shutdownNow();
    }
}
