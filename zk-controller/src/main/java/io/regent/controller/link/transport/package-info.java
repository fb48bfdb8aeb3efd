/**
 * This package opens every connection from the controller or the failure detector to a broker, and carries requests and
 * responses over it.
 *
 * <p>Begin with {@code Connector}, which opens the sockets. {@code Handshake} adds TLS and the login, and
 * {@code NettyConnection} speaks Kafka's protocol.
 */
package io.regent.controller.link.transport;
