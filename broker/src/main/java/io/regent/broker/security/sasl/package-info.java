/**
 * This package runs Kafka's SASL authenticators on byte buffers instead of sockets, for both sides of a connection.
 *
 * <p>Begin with {@code SaslExchange}, {@code SaslServers} and {@code SaslClients}.
 */
package io.regent.broker.security.sasl;
