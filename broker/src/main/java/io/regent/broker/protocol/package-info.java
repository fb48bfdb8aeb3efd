/** The api keys and versions that the broker serves beyond those of Kafka 3.9. */
package io.regent.broker.protocol;
