package io.regent.view.cluster;

import io.regent.broker.cluster.TopicSettings;
import java.util.Set;

/**
 * What the condition of a partition depends on, besides the controller's announcements. Immutable.
 *
 * @param withUncappedMinIsr the brokers that require {@code min.insync.replicas} even of a partition with fewer replicas
 * @param listed the added replicas in the controller's list of reassignments
 */
record HealthCriteria(TopicSettings settings, Set<Integer> withUncappedMinIsr, AddedReplicas listed) {}
