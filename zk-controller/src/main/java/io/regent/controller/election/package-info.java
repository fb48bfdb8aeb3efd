/**
 * This package decides when this node races for {@code /controller}, and when it gives it up. It runs on the loop's
 * thread, gets the membership's {@code Peers} with each event, and calls no port and no listener.
 *
 * <p>Begin with {@code Election}, its only entrance, and the examples in {@code scenarios/election}. The race itself is
 * in {@code zk.election}, and the leaders of partitions are elected in {@code core.leadership}.
 */
package io.regent.controller.election;
