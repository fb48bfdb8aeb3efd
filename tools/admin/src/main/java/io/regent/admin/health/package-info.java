/**
 * This package judges the health of brokers, disks and partitions.
 *
 * <p>Begin with {@code ClusterHealth}.
 */
package io.regent.admin.health;
