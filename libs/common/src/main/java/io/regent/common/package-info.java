/**
 * This package holds the small tools that several modules need, for threads, time, untrusted text and secrets.
 *
 * <p>Begin with {@code EssentialThreads}, which notices the death of a thread that a node needs, and {@code Blocking},
 * by which code releases its event loop before it blocks. {@code MonotonicTime} and {@code WakeUp} provide intervals
 * and pauses that do not depend on the wall clock.
 */
package io.regent.common;
