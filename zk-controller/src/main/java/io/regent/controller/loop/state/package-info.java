/**
 * This package holds what the loop shares with the election and the verdicts: the node's settings, its phase and the
 * messages of its inbox.
 *
 * <p>Begin with {@code LoopPhase} and {@code CurrentPhase}.
 */
package io.regent.controller.loop.state;
