package io.regent.controller.link.transport;

import io.regent.metadata.LogEnd;
import io.regent.metadata.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/**
 * Sends ListOffsets and Fetch for partitions, and returns the results by partition. Called on the connection's event
 * loop.
 */
final class LogRequests {

    private static final short LIST_OFFSETS_LOWEST = 1;

    private LogRequests() {}

    /**
     * The log end offsets, which any replica reports to the debugging replica id.
     *
     * @return offsets without an epoch, or {@link LogEnd#DENIED}; lacks the partitions that the broker cannot report
     *     now
     */
    static CompletableFuture<Map<PartitionId, LogEnd>> endOffsets(
            BrokerConnection connection, Collection<PartitionId> partitions) {
        return offsets(connection, partitions, ListOffsetsRequest.LATEST_TIMESTAMP);
    }

    /** As {@link #endOffsets}, for the log start offsets. */
    static CompletableFuture<Map<PartitionId, LogEnd>> startOffsets(
            BrokerConnection connection, Collection<PartitionId> partitions) {
        return offsets(connection, partitions, ListOffsetsRequest.EARLIEST_TIMESTAMP);
    }

    private static CompletableFuture<Map<PartitionId, LogEnd>> offsets(
            BrokerConnection connection, Collection<PartitionId> partitions, long timestamp) {
        Optional<Short> version = connection.version(ApiKeys.LIST_OFFSETS, LIST_OFFSETS_LOWEST);
        if (partitions.isEmpty() || version.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        Map<String, ListOffsetsTopic> topics = new TreeMap<>();
        for (PartitionId partition : partitions) {
            topics.computeIfAbsent(partition.topic(), name -> new ListOffsetsTopic().setName(name))
                    .partitions()
                    .add(new ListOffsetsPartition()
                            .setPartitionIndex(partition.partition())
                            .setTimestamp(timestamp));
        }
        ListOffsetsRequestData request = new ListOffsetsRequestData()
                .setReplicaId(ListOffsetsRequest.DEBUGGING_REPLICA_ID)
                .setTopics(new ArrayList<>(topics.values()));
        return connection
                .send(Body.of(request, version.get()))
                .thenApply(response -> endsIn(response.as(ListOffsetsResponse.class)));
    }

    private static Map<PartitionId, LogEnd> endsIn(ListOffsetsResponse response) {
        Map<PartitionId, LogEnd> ends = new HashMap<>();
        for (var topic : response.topics()) {
            for (var partition : topic.partitions()) {
                PartitionId id = new PartitionId(topic.name(), partition.partitionIndex());
                if (partition.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code()) {
                    ends.put(id, LogEnd.DENIED);
                } else if (partition.errorCode() == Errors.NONE.code() && partition.offset() >= 0) {
                    ends.put(id, new LogEnd(LogEnd.EPOCH_NOT_REPORTED, partition.offset()));
                }
            }
        }
        return ends;
    }

    /**
     * Fetches without a session and without waiting.
     *
     * @param request has no topics yet
     * @param partitions in the order in which the broker is to read them, with those of a topic next to each other
     * @param position what to fetch from a partition; its number is set here
     * @return is empty if a quota throttles this node
     */
    static CompletableFuture<Map<PartitionId, FetchResponseData.PartitionData>> fetch(
            BrokerConnection connection,
            FetchRequestData request,
            short version,
            Collection<PartitionId> partitions,
            Function<PartitionId, FetchPartition> position) {
        Map<String, FetchTopic> topics = new LinkedHashMap<>();
        for (PartitionId partition : partitions) {
            topics.computeIfAbsent(partition.topic(), name -> new FetchTopic().setTopic(name))
                    .partitions()
                    .add(position.apply(partition).setPartition(partition.partition()));
        }
        request.setTopics(new ArrayList<>(topics.values()));
        return connection.send(Body.of(request, version)).thenApply(response -> {
            Map<PartitionId, FetchResponseData.PartitionData> results = new HashMap<>();
            for (var topic : response.as(FetchResponse.class).data().responses()) {
                topic.partitions()
                        .forEach(each -> results.put(new PartitionId(topic.topic(), each.partitionIndex()), each));
            }
            return results;
        });
    }
}
