/**
 * Compares the CPU time that one broker of Regent and one of Apache Kafka need for the same requests. Begin with
 * {@code RequestCostIT}. Each class whose name ends in {@code Workloads} has the workloads of one area.
 */
package io.regent.it.cost;
