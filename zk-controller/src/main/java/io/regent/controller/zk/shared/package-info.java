/**
 * This package reads and writes the znodes that nodes and commands share apart from the controller's commits, such as
 * plans, marks and incidents.
 *
 * <p>Begin with {@code OperationZnodes} and {@code IncidentRecorder}.
 */
package io.regent.controller.zk.shared;
