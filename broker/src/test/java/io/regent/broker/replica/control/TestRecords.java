package io.regent.broker.replica.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.PartitionLog;
import io.regent.broker.replica.serving.AppendRequest;
import io.regent.broker.replica.serving.PartitionWrite;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ProduceResponse.PartitionResponse;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.FetchParams;
import org.apache.kafka.storage.internals.log.FetchPartitionData;

/** Short ways to produce to, and fetch from, the one partition of the tests. */
public final class TestRecords {
    static final int CONSUMER = -1;
    static final long REPLICA_EPOCH = 42;

    private TestRecords() {}

    public static MemoryRecords batch(String value) {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(value.getBytes(StandardCharsets.UTF_8)));
    }

    /** A batch as the leader of an epoch sends it to the follower whose log is given. */
    public static MemoryRecords batch(PartitionLog follower, int leaderEpoch, String value) {
        return batch(follower.logEndOffset(), leaderEpoch, value);
    }

    public static MemoryRecords batch(long offset, int leaderEpoch, String value) {
        return MemoryRecords.withRecords(
                offset, Compression.NONE, leaderEpoch, new SimpleRecord(value.getBytes(StandardCharsets.UTF_8)));
    }

    public static AppendRequest clientRequest(
            short acks, int timeoutMs, boolean internalTopicsAllowed, Map<TopicPartition, MemoryRecords> records) {
        List<PartitionWrite> writes = records.entrySet().stream()
                .map(entry -> new PartitionWrite(entry.getKey(), entry.getValue()))
                .toList();
        return new AppendRequest(acks, timeoutMs, internalTopicsAllowed, AppendOrigin.CLIENT, writes);
    }

    public static CompletableFuture<PartitionResponse> produce(TestBroker broker, int acks, String... values) {
        CompletableFuture<Map<TopicPartition, PartitionResponse>> last = null;
        for (String value : values) {
            last = broker.replicas
                    .appends()
                    .append(clientRequest((short) acks, 60_000, false, Map.of(TestBroker.PARTITION, batch(value))));
        }
        return last.thenApply(all -> all.get(TestBroker.PARTITION));
    }

    /** Appends on the leader, which must take it. */
    public static void append(TestBroker broker, String... values) {
        assertThat(produce(broker, 1, values).join().error).isEqualTo(Errors.NONE);
    }

    /** One partition's part of a Fetch. */
    record Wanted(long offset, long logStartOffset, Optional<Integer> leaderEpoch, Optional<Integer> lastFetchedEpoch) {
        static Wanted at(long offset) {
            return new Wanted(offset, 0, Optional.empty(), Optional.empty());
        }

        Wanted startingAt(long logStart) {
            return new Wanted(offset, logStart, leaderEpoch, lastFetchedEpoch);
        }

        Wanted inEpoch(int epoch) {
            return new Wanted(offset, logStartOffset, Optional.of(epoch), lastFetchedEpoch);
        }

        Wanted afterEpoch(int epoch) {
            return new Wanted(offset, logStartOffset, leaderEpoch, Optional.of(epoch));
        }
    }

    static CompletableFuture<FetchPartitionData> fetch(
            TestBroker broker, int replicaId, long maxWaitMs, Wanted wanted) {
        return fetch(broker, replicaId, replicaId == CONSUMER ? -1 : REPLICA_EPOCH, maxWaitMs, wanted);
    }

    static CompletableFuture<FetchPartitionData> fetch(
            TestBroker broker, int replicaId, long brokerEpoch, long maxWaitMs, Wanted wanted) {
        FetchParams params = new FetchParams(
                (short) 15,
                replicaId,
                brokerEpoch,
                maxWaitMs,
                1,
                1 << 20,
                replicaId == CONSUMER ? FetchIsolation.HIGH_WATERMARK : FetchIsolation.LOG_END,
                Optional.empty());
        Map<TopicIdPartition, FetchRequest.PartitionData> all = new LinkedHashMap<>();
        TopicIdPartition id = new TopicIdPartition(Uuid.ZERO_UUID, TestBroker.PARTITION);
        all.put(
                id,
                new FetchRequest.PartitionData(
                        Uuid.ZERO_UUID,
                        wanted.offset,
                        wanted.logStartOffset,
                        1 << 20,
                        wanted.leaderEpoch,
                        wanted.lastFetchedEpoch));
        return TestFetches.fetch(broker, params, all).thenApply(data -> data.get(id));
    }

    /** A follower's fetch that does not wait. */
    public static FetchPartitionData follow(TestBroker leader, int follower, long offset) {
        return fetch(leader, follower, 0, Wanted.at(offset)).join();
    }

    public static List<String> values(PartitionLog log) {
        List<String> values = new ArrayList<>();
        for (Record record : log.read(log.logStartOffset(), 1 << 20, FetchIsolation.LOG_END, true)
                .records
                .records()) {
            values.add(Utils.utf8(record.value()));
        }
        return values;
    }
}
