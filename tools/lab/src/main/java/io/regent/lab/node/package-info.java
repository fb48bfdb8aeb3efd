/**
 * This package starts Apache Kafka's nodes, creates clients, and reads a node's memory usage, MBeans and logs.
 *
 * <p>Begin with {@code KafkaLauncher}, {@code KafkaClients} and {@code NodeBeans}.
 */
package io.regent.lab.node;
