package io.regent.zk.client;

import io.regent.common.AttemptLimit;
import io.regent.zk.client.ServerRotation.Connection;
import java.util.Optional;

/** Limits how often a session gives up an established connection, or an attempt to connect. Used by one thread. */
final class MoveLimit {

    /**
     * The most moves in one window, because each fails the calls in flight and makes the node read all topics again.
     * Beyond this limit, only the client's own timeouts end a connection.
     */
    private static final int MAX_MOVES = 3;

    private static final long MOVES_WINDOW_MS = 30_000;

    /**
     * The most attempts to connect that are given up in a row. If more servers seem silent, it is more likely that all
     * are slow, or this process is. A TLS handshake would then never get the time to complete.
     */
    private static final int MAX_ABANDONED_ATTEMPTS = 2;

    private final AttemptLimit moves = new AttemptLimit(MAX_MOVES, MOVES_WINDOW_MS);
    private Optional<Connection> lastLeft = Optional.empty();
    private int abandonedAttempts;

    /** Whether the session may leave this connection now; counts the move if so. A connection is left only once. */
    boolean tryLeave(Connection connection, long nowMs) {
        if (lastLeft.equals(Optional.of(connection))) {
            return false;
        }
        if (connection.established() ? !moves.tryAcquire(nowMs) : abandonedAttempts == MAX_ABANDONED_ATTEMPTS) {
            return false;
        }
        abandonedAttempts = connection.established() ? 0 : abandonedAttempts + 1;
        lastLeft = Optional.of(connection);
        return true;
    }

    /** Allows attempts to be given up again, because one has succeeded or a server has a new address. */
    void resetAttempts() {
        abandonedAttempts = 0;
    }
}
