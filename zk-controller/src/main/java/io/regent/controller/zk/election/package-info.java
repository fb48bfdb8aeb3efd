/**
 * This package runs the race for {@code /controller} in ZooKeeper, and raises the controller epoch.
 *
 * <p>Begin with {@code ControllerElection}. {@code OwnControllerZnode} gives the role up again.
 */
package io.regent.controller.zk.election;
