/**
 * This package implements {@code regent compare}, which measures Regent and Apache Kafka side by side.
 *
 * <p>Begin with {@code CompareCommand} and {@code Comparison}.
 */
package io.regent.lab.compare;
