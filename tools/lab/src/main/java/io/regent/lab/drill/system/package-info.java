/**
 * This package controls the cluster that a drill runs on, which is either started by the drill or supplied by the user.
 *
 * <p>Begin with {@code ClusterUnderTest}, {@code OwnCluster} and {@code ExternalCluster}.
 */
package io.regent.lab.drill.system;
