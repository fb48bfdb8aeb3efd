/**
 * This package starts brokers and ZooKeeper servers, tracks their processes, and checks whether they serve.
 *
 * <p>Begin with {@code RegentLauncher}, {@code BrokerProbe} and {@code ZooKeeperNode}.
 */
package io.regent.cli.node;
