/**
 * This package registers metrics, and limits how often a warning is logged.
 *
 * <p>Begin with {@code MetricGroup}.
 */
package io.regent.broker.metrics;
