/**
 * This package runs drills, which inject faults into a cluster under load and check that no acknowledged record is
 * lost.
 *
 * <p>Begin with {@code Drill} and {@code DrillRound}.
 */
package io.regent.lab.drill;
