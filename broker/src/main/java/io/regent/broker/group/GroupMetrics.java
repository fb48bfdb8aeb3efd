package io.regent.broker.group;

import com.yammer.metrics.core.MetricsRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.coordinator.group.classic.ClassicGroupState;
import org.apache.kafka.coordinator.group.metrics.CoordinatorMetricsShard;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetricsShard;

/**
 * Kafka's group metrics, corrected after a load, which would otherwise count each group in the state of its first
 * record. The events of a partition call it for that partition.
 */
final class GroupMetrics extends GroupCoordinatorMetrics {
    private final Map<TopicPartition, GroupCoordinatorMetricsShard> justLoaded = new ConcurrentHashMap<>();

    GroupMetrics(MetricsRegistry registry, Metrics metrics) {
        super(registry, metrics);
    }

    @Override
    public void activateMetricsShard(CoordinatorMetricsShard shard) {
        super.activateMetricsShard(shard);
        justLoaded.put(shard.topicPartition(), (GroupCoordinatorMetricsShard) shard);
    }

    /** To be called once after each load. */
    void recount(TopicPartition partition, List<ListedGroup> groups) {
        GroupCoordinatorMetricsShard counts = justLoaded.remove(partition);
        for (ClassicGroupState state : ClassicGroupState.values()) {
            long actual = groups.stream()
                    .filter(group -> group.groupState().equals(state.toString()))
                    .count();
            while (counts.numClassicGroups(state) < actual) {
                counts.incrementNumClassicGroups(state);
            }
            while (counts.numClassicGroups(state) > actual) {
                counts.decrementNumClassicGroups(state);
            }
        }
    }
}
