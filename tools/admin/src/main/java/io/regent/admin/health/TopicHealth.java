package io.regent.admin.health;

import com.google.common.collect.Comparators;
import io.regent.broker.metadata.TopicMetadata;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * The conditions of a topic's partitions, counted as in an {@link Overview}. Immutable.
 *
 * @param condition that of its worst partition
 */
public record TopicHealth(
        TopicMetadata topic,
        Condition condition,
        int leaderless,
        OptionalLong belowMinIsr,
        int underReplicated,
        int copying) {

    /** The topics of users first, and among them the worst first, then by name. */
    public static List<TopicHealth> matching(Overview overview, String filter, boolean troubledOnly) {
        Map<String, List<Overview.Row>> troubled =
                overview.troubled().stream().collect(Collectors.groupingBy(Overview.Row::topic));
        return overview.topics().stream()
                .filter(topic -> topic.name().contains(filter) && (!troubledOnly || troubled.containsKey(topic.name())))
                .map(topic -> of(overview, topic, troubled.getOrDefault(topic.name(), List.of())))
                .sorted(Comparator.comparing((TopicHealth each) -> each.topic.isInternal())
                        .thenComparing(TopicHealth::condition))
                .toList();
    }

    /** @param rows at least its unhealthy partitions */
    public static TopicHealth of(Overview overview, TopicMetadata topic, List<Overview.Row> rows) {
        Condition worst = Condition.IN_SYNC;
        int leaderless = 0;
        int belowMinIsr = 0;
        int underReplicated = 0;
        int copying = 0;
        for (Overview.Row row : rows) {
            worst = Comparators.min(worst, row.condition());
            switch (row.condition()) {
                case LEADERLESS -> leaderless++;
                case BELOW_MIN_ISR -> belowMinIsr++;
                case UNDER_REPLICATED -> underReplicated++;
                case COPYING -> copying++;
                case IN_SYNC -> {}
            }
        }
        return new TopicHealth(
                topic,
                worst,
                leaderless,
                overview.uncertainTopics().contains(topic.name()) ? OptionalLong.empty() : OptionalLong.of(belowMinIsr),
                belowMinIsr + underReplicated + copying,
                copying);
    }
}
