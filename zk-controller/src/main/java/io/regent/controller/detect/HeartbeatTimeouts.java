package io.regent.controller.detect;

/**
 * After how long without a response a peer is reported. 0 stands for never.
 *
 * @param hangMs until a process that accepts connections is reported dead by this node alone
 * @param silenceMs until any peer is reported silent, so that all nodes decide together
 */
public record HeartbeatTimeouts(long hangMs, long silenceMs) {

    /** No heartbeats. */
    public static final HeartbeatTimeouts NONE = new HeartbeatTimeouts(0, 0);

    /** The time from a kill to its report, which depends on no timeout. */
    public static final long KILLED_MS = (SocketEvidence.REFUSALS_IF_DEAD - 1) * SocketEvidence.SECOND_TRY_MS;

    /** The time between two rounds of heartbeats, by which a report may come later than its timeout. */
    public long restMs() {
        return HeartbeatState.restMs(shortestMs());
    }

    boolean areOff() {
        return hangMs == 0 && silenceMs == 0;
    }

    /** The shorter of the two, by which heartbeats are sent. */
    long shortestMs() {
        return hangMs == 0 || silenceMs == 0 ? hangMs + silenceMs : Math.min(hangMs, silenceMs);
    }
}
