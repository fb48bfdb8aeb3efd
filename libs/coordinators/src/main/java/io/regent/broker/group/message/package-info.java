/**
 * This package parses and validates the requests that only Kafka 4 knows, and builds their responses. Begin with
 * {@code Kafka4Request}.
 */
package io.regent.broker.group.message;
