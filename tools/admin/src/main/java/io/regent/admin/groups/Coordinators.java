package io.regent.admin.groups;

import com.google.common.collect.Iterables;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClusterClient;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;
import org.apache.kafka.common.requests.MetadataResponse.TopicMetadata;
import org.apache.kafka.common.utils.Utils;

/** Makes sure that the brokers' lists can be believed if they lack a group. Stateless. */
final class Coordinators {
    private Coordinators() {}

    /**
     * Returns once each of the groups would be listed if it existed. No broker lists a group that the user may not
     * describe, or whose coordinator is down.
     *
     * @throws CommandFailure if it stays unknown whether one of them exists
     */
    static void requireAnswering(ClusterClient cluster, List<String> groups) {
        var request = new DescribeGroupsRequest.Builder(new DescribeGroupsRequestData().setGroups(groups));
        var responses = cluster.askAll(
                broker -> broker.send(request, DescribeGroupsResponse.class)
                        .data()
                        .groups(),
                "describe the groups");
        Set<String> unanswered = new TreeSet<>(groups);
        for (var group : Iterables.concat(responses.values())) {
            Errors error = Errors.forCode(group.errorCode());
            if (error == Errors.GROUP_AUTHORIZATION_FAILED) {
                throw cluster.failure("describe group " + group.groupId(), error.exception());
            }
            if (error == Errors.NONE || error == Errors.GROUP_ID_NOT_FOUND) {
                unanswered.remove(group.groupId());
            }
        }
        unanswered.forEach(group -> await(cluster, group));
    }

    private static void await(ClusterClient cluster, String group) {
        TopicMetadata offsets = Iterables.getOnlyElement(
                cluster.metadata(List.of(Topic.GROUP_METADATA_TOPIC_NAME)).topicMetadata());
        if (offsets.error() == Errors.UNKNOWN_TOPIC_OR_PARTITION) {
            // The cluster has never had a group, and the search for a coordinator would create the topic.
            return;
        }
        String action = "tell whether group " + group + " exists";
        for (PartitionMetadata partition : offsets.partitionMetadata()) {
            if (partition.leaderId.isEmpty()
                    && partition.partition()
                            == Utils.abs(group.hashCode())
                                    % offsets.partitionMetadata().size()) {
                throw new CommandFailure("cannot " + action + ": " + partition.topicPartition
                        + ", which would store it, has no leader; see: "
                        + cluster.destination().suggest("health"));
            }
        }
        // The coordinator is loading or moving, or the topic is hidden from this user. The client waits for it.
        cluster.await(cluster.admin().listConsumerGroupOffsets(group).all(), action);
    }
}
