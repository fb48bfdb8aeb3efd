/**
 * This package holds the results of drills, and builds reports from them.
 *
 * <p>Begin with {@code DrillResult} and {@code DrillReport}.
 */
package io.regent.lab.drill.report;
