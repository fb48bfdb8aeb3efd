/**
 * {@code regent migrate}: converts a stopped ZooKeeper-mode cluster, so that Kafka 4 starts on its log directories.
 *
 * <p>{@code StoredCluster} is what ZooKeeper holds. {@code MetadataRecords} translates it for KRaft, and an {@code Export} carries the
 * result to the hosts. There, {@code NewProperties} makes the configuration and {@code NodeDirectories} writes it and the snapshot. Each
 * step first collects all its problems in a {@code StepReport}, and writes only if none is an error.
 */
package io.regent.cli.migrate;
