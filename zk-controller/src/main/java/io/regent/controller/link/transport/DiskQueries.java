package io.regent.controller.link.transport;

import io.regent.metadata.BrokerDisks;
import io.regent.metadata.Endpoint;
import io.regent.metadata.PartitionId;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;

/**
 * Reads free space and the sizes of logs with DescribeLogDirs, over connections of its own, so that no control request
 * waits for a broker's disk. A connection stays open while queries keep coming. Any thread; the work is done on one
 * event loop.
 */
public final class DiskQueries {

    /**
     * How long an unused connection stays open. It exceeds the interval between a plan's queries, so that they share
     * one login.
     */
    private static final long IDLE_MS = 5_000;

    /** The lowest usable version of DescribeLogDirs, which Kafka supports from 1.0 on. */
    static final short LOWEST_VERSION = 0;

    private final BrokerTransport.EventLoop loop;
    private final Map<Endpoint, Link> links = new HashMap<>();

    public DiskQueries(BrokerTransport.EventLoop loop) {
        this.loop = loop;
    }

    /** @param partitions the partitions whose sizes are wanted; empty for all */
    public CompletableFuture<BrokerDisks> query(int brokerId, Endpoint at, Optional<List<PartitionId>> partitions) {
        return CompletableFuture.completedFuture(LogDirsFormat.request(partitions))
                .thenComposeAsync(request -> link(brokerId, at).query(request), loop);
    }

    private Link link(int brokerId, Endpoint at) {
        Link link = links.get(at);
        if (link == null) {
            link = new Link(at);
            links.put(at, link);
            try {
                link.connection = loop.connect(brokerId, at, link);
            } catch (RuntimeException e) {
                // A registration may hold an address that is not valid.
                link.closed(e.toString());
            }
        }
        return link;
    }

    private static BrokerDisks disks(DescribeLogDirsResponseData response) {
        LogDirsFormat.errorOf(response).maybeThrow();
        List<BrokerDisks.Volume> volumes = response.results().stream()
                .filter(directory -> directory.errorCode() == Errors.NONE.code() && directory.totalBytes() > 0)
                .map(directory -> new BrokerDisks.Volume(directory.totalBytes(), directory.usableBytes()))
                .toList();
        return new BrokerDisks(LogDirsFormat.sizes(response), volumes, LogDirsFormat.damaged(response));
    }

    private final class Link implements BrokerConnection.Listener {
        private final Endpoint at;
        private final CompletableFuture<Void> ready = new CompletableFuture<>();
        private BrokerConnection connection;
        private long queries;

        Link(Endpoint at) {
            this.at = at;
        }

        CompletableFuture<BrokerDisks> query(DescribeLogDirsRequestData request) {
            long number = ++queries;
            return ready.thenComposeAsync(
                            done -> connection.send(Body.of(
                                    request,
                                    connection
                                            .version(ApiKeys.DESCRIBE_LOG_DIRS, LOWEST_VERSION)
                                            .orElseThrow(() -> new UnsupportedOperationException(
                                                    "the broker does not offer DescribeLogDirs")))),
                            loop)
                    .thenApply(response ->
                            disks(response.as(DescribeLogDirsResponse.class).data()))
                    .whenComplete((disks, failure) -> loop.schedule(IDLE_MS, () -> closeIfLast(number)));
        }

        private void closeIfLast(long number) {
            if (number == queries && links.remove(at, this)) {
                connection.close();
            }
        }

        @Override
        public void ready() {
            ready.complete(null);
        }

        @Override
        public void closed(String reason) {
            links.remove(at, this);
            ready.completeExceptionally(new IOException(reason));
        }
    }
}
