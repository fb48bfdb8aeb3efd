/** Clients of several vendors and Apache Kafka's tools, with groups and transactions. */
package io.regent.it.clients;
