package io.regent.controller.link.transport;

import io.regent.metadata.LogEnd;
import io.regent.metadata.LogQuestion;
import io.regent.metadata.PartitionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Reads where a broker's logs end, with requests that any replica serves. ListOffsets with the debugging replica id
 * returns the log start and end offsets. A consumer's Fetch beyond the end returns where its last fetched epoch ends
 * (KIP-595), which drives an {@link EpochSearch} and transfers no records. Brokers before Kafka 2.7 need the
 * {@link LastBatchReader} instead, which also reads checksums. Used once, on the connection's event loop.
 */
final class LogEndReader {

    /** The only version that has both diverging epochs and topic names. */
    private static final short FETCH_VERSION = 12;

    private final BrokerConnection connection;
    private final SortedMap<PartitionId, EpochSearch> searches = new TreeMap<>();
    /** The partitions whose logs continue beyond the limit of their question. */
    private final Set<PartitionId> limited = new HashSet<>();

    private final SortedMap<PartitionId, LogEnd> ends = new TreeMap<>();

    LogEndReader(BrokerConnection connection) {
        this.connection = connection;
    }

    /** See {@link BrokerConnection#logEnds}. */
    CompletableFuture<SortedMap<PartitionId, LogEnd>> read(SortedMap<PartitionId, LogQuestion> questions) {
        return LogRequests.endOffsets(connection, questions.keySet())
                .thenCompose(offsets -> {
                    questions.forEach((partition, question) -> {
                        if (offsets.containsKey(partition)) {
                            begin(partition, question, offsets.get(partition));
                        }
                    });
                    return connection.version(ApiKeys.FETCH, FETCH_VERSION).isPresent()
                            ? search().thenCompose(done -> readChecksums(questions))
                            : readLastBatches(questions);
                })
                .thenCompose(done -> readStarts())
                .thenCompose(done -> dropTruncated());
    }

    private void begin(PartitionId partition, LogQuestion question, LogEnd whole) {
        if (whole.equals(LogEnd.DENIED)) {
            ends.put(partition, LogEnd.DENIED);
            return;
        }
        if (question.limit() < whole.offset()) {
            limited.add(partition);
        }
        advance(partition, EpochSearch.of(Math.min(whole.offset(), question.limit()), question.leaderEpoch()));
    }

    private void advance(PartitionId partition, EpochSearch search) {
        if (!search.hasRecords() && limited.contains(partition)) {
            // The records below the limit are deleted. The epochs that the log knows are those of later records.
            ends.put(partition, new LogEnd(LogEnd.NO_EPOCH, search.endOffset()));
        } else if (search.isOpen()) {
            searches.put(partition, search);
        } else if (!search.hasFailed()) {
            ends.put(partition, search.result());
        }
    }

    private List<PartitionId> reported() {
        return ends.keySet().stream()
                .filter(partition -> !ends.get(partition).equals(LogEnd.DENIED))
                .toList();
    }

    private CompletableFuture<Void> readStarts() {
        return LogRequests.startOffsets(connection, reported())
                .thenAccept(starts -> starts.forEach((partition, start) -> {
                    if (!start.equals(LogEnd.DENIED)) {
                        ends.computeIfPresent(partition, (same, end) -> end.startingAt(start.offset()));
                    }
                }));
    }

    /** Leaves out logs that were truncated while their epochs were read. */
    private CompletableFuture<SortedMap<PartitionId, LogEnd>> dropTruncated() {
        List<PartitionId> reported = reported();
        return LogRequests.endOffsets(connection, reported).thenApply(now -> {
            for (PartitionId partition : reported) {
                if (!now.containsKey(partition)
                        || now.get(partition).offset() < ends.get(partition).offset()) {
                    ends.remove(partition);
                }
            }
            return ends;
        });
    }

    private CompletableFuture<Void> readLastBatches(Map<PartitionId, LogQuestion> questions) {
        Map<PartitionId, Long> endOffsets = new HashMap<>();
        searches.forEach((partition, search) -> endOffsets.put(partition, search.endOffset()));
        return new LastBatchReader(connection, endOffsets)
                .read()
                .thenAccept(read -> read.forEach((partition, end) ->
                        ends.put(partition, questions.get(partition).hasLimit() ? end : end.withoutChecksum())));
    }

    /** Only the rare questions with a limit are worth the transfer of a batch. */
    private CompletableFuture<Void> readChecksums(Map<PartitionId, LogQuestion> questions) {
        Map<PartitionId, Long> endOffsets = new HashMap<>();
        ends.forEach((partition, end) -> {
            if (questions.get(partition).hasLimit() && end.epoch() > LogEnd.NO_EPOCH) {
                endOffsets.put(partition, end.offset());
            }
        });
        return new LastBatchReader(connection, endOffsets)
                .read()
                .thenAccept(read -> endOffsets.forEach((partition, offset) -> {
                    int epoch = ends.remove(partition).epoch();
                    if (read.containsKey(partition)) {
                        ends.put(
                                partition,
                                new LogEnd(epoch, offset, read.get(partition).checksum()));
                    }
                }));
    }

    /** Each Fetch halves all open searches, so there are about as many as the highest leader epoch has bits. */
    private CompletableFuture<Void> search() {
        if (searches.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        SortedMap<PartitionId, EpochSearch> open = new TreeMap<>(searches);
        searches.clear();
        return LogRequests.fetch(
                        connection,
                        new FetchRequestData(),
                        FETCH_VERSION,
                        open.keySet(),
                        partition -> new FetchPartition()
                                .setFetchOffset(Long.MAX_VALUE)
                                .setLastFetchedEpoch(open.get(partition).probe()))
                .thenCompose(results -> {
                    open.forEach((partition, search) -> Optional.ofNullable(results.get(partition))
                            .flatMap(result -> narrowed(search, result))
                            .ifPresent(next -> advance(partition, next)));
                    return search();
                });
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
