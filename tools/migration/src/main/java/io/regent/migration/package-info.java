/**
 * This package implements {@code regent migrate}, which converts a stopped ZooKeeper-mode cluster so that Kafka 4
 * starts on its log directories.
 *
 * <p>{@code StoredCluster} holds the data from ZooKeeper. {@code MetadataRecords} translates that data for KRaft, and
 * an {@code Export} carries the result to the hosts. There, {@code NewProperties} derives the configuration, and
 * {@code NodeDirectories} writes the configuration and the snapshot. Each step first collects its problems in a
 * {@code StepReport}, and writes only if none is an error.
 *
 * <p>Begin with {@code Export} and {@code NodeDirectories}.
 */
package io.regent.migration;
