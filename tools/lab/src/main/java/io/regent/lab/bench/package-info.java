/**
 * This package benchmarks ZooKeeper-mode controllers by observing what they write to ZooKeeper and send to brokers.
 *
 * <p>Begin with {@code CompareControllerCommand}, {@code TestBed} and {@code TakeoverTrial}.
 */
package io.regent.lab.bench;
