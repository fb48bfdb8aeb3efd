/**
 * Requests for which Kafka 3.9 has no classes. Begin with {@code Kafka4Api}, which lists those that the broker serves.
 * Clients send them as a {@code RawRequest}.
 */
package io.regent.broker.protocol;
