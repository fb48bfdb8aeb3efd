/** The commands that are ordinary clients of a cluster, Regent's or Apache Kafka's: topics, records, groups and health. */
package io.regent.cli.client;
