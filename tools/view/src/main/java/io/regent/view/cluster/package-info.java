/**
 * This package tracks the cluster and its recent changes as one broker sees them, and writes them as JSON.
 *
 * <p>Begin with {@code ClusterJson} and {@code ClusterHistory}.
 */
package io.regent.view.cluster;
