package io.regent.admin.health;

import io.regent.broker.cluster.feed.TopicSettingsSnapshot;
import java.util.Map;
import java.util.Set;

/**
 * What the condition of a partition depends on, besides the controller's announcements. Immutable.
 *
 * @param withUncappedMinIsr the brokers that require {@code min.insync.replicas} even of a partition with fewer
 *     replicas
 * @param defaultMinIsr by broker, where it is known; the others are assumed to have that of this node
 * @param listed the added replicas in the controller's list of reassignments
 */
public record HealthCriteria(
        TopicSettingsSnapshot settings,
        Set<Integer> withUncappedMinIsr,
        Map<Integer, Integer> defaultMinIsr,
        AddedReplicas listed) {}
