/**
 * This package runs the plug-ins that the configuration names: metric reporters, policies and security providers.
 *
 * <p>Begin with {@code MetricReporters} and {@code Policies}.
 */
package io.regent.broker.plugin;
