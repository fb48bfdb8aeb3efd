/**
 * This package decides when this node races for {@code /controller}, and when it is no longer fit to hold it. It runs
 * on the loop's thread, and does no IO of its own.
 *
 * <p>Begin with {@code Candidate}. The race itself is in the package {@code znode}.
 */
package io.regent.controller.election;
