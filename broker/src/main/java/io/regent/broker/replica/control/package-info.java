/**
 * This package applies the controller's requests to this broker's replicas, sends ISR changes to the controller, and
 * checkpoints high watermarks.
 *
 * <p>Begin with {@code ReplicaManager} and {@code ControlRequestProcessor}.
 */
package io.regent.broker.replica.control;
