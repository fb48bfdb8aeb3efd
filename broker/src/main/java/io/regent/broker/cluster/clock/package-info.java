/**
 * This package compares a node's clock with those of ZooKeeper and of the other nodes.
 *
 * <p>Begin with {@code NodeClock}, the {@code ExpiryClock} that tells the time for whatever expires.
 */
package io.regent.broker.cluster.clock;
