/**
 * This package is the controller's pure core. It takes a cluster image and an event, and decides on the next image. It
 * uses no ZooKeeper, network, Kafka classes, threads, clock or randomness.
 *
 * <p>Begin with {@code Controller}, which names the class that handles each event. {@code PartitionStateDecider},
 * {@code ElectionRules} and {@code LeaderElection} choose leaders and ISRs. {@code MoveState} describes how the moves
 * of a plan are executed.
 */
package io.regent.controller;
