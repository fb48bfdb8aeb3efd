/**
 * This package describes a cluster as immutable values: its brokers, topics, partitions and plans. It uses no IO,
 * threads or clock.
 *
 * <p>Begin with {@code ClusterImage}, which is the whole cluster at one moment, and {@code PartitionState}. An
 * {@code ImageEditor} makes the next image, and a {@code ClusterDelta} says what has changed.
 */
package io.regent.metadata;
