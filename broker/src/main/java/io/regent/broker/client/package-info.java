/**
 * This package opens a broker's connections to other brokers, including the active controller, and sends requests over
 * them.
 *
 * <p>Begin with {@code BlockingSender}, {@code AsyncSender} and {@code ControllerChannel}.
 */
package io.regent.broker.client;
