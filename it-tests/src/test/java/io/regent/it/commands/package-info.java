/**
 * The commands that start clusters: drills, benchmarks and local clusters.
 *
 * <p>Test classes start in the order of their full names. {@code DrillIT} takes longest, so this package's name has to
 * sort early.
 */
package io.regent.it.commands;
