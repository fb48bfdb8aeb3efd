/**
 * This package takes incoming connections through the TLS handshake and the SASL login, on separate threads and within
 * limits of time and memory.
 *
 * <p>Begin with {@code ListenerSecurity} and {@code SecuredLogin}.
 */
package io.regent.broker.network.login;
