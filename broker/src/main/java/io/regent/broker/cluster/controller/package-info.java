/**
 * This package runs this node's own controller, and sends the broker's requests to the active controller.
 *
 * <p>Begin with {@code LocalControllerNode} and {@code RemoteCluster}.
 */
package io.regent.broker.cluster.controller;
