package io.regent.broker.client;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;

/** The sizes of a broker's replicas in its response to DescribeLogDirs. Pure functions. */
public final class ReplicaSizes {
    private ReplicaSizes() {}

    /** In bytes, by topic and partition. The future copy of a replica that moves to another directory is left out. */
    public static Table<String, Integer, Long> of(DescribeLogDirsResponseData response) {
        // Not by TopicPartition, whose hashes collide by the dozen for topics that are numbered.
        Table<String, Integer, Long> sizes = HashBasedTable.create();
        for (DescribeLogDirsResult directory : response.results()) {
            for (DescribeLogDirsTopic topic : directory.topics()) {
                topic.partitions().stream()
                        .filter(log -> !log.isFutureKey())
                        .forEach(log -> sizes.put(topic.name(), log.partitionIndex(), log.partitionSize()));
            }
        }
        return sizes;
    }
}
