package io.regent.zk.client;

import io.regent.common.AttemptLimit;
import io.regent.zk.client.ServerRotation.Connection;
import java.util.Optional;

/**
 * Limits how often a session gives up an established connection. Giving up an attempt to connect is not limited. Used
 * by one thread.
 */
final class MoveLimit {

    /**
     * The most moves in one window, because each fails the calls in flight and makes the node read all topics again.
     * Beyond this limit, only the client's own timeouts end a connection.
     */
    private static final int MAX_MOVES = 3;

    private static final long MOVES_WINDOW_MS = 30_000;

    private final AttemptLimit moves = new AttemptLimit(MAX_MOVES, MOVES_WINDOW_MS);
    private Optional<Connection> lastLeft = Optional.empty();

    /** Whether the session may leave this connection now; counts the move if so. A connection is left only once. */
    boolean tryLeave(Connection connection, long nowMs) {
        if (lastLeft.equals(Optional.of(connection)) || (connection.established() && !moves.tryAcquire(nowMs))) {
            return false;
        }
        lastLeft = Optional.of(connection);
        return true;
    }
}
