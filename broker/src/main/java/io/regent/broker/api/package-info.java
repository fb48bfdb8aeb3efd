/**
 * This package creates a broker's request handlers and registers them with the router. The handlers are in the
 * subpackages, grouped by subject.
 *
 * <p>Begin with {@code BrokerApis}.
 */
package io.regent.broker.api;
