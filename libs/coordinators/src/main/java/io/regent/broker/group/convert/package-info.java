/**
 * This package converts messages, errors and metadata between the broker's classes and those of Kafka 4.
 *
 * <p>Begin with {@code Relocated} and {@code ClassicMessages}.
 */
package io.regent.broker.group.convert;
