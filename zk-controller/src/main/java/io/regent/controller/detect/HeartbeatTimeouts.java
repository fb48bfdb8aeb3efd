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

    boolean areOff() {
        return hangMs == 0 && silenceMs == 0;
    }

    /** The shorter of the two, by which heartbeats are sent. */
    long shortestMs() {
        return hangMs == 0 || silenceMs == 0 ? hangMs + silenceMs : Math.min(hangMs, silenceMs);
    }
}
