package io.regent.lab.drill.load;

import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.admin.connect.BrokerProbe;
import io.regent.lab.drill.system.BrokerAddress;
import io.regent.lab.node.KafkaClients;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * Writes single records to the leaders that the metadata names, as a client does that starts now. The drill's producer
 * cannot show when a partition accepts writes again after its leader stopped responding: its requests to that leader
 * wait for their own timeout.
 *
 * <p>One thread. A write takes at most {@value #TIMEOUT_MS} ms.
 */
public final class DirectWriter implements AutoCloseable {
    private static final int TIMEOUT_MS = 500;
    private static final short ACKS_ALL = -1;

    /** Every Kafka from 2.1 to 4 has it. */
    private static final short VERSION = 7;

    private final KafkaClients clients;
    private final DrillWorkload workload;
    private final Map<BrokerAddress, BrokerProbe> connections = new ConcurrentHashMap<>();

    public DirectWriter(KafkaClients clients, DrillWorkload workload) {
        this.clients = clients;
        this.workload = workload;
    }

    /**
     * Opens a new connection to each broker before a fault, so that no handshake or login falls into the measured time.
     */
    public void connect(Collection<BrokerAddress> brokers) {
        close();
        for (BrokerAddress broker : brokers) {
            try {
                connectionTo(broker);
            } catch (IOException e) {
                // A write to this broker connects again.
            }
        }
    }

    private BrokerProbe connectionTo(BrokerAddress broker) throws IOException {
        if (!connections.containsKey(broker)) {
            connections.put(broker, clients.probe(broker.host(), broker.port(), 2 * TIMEOUT_MS));
        }
        return connections.get(broker);
    }

    /**
     * Writes a record to each partition, and records the acknowledgements. No leader's request waits for that of
     * another.
     */
    public void write(Map<BrokerAddress, List<PartitionLedger>> byLeader) {
        List<Thread> writers = new ArrayList<>();
        byLeader.forEach((leader, partitions) ->
                writers.add(Thread.ofPlatform().daemon().name("direct-writer").start(() -> write(leader, partitions))));
        writers.forEach(Uninterruptibles::joinUninterruptibly);
    }

    private void write(BrokerAddress leader, List<PartitionLedger> partitions) {
        Map<Integer, Integer> sequences = new HashMap<>();
        for (PartitionLedger partition : partitions) {
            sequences.put(partition.partition(), partition.nextDirectSequence());
        }
        long sentNanos = System.nanoTime();
        try {
            ProduceResponse response =
                    (ProduceResponse) connectionTo(leader).send(ApiKeys.PRODUCE, VERSION, request(sequences));
            long nowNanos = System.nanoTime();
            Set<Integer> written = response.data().responses().stream()
                    .flatMap(topic -> topic.partitionResponses().stream())
                    .filter(result -> result.errorCode() == Errors.NONE.code())
                    .map(result -> result.index())
                    .collect(Collectors.toSet());
            partitions.stream()
                    .filter(partition -> written.contains(partition.partition()))
                    .forEach(partition ->
                            partition.acknowledged(sequences.get(partition.partition()), sentNanos, nowNanos));
        } catch (IOException e) {
            forget(leader);
        }
    }

    /** @param sequences the sequence number of the record for each partition */
    private ProduceRequest request(Map<Integer, Integer> sequences) {
        TopicProduceData topic = new TopicProduceData().setName(workload.topic());
        sequences.forEach((partition, sequence) -> {
            byte[] value = new DrillRecord(workload.run(), partition, sequence).encode();
            topic.partitionData()
                    .add(new PartitionProduceData()
                            .setIndex(partition)
                            .setRecords(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(value))));
        });
        TopicProduceDataCollection topics = new TopicProduceDataCollection();
        topics.add(topic);
        ProduceRequestData data = new ProduceRequestData()
                .setAcks(ACKS_ALL)
                .setTimeoutMs(TIMEOUT_MS)
                .setTopicData(topics);
        return new ProduceRequest.Builder(VERSION, VERSION, data).build(VERSION);
    }

    private void forget(BrokerAddress leader) {
        Utils.closeQuietly(connections.remove(leader), "the connection to a leader");
    }

    @Override
    public void close() {
        Map.copyOf(connections).keySet().forEach(this::forget);
    }
}
