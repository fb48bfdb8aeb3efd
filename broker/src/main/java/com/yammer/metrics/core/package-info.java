/**
 * Opens Yammer's metrics to subclasses. Reporters and exporters know only Yammer's own classes, whose constructors are package-private.
 * The subclasses are in {@code io.regent.broker.metrics}.
 */
package com.yammer.metrics.core;
