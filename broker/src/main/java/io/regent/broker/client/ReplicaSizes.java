package io.regent.broker.client;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;

/** The sizes of a broker's replicas in its response to DescribeLogDirs. Pure functions. */
public final class ReplicaSizes {
    private ReplicaSizes() {}

    /** In bytes. The future copy of a replica that moves to another directory is left out. */
    public static Map<TopicPartition, Long> of(DescribeLogDirsResponseData response) {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        for (DescribeLogDirsResult directory : response.results()) {
            for (DescribeLogDirsTopic topic : directory.topics()) {
                topic.partitions().stream()
                        .filter(log -> !log.isFutureKey())
                        .forEach(log ->
                                sizes.put(new TopicPartition(topic.name(), log.partitionIndex()), log.partitionSize()));
            }
        }
        return sizes;
    }
}
