package io.regent.broker.api.topic;

import io.regent.broker.api.controller.LocalController;
import io.regent.controller.core.event.ControllerRequests.CreateTopics;
import io.regent.controller.core.event.ControllerRequests.NewTopic;
import io.regent.controller.core.event.ControllerResponse.CreatedTopic;
import io.regent.controller.core.event.ControllerResponse.TopicsCreated;
import io.regent.controller.core.event.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.ExponentialBackoff;

/**
 * Creates topics, and repeats the request for those whose names a deletion is about to free. A deletion is acknowledged
 * before its replicas have confirmed it, and a client cannot see when they have.
 *
 * <p>Any thread; no call waits.
 *
 * @param deadlineNs by {@link System#nanoTime}; a refusal after it is final
 */
record CreationAfterDeletion(LocalController controller, long deadlineNs) {
    /** A small topic is deleted within milliseconds. */
    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(5, 2, 200, 0);

    /** One result for each topic, in the order of the request. */
    CompletableFuture<TopicsCreated> create(CreateTopics request) {
        CompletableFuture<TopicsCreated> result = new CompletableFuture<>();
        attempt(request, List.of(), 0, result);
        return result;
    }

    private void attempt(
            CreateTopics request, List<CreatedTopic> earlier, int attempts, CompletableFuture<TopicsCreated> result) {
        controller
                .request(request, TopicsCreated.class)
                .thenAccept(response -> {
                    List<CreatedTopic> all = attempts == 0 ? response.topics() : updated(earlier, response.topics());
                    List<NewTopic> pending = pending(request, response);
                    long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
                    if (pending.isEmpty() || leftMs <= 0) {
                        result.complete(new TopicsCreated(all));
                        return;
                    }
                    CompletableFuture.delayedExecutor(
                                    Math.min(BACKOFF.backoff(attempts), leftMs), TimeUnit.MILLISECONDS)
                            .execute(() -> attempt(
                                    new CreateTopics(pending, request.validateOnly()), all, attempts + 1, result));
                })
                .exceptionally(failure -> {
                    result.completeExceptionally(failure);
                    return null;
                });
    }

    private static List<NewTopic> pending(CreateTopics request, TopicsCreated response) {
        Set<String> names = response.topics().stream()
                .filter(topic -> topic.outcome().error() == ErrorCode.TOPIC_DELETION_PENDING)
                .map(CreatedTopic::name)
                .collect(Collectors.toSet());
        return request.topics().stream()
                .filter(topic -> names.contains(topic.name()))
                .toList();
    }

    private static List<CreatedTopic> updated(List<CreatedTopic> earlier, List<CreatedTopic> later) {
        Map<String, CreatedTopic> byName = later.stream().collect(Collectors.toMap(CreatedTopic::name, topic -> topic));
        return earlier.stream()
                .map(topic -> byName.getOrDefault(topic.name(), topic))
                .toList();
    }
}
