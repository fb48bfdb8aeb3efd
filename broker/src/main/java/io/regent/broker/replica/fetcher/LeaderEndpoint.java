package io.regent.broker.replica.fetcher;

import io.regent.broker.client.BlockingSender;
import io.regent.broker.client.SpareSenders;
import io.regent.broker.replica.PartitionContext;
import io.regent.broker.replica.ReplicaSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.utils.LogContext;

/**
 * Sends a follower's requests to one leading broker, over one connection and one fetch session (KIP-227). One thread
 * owns it; any thread may {@link #wakeup} it.
 */
final class LeaderEndpoint implements AutoCloseable {
    /** The newest Fetch version that names topics instead of giving their ids. */
    private static final short LAST_VERSION_WITH_NAMES = 12;

    /**
     * The newest of Kafka 3.0, and the first in which a leader reports diverging epochs (KIP-595), by which followers
     * truncate.
     */
    private static final short OLDEST_VERSION = 12;

    private final Node node;
    private final SpareSenders spares;
    private final PartitionContext context;
    private final FetchSessionHandler session;

    /** Volatile for {@link #wakeup}. */
    private volatile BlockingSender sender;

    LeaderEndpoint(Node node, BlockingSender sender, SpareSenders spares, PartitionContext context) {
        this.spares = spares;
        this.node = node;
        this.sender = sender;
        this.context = context;
        this.session = new FetchSessionHandler(new LogContext("[from broker " + node.id() + "] "), node.id());
    }

    Node node() {
        return node;
    }

    private BlockingSender connected() {
        BlockingSender best = spares.replaceIfDisconnected(sender, node);
        sender = best;
        return best;
    }

    void wakeup() {
        sender.wakeup();
    }

    /**
     * Fetches records. Without any, the leader waits for replica.fetch.wait.max.ms before it responds.
     *
     * @param waitMs how long the leader waits, if that is shorter; at least 1
     * @param remainingMs the remaining wait for the response, from the time when the fetch was sent; see {@link
     *     BlockingSender.Interruption}
     * @return the partitions in the leader's response
     * @throws IOException when there is no response, or no usable one
     */
    Map<TopicPartition, FetchResponseData.PartitionData> fetch(
            Map<TopicPartition, FetchState> wanted, long waitMs, LongUnaryOperator remainingMs) throws IOException {
        FetchSessionHandler.FetchRequestData data = sessionRequest(wanted);
        long sentMs = context.time().milliseconds();
        ClientResponse result;
        try {
            result = connected().send(node, request(data, waitMs), () -> remainingMs.applyAsLong(sentMs));
        } catch (IOException | RuntimeException | Error e) {
            // The leader may have seen the request or not, so the next one opens a new session.
            session.handleError(new DisconnectException(e.toString()));
            throw e;
        }
        FetchResponse response = (FetchResponse) result.responseBody();
        short version = result.requestHeader().apiVersion();
        if (!session.handleResponse(response, version)) {
            // When the leader has dropped the session, the next fetch opens a new one at once.
            boolean sessionLost = response.error() == Errors.FETCH_SESSION_ID_NOT_FOUND
                    || response.error() == Errors.INVALID_FETCH_SESSION_EPOCH;
            if (!sessionLost) {
                throw new IOException("Broker " + node.id() + " rejected the fetch: " + response.error());
            }
            return Map.of();
        }
        return response.responseData(session.sessionTopicNames(), version);
    }

    private FetchSessionHandler.FetchRequestData sessionRequest(Map<TopicPartition, FetchState> wanted) {
        FetchSessionHandler.Builder builder = session.newBuilder(wanted.size(), false);
        int maxBytes = context.settings().fetchers().maxBytes();
        wanted.forEach((partition, state) -> builder.add(
                partition,
                new FetchRequest.PartitionData(
                        state.topicId().orElse(Uuid.ZERO_UUID),
                        state.offset(),
                        context.logs()
                                .getLog(partition)
                                .map(log -> log.logStartOffset())
                                .orElse(FetchRequest.INVALID_LOG_START_OFFSET),
                        maxBytes,
                        Optional.of(state.leaderEpoch()),
                        state.lastFetchedEpoch())));
        return builder.build();
    }

    private FetchRequest.Builder request(FetchSessionHandler.FetchRequestData data, long waitMs) {
        ReplicaSettings.FetcherSettings settings = context.settings().fetchers();
        short newest = data.canUseTopicIds() ? ApiKeys.FETCH.latestVersion() : LAST_VERSION_WITH_NAMES;
        return new FetchRequest.Builder(
                        OLDEST_VERSION,
                        newest,
                        context.brokerId(),
                        context.brokerEpoch().getAsLong(),
                        (int) Math.min(waitMs, settings.waitMaxMs()),
                        settings.minBytes(),
                        data.toSend())
                .setMaxBytes(settings.responseMaxBytes())
                .removed(data.toForget())
                .replaced(data.toReplace())
                .metadata(data.metadata());
    }

    /**
     * Where the leader's log starts or ends.
     *
     * @param timestamp {@link ListOffsetsRequest#EARLIEST_TIMESTAMP} or {@link ListOffsetsRequest#LATEST_TIMESTAMP}
     * @throws IOException when there is no response
     * @throws org.apache.kafka.common.errors.ApiException for the leader's error code
     */
    long listOffset(TopicPartition partition, int leaderEpoch, long timestamp) throws IOException {
        ListOffsetsPartition query = new ListOffsetsPartition()
                .setPartitionIndex(partition.partition())
                .setCurrentLeaderEpoch(leaderEpoch)
                .setTimestamp(timestamp);
        ListOffsetsRequest.Builder request = ListOffsetsRequest.Builder.forReplica(
                        ApiKeys.LIST_OFFSETS.latestVersion(), context.brokerId())
                .setTargetTimes(List.of(
                        new ListOffsetsTopic().setName(partition.topic()).setPartitions(List.of(query))));
        ListOffsetsResponse response = (ListOffsetsResponse) connected()
                .send(node, request, BlockingSender.Interruption.NONE)
                .responseBody();
        ListOffsetsPartitionResponse result = response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .findFirst()
                .orElseThrow(() -> new IOException(
                        "Broker " + node.id() + " omitted " + partition + " from its ListOffsets response"));
        Errors.forCode(result.errorCode()).maybeThrow();
        return result.offset();
    }

    @Override
    public void close() {
        sender.close();
    }
}
