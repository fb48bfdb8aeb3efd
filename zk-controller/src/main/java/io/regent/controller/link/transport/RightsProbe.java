package io.regent.controller.link.transport;

import com.google.common.collect.Lists;
import io.regent.controller.port.Right;
import io.regent.metadata.Endpoint;
import io.regent.metadata.LogEnd;
import io.regent.metadata.PartitionId;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;

/**
 * Finds out which of the controller's queries about logs and disks a broker would deny, over a connection of its own.
 * It makes the same requests, but about a partition that no topic has: a broker checks the right first, and then reads
 * nothing. Confined to its event loop.
 */
public final class RightsProbe implements BrokerConnection.Listener {

    /** Keeps a request from holding up the broker for long. */
    private static final int MAX_TOPICS = 2_000;

    private static final int NO_PARTITION = Integer.MAX_VALUE;

    private final List<String> topics;
    private final Map<Right, SortedSet<String>> denied = new EnumMap<>(Right.class);
    private final CompletableFuture<Map<Right, SortedSet<String>>> result = new CompletableFuture<>();
    private BrokerConnection connection;

    private RightsProbe(List<String> topics) {
        this.topics = topics;
    }

    /**
     * Any thread.
     *
     * @return the rights that are denied, each with the topics concerned, if any; fails if the broker cannot be asked
     */
    public static CompletableFuture<Map<Right, SortedSet<String>>> run(
            BrokerTransport.EventLoop loop, int brokerId, Endpoint at, List<String> topics) {
        RightsProbe probe = new RightsProbe(topics);
        return CompletableFuture.runAsync(() -> probe.connection = loop.connect(brokerId, at, probe), loop)
                .thenCompose(connecting -> probe.result);
    }

    @Override
    public void ready() {
        CompletableFuture<Void> done =
                CompletableFuture.<Void>completedFuture(null).thenCompose(start -> probeDisks());
        for (List<String> some : Lists.partition(topics, MAX_TOPICS)) {
            List<PartitionId> partitions = some.stream()
                    .map(topic -> new PartitionId(topic, NO_PARTITION))
                    .toList();
            done = done.thenCompose(before -> probeOffsets(partitions)).thenCompose(before -> probeFetch(partitions));
        }
        var _ = done.whenComplete((all, failure) -> {
            if (failure == null) {
                result.complete(denied);
            } else {
                result.completeExceptionally(failure);
            }
            connection.close();
        });
    }

    @Override
    public void closed(String reason) {
        result.completeExceptionally(new IOException(reason));
    }

    private CompletableFuture<Void> probeDisks() {
        short version = connection
                .version(ApiKeys.DESCRIBE_LOG_DIRS, DiskQueries.LOWEST_VERSION)
                .orElseThrow(() -> new UnsupportedOperationException("the broker does not offer DescribeLogDirs"));
        return connection
                .send(Body.of(new DescribeLogDirsRequestData(), version))
                .thenAccept(response -> {
                    if (LogDirsFormat.errorOf(
                                    response.as(DescribeLogDirsResponse.class).data())
                            == Errors.CLUSTER_AUTHORIZATION_FAILED) {
                        denied.put(Right.DESCRIBE_CLUSTER, new TreeSet<>());
                    }
                });
    }

    private CompletableFuture<Void> probeOffsets(List<PartitionId> partitions) {
        return LogRequests.endOffsets(connection, partitions)
                .thenAccept(ends -> ends.forEach((partition, end) -> {
                    if (end.equals(LogEnd.DENIED)) {
                        deny(Right.DESCRIBE_TOPICS, partition);
                    }
                }));
    }

    private CompletableFuture<Void> probeFetch(List<PartitionId> partitions) {
        return LogRequests.fetch(
                        connection,
                        new FetchRequestData(),
                        LastBatchReader.FETCH_VERSION,
                        partitions,
                        partition -> new FetchPartition())
                .thenAccept(results -> results.forEach((partition, found) -> {
                    if (found.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code()) {
                        deny(Right.READ_TOPICS, partition);
                    }
                }));
    }

    private void deny(Right right, PartitionId partition) {
        denied.computeIfAbsent(right, same -> new TreeSet<>()).add(partition.topic());
    }
}
