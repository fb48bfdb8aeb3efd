package io.regent.broker.cluster.feature;

import io.regent.broker.cluster.insight.BrokerAccess;
import io.regent.metadata.Feature;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.apache.kafka.common.ConsumerGroupState;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the brokers which groups use a feature, so that a refusal to disable it usually comes before anything has
 * changed. The result may be incomplete, for example for lack of rights. The brokers' reports reveal the missing groups
 * later. Thread-safe.
 *
 * @param executor runs the blocking requests
 */
public record GroupsWithMembers(BrokerAccess brokers, Executor executor) {
    private static final Logger LOG = LoggerFactory.getLogger(GroupsWithMembers.class);

    CompletableFuture<Map<Feature, List<String>>> of(List<Feature> features) {
        return features.isEmpty()
                ? CompletableFuture.completedFuture(Map.of())
                : brokers.registered().thenApplyAsync(registered -> list(registered.brokers(), features), executor);
    }

    private Map<Feature, List<String>> list(List<Node> nodes, List<Feature> features) {
        var request = new ListGroupsRequest.Builder(new ListGroupsRequestData()
                .setTypesFilter(features.stream().map(Feature::groupType).toList()));
        List<ListGroupsResponseData.ListedGroup> groups = new ArrayList<>();
        try (BrokerAccess.Client client = brokers.newClient()) {
            for (Node node : nodes) {
                try {
                    groups.addAll(((ListGroupsResponse) client.send(node, request))
                            .data()
                            .groups());
                } catch (IOException | KafkaException e) {
                    LOG.debug("Cannot list the groups of broker {}", node.id(), e);
                }
            }
        }
        groups.removeIf(group -> group.groupState().equals(ConsumerGroupState.EMPTY.toString()));
        return features.stream()
                .collect(Collectors.toMap(
                        feature -> feature,
                        feature -> groups.stream()
                                .filter(group -> group.groupType().equals(feature.groupType()))
                                .map(ListGroupsResponseData.ListedGroup::groupId)
                                .toList()));
    }
}
