/**
 * This package runs the training cluster from which {@code regent prepare} records the class archive that speeds up JVM
 * starts.
 *
 * <p>Begin with {@code WarmUpCommand} and {@code RecordedCluster}.
 */
package io.regent.lab.warmup;
