/**
 * This package connects a node to its cluster in ZooKeeper, and reads the state that the node needs to start. Each
 * subpackage uses that connection for one subject.
 *
 * <p>Begin with {@code ClusterConnection} and {@code InitialState}.
 */
package io.regent.broker.cluster;
