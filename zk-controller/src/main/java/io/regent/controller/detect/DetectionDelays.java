package io.regent.controller.detect;

/** The longest time from a death to the report of it, in milliseconds, without the network's latency. Pure. */
public final class DetectionDelays {

    private DetectionDelays() {}

    /** Of a process whose kernel has closed its connections. */
    public static long killedMs() {
        return (SocketEvidence.REFUSALS_IF_DEAD - 1) * SocketEvidence.SECOND_TRY_MS;
    }

    /** Of a peer that is reported silent; only if that timeout is set. */
    public static long silentMs(HeartbeatTimeouts timeouts) {
        return HeartbeatState.restMs(timeouts.shortestMs()) + timeouts.silenceMs();
    }

    /** Of a hang that one node declares alone; only if that timeout is set. */
    public static long hangingMs(HeartbeatTimeouts timeouts) {
        return HeartbeatState.restMs(timeouts.shortestMs()) + timeouts.hangMs();
    }
}
