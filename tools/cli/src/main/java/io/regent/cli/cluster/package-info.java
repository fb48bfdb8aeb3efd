/**
 * This package implements {@code regent cluster}, which manages the processes and files of a cluster on the local
 * machine.
 *
 * <p>Begin with {@code LocalCluster} and {@code UpCommand}.
 */
package io.regent.cli.cluster;
