package io.regent.controller.detect;

/**
 * Decides from the state of the connections to a peer whether its process is dead, and when to connect again. Immutable
 * and pure.
 *
 * <p>When a process dies, its kernel closes all its connections at once and refuses new ones. So a peer is dead if all
 * open connections closed at once and then two attempts in a row were refused. Connections that close one after the
 * other were closed by a healthy broker for being idle; a refusal then comes from something in between, such as a
 * firewall. A peer that was never reached, or does not respond at all, is not reported here: {@link PeerHeartbeat} or
 * its ZooKeeper session decides.
 *
 * @param open how many connections are open
 * @param closedMs when a connection last closed
 * @param closedTogether whether all open connections closed at once
 * @param refusals how many attempts in a row were refused
 */
record SocketEvidence(int open, long closedMs, boolean closedTogether, int refusals) {

    /**
     * The number of refusals that proves a death. A process that restarts in place or binds its listener again may
     * cause one refusal, but not a second refusal {@link #SECOND_TRY_MS} later.
     */
    static final int REFUSALS_IF_DEAD = 2;

    /** The delay between the first refusal and the second attempt. */
    static final long SECOND_TRY_MS = 10;

    /** The interval between attempts to connect to a peer that cannot be reached. */
    static final long RETRY_MS = 1_000;

    /**
     * The longest time that a kernel needs to close all files and connections of a dead process, even if there are very
     * many.
     */
    static final long ONE_MOMENT_MS = 1_000;

    /**
     * The second connection is opened this long after the first, so that a broker does not close both as idle at the
     * same time. No usable broker closes connections that were idle for less than this.
     */
    static final long STAGGER_MS = 2_000;

    /** No connection was made yet. */
    static SocketEvidence none(long nowMs) {
        return new SocketEvidence(0, nowMs - ONE_MOMENT_MS - 1, false, 0);
    }

    /** A connection was established. */
    SocketEvidence connected() {
        return new SocketEvidence(open + 1, closedMs, false, 0);
    }

    /**
     * An established connection closed, at either end.
     *
     * @param ageMs how long the connection was open. A young connection cannot have been closed for being idle
     */
    SocketEvidence closed(long ageMs, long nowMs) {
        boolean wasLast = open == 1;
        boolean withTheOther = nowMs - closedMs <= ONE_MOMENT_MS;
        return new SocketEvidence(open - 1, nowMs, wasLast && (withTheOther || ageMs < STAGGER_MS), refusals);
    }

    /**
     * An established connection closed because TLS or the login failed. A running process did that, so it is no sign of
     * a death.
     */
    SocketEvidence rejected() {
        return new SocketEvidence(open - 1, closedMs, false, 0);
    }

    /** A connection was refused by the peer's kernel. */
    SocketEvidence refused() {
        return new SocketEvidence(open, closedMs, closedTogether, refusals + 1);
    }

    /** A connection could not be made for another reason: a timeout, no route, an unknown host name. */
    SocketEvidence unreachable() {
        return new SocketEvidence(open, closedMs, false, 0);
    }

    boolean isDead() {
        return closedTogether && refusals >= REFUSALS_IF_DEAD;
    }

    /** Whether the last attempt was refused, but too few were for a proof. */
    boolean needsAnotherRefusal() {
        return refusals > 0 && refusals < REFUSALS_IF_DEAD;
    }

    /** The delay between a failed attempt and the next one. */
    long nextTryMs() {
        return needsAnotherRefusal() ? SECOND_TRY_MS : RETRY_MS;
    }
}
