package io.regent.broker.group.port;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.resource.ResourceType;

/** The sender of a {@code Kafka4Request}: what it may see, and what the broker does on its behalf. */
public interface GroupClient {
    RequestContext context();

    /** Decides for all of these names at once whether the sender has DESCRIBE on them. */
    Predicate<String> mayDescribe(ResourceType type, Collection<String> names);

    /** The operations that the sender may perform on a group, as the bit field of responses. */
    int operationsOn(String groupId);

    /**
     * Starts to create the internal topics of a streams group, and does not wait for the controller.
     *
     * @param retryMs how long a failure is reported before the topic is tried again
     * @return a sentence that says why some topics are not being created
     */
    CompletableFuture<Optional<String>> createTopics(List<CreatableTopic> topics, long retryMs);
}
