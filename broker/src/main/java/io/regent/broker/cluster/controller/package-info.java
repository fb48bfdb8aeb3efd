/** This node's own controller, and what the broker requests of the active one. Begin with {@code LocalControllerNode}. */
package io.regent.broker.cluster.controller;
