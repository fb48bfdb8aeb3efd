package io.regent.admin.topics;

import com.google.common.collect.Maps;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClusterClient;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * While this value stays the same, an offset of a partition names the same record. After an unclean election, or in a
 * topic that was created again, it may name a newer one. Immutable.
 */
public record LogIdentity(Uuid topicId, int leaderEpoch) {

    public static Map<TopicPartition, LogIdentity> read(ClusterClient cluster, List<Selection> selections) {
        // The metadata that commands usually read has a version without topic ids.
        var topics = cluster.await(
                cluster.admin()
                        .describeTopics(
                                selections.stream().map(Selection::topic).toList())
                        .allTopicNames(),
                "describe the topics");
        return Maps.transformEntries(
                Selection.resolve(selections, cluster),
                (partition, state) ->
                        new LogIdentity(topics.get(partition.topic()).topicId(), state.leaderEpoch()));
    }

    /** @throws CommandFailure if one of the earlier logs may hold other records now */
    public static void requireSame(Map<TopicPartition, LogIdentity> earlier, Map<TopicPartition, LogIdentity> now) {
        earlier.forEach((partition, identity) -> {
            if (!identity.equals(now.get(partition))) {
                throw new CommandFailure(
                        partition + " had an election or was created again while its records were checked,"
                                + " so nothing was deleted; repeat the command");
            }
        });
    }
}
