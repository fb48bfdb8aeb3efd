/**
 * This package reads and writes the znodes that brokers and commands use without the controller, such as the cluster id
 * and configurations, and maintains the ACLs of a cluster's znodes.
 *
 * <p>Begin with {@code ClusterZnodes}, {@code EntityConfigs} and {@code ClusterAcls}.
 */
package io.regent.zk.cluster;
