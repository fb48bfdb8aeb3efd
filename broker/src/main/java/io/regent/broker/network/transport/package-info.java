/** Netty's transport, and the handlers that adapt its reads, writes and timeouts. */
package io.regent.broker.network.transport;
