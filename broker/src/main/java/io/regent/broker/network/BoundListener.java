package io.regent.broker.network;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.regent.broker.network.login.ListenerSecurity;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.KafkaException;

/** What a listener holds while it is open. Any thread but its own may call it. */
record BoundListener(Endpoint endpoint, Channel socket, ListenerThreads threads, ListenerSecurity security) {
    /**
     * The places in the kernel's queue that are added for other nodes. Each of them opens several connections to a node
     * that starts. A full queue drops them, so that a slow node looks cut off and is tried again and again.
     */
    private static final int BACKLOG_FOR_NODES = 1_000;

    /**
     * Binds the socket, but accepts no connections yet.
     *
     * @throws KafkaException naming the listener and the address that cannot be bound; everything is closed then
     */
    void bind(NetworkSettings settings, boolean servesNodes) {
        long backlog = (long) settings.socketListenBacklogSize() + (servesNodes ? BACKLOG_FOR_NODES : 0);
        socket.config().setAutoRead(false);
        socket.config().setOption(ChannelOption.SO_BACKLOG, (int) Math.min(backlog, Integer.MAX_VALUE));
        socket.config().setOption(ChannelOption.SO_REUSEADDR, true);
        // Connections inherit it. -1 leaves a buffer's size to the operating system.
        if (settings.socketReceiveBufferBytes() > 0) {
            socket.config().setOption(ChannelOption.SO_RCVBUF, settings.socketReceiveBufferBytes());
        }
        var _ = threads.acceptor().register(socket).syncUninterruptibly();
        boolean anyHost = endpoint.host().isEmpty();
        ChannelFuture bound = socket.bind(
                        anyHost
                                ? new InetSocketAddress(endpoint.port())
                                : new InetSocketAddress(endpoint.host(), endpoint.port()))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw new KafkaException(
                    "Listener " + endpoint.listenerName().orElseThrow() + " cannot bind to "
                            + (anyHost ? "*" : endpoint.host()) + ":" + endpoint.port() + ": "
                            + reasonOf(bound.cause()),
                    bound.cause());
        }
    }

    private static String reasonOf(Throwable cause) {
        boolean unresolved = cause instanceof UnresolvedAddressException || cause instanceof UnknownHostException;
        return unresolved ? "the host name cannot be resolved" : cause.getMessage();
    }

    InetSocketAddress address() {
        return (InetSocketAddress) socket.localAddress();
    }

    void releasePort() {
        if (socket.isOpen()) {
            socket.close().awaitUninterruptibly(ListenerThreads.SHUTDOWN_TIMEOUT_MS);
        }
    }

    /** Closes the port and the connections, and waits a bounded time for the threads to end. */
    void close() {
        releasePort();
        threads.closeConnections();
        threads.shutDown().forEach(end -> end.awaitUninterruptibly(ListenerThreads.SHUTDOWN_TIMEOUT_MS));
        security.close();
    }
}
