/**
 * This package reads, writes, approves and stores plans that move replicas.
 *
 * <p>Begin with {@code PlanInput} and {@code PlanSubmission}.
 */
package io.regent.admin.replicas;
