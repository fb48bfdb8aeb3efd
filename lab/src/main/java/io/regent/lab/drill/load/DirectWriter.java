package io.regent.lab.drill.load;

import io.regent.cli.node.BrokerProbe;
import io.regent.lab.drill.system.BrokerAddress;
import io.regent.lab.node.KafkaClients;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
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
import org.apache.kafka.common.utils.Utils;

/**
 * Writes single records to the leaders that the metadata names, as a client does that starts now. The drill's producer cannot show
 * when a partition accepts writes again after its leader stopped responding: its requests to that leader wait for their own timeout.
 *
 * <p>One thread. A write takes at most {@value #TIMEOUT_MS} ms.
 */
public final class DirectWriter implements AutoCloseable {
    private static final int TIMEOUT_MS = 500;
    private static final short ACKS_ALL = -1;

    /** Every Kafka from 2.1 to 4 has it. */
    private static final short VERSION = 7;

    private final KafkaClients clients;
    private final Workload workload;
    private final Map<BrokerAddress, BrokerProbe> connections = new HashMap<>();

    public DirectWriter(KafkaClients clients, Workload workload) {
        this.clients = clients;
        this.workload = workload;
    }

    /** Opens a new connection to each broker before a fault, so that no handshake or login falls into the measured time. */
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

    /** Writes to a partition, and records the acknowledgement if there is one. */
    public void write(BrokerAddress leader, PartitionLedger partition) {
        int sequence = partition.nextDirectSequence();
        long sentNanos = System.nanoTime();
        try {
            BrokerProbe connection = connectionTo(leader);
            byte[] value = new DrillRecord(workload.run(), partition.partition(), sequence).encode();
            if (connection
                    .send(ApiKeys.PRODUCE, VERSION, request(partition.partition(), value))
                    .errorCounts()
                    .keySet()
                    .stream()
                    .allMatch(error -> error == Errors.NONE)) {
                partition.acknowledged(sequence, sentNanos, System.nanoTime());
            }
        } catch (IOException e) {
            forget(leader);
        }
    }

    private ProduceRequest request(int partition, byte[] value) {
        TopicProduceData topic = new TopicProduceData().setName(workload.topic());
        topic.partitionData()
                .add(new PartitionProduceData()
                        .setIndex(partition)
                        .setRecords(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(value))));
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
