package io.regent.controller.detect;

import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;

/**
 * What a failed connection attempt shows about the peer. Determined by the exception's class only, since its text
 * depends on the system's language.
 */
enum ConnectFailure {
    /** The peer's kernel is alive, and no process listens. */
    REFUSED,
    /**
     * The connection was accepted and reset at once. Usually the listener was closed in between, as when a process is
     * dying, but a network problem of this machine looks the same.
     */
    RESET,
    /** No response: the host or the network may be at fault. */
    UNREACHABLE;

    /** Checks timeouts first: Netty's timeout exception is a subclass of the one that the JDK throws for a refusal. */
    static ConnectFailure of(Throwable cause) {
        if (cause instanceof ConnectTimeoutException || cause instanceof NoRouteToHostException) {
            return UNREACHABLE;
        }
        if (cause instanceof ConnectException) {
            return REFUSED;
        }
        return cause instanceof SocketException ? RESET : UNREACHABLE;
    }
}
