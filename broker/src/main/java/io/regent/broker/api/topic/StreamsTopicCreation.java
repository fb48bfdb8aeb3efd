package io.regent.broker.api.topic;

import com.google.common.base.Ascii;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateTopicsRequest;

/**
 * Creates the repartition and changelog topics of streams groups. Each heartbeat asks for those that are still missing,
 * so nothing waits for the controller, and a failure is kept for a while for the following heartbeats to report.
 *
 * <p>Any thread may call it; no call blocks. The controller checks configurations and policies as for any CreateTopics
 * request.
 */
public final class StreamsTopicCreation {
    /**
     * The broker's own requests share the queue to the controller. A group beyond this limit asks again with its next
     * heartbeat.
     */
    static final int MAX_REQUESTS = 100;

    /**
     * The most topics of a request, and keys of a topic. The controller accepts such lists whatever their names. A
     * longer one could close the connection, and its retries would hold up the broker's own requests.
     */
    static final int MAX_LIST_LENGTH = 200;

    /** Further failures are not kept, so their topics are tried again at once. */
    private static final int MAX_FAILURES = 10_000;

    /** A reason may quote a value of any length. */
    private static final int MAX_REASON_LENGTH = 500;

    private static final int MAX_REPORTED = 3;

    private final AutoTopicCreation.Forwarder controller;
    private final AtomicInteger requests = new AtomicInteger();
    private final Set<String> inProgress = ConcurrentHashMap.newKeySet();
    private final Map<String, String> failures = new ConcurrentHashMap<>();

    public StreamsTopicCreation(AutoTopicCreation.Forwarder controller) {
        this.controller = controller;
    }

    /**
     * Requests those of the topics that are not in progress and have not just failed.
     *
     * @param quota whether the client may create a topic with this many partitions
     * @param afterBackoff runs a task when a topic that has failed may be tried again
     * @return a sentence about the recent failures of these topics
     */
    public Optional<String> create(List<CreatableTopic> topics, IntPredicate quota, Executor afterBackoff) {
        List<CreatableTopic> wanted = topics.stream()
                .filter(topic -> !failures.containsKey(topic.name()) && !inProgress.contains(topic.name()))
                .limit(MAX_LIST_LENGTH)
                .toList();
        if (!wanted.isEmpty() && requests.get() < MAX_REQUESTS) {
            CreateTopicsRequestData request = admitted(wanted, quota, afterBackoff);
            if (!request.topics().isEmpty()) {
                send(request, afterBackoff);
            }
        }
        return report(topics);
    }

    private CreateTopicsRequestData admitted(List<CreatableTopic> topics, IntPredicate quota, Executor afterBackoff) {
        CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(0);
        for (CreatableTopic topic : topics) {
            if (topic.configs().size() > MAX_LIST_LENGTH) {
                failed(topic.name(), "It has more than " + MAX_LIST_LENGTH + " configuration keys.", afterBackoff);
            } else if (!quota.test(Math.max(0, topic.numPartitions()))) {
                failed(topic.name(), Errors.THROTTLING_QUOTA_EXCEEDED.message(), afterBackoff);
            } else {
                request.topics().add(topic.duplicate());
            }
        }
        return request;
    }

    /** Two simultaneous heartbeats may both request a topic. The second then finds that it exists. */
    private void send(CreateTopicsRequestData request, Executor afterBackoff) {
        List<String> names = request.topics().stream().map(CreatableTopic::name).toList();
        inProgress.addAll(names);
        requests.incrementAndGet();
        var _ = controller
                .createTopics(new CreateTopicsRequest.Builder(request))
                .whenComplete((response, failure) -> {
                    if (failure == null) {
                        response.data()
                                .topics()
                                .forEach(result -> reasonOf(result)
                                        .ifPresent(reason -> failed(result.name(), reason, afterBackoff)));
                    } else {
                        names.forEach(name ->
                                failed(name, ApiError.fromThrowable(failure).messageWithFallback(), afterBackoff));
                    }
                    names.forEach(inProgress::remove);
                    requests.decrementAndGet();
                });
    }

    private static Optional<String> reasonOf(CreatableTopicResult result) {
        return switch (Errors.forCode(result.errorCode())) {
            // With a timeout of 0, REQUEST_TIMED_OUT means that the topic exists and has no leaders yet.
            case NONE, REQUEST_TIMED_OUT, TOPIC_ALREADY_EXISTS -> Optional.empty();
            case TOPIC_AUTHORIZATION_FAILED -> Optional.of("The brokers' own principal needs CREATE on the cluster.");
            default -> Optional.of(new ApiError(result.errorCode(), result.errorMessage()).messageWithFallback());
        };
    }

    private void failed(String topic, String reason, Executor afterBackoff) {
        if (failures.size() < MAX_FAILURES
                && failures.putIfAbsent(topic, Ascii.truncate(reason, MAX_REASON_LENGTH, "...")) == null) {
            afterBackoff.execute(() -> failures.remove(topic));
        }
    }

    private Optional<String> report(List<CreatableTopic> topics) {
        List<String> failed = topics.stream()
                .map(CreatableTopic::name)
                .flatMap(name -> Stream.ofNullable(failures.get(name)).map(reason -> name + " (" + reason + ")"))
                .toList();
        if (failed.isEmpty()) {
            return Optional.empty();
        }
        String end = failed.size() > MAX_REPORTED ? " and " + (failed.size() - MAX_REPORTED) + " more." : ".";
        return Optional.of(
                failed.stream().limit(MAX_REPORTED).collect(Collectors.joining(", ", "Creation failed: ", end)));
    }
}
