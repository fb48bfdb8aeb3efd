/**
 * This package determines this node's id and addresses, and registers them in ZooKeeper.
 *
 * <p>Begin with {@code NodeRegistration} and {@code BrokerIdentity}.
 */
package io.regent.broker.cluster.registration;
