/**
 * This package judges the health of brokers, disks and partitions.
 *
 * <p>Begin with {@code Condition}. {@code ClusterHealth} applies it for commands, and {@code Overview} to a node's own
 * metadata.
 */
package io.regent.admin.health;
