/**
 * This package sends the controller's requests to the brokers, with one channel and one queue for each broker.
 *
 * <p>Begin with {@code BrokerChannels}. Each broker's {@code Outbox} decides the order of its requests,
 * {@code ControlRequestBuilder} builds them, and {@code BrokerChannel} sends them.
 */
package io.regent.controller.link;
