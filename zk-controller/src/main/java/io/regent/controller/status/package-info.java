/**
 * This package holds what the loop publishes to other threads: its status, its metrics and its recent terms.
 *
 * <p>Begin with {@code LoopStatus}.
 */
package io.regent.controller.status;
