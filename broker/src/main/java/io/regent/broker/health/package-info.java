/**
 * This package finds the findings for {@code regent health} that belong to no other part of a broker: those about the
 * resources of the process, the replicas of internal topics, slow followers, and awaited brokers.
 */
package io.regent.broker.health;
