/**
 * What an application sees of a drill: Kafka's unmodified Java clients with their pauses, and the past that
 * applications leave in a cluster.
 */
package io.regent.lab.drill.application;
