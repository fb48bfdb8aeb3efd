package io.regent.it.random;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;

/** Builds the requests, and reads the responses, of the writers that choose their broker themselves. */
final class ProduceMessages {
    static final short ACKS_ONE = 1;
    static final short ACKS_ALL = -1;

    private ProduceMessages() {}

    static ProduceRequest request(short acks, int timeoutMs, Map<TopicPartition, MemoryRecords> batches) {
        ProduceRequestData data = new ProduceRequestData().setAcks(acks).setTimeoutMs(timeoutMs);
        batches.forEach((partition, records) -> {
            if (data.topicData().find(partition.topic()) == null) {
                data.topicData().add(new TopicProduceData().setName(partition.topic()));
            }
            data.topicData()
                    .find(partition.topic())
                    .partitionData()
                    .add(new PartitionProduceData()
                            .setIndex(partition.partition())
                            .setRecords(records));
        });
        return ProduceRequest.forCurrentMagic(data).build();
    }

    static Map<TopicPartition, PartitionProduceResponse> results(ProduceResponse response) {
        Map<TopicPartition, PartitionProduceResponse> results = new HashMap<>();
        for (var topic : response.data().responses()) {
            topic.partitionResponses()
                    .forEach(result -> results.put(new TopicPartition(topic.name(), result.index()), result));
        }
        return results;
    }
}
