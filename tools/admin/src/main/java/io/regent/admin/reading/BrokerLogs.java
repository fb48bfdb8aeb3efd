package io.regent.admin.reading;

import io.regent.controller.link.transport.LogDirsFormat;
import io.regent.metadata.PartitionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * What one broker reports of its logs. Immutable.
 *
 * @param disks empty if the broker refuses to describe them
 */
record BrokerLogs(Optional<Disks> disks, LeaderOffsets starts, LeaderOffsets ends) {

    record Disks(List<Logs.Directory> directories, Map<PartitionId, Long> sizes) {}

    /**
     * @param led the partitions that it leads
     * @param storesReplicas whether it must have a log directory; a controller-only node has none
     */
    static BrokerLogs read(BrokerCalls.Peer broker, List<TopicPartition> led, boolean storesReplicas)
            throws IOException {
        LeaderOffsets starts = LeaderOffsets.read(broker, led, ListOffsetsRequest.EARLIEST_TIMESTAMP);
        LeaderOffsets ends = LeaderOffsets.read(broker, led, ListOffsetsRequest.LATEST_TIMESTAMP);
        DescribeLogDirsResponseData described = broker.send(
                        new DescribeLogDirsRequest.Builder(LogDirsFormat.request(Optional.empty())),
                        DescribeLogDirsResponse.class)
                .data();
        Errors error = storesReplicas ? LogDirsFormat.errorOf(described) : Errors.forCode(described.errorCode());
        return new BrokerLogs(
                error != Errors.NONE
                        ? Optional.empty()
                        : Optional.of(new Disks(
                                described.results().stream()
                                        .map(BrokerLogs::directory)
                                        .sorted(Comparator.comparing(Logs.Directory::path))
                                        .toList(),
                                LogDirsFormat.sizes(described))),
                starts,
                ends);
    }

    private static Logs.Directory directory(DescribeLogDirsResult found) {
        Errors error = Errors.forCode(found.errorCode());
        if (error != Errors.NONE) {
            String reason = error == Errors.KAFKA_STORAGE_ERROR ? "offline after a disk error" : error.name();
            return new Logs.Directory(
                    found.logDir(),
                    OptionalLong.empty(),
                    OptionalLong.empty(),
                    OptionalLong.empty(),
                    Optional.of(reason));
        }
        long bytes = found.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .mapToLong(DescribeLogDirsPartition::partitionSize)
                .sum();
        boolean hasSpace = found.totalBytes() > 0;
        return new Logs.Directory(
                found.logDir(),
                OptionalLong.of(bytes),
                hasSpace ? OptionalLong.of(found.totalBytes()) : OptionalLong.empty(),
                hasSpace ? OptionalLong.of(found.usableBytes()) : OptionalLong.empty(),
                Optional.empty());
    }

    /** Empty if the broker does not report that replica: it is offline, or not created yet. */
    OptionalLong size(TopicPartition partition) {
        return disks.map(found -> found.sizes().get(new PartitionId(partition.topic(), partition.partition())))
                .map(OptionalLong::of)
                .orElse(OptionalLong.empty());
    }

    Logs.OfPartition asLeader(TopicPartition partition) {
        return new Logs.OfPartition(
                size(partition), Known.of(starts.offsets(), partition), Known.of(ends.offsets(), partition));
    }

    List<String> problems(int broker) {
        List<String> problems = new ArrayList<>(starts.problems(broker));
        problems.addAll(ends.problems(broker));
        if (disks.isEmpty()) {
            problems.add("Broker " + broker + " did not report its disks: "
                    + Rights.explain(Errors.CLUSTER_AUTHORIZATION_FAILED));
        }
        return problems;
    }
}
