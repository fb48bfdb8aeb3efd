/** Clusters with nodes of both Regent and Apache Kafka, under either controller. */
package io.regent.it.mixed;
