package io.regent.controller.transport;

import io.regent.metadata.LogEnd;
import io.regent.metadata.LogQuestion;
import io.regent.metadata.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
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
 * Reads where a broker's logs end, with requests that any replica serves and that transfer no records. ListOffsets with the debugging
 * replica id returns the log end offset. A consumer's Fetch beyond the end returns where its last fetched epoch ends (KIP-595), which
 * drives an {@link EpochSearch}. Used once, on the connection's event loop.
 */
final class LogEndReader {

    private static final short LIST_OFFSETS_LOWEST = 1;

    /** The only version that has both diverging epochs and topic names. */
    private static final short FETCH_VERSION = 12;

    private final BrokerConnection connection;
    private final SortedMap<PartitionId, EpochSearch> searches = new TreeMap<>();

    LogEndReader(BrokerConnection connection) {
        this.connection = connection;
    }

    /** See {@link BrokerConnection#logEnds}. */
    CompletableFuture<SortedMap<PartitionId, LogEnd>> read(SortedMap<PartitionId, LogQuestion> questions) {
        return endOffsets(questions.keySet())
                .thenCompose(offsets -> {
                    questions.forEach((partition, question) -> {
                        if (offsets.containsKey(partition)) {
                            searches.put(
                                    partition,
                                    EpochSearch.of(
                                            Math.min(offsets.get(partition), question.limit()),
                                            question.leaderEpoch()));
                        }
                    });
                    return search();
                })
                .thenCompose(done -> endOffsets(searches.keySet()))
                .thenApply(this::results);
    }

    /** Leaves out logs that were truncated during the search. */
    private SortedMap<PartitionId, LogEnd> results(Map<PartitionId, Long> offsetsNow) {
        SortedMap<PartitionId, LogEnd> ends = new TreeMap<>();
        searches.forEach((partition, search) -> {
            if (!search.hasFailed() && offsetsNow.getOrDefault(partition, -1L) >= search.endOffset()) {
                ends.put(partition, search.result());
            }
        });
        return ends;
    }

    private CompletableFuture<Map<PartitionId, Long>> endOffsets(Collection<PartitionId> partitions) {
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
                            .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP));
        }
        ListOffsetsRequestData request = new ListOffsetsRequestData()
                .setReplicaId(ListOffsetsRequest.DEBUGGING_REPLICA_ID)
                .setTopics(new ArrayList<>(topics.values()));
        return connection
                .send(Body.of(request, version.get()))
                .thenApply(response -> offsetsIn(response.as(ListOffsetsResponse.class)));
    }

    private static Map<PartitionId, Long> offsetsIn(ListOffsetsResponse response) {
        Map<PartitionId, Long> offsets = new HashMap<>();
        for (var topic : response.topics()) {
            for (var partition : topic.partitions()) {
                if (partition.errorCode() == Errors.NONE.code() && partition.offset() >= 0) {
                    offsets.put(new PartitionId(topic.name(), partition.partitionIndex()), partition.offset());
                }
            }
        }
        return offsets;
    }

    /** Each Fetch halves all open searches, so there are about as many as the highest leader epoch has bits. */
    private CompletableFuture<Void> search() {
        if (connection.version(ApiKeys.FETCH, FETCH_VERSION).isEmpty()) {
            searches.replaceAll((partition, search) -> search.refused());
        }
        List<PartitionId> open = searches.keySet().stream()
                .filter(partition -> searches.get(partition).isOpen())
                .toList();
        if (open.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return connection.send(Body.of(probes(open), FETCH_VERSION)).thenCompose(response -> {
            Map<PartitionId, FetchResponseData.PartitionData> results = new HashMap<>();
            for (var topic : response.as(FetchResponse.class).data().responses()) {
                topic.partitions()
                        .forEach(each -> results.put(new PartitionId(topic.topic(), each.partitionIndex()), each));
            }
            for (PartitionId partition : open) {
                searches.compute(
                        partition,
                        (same, search) -> Optional.ofNullable(results.get(partition))
                                .flatMap(result -> narrowed(search, result))
                                .orElse(null));
            }
            return search();
        });
    }

    private FetchRequestData probes(List<PartitionId> partitions) {
        Map<String, FetchTopic> topics = new TreeMap<>();
        for (PartitionId partition : partitions) {
            topics.computeIfAbsent(partition.topic(), name -> new FetchTopic().setTopic(name))
                    .partitions()
                    .add(new FetchPartition()
                            .setPartition(partition.partition())
                            .setFetchOffset(Long.MAX_VALUE)
                            .setLastFetchedEpoch(searches.get(partition).probe()));
        }
        return new FetchRequestData().setTopics(new ArrayList<>(topics.values()));
    }

    /** Empty if the broker cannot report it now. */
    private static Optional<EpochSearch> narrowed(EpochSearch search, FetchResponseData.PartitionData result) {
        return switch (Errors.forCode(result.errorCode())) {
            case NONE ->
                FetchResponse.divergingEpoch(result)
                        .map(epoch -> search.endsAt(epoch.endOffset(), result.logStartOffset()));
            case OFFSET_OUT_OF_RANGE -> Optional.of(search.unknown());
            case TOPIC_AUTHORIZATION_FAILED -> Optional.of(search.refused());
            default -> Optional.empty();
        };
    }
}
