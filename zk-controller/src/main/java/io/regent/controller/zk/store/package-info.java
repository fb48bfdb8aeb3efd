/**
 * This package implements the controller's own use of ZooKeeper: loading the cluster, watches and commits.
 *
 * <p>Begin with {@code ZkStore}, which combines {@code ControllerElection}, {@code ControllerWatches} and
 * {@code Committer}. Commands use {@code ClusterReader} to load a cluster without an election.
 */
package io.regent.controller.zk.store;
