/**
 * This package executes an approved plan as a series of reassignments.
 *
 * <p>Begin with {@code MoveState}, which describes the stages of a move, then read {@code PlanStep}.
 */
package io.regent.controller.core.plan;
