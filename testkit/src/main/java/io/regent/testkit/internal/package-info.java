/**
 * This package holds the types that pass between the test's class loader and the brokers' class loader. These types are
 * not public API and may change in any version.
 *
 * <p>Begin with {@code RunningCluster} and {@code ClusterPlan}.
 */
package io.regent.testkit.internal;
