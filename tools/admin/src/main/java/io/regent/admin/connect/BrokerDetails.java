package io.regent.admin.connect;

import com.google.common.collect.Maps;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.ListPartitionReassignmentsResponse;

/**
 * Requests to one particular broker for what its metadata does not tell. Commands can do without these details: a
 * result is empty if the user lacks the right, or the broker does not respond in time. Each request has its own
 * connection, so one that hangs delays no other.
 *
 * <p>Any thread.
 */
public record BrokerDetails(Node broker, ClientSettings settings) {
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    // Every Kafka from 2.4 to 4 supports these versions.
    private static final short LOG_DIRS_VERSION = 1;
    private static final short REASSIGNMENTS_VERSION = 0;
    private static final short LIST_OFFSETS_VERSION = 2;

    private interface Query<K, V> {
        Map<K, V> run(Contact contact) throws IOException;
    }

    /** The {@code min.insync.replicas} that this broker applies, by topic. */
    public CompletableFuture<Map<String, Integer>> minIsr(List<String> topics) {
        return start(contact -> contact.setting(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, topics));
    }

    /** The error of each log directory, by path. */
    public CompletableFuture<Map<String, Errors>> directories() {
        var request = new DescribeLogDirsRequest(new DescribeLogDirsRequestData(), LOG_DIRS_VERSION);
        return start(contact -> send(contact, request, DescribeLogDirsResponse.class).data().results().stream()
                .collect(Collectors.toMap(
                        directory -> directory.logDir(), directory -> Errors.forCode(directory.errorCode()))));
    }

    /** The replicas that reassignments are adding. The broker must be the one that metadata names as controller. */
    public CompletableFuture<Map<TopicPartition, List<Integer>>> addingReplicas() {
        var request = new ListPartitionReassignmentsRequest.Builder(new ListPartitionReassignmentsRequestData())
                .build(REASSIGNMENTS_VERSION);
        return start(contact -> {
            Map<TopicPartition, List<Integer>> adding = new HashMap<>();
            for (var topic : send(contact, request, ListPartitionReassignmentsResponse.class)
                    .data()
                    .topics()) {
                topic.partitions()
                        .forEach(partition -> adding.put(
                                new TopicPartition(topic.name(), partition.partitionIndex()),
                                partition.addingReplicas()));
            }
            return adding;
        });
    }

    /** The log end offsets of this broker's replicas, whether it leads them or not. */
    public CompletableFuture<Map<TopicPartition, Long>> logEnds(List<TopicPartition> partitions) {
        var latest = Maps.toMap(
                partitions,
                partition -> new ListOffsetsPartition()
                        .setPartitionIndex(partition.partition())
                        .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP));
        var request = ListOffsetsRequest.Builder.forReplica(
                        LIST_OFFSETS_VERSION, ListOffsetsRequest.DEBUGGING_REPLICA_ID)
                .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(latest))
                .build(LIST_OFFSETS_VERSION);
        return start(contact -> {
            Map<TopicPartition, Long> ends = new HashMap<>();
            for (var topic : send(contact, request, ListOffsetsResponse.class).topics()) {
                topic.partitions().stream()
                        .filter(partition -> partition.errorCode() == Errors.NONE.code() && partition.offset() >= 0)
                        .forEach(partition -> ends.put(
                                new TopicPartition(topic.name(), partition.partitionIndex()), partition.offset()));
            }
            return ends;
        });
    }

    private static <R> R send(Contact contact, AbstractRequest request, Class<R> response) throws IOException {
        return response.cast(contact.probe().send(request.apiKey(), request.version(), request));
    }

    private <K, V> CompletableFuture<Map<K, V>> start(Query<K, V> query) {
        return Background.start(() -> {
                    try (Contact contact = Contact.open(Contact.addressOf(broker), settings, TIMEOUT)) {
                        return query.run(contact);
                    }
                })
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(unknown -> Map.of());
    }
}
