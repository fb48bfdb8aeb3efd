/**
 * This package is the controller's event loop. On one thread, it runs for controller, passes events to the pure core,
 * commits the decisions in order, and resigns.
 *
 * <p>Begin with {@code ControllerLoop}, which describes the phases of a node. {@code Candidate} decides when the node
 * runs for controller, and {@code ActiveTerm} holds the state of one term.
 */
package io.regent.controller.loop;
