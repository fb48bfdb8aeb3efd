/**
 * This package reads groups, their lag, logs and disks from the brokers on demand, and caches the results.
 *
 * <p>Begin with {@code ClusterReadings}, {@code Reading} and {@code BrokerCalls}.
 */
package io.regent.admin.reading;
