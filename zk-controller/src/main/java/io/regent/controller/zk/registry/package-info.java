/**
 * This package implements a node's side of the membership protocol, which the simulator tests together with the
 * controller's side.
 *
 * <p>Begin with {@code BrokerRegistrar}, which keeps a broker or a controller-only node registered.
 * {@code BrokerIdTakeover} decides when a process may take over an id, and {@code WriteFence} stops a broker that may
 * have been replaced as a leader. {@code LeadershipChecks} reads on request whether it was.
 */
package io.regent.controller.zk.registry;
