/**
 * This package implements {@code regent compare traffic --workload}, which measures what requests cost the brokers. Its
 * load generator is cheap enough not to be the bottleneck.
 *
 * <p>Begin with {@code Workload}, {@code WorkloadTrial}, {@code Driver} and {@code FloorServer}.
 */
package io.regent.lab.traffic.workload;
