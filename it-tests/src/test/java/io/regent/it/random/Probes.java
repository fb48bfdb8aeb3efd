package io.regent.it.random;

import io.regent.admin.connect.BrokerProbe;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.random.Placement.Use;
import io.regent.local.cluster.NodeName;
import io.regent.metadata.PartitionState;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * Sends single requests to leaders, and remembers what they acknowledge. A client would hide their errors, and would
 * repeat a refused write in a later situation. One thread.
 */
final class Probes {
    private static final int WRITE_TIMEOUT_MS = 3_000;

    /** This is the version of KafkaJS 2.2 and librdkafka 2.0. */
    private static final short FETCH_VERSION = 11;

    /** This is far more than a request takes, and far less than the error of a wrong clock. */
    private static final Duration TIME_TOLERANCE = Duration.ofHours(1);

    record Written(TopicPartition partition, long offset, String value) {}

    private final ItCluster cluster;
    private final Map<Placement, Instant> wrongTimes = new HashMap<>();
    private final Map<Placement, List<Written>> acknowledged = new HashMap<>();
    private int writes;

    Probes(ItCluster cluster) {
        this.cluster = cluster;
    }

    List<Written> acknowledged(Placement partition) {
        return acknowledged.computeIfAbsent(partition, _ -> new ArrayList<>());
    }

    /** Those of these partitions whose last record has got a wrong time from its leader. */
    Map<Placement, Instant> wrongTimes(List<Placement> partitions) {
        return partitions.stream()
                .filter(wrongTimes::containsKey)
                .collect(Collectors.toMap(partition -> partition, wrongTimes::get));
    }

    /** Writes one record with {@code acks=all}. */
    Errors write(Placement partition, int leader) {
        String value = Integer.toString(writes++);
        long nowMs = System.currentTimeMillis();
        MemoryRecords records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(nowMs, Utils.utf8(value)));
        ProduceRequest request =
                ProduceMessages.request(ProduceMessages.ACKS_ALL, WRITE_TIMEOUT_MS, Map.of(partition.id(), records));
        return send(leader, request, response -> {
            var result = ProduceMessages.results((ProduceResponse) response).get(partition.id());
            if (result.errorCode() == Errors.NONE.code()) {
                acknowledged(partition).add(new Written(partition.id(), result.baseOffset(), value));
                wrongTimes.remove(partition);
                if (partition.use() == Use.STAMPED
                        && Math.abs(result.logAppendTimeMs() - nowMs) > TIME_TOLERANCE.toMillis()) {
                    wrongTimes.put(partition, Instant.ofEpochMilli(result.logAppendTimeMs()));
                }
            }
            return result.errorCode();
        });
    }

    /** Fetches as a consumer does that has read all acknowledged records. */
    Errors fetchAtEnd(Placement partition, int leader) {
        long end = acknowledged(partition).stream()
                .mapToLong(record -> record.offset() + 1)
                .max()
                .orElse(0);
        var wanted = new FetchRequest.PartitionData(
                Uuid.ZERO_UUID, end, FetchRequest.INVALID_LOG_START_OFFSET, 1, Optional.empty());
        return send(
                leader,
                FetchRequest.Builder.forConsumer(FETCH_VERSION, 0, 0, Map.of(partition.id(), wanted))
                        .build(FETCH_VERSION),
                response -> ((FetchResponse) response)
                        .data()
                        .responses()
                        .getFirst()
                        .partitions()
                        .getFirst()
                        .errorCode());
    }

    private Errors send(int leader, AbstractRequest request, Function<AbstractResponse, Short> errorCode) {
        if (leader == PartitionState.NO_LEADER) {
            return Errors.LEADER_NOT_AVAILABLE;
        }
        try (BrokerProbe probe = cluster.probe(NodeName.broker(leader))) {
            return Errors.forCode(errorCode.apply(probe.send(request.apiKey(), request.version(), request)));
        } catch (IOException e) {
            return Errors.NETWORK_EXCEPTION;
        }
    }
}
