package io.regent.broker.network;

import io.regent.common.Invariant;

/**
 * The state of a {@link Connection}, which decides whether it may read, decode and dispatch requests. Immutable and
 * pure. A request that meets no back pressure causes no transition.
 *
 * <p>A connection passes through the {@linkplain Phase phases} in their order. It may skip a phase, but never returns
 * to one. Back pressure pauses the connection within its phase, and does not hold back responses. Each pause is ended
 * exactly once, by its timer or its dispatcher, even if the connection has been closed meanwhile.
 *
 * @param throttles the number of throttles that have not expired. Each stops reading, decoding and dispatching
 */
record ConnectionState(Phase phase, Dispatch dispatch, int throttles) {
    static final ConnectionState NEW = new ConnectionState(Phase.OPEN, Dispatch.READY, 0);

    enum Phase {
        /** The socket is read, first for the login and then for requests. */
        OPEN,
        /** The peer has half-closed the socket. All complete requests that it has sent are still served. */
        DRAINING,
        /** A request was invalid, or its handler asked for a disconnect. Only earlier requests are still served. */
        REFUSING,
        /** All buffers are released. Dispatched requests may still run, but their responses are dropped. */
        CLOSING
    }

    /** What the next request waits for before it is dispatched. Each wait begins in READY and leads back to it. */
    enum Dispatch {
        READY,
        /** The dispatcher's queue is full. The dispatcher resumes the connection when it has room. */
        PARKED,
        /** The next request is a heartbeat, which gets no response while a disk has stalled. A timer retries it. */
        HOLDING_HEARTBEAT
    }

    /** Enters the phase, unless the connection has already reached or passed it. */
    ConnectionState advanceTo(Phase next) {
        return next.compareTo(phase) > 0 ? new ConnectionState(next, dispatch, throttles) : this;
    }

    ConnectionState beginWait(Dispatch wait) {
        Invariant.check(dispatch == Dispatch.READY, "A connection waits for one dispatch at a time");
        return new ConnectionState(phase, wait, throttles);
    }

    ConnectionState endWait(Dispatch wait) {
        Invariant.check(dispatch == wait, "A connection is resumed only by what it waits for");
        return new ConnectionState(phase, Dispatch.READY, throttles);
    }

    ConnectionState beginThrottle() {
        return new ConnectionState(phase, dispatch, throttles + 1);
    }

    ConnectionState endThrottle() {
        Invariant.check(throttles > 0, "Each throttle of a connection ends once");
        return new ConnectionState(phase, dispatch, throttles - 1);
    }

    boolean mayRead() {
        return phase == Phase.OPEN && throttles == 0;
    }

    /** Whether received bytes are decoded or dropped. The TLS handler may deliver some after reading has stopped. */
    boolean acceptsBytes() {
        return phase == Phase.OPEN || phase == Phase.DRAINING;
    }

    /** A parked connection may finish decoding a request that it has begun, but begins no new one. */
    boolean mayDecode(boolean hasBegunRequest) {
        return acceptsBytes() && throttles == 0 && (dispatch != Dispatch.PARKED || hasBegunRequest);
    }

    boolean mayDispatch() {
        return !isClosing() && throttles == 0 && dispatch == Dispatch.READY;
    }

    /** Whether the input has ended, so that the connection closes after its remaining responses. */
    boolean isFinishing() {
        return phase == Phase.DRAINING || phase == Phase.REFUSING;
    }

    boolean isClosing() {
        return phase == Phase.CLOSING;
    }
}
