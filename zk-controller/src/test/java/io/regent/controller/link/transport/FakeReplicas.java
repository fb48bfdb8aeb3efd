package io.regent.controller.link.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.MemoryRecordsBuilder;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * A broker with one partition of each topic, which responds at once to ListOffsets and Fetch by the rules of Apache
 * Kafka's.
 */
final class FakeReplicas implements BrokerConnection {

    /** A batch of one record. Without an epoch it has an old format. */
    record Batch(long offset, int epoch, int bytes) {
        MemoryRecords records() {
            byte magic = epoch < 0 ? RecordBatch.MAGIC_VALUE_V1 : RecordBatch.MAGIC_VALUE_V2;
            try (MemoryRecordsBuilder builder = MemoryRecords.builder(
                    ByteBuffer.allocate(bytes), magic, Compression.NONE, TimestampType.CREATE_TIME, offset, 0, epoch)) {
                builder.append(0, null, new byte[bytes]);
                return builder.build();
            }
        }
    }

    record Log(long start, long end, List<Batch> batches) {}

    final Map<String, Log> logs = new HashMap<>();
    final Set<String> notDescribable = new HashSet<>();
    final Set<String> notReadable = new HashSet<>();
    final Set<String> offloaded = new HashSet<>();
    /** The bytes of records in the response to each Fetch. */
    final List<Integer> fetchedBytes = new ArrayList<>();

    Runnable afterFetch = () -> {};

    private final Map<ApiKeys, Short> highest;

    FakeReplicas(int highestFetchVersion) {
        highest = Map.of(ApiKeys.LIST_OFFSETS, (short) 5, ApiKeys.FETCH, (short) highestFetchVersion);
    }

    @Override
    public Optional<Short> version(ApiKeys key, short lowest) {
        return Optional.ofNullable(highest.get(key)).filter(version -> version >= lowest);
    }

    @Override
    public CompletableFuture<BrokerResponse> send(Body body) {
        assertThat(body.version()).isLessThanOrEqualTo(highest.get(body.key()));
        ApiMessage request = body.parse().data();
        ApiMessage response =
                request instanceof FetchRequestData fetch ? fetch(fetch) : offsets((ListOffsetsRequestData) request);
        return CompletableFuture.completedFuture(
                BrokerResponse.of(body.key(), body.version(), MessageUtil.toByteBuffer(response, body.version())));
    }

    private ListOffsetsResponseData offsets(ListOffsetsRequestData request) {
        ListOffsetsResponseData response = new ListOffsetsResponseData();
        for (var topic : request.topics()) {
            ListOffsetsPartitionResponse result = new ListOffsetsPartitionResponse();
            if (notDescribable.contains(topic.name())) {
                result.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            } else if (logs.containsKey(topic.name())) {
                Log log = logs.get(topic.name());
                boolean isEarliest = topic.partitions().getFirst().timestamp() == ListOffsetsRequest.EARLIEST_TIMESTAMP;
                result.setOffset(isEarliest ? log.start() : log.end());
            } else {
                result.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
            }
            response.topics()
                    .add(new ListOffsetsTopicResponse().setName(topic.name()).setPartitions(List.of(result)));
        }
        return response;
    }

    private FetchResponseData fetch(FetchRequestData request) {
        FetchResponseData response = new FetchResponseData();
        int sent = 0;
        for (var topic : request.topics()) {
            FetchPartition asked = topic.partitions().getFirst();
            Log log = logs.get(topic.topic());
            PartitionData result =
                    new PartitionData().setLogStartOffset(log.start()).setRecords(MemoryRecords.EMPTY);
            if (notReadable.contains(topic.topic())) {
                result.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            } else if (asked.lastFetchedEpoch() >= 0) {
                endOfEpoch(log, asked.lastFetchedEpoch(), result);
            } else if (asked.fetchOffset() < log.start() || asked.fetchOffset() > log.end()) {
                result.setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code());
            } else if (offloaded.contains(topic.topic())) {
                result.setErrorCode(Errors.OFFSET_MOVED_TO_TIERED_STORAGE.code());
            } else {
                assertThat(request.replicaId()).isEqualTo(FetchRequest.FUTURE_LOCAL_REPLICA_ID);
                int allowed =
                        sent == 0 ? Integer.MAX_VALUE : Math.min(asked.partitionMaxBytes(), request.maxBytes() - sent);
                log.batches().stream()
                        .filter(batch -> batch.offset() >= asked.fetchOffset())
                        .findFirst()
                        .map(Batch::records)
                        .filter(records -> records.sizeInBytes() <= allowed)
                        .ifPresent(result::setRecords);
            }
            sent += result.records().sizeInBytes();
            response.responses()
                    .add(new FetchableTopicResponse().setTopic(topic.topic()).setPartitions(List.of(result)));
        }
        fetchedBytes.add(sent);
        afterFetch.run();
        return response;
    }

    private static void endOfEpoch(Log log, int epoch, PartitionData result) {
        if (log.batches().stream().allMatch(batch -> batch.epoch() < epoch)) {
            result.setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code());
            return;
        }
        long end = log.batches().stream()
                .filter(batch -> batch.epoch() > epoch)
                .mapToLong(Batch::offset)
                .findFirst()
                .orElse(log.end());
        result.setDivergingEpoch(new EpochEndOffset().setEpoch(epoch).setEndOffset(end));
    }

    @Override
    public void close() {}
}
