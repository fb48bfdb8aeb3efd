/**
 * This package decides when the replicas of dead brokers and failed log directories are created elsewhere. It uses no
 * IO, threads or clock.
 *
 * <p>Begin with {@code HealingDecision}, which judges the {@code Damage} in an image. {@code HealingPlans} computes the
 * moves.
 */
package io.regent.controller.core.healing;
