/**
 * This package defines what the controller needs from outside: its settings, the interfaces that only the loop calls,
 * and the values that they deliver.
 *
 * <p>Begin with {@code CoordinationStore}, {@code BrokerLink} and {@code PeerWatch}, which {@code zk}, {@code link} and
 * {@code detect} implement.
 */
package io.regent.controller.port;
