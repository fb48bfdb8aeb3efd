/**
 * This package manages the processes and files of a cluster on the local machine.
 *
 * <p>Begin with {@code LocalCluster}.
 */
package io.regent.local.cluster;
