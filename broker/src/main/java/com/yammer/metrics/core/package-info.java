/**
 * This package opens the metrics of Yammer to the subclasses in {@code io.regent.broker.metrics}. Reporters and
 * exporters know only the classes of Yammer, whose constructors are package-private.
 *
 * <p>Begin with {@code OpenMeter}.
 */
package com.yammer.metrics.core;
