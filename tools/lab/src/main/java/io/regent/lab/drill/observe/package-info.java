/**
 * This package watches a cluster's metadata, controller and connections from outside during a drill.
 *
 * <p>Begin with {@code ClusterObserver}.
 */
package io.regent.lab.drill.observe;
