package io.regent.controller.detect;

import java.util.OptionalLong;

/**
 * What a peer's answers to heartbeats show: when the next one is due, and whether the peer hangs or is silent. Immutable and pure.
 *
 * <p>A heartbeat that stays unanswered is repeated on a second connection, as the first one may be broken in between. A process that
 * hangs has a living kernel, which accepts that connection. A silent peer may hang, but its host or network may have failed as well.
 *
 * @param hasAnswered whether the peer has ever answered. A process that is still starting has not
 * @param answeredMs when it answered last, or when it was first watched
 * @param waitingMs since when an answer is missing
 * @param acceptedMs since when an answer is missing on a second connection, which the peer's kernel has accepted
 */
record HeartbeatState(boolean hasAnswered, long answeredMs, OptionalLong waitingMs, OptionalLong acceptedMs) {

    /** The next heartbeat follows an answer after this fraction of the timeout. */
    private static final int REST_DIVISOR = 4;

    /** Each of the two heartbeats must be answered within this fraction of the timeout. */
    private static final int ANSWER_DIVISOR = 2;

    /** A peer that has never responded may be starting, and has this many timeouts until it is silent. */
    static final int TIMEOUTS_TO_START = 5;

    static HeartbeatState atStart(long nowMs) {
        return new HeartbeatState(false, nowMs, OptionalLong.empty(), OptionalLong.empty());
    }

    HeartbeatState answered(long nowMs) {
        return new HeartbeatState(true, nowMs, OptionalLong.empty(), OptionalLong.empty());
    }

    /** A heartbeat was sent, or could not be sent for lack of a connection. */
    HeartbeatState waiting(long nowMs) {
        return waitingMs.isPresent()
                ? this
                : new HeartbeatState(hasAnswered, answeredMs, OptionalLong.of(nowMs), acceptedMs);
    }

    /** A second connection was accepted, and a heartbeat was sent on it. Another one may replace it while answers are missing. */
    HeartbeatState accepted(long nowMs) {
        return acceptedMs.isPresent()
                ? this
                : new HeartbeatState(hasAnswered, answeredMs, waitingMs, OptionalLong.of(nowMs));
    }

    /** The second connection was refused, or the peer has closed it. */
    HeartbeatState notAccepted() {
        return new HeartbeatState(hasAnswered, answeredMs, waitingMs, OptionalLong.empty());
    }

    /** This process was paused itself, so all answers get the whole time again. */
    HeartbeatState resumed(long nowMs) {
        return new HeartbeatState(hasAnswered, nowMs, from(waitingMs, nowMs), from(acceptedMs, nowMs));
    }

    private static OptionalLong from(OptionalLong since, long nowMs) {
        return since.isPresent() ? OptionalLong.of(nowMs) : since;
    }

    /** The first one is due at once. */
    boolean isHeartbeatDue(long nowMs, long timeoutMs) {
        return waitingMs.isEmpty() && (!hasAnswered || nowMs - answeredMs >= timeoutMs / REST_DIVISOR);
    }

    boolean needsSecondConnection(long nowMs, long timeoutMs) {
        return isMissing(waitingMs, nowMs, timeoutMs / ANSWER_DIVISOR);
    }

    /** Whether the process accepts connections but answers nothing. */
    boolean hangs(long nowMs, long timeoutMs) {
        return isMissing(waitingMs, nowMs, timeoutMs) && isMissing(acceptedMs, nowMs, timeoutMs / ANSWER_DIVISOR);
    }

    /** Whether the peer does not respond, for whatever reason. */
    boolean isSilent(long nowMs, long timeoutMs) {
        return hasAnswered
                ? isMissing(waitingMs, nowMs, timeoutMs)
                : nowMs - answeredMs >= TIMEOUTS_TO_START * timeoutMs;
    }

    /** Whether the peer may be about to become silent: one that vanished together with a silent one is. */
    boolean isMissing(long nowMs, long timeoutMs) {
        return isSilent(nowMs + timeoutMs / REST_DIVISOR, timeoutMs);
    }

    /** Whether a second connection was accepted, and so long ago that a peer that has just come back would have responded. */
    boolean acceptsInVain(long nowMs, long timeoutMs) {
        return isMissing(acceptedMs, nowMs, timeoutMs / REST_DIVISOR);
    }

    /** Whether a response has been missing for the whole timeout, also the first one. */
    boolean isOverdue(long nowMs, long timeoutMs) {
        return isMissing(waitingMs, nowMs, timeoutMs);
    }

    private static boolean isMissing(OptionalLong sinceMs, long nowMs, long timeoutMs) {
        return sinceMs.isPresent() && nowMs - sinceMs.getAsLong() >= timeoutMs;
    }
}
