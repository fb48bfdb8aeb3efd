package io.regent.admin.reading;

import io.regent.broker.group.outline.CoordinatorClient.Connection;
import io.regent.controller.link.transport.LogDirsFormat;
import io.regent.metadata.BrokerDisks;
import io.regent.metadata.PartitionId;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;

/**
 * What one broker reports of its log directories. Immutable.
 *
 * @param directories by path
 * @param sizes in bytes, of the replicas that are online
 */
public record Disks(List<Directory> directories, Map<PartitionId, Long> sizes) {
    /**
     * @param bytes of the logs in it
     * @param volume its file system, which Kafka reports from 3.3 on
     */
    public record Directory(String path, Errors error, OptionalLong bytes, Optional<BrokerDisks.Volume> volume) {
        public boolean hasFailed() {
            return error == Errors.KAFKA_STORAGE_ERROR;
        }

        /** Why it cannot be used. */
        public Optional<String> problem() {
            return error == Errors.NONE
                    ? Optional.empty()
                    : Optional.of(hasFailed() ? "offline after a disk error" : error.name());
        }
    }

    /**
     * @param measured the partitions whose sizes are wanted; empty for all
     * @param hasLogs whether the node must have a log directory; a controller-only node has none
     * @throws ApiException if the broker refuses
     */
    public static Disks read(Connection broker, Optional<List<PartitionId>> measured, boolean hasLogs)
            throws IOException {
        var request = new DescribeLogDirsRequest.Builder(LogDirsFormat.request(measured));
        var response = broker.send(request, DescribeLogDirsResponse.class).data();
        Errors error = hasLogs ? LogDirsFormat.errorOf(response) : Errors.forCode(response.errorCode());
        error.maybeThrow();
        var directories = response.results().stream().map(Disks::directory);
        return new Disks(
                directories.sorted(Comparator.comparing(Directory::path)).toList(), LogDirsFormat.sizes(response));
    }

    private static Directory directory(DescribeLogDirsResult found) {
        Errors error = Errors.forCode(found.errorCode());
        if (error != Errors.NONE) {
            return new Directory(found.logDir(), error, OptionalLong.empty(), Optional.empty());
        }
        long bytes = found.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .mapToLong(DescribeLogDirsPartition::partitionSize)
                .sum();
        var volume = Optional.of(new BrokerDisks.Volume(found.totalBytes(), found.usableBytes()))
                .filter(known -> known.totalBytes() > 0);
        return new Directory(found.logDir(), error, OptionalLong.of(bytes), volume);
    }

    /** What the planner, which the controller shares, needs of them. */
    public BrokerDisks forPlanner() {
        return new BrokerDisks(
                sizes,
                directories.stream().flatMap(each -> each.volume().stream()).toList());
    }
}
