/**
 * This package defines the interfaces through which the controller's loop uses ZooKeeper, the brokers, the failure
 * detector and timers, and the events that they deliver. Tests replace them with fakes.
 *
 * <p>Begin with {@code CoordinationStore}, {@code BrokerLink} and {@code PeerWatch}.
 */
package io.regent.controller.loop.port;
