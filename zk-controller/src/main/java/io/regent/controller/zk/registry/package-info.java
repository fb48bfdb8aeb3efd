/**
 * This package reads and writes the znodes that nodes and commands use apart from the controller's commits, such as
 * registrations, configurations, plans and marks.
 *
 * <p>Begin with {@code BrokerRegistrar}, which keeps a node registered. {@code Succession} decides when a process may
 * take over an id, and {@code WriteFence} stops a broker that may have been replaced as a leader.
 * {@code OperationZnodes} stores plans and marks.
 */
package io.regent.controller.zk.registry;
