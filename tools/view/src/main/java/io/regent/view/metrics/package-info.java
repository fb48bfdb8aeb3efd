/**
 * This package writes a broker's metrics in the text format of Prometheus.
 *
 * <p>Begin with {@code BrokerMetricsText} and {@code BeanName}.
 */
package io.regent.view.metrics;
