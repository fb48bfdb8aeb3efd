package io.regent.controller.link.transport;

import io.regent.metadata.PartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.Errors;

/** Builds DescribeLogDirs requests, and reads their responses. Pure functions. */
public final class LogDirsFormat {
    private LogDirsFormat() {}

    /** @param partitions the partitions whose sizes are wanted; empty for all */
    public static DescribeLogDirsRequestData request(Optional<List<PartitionId>> partitions) {
        if (partitions.isEmpty()) {
            return new DescribeLogDirsRequestData().setTopics(null);
        }
        Map<String, DescribableLogDirTopic> topics = new TreeMap<>();
        for (PartitionId partition : partitions.get()) {
            topics.computeIfAbsent(partition.topic(), name -> new DescribableLogDirTopic().setTopic(name))
                    .partitions()
                    .add(partition.partition());
        }
        return new DescribeLogDirsRequestData()
                .setTopics(new DescribableLogDirTopicCollection(topics.values().iterator()));
    }

    /** Before Kafka 3.2 the response has no error code. A broker that denies the request then lists no directory. */
    public static Errors errorOf(DescribeLogDirsResponseData response) {
        Errors error = Errors.forCode(response.errorCode());
        return error == Errors.NONE && response.results().isEmpty() ? Errors.CLUSTER_AUTHORIZATION_FAILED : error;
    }

    /**
     * Returns the size of each replica in bytes. The future copy of a replica that moves to another directory is left
     * out.
     */
    public static Map<PartitionId, Long> sizes(DescribeLogDirsResponseData response) {
        Map<PartitionId, Long> sizes = new HashMap<>();
        for (DescribeLogDirsResult directory : response.results()) {
            for (var topic : directory.topics()) {
                topic.partitions().stream()
                        .filter(log -> !log.isFutureKey())
                        .forEach(log ->
                                sizes.put(new PartitionId(topic.name(), log.partitionIndex()), log.partitionSize()));
            }
        }
        return sizes;
    }
}
