package io.regent.testkit.internal.brokers;

import io.regent.testkit.internal.TopicPlan;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;

/** Creates the topics of a cluster's plan, as a client. */
final class FirstTopics {
    private FirstTopics() {}

    /**
     * Returns the new partitions, when the controller has responded: it waits until each has a leader. A topic that
     * exists, as it may in a given ZooKeeper, stays as it is.
     *
     * @throws IllegalArgumentException if the brokers refuse a topic
     */
    static List<TopicPartition> create(Map<String, TopicPlan> topics, Map<String, Object> clientSettings) {
        try (Admin admin = Admin.create(clientSettings)) {
            CreateTopicsResult created = admin.createTopics(topics.entrySet().stream()
                    .map(topic -> newTopic(topic.getKey(), topic.getValue()))
                    .toList());
            return topics.keySet().stream()
                    .sorted()
                    .flatMap(name -> IntStream.range(0, newPartitions(name, created))
                            .mapToObj(number -> new TopicPartition(name, number)))
                    .toList();
        }
    }

    private static NewTopic newTopic(String name, TopicPlan plan) {
        return new NewTopic(name, plan.partitions(), plan.replicationFactor()).configs(plan.settings());
    }

    private static int newPartitions(String name, CreateTopicsResult created) {
        try {
            return created.numPartitions(name)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException e) {
            Throwable cause = e.getCause();
            if (cause instanceof TopicExistsException) {
                return 0;
            }
            String message = "topic " + name + " cannot be created: " + cause.getMessage();
            throw cause instanceof ApiException && !(cause instanceof RetriableException)
                    ? new IllegalArgumentException(message, cause)
                    : new IllegalStateException(message, cause);
        }
    }
}
