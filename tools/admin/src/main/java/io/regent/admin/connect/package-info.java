/**
 * This package connects to a cluster's brokers and to its ZooKeeper.
 *
 * <p>Begin with {@code ClientSettings} and {@code ClusterClient}.
 */
package io.regent.admin.connect;
