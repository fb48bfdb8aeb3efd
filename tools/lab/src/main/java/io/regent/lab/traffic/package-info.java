/**
 * This package implements {@code regent compare traffic}, which measures how fast brokers serve producers, consumers
 * and groups.
 *
 * <p>Begin with {@code TrafficCommand} and {@code TrafficRound}.
 */
package io.regent.lab.traffic;
