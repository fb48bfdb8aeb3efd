/**
 * This package runs a cluster of brokers in a test's own JVM, and lets the test inject faults.
 *
 * <p>Begin with {@link io.regent.testkit.RegentCluster} and {@link io.regent.testkit.RegentExtension}.
 */
package io.regent.testkit;
