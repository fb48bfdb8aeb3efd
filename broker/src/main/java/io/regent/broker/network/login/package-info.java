/** What a connection passes before its first request: the TLS handshake and the SASL login, within limits of time and memory. */
package io.regent.broker.network.login;
