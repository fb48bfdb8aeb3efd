/**
 * This package contains the API with which a program configures, starts and stops a broker, and the checks of that
 * configuration.
 *
 * <p>Begin with {@code BrokerServer} and {@code BrokerConfig}.
 */
package io.regent.broker;
