/**
 * This package decides from the detectors' reports which nodes are dead, silent or unreliable. It runs on the loop's
 * thread, and does no IO of its own.
 *
 * <p>Begin with {@code Peers}. {@code DeathReports} judges closed connections, and {@code SilentNodes} judges missed
 * heartbeats.
 */
package io.regent.controller.detect.verdict;
