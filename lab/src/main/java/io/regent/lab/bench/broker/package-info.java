/** The simulated brokers of the benchmark: they acknowledge control requests and record the partition states. */
package io.regent.lab.bench.broker;
