/**
 * This package runs ZooKeeper and the brokers in a separate class loader with their own libraries. These classes are
 * not public API.
 *
 * <p>Begin with {@code EmbeddedCluster}.
 */
package io.regent.testkit.internal.brokers;
