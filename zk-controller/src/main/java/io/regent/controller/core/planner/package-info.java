/**
 * This package is the planner: a pure function from a layout of replicas and a goal to the moves that reach the goal.
 * Planning can be slow, so it never runs on the controller's thread.
 *
 * <p>Begin with {@code Planner}. {@code Repair} makes the moves that are required, and {@code Chains} then evens out
 * the load with the fewest copies.
 */
package io.regent.controller.core.planner;
