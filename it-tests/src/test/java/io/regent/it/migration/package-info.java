/** The ways from Regent to Apache Kafka, and back. */
package io.regent.it.migration;
