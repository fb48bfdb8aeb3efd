package io.regent.broker.api.topic;

import io.regent.broker.protocol.KeyedLists;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopicCollection;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreateTopicsRequest;

/**
 * Copies requests with only some of their topics. Kafka's methods to copy and remove take quadratic time: see
 * {@link KeyedLists}. Pure functions.
 */
final class RequestParts {

    private RequestParts() {}

    static CreateTopicsRequest of(CreateTopicsRequest whole, Predicate<String> isKept) {
        List<CreatableTopic> kept = whole.data().topics().stream()
                .filter(topic -> isKept.test(topic.name()))
                .map(topic -> new CreatableTopic()
                        .setName(topic.name())
                        .setNumPartitions(topic.numPartitions())
                        .setReplicationFactor(topic.replicationFactor())
                        .setAssignments(topic.assignments())
                        .setConfigs(topic.configs()))
                .toList();
        CreateTopicsRequestData part = new CreateTopicsRequestData()
                .setTopics(KeyedLists.of(CreatableTopicCollection::new, kept))
                .setTimeoutMs(whole.data().timeoutMs())
                .setValidateOnly(whole.data().validateOnly());
        return new CreateTopicsRequest(part, whole.version());
    }

    static CreatePartitionsRequest of(CreatePartitionsRequest whole, Predicate<String> isKept) {
        List<CreatePartitionsTopic> kept = whole.data().topics().stream()
                .filter(topic -> isKept.test(topic.name()))
                .map(CreatePartitionsTopic::duplicate)
                .toList();
        CreatePartitionsRequestData part = new CreatePartitionsRequestData()
                .setTopics(KeyedLists.of(CreatePartitionsTopicCollection::new, kept))
                .setTimeoutMs(whole.data().timeoutMs())
                .setValidateOnly(whole.data().validateOnly());
        return new CreatePartitionsRequest.Builder(part).build(whole.version());
    }
}
