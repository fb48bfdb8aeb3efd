/**
 * This package watches {@code /feature}, and enables and disables features.
 *
 * <p>Begin with {@code ClusterFeatureGate} and {@code FeatureUpdater}.
 */
package io.regent.broker.cluster.feature;
