package io.regent.broker.api.topic;

import io.regent.metadata.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.apache.kafka.common.requests.ElectLeadersResponse;

/**
 * Has the next controller finish a preferred election whose steps were interrupted by the end of this node's term.
 *
 * <p>A first request names one partition and has a timeout of 0. It only shows that this node reaches a controller, so
 * that the client can soon try elsewhere if it does not. The second carries the client's remaining time, by which the
 * controller paces its steps. Thread-safe; no call blocks.
 *
 * @param channel sends a request to the active controller, with a timeout in milliseconds. It must carry only
 *     elections, since the controller holds them
 */
public record ElectionForwarder(
        BiFunction<ElectLeadersRequest.Builder, Long, CompletableFuture<ElectLeadersResponse>> channel) {
    /** The time for a new controller to take over and respond. */
    private static final long TAKEOVER_MS = 5_000;

    /**
     * Returns the response for the client, or empty if no controller accepts the request from this node.
     *
     * @param needed the partitions that lacked their preferred leader when the client's request arrived
     */
    CompletableFuture<Optional<ElectLeadersResponse>> elect(
            Set<PartitionId> partitions, Set<PartitionId> needed, long timeoutMs) {
        List<TopicPartition> named = partitions.stream()
                .map(id -> new TopicPartition(id.topic(), id.partition()))
                .toList();
        long sinceNanos = System.nanoTime();
        return send(named.stream().limit(1).toList(), 0)
                // The channel notices no timeout while a request is queued behind another election.
                .orTimeout(TAKEOVER_MS, TimeUnit.MILLISECONDS)
                .thenCompose(reached ->
                        send(named, timeoutMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos)))
                .handle((response, failure) ->
                        failure == null && response.data().errorCode() == Errors.NONE.code()
                                ? Optional.of(withEarlierSteps(response, needed))
                                : Optional.empty());
    }

    private CompletableFuture<ElectLeadersResponse> send(List<TopicPartition> partitions, long leftMs) {
        int timeoutMs = Math.clamp(leftMs, 0, Integer.MAX_VALUE);
        return channel.apply(
                new ElectLeadersRequest.Builder(ElectionType.PREFERRED, partitions, timeoutMs),
                timeoutMs + TAKEOVER_MS);
    }

    /** Reports the leaders that have moved before the last request as elected. */
    private static ElectLeadersResponse withEarlierSteps(ElectLeadersResponse response, Set<PartitionId> needed) {
        for (var topic : response.data().replicaElectionResults()) {
            for (var result : topic.partitionResult()) {
                if (result.errorCode() == Errors.ELECTION_NOT_NEEDED.code()
                        && needed.contains(new PartitionId(topic.topic(), result.partitionId()))) {
                    result.setErrorCode(Errors.NONE.code()).setErrorMessage(null);
                }
            }
        }
        return response;
    }
}
