/** Follows {@code /feature}, and enables and disables features. Begin with {@code ClusterFeatureGate} and {@code FeatureUpdater}. */
package io.regent.broker.cluster.feature;
