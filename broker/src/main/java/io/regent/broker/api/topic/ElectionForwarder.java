package io.regent.broker.api.topic;

import io.regent.metadata.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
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
 * <p>It polls with a timeout of 0, after which an election continues, because a held request would block the broker's
 * channel to the controller. Thread-safe; no call blocks.
 *
 * @param channel sends a request to the active controller, with a timeout in milliseconds
 */
public record ElectionForwarder(
        BiFunction<ElectLeadersRequest.Builder, Long, CompletableFuture<ElectLeadersResponse>> channel) {
    /** The time for a new controller to take over and respond. */
    private static final long TAKEOVER_MS = 5_000;

    private static final long POLL_MS = 500;
    private static final Executor NEXT_POLL = CompletableFuture.delayedExecutor(POLL_MS, TimeUnit.MILLISECONDS);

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
        long lastPollNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs - 2 * POLL_MS);
        return poll(new ElectLeadersRequest.Builder(ElectionType.PREFERRED, named, 0), lastPollNanos)
                .handle((response, failure) ->
                        failure == null && response.data().errorCode() == Errors.NONE.code()
                                ? Optional.of(withEarlierSteps(response, needed))
                                : Optional.empty());
    }

    private CompletableFuture<ElectLeadersResponse> poll(ElectLeadersRequest.Builder request, long lastPollNanos) {
        return channel.apply(request, TAKEOVER_MS).thenCompose(response -> {
            CompletableFuture<ElectLeadersResponse> latest = CompletableFuture.completedFuture(response);
            return response.errorCounts().containsKey(Errors.REQUEST_TIMED_OUT) && System.nanoTime() - lastPollNanos < 0
                    ? latest.thenComposeAsync(unfinished -> poll(request, lastPollNanos), NEXT_POLL)
                    : latest;
        });
    }

    /** Reports the leaders that have moved before the last poll as elected. */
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
