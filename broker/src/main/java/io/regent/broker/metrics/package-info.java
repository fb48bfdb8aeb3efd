/**
 * This package provides meters and histograms that are cheap enough to update on every request. Reporters see them as
 * Yammer metrics.
 *
 * <p>Begin with {@code CheapMetrics}.
 */
package io.regent.broker.metrics;
