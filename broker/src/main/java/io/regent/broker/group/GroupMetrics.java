package io.regent.broker.group;

import com.yammer.metrics.core.MetricsRegistry;
import io.regent.kafka4.common.metrics.Metrics;
import io.regent.kafka4.coordinator.group.metrics.GroupCoordinatorMetrics;

/** Kafka's group metrics. The events of a partition call it for that partition. */
final class GroupMetrics extends GroupCoordinatorMetrics {
    GroupMetrics(MetricsRegistry registry) {
        super(registry, new Metrics());
    }
}
