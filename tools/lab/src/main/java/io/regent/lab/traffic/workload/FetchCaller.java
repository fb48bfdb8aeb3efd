package io.regent.lab.traffic.workload;

import io.regent.admin.common.CommandFailure;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.requests.FetchMetadata;

/**
 * A consumer with a fetch session (KIP-227) and the size limits of Kafka's. It fails unless it gets each offset once,
 * in order.
 */
final class FetchCaller implements Caller {
    /** Longer than Kafka's default, so that a fetch does not expire while other systems have the load. */
    private static final int MAX_WAIT_MS = 20_000;

    private static final int PARTITION_BYTES = 1 << 20;
    private static final int RESPONSE_BYTES = 50 << 20;

    private final LoadTopic topic;
    private final short version;
    private final OptionalLong backlog;
    private final Map<Integer, Long> positions = new HashMap<>();
    private final List<Integer> moved;
    private int sessionId;
    private int sent;
    private long startNanos;
    private long records;

    /**
     * @param backlog if present, the offset at which it starts again from 0, and each response counts as a unit of
     *     work; otherwise each batch counts, from the time in its stamp
     */
    FetchCaller(LoadTopic topic, List<Integer> partitions, short version, OptionalLong backlog) {
        this.topic = topic;
        this.version = version;
        this.backlog = backlog;
        this.moved = new ArrayList<>(partitions);
        partitions.forEach(partition -> positions.put(partition, 0L));
    }

    @Override
    public ByteBuffer request(long startNanos) {
        this.startNanos = startNanos;
        FetchRequestData request = new FetchRequestData()
                .setMaxWaitMs(MAX_WAIT_MS)
                .setMinBytes(1)
                .setMaxBytes(RESPONSE_BYTES)
                .setSessionId(sessionId)
                .setSessionEpoch(sent);
        if (!moved.isEmpty()) {
            var changes =
                    new FetchRequestData.FetchTopic().setTopic(topic.name()).setTopicId(topic.id());
            for (int partition : moved) {
                changes.partitions()
                        .add(new FetchRequestData.FetchPartition()
                                .setPartition(partition)
                                .setFetchOffset(positions.get(partition))
                                .setPartitionMaxBytes(PARTITION_BYTES));
            }
            request.topics().add(changes);
            moved.clear();
        }
        return Frames.of(request, version, ++sent);
    }

    @Override
    public void read(ByteBuffer response, LongConsumer completed) {
        var data = new FetchResponseData(Frames.bodyOf(response, ApiKeys.FETCH, version, sent), version);
        Frames.requireSuccess(ApiKeys.FETCH, data.errorCode());
        sessionId = data.sessionId();
        if (sessionId == FetchMetadata.INVALID_SESSION_ID) {
            throw new CommandFailure("the broker did not create a fetch session");
        }
        for (var fetched : data.responses()) {
            for (var partition : fetched.partitions()) {
                Frames.requireSuccess(ApiKeys.FETCH, partition.errorCode());
                if (partition.records() instanceof MemoryRecords batches && batches.sizeInBytes() > 0) {
                    advance(partition.partitionIndex(), batches, completed);
                }
            }
        }
    }

    private void advance(int partition, MemoryRecords batches, LongConsumer completed) {
        long position = positions.get(partition);
        int end = 0;
        for (RecordBatch batch : batches.batches()) {
            if (batch.baseOffset() != position) {
                throw new CommandFailure("a consumer of partition " + partition + " got offset " + batch.baseOffset()
                        + " instead of " + position);
            }
            records += batch.nextOffset() - position;
            position = batch.nextOffset();
            end += batch.sizeInBytes();
            if (backlog.isEmpty()) {
                completed.accept(ProduceFrame.stampOf(batches.buffer(), end));
            }
        }
        if (backlog.isPresent()) {
            completed.accept(startNanos);
            position %= backlog.getAsLong();
        }
        positions.put(partition, position);
        moved.add(partition);
    }

    /** How many it has read. */
    long records() {
        return records;
    }
}
