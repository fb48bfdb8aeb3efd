/**
 * This package simulates brokers for the controller benchmark. They acknowledge control requests and record the
 * partition states.
 *
 * <p>Begin with {@code BenchBroker}.
 */
package io.regent.lab.bench.broker;
