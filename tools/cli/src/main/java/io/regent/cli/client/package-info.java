/**
 * This package implements the commands for topics, records, groups, users, features, elections and health. They work as
 * clients of a Regent or Apache Kafka cluster.
 *
 * <p>Begin with {@code ClusterClient}, {@code ProduceCommand} and {@code ClusterHealth}.
 */
package io.regent.cli.client;
