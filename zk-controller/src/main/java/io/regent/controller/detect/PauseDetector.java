package io.regent.controller.detect;

/**
 * Detects that this process itself was paused, from a tick that comes much too late. Peers must not be blamed for
 * responses that were due meanwhile. Used by one thread.
 */
final class PauseDetector {

    /** Timers may be late by this many intervals on a busy machine. */
    private static final int TOLERATED_INTERVALS = 4;

    private final long intervalMs;
    private long lastTickMs;

    PauseDetector(long intervalMs, long nowMs) {
        this.intervalMs = intervalMs;
        this.lastTickMs = nowMs;
    }

    /** Called at each tick. Returns whether the process was paused before this one. */
    boolean wasPausedBefore(long nowMs) {
        boolean paused = nowMs - lastTickMs > TOLERATED_INTERVALS * intervalMs;
        lastTickMs = nowMs;
        return paused;
    }
}
