/**
 * This package starts brokers and ZooKeeper servers.
 *
 * <p>Begin with {@code RegentLauncher} and {@code ZooKeeperNode}.
 */
package io.regent.local.node;
