/**
 * This package benchmarks ZooKeeper-mode controllers by observing what they write to ZooKeeper and send to brokers.
 *
 * <p>Begin with {@code ControllerCommand}, {@code TestBed} and {@code TakeoverTrial}.
 */
package io.regent.lab.bench;
