package io.regent.broker.replica.history;

import io.regent.broker.api.records.ListOffsetsHandler;
import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.log.FakeScheduler;
import io.regent.broker.log.FakeTime;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestServer;
import io.regent.broker.network.TestServer;
import io.regent.broker.replica.CommitFlushes;
import io.regent.broker.replica.DelayedOperations;
import io.regent.broker.replica.PartitionContext;
import io.regent.broker.replica.PartitionRegistry;
import io.regent.broker.replica.ReplicaMetrics;
import io.regent.broker.replica.ReplicaSettings;
import io.regent.broker.replica.ReplicationThrottles;
import io.regent.broker.replica.TopicTraffic;
import io.regent.broker.replica.control.FakeController;
import io.regent.broker.replica.control.TestBroker;
import io.regent.broker.replica.serving.OffsetQueries;
import io.regent.common.MonotonicTime;
import io.regent.controller.status.UnreliablePeers;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.utils.Time;

/** The parts of a broker that hold nothing of a log. All replicas share them, because they are slow to create. */
final class SharedParts implements AutoCloseable {
    private final DelayedOperations operations = new DelayedOperations();
    private final TopicTraffic traffic = new TopicTraffic();
    private final ReplicaMetrics metrics = new ReplicaMetrics(new FakeScheduler(new FakeTime(0)));
    private final RequestServer server =
            new RequestServer(TestServer.config(Map.of("num.network.threads", "1", "num.io.threads", "1")));
    private volatile OffsetQueries leader;

    SharedParts() {
        server.bind();
        server.serve(ApiRouter.builder()
                .register(ApiKeys.API_VERSIONS, Rule.OPEN, SharedParts::versions)
                .register(ApiKeys.LIST_OFFSETS, Rule.OPEN, request -> new ListOffsetsHandler(leader).handle(request))
                .build());
    }

    private static void versions(Request request) {
        ApiVersionsResponseData data = new ApiVersionsResponseData();
        data.apiKeys().add(ApiKeys.LIST_OFFSETS.toApiVersion(false).orElseThrow());
        request.reply(new ApiVersionsResponse(data));
    }

    /** Serves ListOffsets from a leader's replica from now on, and returns the address. */
    Node serve(int id, PartitionRegistry partitions) {
        leader = new OffsetQueries(partitions);
        return new Node(id, "127.0.0.1", server.boundPort(TestBroker.LISTENER));
    }

    PartitionContext contextOf(int id, LogManager logs, Time time) {
        ReplicaSettings settings = TestBroker.settings(id, 0);
        return new PartitionContext(
                settings,
                new MonotonicTime(time),
                logs,
                logs.stalls(),
                new MetadataCache(),
                new FakeController(),
                () -> 1,
                (partition, leaderEpoch, isr) -> true,
                (partition, leaderEpoch, isr, minIsr) -> false,
                partition -> CompletableFuture.completedFuture(true),
                () -> UnreliablePeers.NONE,
                ConcurrentHashMap.newKeySet(),
                new CommitFlushes(),
                operations,
                metrics,
                traffic,
                new ReplicationThrottles(settings, new Metrics(time), time));
    }

    @Override
    public void close() throws Exception {
        server.close();
        operations.close();
        metrics.close();
        traffic.close();
    }
}
