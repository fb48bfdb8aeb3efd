/**
 * This package and those below it are the controller's pure core. It takes a cluster image and an event, and decides on
 * the next image. It uses no ZooKeeper, network, Kafka classes, threads, clock or randomness.
 *
 * <p>Begin with {@code Controller}, which names the class that handles each event. {@code Takeover} is the first step
 * of a term.
 */
package io.regent.controller.core;
