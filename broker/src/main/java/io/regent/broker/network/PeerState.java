package io.regent.broker.network;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollSocketChannel;
import java.util.concurrent.TimeUnit;

/** What the peer has done with its side of a connection. */
enum PeerState {
    OPEN,
    /** The peer has stopped sending. Only writing a response reveals whether it still reads. */
    CLOSED,
    RESET;

    // Linux's numbers of TCP states.
    private static final int TCP_CLOSE = 7;
    private static final int TCP_CLOSE_WAIT = 8;

    /** Below any request timeout that clients use, and above the time that a request usually waits for its handler. */
    private static final long CLOSED_CLIENT_GRACE_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Whether a peer that has closed may have sent its requests again on another connection. A client's close that
     * follows a request at once is a half close or the end of a program. A broker closes to withdraw its requests,
     * however recent they are.
     */
    static boolean hasGivenUp(boolean isBroker, long sinceLastReadNs) {
        return isBroker || sinceLastReadNs >= CLOSED_CLIENT_GRACE_NS;
    }

    /** Asks the kernel, which knows before the socket is read to its end. With the JDK's NIO it is always OPEN. */
    static PeerState of(Channel channel) {
        if (!(channel instanceof EpollSocketChannel socket) || !socket.isOpen()) {
            return OPEN;
        }
        return switch (socket.tcpInfo().state()) {
            case TCP_CLOSE -> RESET;
            case TCP_CLOSE_WAIT -> CLOSED;
            default -> OPEN;
        };
    }
}
