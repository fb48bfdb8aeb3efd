/**
 * This package publishes the metrics of groups and of their coordinator under Kafka's names.
 *
 * <p>Begin with {@code GroupMetrics} and {@code RuntimeMetrics}.
 */
package io.regent.broker.group.metrics;
