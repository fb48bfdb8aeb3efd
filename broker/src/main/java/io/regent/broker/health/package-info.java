/**
 * This package finds the warnings for {@code regent health} that belong to no other part of a broker: those about the
 * resources of the process, the replicas of internal topics, and slow followers.
 */
package io.regent.broker.health;
