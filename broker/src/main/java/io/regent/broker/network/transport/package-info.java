/**
 * This package provides the event loop, and adapts Netty's reads, writes and timeouts to the broker.
 *
 * <p>Begin with {@code ServingLoop} and {@code SocketTransport}.
 */
package io.regent.broker.network.transport;
