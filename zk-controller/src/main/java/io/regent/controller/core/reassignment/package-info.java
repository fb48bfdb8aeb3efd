/**
 * This package starts, replaces and cancels the reassignments of replicas.
 *
 * <p>Begin with {@code Reassignments}, which handles the requests. {@code Reassigner} changes each partition.
 */
package io.regent.controller.core.reassignment;
