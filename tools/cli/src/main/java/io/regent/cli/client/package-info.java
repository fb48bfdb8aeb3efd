/**
 * This package holds the options and the output that commands share which work as Kafka clients.
 *
 * <p>Begin with {@code ClientOptions}.
 */
package io.regent.cli.client;
